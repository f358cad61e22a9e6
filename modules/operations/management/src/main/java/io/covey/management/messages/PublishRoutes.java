package io.covey.management.messages;

import io.covey.api.MessagesApi;
import io.covey.api.MessagesApi.BatchItem;
import io.covey.api.MessagesApi.BatchResult;
import io.covey.api.MessagesApi.PublishBatch;
import io.covey.api.MessagesApi.PublishRequest;
import io.covey.api.MessagesApi.PublishResult;
import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.broker.Node;
import io.covey.broker.publish.Violation;
import io.covey.connection.publish.DelayedTopic;
import io.covey.management.access.AccessGuard;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.messages.OperatorPublisher.Outcome;
import io.covey.management.messages.OperatorPublisher.Result;
import io.covey.management.query.RunningBroker;
import io.covey.observability.Meters;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.UserProperty;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Context;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The routes that publish one message or a batch. */
public final class PublishRoutes implements Routes {
    /** A batch is checked in one turn of an event loop that also serves clients. */
    static final int BATCH_MAX = 10_000;

    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;
    private static final int CONFLICT = 409;

    private final RunningBroker broker;

    private final WaitingPublishes waiting;
    private @Nullable PublisherPool idle;

    public PublishRoutes(RunningBroker broker, Meters meters, PayloadViews payloads, ReceiverSearch receivers) {
        this.waiting = new WaitingPublishes(broker, meters, payloads, receivers);
        this.broker = broker;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(MessagesApi.PUBLISH, this::publishOne)
                .on(MessagesApi.PUBLISH_AND_WAIT, this::publishAndWait)
                .on(MessagesApi.PUBLISH_BATCH, this::publishBatch);
    }

    private void publishOne(PublishRequest request, Reply<PublishResult> reply) {
        AuditLog.setWhat(reply.context(), "publishes to " + request.message().topic());
        Publish message = read(request, reply);
        publish(reply, List.of(message), index -> "", (sent, outcome) -> {
            Result result = outcome.results().get(0);
            if (result == null) {
                reply.error(RunningBroker.UNAVAILABLE, outcome.failure());
            } else if (result.reason().isError()) {
                reject(reply, result);
            } else {
                boolean hasReceivers = result.reason() != ReasonCode.NO_MATCHING_SUBSCRIBERS;
                reply.send(new PublishResult(
                        label(result),
                        message.qos() == QoS.AT_MOST_ONCE || result.isDuplicate() ? null : hasReceivers,
                        Message.idOf(sent.get(0).properties()),
                        result.isDuplicate() ? true : null));
            }
        });
    }

    private void publishAndWait(MessagesApi.WaitRequest request, Reply<MessagesApi.WaitResult> reply) {
        AuditLog.setWhat(reply.context(), "publishes to " + request.message().topic());
        Publish message = read(new PublishRequest(request.message(), request.timeoutSeconds()), reply);
        if (request.until().equals("response")
                && AccessGuard.grant(reply.context()).role() != ManagementRole.OPERATE) {
            throw new ApiException(FORBIDDEN, "this token may not read messages, so it can wait only until ack");
        }
        waiting.begin(request, message, reply);
    }

    /** Responds with the error for a message that the broker has rejected. */
    static void reject(Reply<?> reply, Result result) {
        if (result.detail().isEmpty()) {
            reply.error(CONFLICT, rejection(result.reason().toString()));
        } else {
            boolean isTemporary = result.reason() == ReasonCode.QUOTA_EXCEEDED;
            reply.error(isTemporary ? RunningBroker.UNAVAILABLE : BAD_REQUEST, rejection(result.detail()));
        }
    }

    private void publishBatch(PublishBatch batch, Reply<BatchResult> reply) {
        int count = batch.messages().size();
        if (count > BATCH_MAX) {
            throw new ApiException("messages must have at most " + BATCH_MAX + " elements, not " + count);
        }
        IntFunction<String> place = index -> "nothing was published; messages[" + index + "]: ";
        List<Publish> messages = new ArrayList<>();
        for (PublishRequest request : batch.messages()) {
            try {
                messages.add(read(request, reply));
            } catch (ApiException invalid) {
                throw new ApiException(invalid.status(), place.apply(messages.size()) + invalid.why());
            }
        }
        AuditLog.setWhat(
                reply.context(),
                "publishes a batch of " + count
                        + (count == 0 ? "" : ", first to " + messages.get(0).topic()));
        publish(reply, messages, place, (sent, outcome) -> respond(reply, sent, outcome));
    }

    private static void respond(Reply<BatchResult> reply, List<Publish> sent, Outcome outcome) {
        int count = sent.size();
        List<BatchItem> items = IntStream.range(0, count)
                .mapToObj(index -> item(
                        outcome.results().get(index),
                        outcome.failure(),
                        Message.idOf(sent.get(index).properties())))
                .toList();
        long accepted = items.stream().filter(item -> item.error() == null).count();
        BatchResult result = new BatchResult(accepted, items);
        if (accepted == count) {
            reply.send(result);
            return;
        }
        boolean isTemporary = outcome.results().size() < count
                || outcome.results().values().stream().anyMatch(each -> each.reason() == ReasonCode.QUOTA_EXCEEDED);
        AuditLog.setWhat(reply.context(), "publishes " + accepted + " of a batch of " + count);
        reply.error(
                isTemporary ? RunningBroker.UNAVAILABLE : CONFLICT,
                (count - accepted) + " of " + count + " messages were not accepted; see results",
                result);
    }

    private static BatchItem item(@Nullable Result result, String failure, @Nullable String id) {
        if (result == null) {
            return new BatchItem("unknown", failure, id, null);
        }
        String cause = result.detail().isEmpty() ? result.reason().toString() : result.detail();
        return new BatchItem(
                label(result), result.reason().isError() ? cause : null, id, result.isDuplicate() ? true : null);
    }

    private static String label(Result result) {
        return result.reason().name().toLowerCase(Locale.ROOT);
    }

    private static String rejection(String cause) {
        return "the broker rejected the message: " + cause;
    }

    /** Converts a message, and checks that the caller may publish it. A delayed one counts by its target topic. */
    private Publish read(PublishRequest request, Reply<?> reply) {
        Publish message = MessageViews.read(request.message(), request.expirySeconds());
        DelayedTopic delayed = message.topic().startsWith("$delayed/") ? DelayedTopic.parse(message.topic()) : null;
        Grant grant = AccessGuard.grant(reply.context());
        String target = delayed == null ? message.topic() : delayed.target();
        if (!grant.mayPublish(target)) {
            throw new ApiException(
                    FORBIDDEN,
                    "this token may not publish to '" + message.topic() + "', only to "
                            + String.join(", ", grant.topics()));
        }
        String tenant = Namespace.tenantOf(target);
        if (grant.role() == ManagementRole.PUBLISH
                && !tenant.isEmpty()
                && broker.requireServing().tenantQuotas().suspended().contains(tenant)) {
            throw new ApiException(FORBIDDEN, "the tenant " + tenant + " is suspended");
        }
        return message;
    }

    /**
     * Publishes the messages, unless the broker would reject one of them regardless of its content.
     *
     * @param place returns the start of the error about the message with an index
     * @param done receives the messages with their ids, and the responses
     */
    private void publish(
            Reply<?> reply,
            List<Publish> messages,
            IntFunction<String> place,
            BiConsumer<List<Publish>, Outcome> done) {
        Node node = broker.requireServing();
        Context own = reply.context().vertx().getOrCreateContext();
        var loop = broker.operatorLoop();
        PublisherPool publishers = idle != null && idle.node.equals(node) ? idle : new PublisherPool(node, loop);
        idle = publishers;
        loop.submit(() -> {
            for (int i = 0; i < messages.size(); i++) {
                Violation violation = node.previewPublish(messages.get(i));
                if (violation != null) {
                    int status = violation.reason() == ReasonCode.NOT_AUTHORIZED ? CONFLICT : BAD_REQUEST;
                    String error = place.apply(i) + rejection(violation.detail());
                    own.runOnContext(back -> reply.error(status, error));
                    return;
                }
            }
            List<Publish> sent =
                    messages.stream().map(each -> withId(each, node)).toList();
            Consumer<OperatorPublisher.Outcome> respond =
                    outcome -> own.runOnContext(back -> done.accept(sent, outcome));
            if (messages.size() > 1 && messages.stream().anyMatch(each -> Message.idOf(each.properties()) != null)) {
                // [message ordering] A client keeps the publisher that it derives from its first id, as a retry must.
                OperatorPublisher.begin(node, loop, sent, respond);
            } else {
                publishers.publish(sent, respond);
            }
        });
    }

    /** Adds the id that the receipts of a message need, so that the response can have it. */
    private static Publish withId(Publish message, Node node) {
        if (message.qos() == QoS.AT_MOST_ONCE
                || Message.idOf(message.properties()) != null
                || !node.tracks(message.topic())) {
            return message;
        }
        List<Properties.Entry> entries = new ArrayList<>(message.properties().entries());
        entries.add(new Properties.Entry(
                Property.USER_PROPERTY,
                new UserProperty(Message.ID_PROPERTY, UUID.randomUUID().toString())));
        return new Publish(
                false, message.qos(), message.retain(), message.topic(), 0, Properties.of(entries), message.payload());
    }
}
