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
import io.covey.protocol.UserProperty;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.vertx.core.Context;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One REST request that subscribes, publishes and then waits. Confined to the management event loop. */
final class WaitingPublish {
    private static final String RESPONSES = "responses/";
    private static final String UNKNOWN = "unknown";
    private static final long KEEP_ALIVE_MILLIS = 20_000;

    private final MessagesApi.WaitRequest request;
    private final Reply<MessagesApi.WaitResult> reply;
    private final PayloadViews payloads;
    private final Node node;
    private final EventLoop loop;
    private final Context own;
    private final Publish message;
    private final AtomicBoolean responded = new AtomicBoolean();
    private @Nullable OperatorSubscription responses;
    private Runnable cleanup = () -> {};
    private String timeoutReason = "timeout";
    private @Nullable String receiver;
    private volatile boolean published;
    private boolean finished;
    private long timer;

    WaitingPublish(
            MessagesApi.WaitRequest request,
            Publish given,
            Reply<MessagesApi.WaitResult> reply,
            Node node,
            EventLoop loop,
            PayloadViews payloads) {
        String responseTopic = scopedResponseTopic(given);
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
        this.request = request;
        this.reply = reply;
        this.node = node;
        this.payloads = payloads;
        this.loop = loop;
        this.own = reply.context().vertx().getOrCreateContext();
        this.message = new Publish(
                false,
                given.qos(),
                false,
                given.topic(),
                0,
                completeProperties(given, awaitsResponse()),
                given.payload());
    }

    /** A tenant's device responds within its tenant, also if the caller has omitted the prefix. */
    private static @Nullable String scopedResponseTopic(Publish given) {
        String topic = given.properties().string(Property.RESPONSE_TOPIC);
        return topic == null || !TopicFilters.isValidName(topic) || Namespace.isScoped(topic)
                ? topic
                : Namespace.containing(given.topic()).topic(topic);
    }

    /** Adds the id, and for a response its topic and Correlation Data, unless the caller has chosen them. */
    private static Properties completeProperties(Publish given, boolean awaitsResponse) {
        String unique = UUID.randomUUID().toString();
        List<Properties.Entry> entries = new ArrayList<>(given.properties().entries());
        if (Message.idOf(given.properties()) == null) {
            entries.add(new Properties.Entry(Property.USER_PROPERTY, new UserProperty(Message.ID_PROPERTY, unique)));
        }
        if (awaitsResponse && !given.properties().contains(Property.RESPONSE_TOPIC)) {
            entries.add(new Properties.Entry(
                    Property.RESPONSE_TOPIC, Namespace.containing(given.topic()).topic(RESPONSES + unique)));
        }
        if (awaitsResponse && !given.properties().contains(Property.CORRELATION_DATA)) {
            entries.add(new Properties.Entry(Property.CORRELATION_DATA, unique.getBytes(StandardCharsets.UTF_8)));
        }
        return Properties.of(entries);
    }

    private boolean awaitsResponse() {
        return request.until().equals("response");
    }

    String id() {
        return Objects.requireNonNull(Message.idOf(message.properties()));
    }

    /** Starts the request. {@code done} runs once, also if the HTTP client disconnects. */
    void start(OperatorSubscription receipts, Runnable done) {
        startTimer();
        cleanup = () -> {
            own.owner().cancelTimer(timer);
            done.run();
        };
        reply.context().addEndHandler(ended -> finish());
        receipts.whenSubscribed(node, loop, awaitsResponse() ? this::subscribe : this::publish);
    }

    private void startTimer() {
        timer = own.owner().setTimer(1_000L * request.timeoutSeconds(), fired -> abandon(timeoutReason));
    }

    private void subscribe() {
        if (!finished) {
            String topic = Objects.requireNonNull(scopedResponseTopic(message));
            responses =
                    new OperatorSubscription(own, List.of(topic), this::isFirstResponse, this::respond, this::abandon);
            responses.whenSubscribed(node, loop, this::publish);
        }
    }

    /** A message without Correlation Data counts, because MQTT 3 has none. Runs on the shard's event loop. */
    private boolean isFirstResponse(Message candidate) {
        byte[] correlation = candidate.properties().binary(Property.CORRELATION_DATA);
        return published
                && (correlation == null
                        || Arrays.equals(correlation, message.properties().binary(Property.CORRELATION_DATA)))
                && !responded.getAndSet(true);
    }

    private void publish() {
        if (!finished) {
            published = true;
            OperatorPublisher.beginTracked(
                    node, loop, message, outcome -> own.runOnContext(back -> published(outcome)));
        }
    }

    private void published(OperatorPublisher.Outcome outcome) {
        OperatorPublisher.Result result = outcome.results().get(0);
        if (result == null) {
            abandon(outcome.failure());
        } else if (!result.reason().isError() && !finished) {
            // The expiry began at admission. A device that connects after the timeout must not get the message.
            own.owner().cancelTimer(timer);
            startTimer();
            Responses.keepAlive(reply.context(), KEEP_ALIVE_MILLIS);
        } else if (finish()) {
            PublishRoutes.reject(reply, result);
        }
    }

    /** Handles a delivery receipt of the message. */
    void receipt(String outcome, @Nullable String reason, @Nullable String clientId) {
        String wanted = request.clientId();
        boolean counts = wanted == null
                || Namespace.local(wanted).equals(clientId)
                || DeliveryOutcome.NO_SUBSCRIBERS.equals(reason);
        // The expiry coincides with the timeout, and another receiver may have the message.
        if (!counts
                || SinkInput.OPERATOR.equals(clientId)
                || DropReport.Cause.MESSAGE_EXPIRED.reason().equals(reason)) {
            return;
        }
        receiver = clientId;
        if (outcome.equals("unconfirmed")) {
            timeoutReason = "timeout; the message was sent without an acknowledgement: " + reason;
        } else if (reason == null && awaitsResponse()) {
            timeoutReason = "timeout; the message was acknowledged, but no response arrived";
        } else {
            send(outcome, reason, null);
        }
    }

    private void respond(Message response) {
        payloads.of(response, response.qos(), response.retain(), response.payload().length, loop.clusterMillis())
                .onSuccess(view -> send("responded", null, view))
                .onFailure(reply::fail);
    }

    /** Ends the wait without an outcome. */
    void abandon(String why) {
        if (published) {
            send(UNKNOWN, why, null);
        } else if (finish()) {
            reply.error(RunningBroker.UNAVAILABLE, "nothing was published: " + why);
        }
    }

    private void send(String outcome, @Nullable String reason, MessagesApi.@Nullable MessageView response) {
        if (finish()) {
            reply.send(new MessagesApi.WaitResult(id(), outcome, reason, receiver, response));
        }
    }

    /** Releases what the request holds. Returns false if that was done before. */
    private boolean finish() {
        if (finished) {
            return false;
        }
        finished = true;
        if (responses != null) {
            responses.close();
        }
        cleanup.run();
        return true;
    }
}
