package io.covey.management.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.publish.SinkInput;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueEntry;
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

    /** How long a response waits for the receipt that it has overtaken. */
    private static final long RECEIPT_MILLIS_MAX = 3_000;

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
    private final Promise<Boolean> deliveredOnce = Promise.promise();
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
        if (hasOwnTopic) {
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
                        lockedUntilNanos = System.nanoTime() + (timeoutMillis + LATE_MILLIS) * 1_000_000;
                        subscribe(() -> checkQueue(expected, message, publish));
                    } else {
                        listener.busy();
                    }
                });
    }

    private void subscribe(Runnable next) {
        subscription = new OperatorSubscription(
                environment.own(), List.of(topic), this::isFirstResponse, this::received, listener::abandon);
        subscription.whenSubscribed(environment.node(), environment.loop(), next);
    }

    /** A receiver that has lost power gets its unacknowledged message again, and responds to that first. */
    private void checkQueue(ExpectedReceivers expected, Publish message, Runnable publish) {
        List<Future<Boolean>> queues = expected.sessions().stream()
                .flatMap(id ->
                        Stream.of(id, Namespace.containing(message.topic()).topic(Namespace.local(id))))
                .distinct()
                .map(id -> hasOtherRequest(id, Message.idOf(message.properties())))
                .toList();
        var unused = Future.all(queues).onComplete(all -> {
            if (all.failed()) {
                listener.abandon(String.valueOf(all.cause().getMessage()));
            } else if (queues.stream().noneMatch(Future::result)) {
                begin(expected, publish);
            } else if (!closed) {
                var unusedEnd = endTurn(LATE_MILLIS);
                listener.busy();
            }
        });
    }

    private Future<Boolean> hasOtherRequest(String clientId, @Nullable String id) {
        Promise<Boolean> found = Promise.promise();
        MaintenanceCommand read = new MaintenanceCommand.ReadQueue(clientId, false, QUEUED_MAX);
        environment
                .node()
                .command(
                        clientId,
                        read,
                        result -> environment.own().runOnContext(back -> {
                            if (result instanceof Result.QueueContents queue) {
                                found.complete(queue.first().stream()
                                        .filter(entry ->
                                                entry.state() != QueueEntry.State.RECEIVED) // it is never sent again
                                        .map(entry -> entry.message().properties())
                                        .anyMatch(each ->
                                                hasSameResponseTopic(each) && !Objects.equals(id, Message.idOf(each))));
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
        String clientId = Namespace.local(SinkInput.publicId(publisher));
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

    /** Records the receiver's outcome. It responds again if it has got the message twice, or may still do so. */
    void delivered(boolean once) {
        deliveredOnce.tryComplete(once);
    }

    boolean hasResponse() {
        return responded.get();
    }

    private void received(Message response) {
        if (lock == null || closed) {
            delivered(false); // no receipt is needed, or none can arrive
        } else if (!deliveredOnce.future().isComplete()) {
            environment.own().owner().setTimer(RECEIPT_MILLIS_MAX, fired -> delivered(false));
        }
        boolean identified = isIdentified(response);
        var unused = deliveredOnce
                .future()
                .compose(once -> endTurn(once || identified ? 0 : LATE_MILLIS))
                .onSuccess(wasHeld -> {
                    if (wasHeld || identified) {
                        listener.responded(response, responder);
                    } else {
                        listener.abandon("a response arrived, but it may belong to another request");
                    }
                });
    }

    /** Handles an attempt that has sent nothing. Runs the callback if the turn of the earlier attempts is over too. */
    void redundant(Runnable over) {
        ResponseLock held = lock;
        if (held != null) {
            var unused = held.withdraw().onSuccess(freed -> {
                if (freed) {
                    lock = null;
                    over.run();
                }
            });
        }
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
        if (hasResponse() && lock != null) {
            delivered(false); // received ends the turn
        } else if (lock == null || undelivered) {
            var unused = endTurn(0);
        } else if (responders == null) {
            var unused = lock.withdraw();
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

    private Future<Boolean> endTurn(long pauseMillis) {
        unsubscribe();
        ResponseLock held = lock;
        lock = null;
        return held == null ? Future.succeededFuture(true) : held.end(pauseMillis);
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
