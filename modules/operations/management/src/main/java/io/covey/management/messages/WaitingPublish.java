package io.covey.management.messages;

import io.covey.api.MessagesApi;
import io.covey.broker.Node;
import io.covey.broker.publish.SinkInput;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.control.EventLoop;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.UserProperty;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One REST request that subscribes, publishes and then waits. Confined to the management event loop. */
final class WaitingPublish implements AwaitedResponse.Listener {
    private static final String UNKNOWN = "unknown";
    private static final String UNCONFIRMED = "unconfirmed";
    private static final String DROPPED = "dropped";
    private static final int CONFLICT = 409;
    private static final long KEEP_ALIVE_MILLIS = 20_000;

    /**
     * What a request uses of its node.
     *
     * @param own the management event loop
     * @param lingering bounds the subscriptions that outlast their requests
     */
    record Environment(
            Node node,
            EventLoop loop,
            Context own,
            PayloadViews payloads,
            ReceiverSearch receivers,
            Semaphore lingering) {}

    private final MessagesApi.WaitRequest request;
    private final Reply<MessagesApi.WaitResult> reply;
    private final Environment environment;
    private final Context own;
    private final String id;
    private final Publish message;
    private final @Nullable AwaitedResponse response;
    private @Nullable ExpectedReceivers expected;
    private Runnable cleanup = () -> {};
    private String timeoutReason = "timeout";
    private String other = "";
    private @Nullable String receiver;
    private boolean published;
    private boolean duplicate;
    private boolean finished;
    private long timer;

    WaitingPublish(
            MessagesApi.WaitRequest request,
            Publish given,
            Reply<MessagesApi.WaitResult> reply,
            Environment environment) {
        String responseTopic = scopedResponseTopic(given);
        check(given, responseTopic);
        this.request = request;
        this.reply = reply;
        this.environment = environment;
        this.own = environment.own();
        List<Properties.Entry> entries = new ArrayList<>(given.properties().entries());
        String chosen = Message.idOf(given.properties());
        this.id = chosen == null ? UUID.randomUUID().toString() : chosen;
        if (chosen == null) {
            entries.add(new Properties.Entry(Property.USER_PROPERTY, new UserProperty(Message.ID_PROPERTY, id)));
        }
        this.response = request.until().equals("response")
                ? new AwaitedResponse(environment, this, given, id, responseTopic)
                : null;
        if (response != null) {
            entries.addAll(response.addedProperties());
        }
        this.message =
                new Publish(false, given.qos(), false, given.topic(), 0, Properties.of(entries), given.payload());
    }

    private static void check(Publish given, @Nullable String responseTopic) {
        if (given.qos() == QoS.AT_MOST_ONCE
                || given.retain()
                || Namespace.local(given.topic()).startsWith("$delayed/")) {
            throw new ApiException("waiting needs a message with qos 1 or 2 that is neither retained nor delayed");
        }
        if (responseTopic != null
                && (!TopicFilters.isValidName(responseTopic)
                        || responseTopic.equals(given.topic())
                        || TopicFilters.isShared(TopicFilters.canonical(responseTopic)))) {
            throw new ApiException("responseTopic must be a Topic Name other than topic, not '" + responseTopic + "'");
        }
    }

    /** A tenant's device responds within its tenant, also if the caller has omitted the prefix. */
    private static @Nullable String scopedResponseTopic(Publish given) {
        String topic = given.properties().string(Property.RESPONSE_TOPIC);
        return topic == null || !TopicFilters.isValidName(topic) || Namespace.isScoped(topic)
                ? topic
                : Namespace.containing(given.topic()).topic(topic);
    }

    String id() {
        return id;
    }

    /** Starts the request. {@code done} runs once, also if the HTTP client disconnects. */
    void start(OperatorSubscription receipts, Runnable done) {
        startTimer();
        cleanup = () -> {
            own.owner().cancelTimer(timer);
            done.run();
        };
        reply.context().addEndHandler(ended -> finish(false));
        receipts.whenSubscribed(environment.node(), environment.loop(), this::chooseReceivers);
    }

    private void startTimer() {
        timer = own.owner().setTimer(1_000L * request.timeoutSeconds(), fired -> timedOut());
    }

    private void timedOut() {
        if (!published && response != null && response.awaitsLock()) {
            busy();
        } else if (response != null
                && response.hasResponse()) { // it waits for its receipt and for the lock's partition
            timer = own.owner().setTimer(KEEP_ALIVE_MILLIS, fired -> abandon(timeoutReason));
        } else {
            abandon(timeoutReason);
        }
    }

    private void chooseReceivers() {
        String named = request.clientId();
        if (named != null) {
            prepare(ExpectedReceivers.named(named));
            return;
        }
        var unused = findReceivers()
                .onSuccess(this::prepare)
                .onFailure(cause ->
                        abandon("the receivers are unknown: " + cause.getMessage() + ". Retry, or set clientId"));
    }

    private Future<ExpectedReceivers> findReceivers() {
        List<String> declared = environment.node().declaredGroups().latest().stream()
                .map(group -> group.filter())
                .toList();
        return Future.succeededFuture()
                .compose(start -> environment.receivers().find(message.topic(), ExpectedReceivers.SUBSCRIPTIONS_MAX))
                .map(found -> ExpectedReceivers.of(message.topic(), found, declared));
    }

    private void prepare(ExpectedReceivers receivers) {
        expected = receivers;
        if (finished) {
            return;
        }
        if (receivers.count() > 1 && (response == null || !response.hasOwnTopic())) {
            reject("the topic has several receivers: " + receivers + ". Name one with clientId or --client");
        } else if (response == null) {
            publish();
        } else {
            response.open(receivers, message, 1_000L * request.timeoutSeconds(), this::publish);
        }
    }

    @Override
    public void busy() {
        reject("the receiver has yet to respond to another message on this responseTopic. Retry later");
    }

    private void reject(String why) {
        if (finish(false)) {
            reply.error(CONFLICT, "nothing was published by this attempt; " + why);
        }
    }

    private void publish() {
        published = true;
        own.owner().cancelTimer(timer);
        startTimer();
        OperatorPublisher.beginTracked(
                environment.node(),
                environment.loop(),
                message,
                outcome -> own.runOnContext(back -> published(outcome)));
    }

    private void published(OperatorPublisher.Outcome outcome) {
        OperatorPublisher.Result result = outcome.results().get(0);
        if (result == null) {
            abandon(outcome.failure());
        } else if (!result.reason().isError() && !finished) {
            duplicate = result.isDuplicate();
            if (duplicate && receiver == null) {
                timeoutReason = "timeout; an earlier request has published the message, which may have ended before";
            }
            // The expiry began at admission. A device that connects after the timeout must not get the message.
            own.owner().cancelTimer(timer);
            startTimer();
            Responses.keepAlive(reply.context(), KEEP_ALIVE_MILLIS);
            if (response != null && result.isRedundant()) {
                response.redundant(() -> abandon("an earlier request has published the message, and its turn is over"));
            }
        } else {
            // A quota can reject a message that some receivers have.
            if (response != null && result.reason().isError() && result.reason() != ReasonCode.QUOTA_EXCEEDED) {
                response.notPublished();
            }
            if (finish(false)) {
                PublishRoutes.reject(reply, result);
            }
        }
    }

    /** Handles a delivery receipt of the message. */
    void receipt(
            String outcome,
            @Nullable String reason,
            @Nullable String clientId,
            @Nullable String group,
            boolean redelivered) {
        ExpectedReceivers receivers = expected;
        // The expiry coincides with the timeout.
        if (receivers == null
                || !published
                || DropReport.Cause.MESSAGE_EXPIRED.reason().equals(reason)) {
            return;
        }
        if (DeliveryOutcome.NO_SUBSCRIBERS.equals(reason)) {
            send(outcome, reason, null);
        } else if (SinkInput.OPERATOR.equals(clientId) && DeliveryOutcome.QOS_0.equals(reason)) {
            checkForOnlyLiveStreams();
        } else if (receivers.includes(clientId, group)) {
            boolean forwards = receivers.onlyForwards(clientId);
            receiver = receivers.count() > 1 || forwards ? null : clientId;
            if (response != null) {
                response.delivered(
                        !redelivered && (!outcome.equals(UNCONFIRMED) || DeliveryOutcome.QOS_0.equals(reason)));
            }
            if (forwards && reason == null) {
                forwarded(clientId);
            } else {
                ended(outcome, reason, () -> receivers.allHaveFailed(clientId, group));
            }
        }
    }

    /** Handles the acknowledgement of a bridge's remote broker, which does not say that any device has the message. */
    private void forwarded(@Nullable String bridge) {
        String why = "only the bridge " + bridge
                + " has forwarded the message, and no client of this cluster subscribes to it";
        if (response == null) {
            send(UNKNOWN, why, null);
        } else {
            timeoutReason = "timeout; " + why;
        }
    }

    private void ended(String outcome, @Nullable String reason, BooleanSupplier isLast) {
        boolean unconfirmed = outcome.equals(UNCONFIRMED);
        String sent = "the message was sent without an acknowledgement: " + reason;
        if (response == null) {
            send(unconfirmed ? UNKNOWN : outcome, unconfirmed ? sent : reason, null);
        } else if (unconfirmed || reason == null) {
            timeoutReason =
                    "timeout; " + (unconfirmed ? sent : "the message was acknowledged, but no response arrived");
        } else if (isLast.getAsBoolean() && !response.hasResponse()) {
            send(outcome, reason, null);
        }
    }

    /** A live stream counts as a subscriber for the broker, but must not change the result. */
    private void checkForOnlyLiveStreams() {
        if (Objects.requireNonNull(expected).count() == 0) {
            var unused = findReceivers().onSuccess(now -> {
                if (now.count() == 0) {
                    send(DROPPED, DeliveryOutcome.NO_SUBSCRIBERS, null);
                }
            });
        }
    }

    @Override
    public void responded(Message received, String clientId) {
        receiver = clientId;
        long nowMillis = environment.loop().clusterMillis();
        environment
                .payloads()
                .of(received, received.qos(), received.retain(), received.payload().length, nowMillis)
                .onSuccess(view -> send("responded", null, view))
                .onFailure(reply::fail);
    }

    @Override
    public void ignored(String clientId) {
        other = "; a message of the client '" + clientId + "' on the response topic was ignored";
    }

    /** Ends the wait without an outcome. */
    @Override
    public void abandon(String why) {
        if (published) {
            send(UNKNOWN, why + other, null);
        } else if (finish(false)) {
            reply.error(RunningBroker.UNAVAILABLE, "nothing was published by this attempt: " + why);
        }
    }

    private void send(String outcome, @Nullable String reason, MessagesApi.@Nullable MessageView view) {
        if (finish(outcome.equals(DROPPED) || outcome.equals(DeliveryOutcome.REJECTED))) {
            reply.send(new MessagesApi.WaitResult(id, outcome, reason, receiver, view, duplicate ? true : null));
        }
    }

    /**
     * Releases what the request holds. Returns false if that was done before.
     *
     * @param undelivered whether no receiver will respond
     */
    private boolean finish(boolean undelivered) {
        if (finished) {
            return false;
        }
        finished = true;
        if (response != null) {
            response.close(undelivered);
        }
        cleanup.run();
        return true;
    }
}
