package io.covey.management.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.publish.SinkInput;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.SelfTestClient;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the response to one waiting publish. A generated Response Topic or generated Correlation Data identifies it.
 * On the caller's own topic, the receiver's next message does, under a {@link ResponseLock}. Confined to the management
 * event loop.
 */
final class AwaitedResponse {
    /** How long a lock outlasts its request, so that a late response is not taken for the next request's. */
    private static final long LATE_MILLIS = 30_000;

    /** The longest wait for a lock. It is shorter than the idle timeouts of proxies. */
    private static final long TURN_MILLIS_MAX = 15_000;

    // How long a request waits for the acknowledgement of the previous one.
    private static final int ACK_POLLS_MAX = 20;
    private static final int ACK_POLL_MILLIS = 100;

    private static final int QUEUED_MAX = 100;
    private static final String RESPONSES = "responses/";

    /** Receives the events of a wait. */
    interface Listener {
        void responded(Message response, String clientId);

        /** Reports a message on the Response Topic that is not known to be the response. */
        void ignored(String clientId);

        /** Reports that nothing may be published, because the response could be that to another message. */
        void busy();

        void abandon(String why);
    }

    private final WaitingPublish.Environment environment;
    private final Listener listener;
    private final UUID request;
    private final String topic;
    private final byte[] correlation;
    private final boolean hasOwnTopic;
    private final boolean hasOwnCorrelation;
    private final AtomicBoolean responded = new AtomicBoolean();
    private final AtomicBoolean hasIgnored = new AtomicBoolean();
    private @Nullable ResponseLock lock;
    private @Nullable OperatorSubscription subscription;
    /** Read by the shard's event loop. Null until a response may come. */
    private volatile @Nullable ExpectedReceivers responders;

    private String responder = "";
    private long lockedUntilNanos;
    private boolean closed;
    private boolean awaitsLock;
    private boolean lingers;

    /** @param topic the caller's Response Topic, or null */
    AwaitedResponse(
            WaitingPublish.Environment environment,
            Listener listener,
            Publish given,
            String id,
            @Nullable String topic) {
        this.environment = environment;
        this.listener = listener;
        // A retry is not delivered again, so it must expect the response to the first attempt.
        this.request = UUID.nameUUIDFromBytes((given.topic() + '\0' + id).getBytes(UTF_8));
        byte[] chosen = given.properties().binary(Property.CORRELATION_DATA);
        this.hasOwnTopic = topic == null;
        this.hasOwnCorrelation = chosen == null;
        this.topic = topic == null ? Namespace.containing(given.topic()).topic(RESPONSES + request) : topic;
        this.correlation = chosen == null ? request.toString().getBytes(UTF_8) : chosen;
    }

    /** Returns the properties that the caller has not chosen. */
    List<Properties.Entry> addedProperties() {
        List<Properties.Entry> entries = new ArrayList<>();
        if (hasOwnTopic) {
            entries.add(new Properties.Entry(Property.RESPONSE_TOPIC, topic));
        }
        if (hasOwnCorrelation) {
            entries.add(new Properties.Entry(Property.CORRELATION_DATA, correlation));
        }
        return entries;
    }

    /** Returns whether no other request has this Response Topic. */
    boolean hasOwnTopic() {
        return hasOwnTopic;
    }

    boolean awaitsLock() {
        return awaitsLock;
    }

    /** Runs {@code publish} once the response would be recognized. */
    void open(ExpectedReceivers expected, Publish message, long timeoutMillis, Runnable publish) {
        if (hasOwnTopic || environment.node().state().members().formatVersion() < FormatVersion.REST_CLAIMS) {
            subscribe(() -> begin(expected, publish));
            return;
        }
        ResponseLock wanted = new ResponseLock(
                environment.node(), environment.own(), topic, expected.clients(), request.getLeastSignificantBits());
        awaitsLock = true;
        long giveUpNanos = System.nanoTime() + Math.min(timeoutMillis, TURN_MILLIS_MAX) * 1_000_000;
        var unused = wanted.acquire(timeoutMillis + LATE_MILLIS, () -> !closed && System.nanoTime() - giveUpNanos < 0)
                .onSuccess(acquired -> {
                    awaitsLock = false;
                    if (acquired) {
                        lock = wanted;
                        lockFor(timeoutMillis + LATE_MILLIS);
                        subscribe(() -> checkQueue(wanted, expected, message, publish, ACK_POLLS_MAX));
                    } else {
                        listener.busy();
                    }
                });
    }

    private void lockFor(long millis) {
        lockedUntilNanos = System.nanoTime() + millis * 1_000_000;
    }

    private void subscribe(Runnable next) {
        subscription = new OperatorSubscription(
                environment.own(), List.of(topic), this::isFirstResponse, this::received, listener::abandon);
        subscription.whenSubscribed(environment.node(), environment.loop(), next);
    }

    /** A receiver that has lost power gets its unacknowledged message again, and responds to that first. */
    private void checkQueue(
            ResponseLock held, ExpectedReceivers expected, Publish message, Runnable publish, int polls) {
        List<Future<List<QueueEntry>>> queues = expected.sessions().stream()
                .flatMap(id ->
                        Stream.of(id, Namespace.containing(message.topic()).topic(Namespace.local(id))))
                .distinct()
                .map(id -> otherRequests(id, Message.idOf(message.properties())))
                .toList();
        var unused = Future.all(queues).onComplete(all -> {
            if (all.failed()) {
                listener.abandon(String.valueOf(all.cause().getMessage()));
                return;
            }
            List<QueueEntry> others =
                    queues.stream().flatMap(queue -> queue.result().stream()).toList();
            if (others.isEmpty()) {
                begin(expected, publish);
            } else if (!closed && polls > 0 && others.stream().allMatch(AwaitedResponse::mayHaveResponse)) {
                environment
                        .own()
                        .owner()
                        .setTimer(ACK_POLL_MILLIS, fired -> checkQueue(held, expected, message, publish, polls - 1));
            } else if (!closed) {
                held.keepForOtherMessage(LATE_MILLIS);
                lockFor(LATE_MILLIS);
                begin(expected, listener::busy);
            }
        });
    }

    /** Returns whether the entry can be the previous request, whose response has overtaken its acknowledgement. */
    private static boolean mayHaveResponse(QueueEntry entry) {
        return entry.message().isTracked() && !entry.dup();
    }

    private Future<List<QueueEntry>> otherRequests(String clientId, @Nullable String id) {
        Promise<List<QueueEntry>> found = Promise.promise();
        MaintenanceCommand read = new MaintenanceCommand.ReadQueue(clientId, false, QUEUED_MAX);
        environment.node().command(clientId, read, result -> environment.own().runOnContext(back -> {
            if (result instanceof Result.QueueContents queue) {
                found.complete(queue.first().stream()
                        .filter(entry -> hasSameResponseTopic(entry.message().properties()))
                        .filter(entry ->
                                !Objects.equals(id, Message.idOf(entry.message().properties())))
                        .toList());
            } else {
                found.fail("the receiver's partition did not respond");
            }
        }));
        return found.future();
    }

    private boolean hasSameResponseTopic(Properties properties) {
        String other = properties.string(Property.RESPONSE_TOPIC);
        return other != null && Namespace.local(other).equals(Namespace.local(topic));
    }

    private void begin(ExpectedReceivers expected, Runnable next) {
        if (!closed) {
            responders = expected;
            next.run();
        }
    }

    /** Runs on the shard's event loop, during the delivery of the candidate. */
    private boolean isFirstResponse(Message candidate) {
        ExpectedReceivers expected = responders;
        byte[] echoed = candidate.properties().binary(Property.CORRELATION_DATA);
        if (expected == null || (echoed != null && !Arrays.equals(echoed, correlation))) {
            return false;
        }
        String publisher = environment.node().deliveringPublisher();
        String clientId = SelfTestClient.matches(publisher) ? SinkInput.OPERATOR : Namespace.local(publisher);
        if (isIdentified(candidate)
                ? !expected.mayRespond(clientId)
                : !expected.clients().contains(clientId)) {
            if (!hasIgnored.getAndSet(true)) {
                environment.own().runOnContext(back -> listener.ignored(clientId));
            }
            return false;
        }
        if (responded.getAndSet(true)) {
            return false;
        }
        environment.own().runOnContext(back -> responder = clientId); // it precedes the call of received
        return true;
    }

    private boolean isIdentified(Message response) {
        return hasOwnTopic || (hasOwnCorrelation && response.properties().contains(Property.CORRELATION_DATA));
    }

    private void received(Message response) {
        var unused = release().onSuccess(wasHeld -> {
            if (wasHeld || isIdentified(response)) {
                listener.responded(response, responder);
            } else {
                listener.abandon("a response arrived, but it may belong to another request");
            }
        });
    }

    /** Records that no receiver has got this attempt's message. Call it before {@link #close}. */
    void notPublished() {
        responders = null;
    }

    /**
     * Ends the wait. While a response may still come, the lock stays until it arrives.
     *
     * @param undelivered whether no receiver has the message
     */
    void close(boolean undelivered) {
        closed = true;
        if (lock == null || undelivered) {
            var unused = release();
        } else if (responders == null) {
            lock.withdraw();
            lock = null;
            unsubscribe();
        } else if (environment.lingering().tryAcquire()) {
            lingers = true;
            long millis = Math.max(1, (lockedUntilNanos - System.nanoTime()) / 1_000_000);
            environment.own().owner().setTimer(millis, fired -> unsubscribe());
        } else {
            unsubscribe();
        }
    }

    private Future<Boolean> release() {
        unsubscribe();
        ResponseLock held = lock;
        lock = null;
        return held == null ? Future.succeededFuture(true) : held.release();
    }

    private void unsubscribe() {
        if (subscription != null) {
            subscription.close();
            subscription = null;
        }
        if (lingers) {
            lingers = false;
            environment.lingering().release();
        }
    }
}
