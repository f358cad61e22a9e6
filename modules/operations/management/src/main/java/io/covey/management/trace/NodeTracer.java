package io.covey.management.trace;

import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.Redaction;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SelfTestClient;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.management.messages.OperatorClient;
import io.covey.management.trace.TraceStep.Kind;
import io.covey.protocol.Delivery;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.UnsubAck;
import io.covey.protocol.packet.Unsubscribe;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Converts the broker's message and connection events to human-readable trace steps. Thread-safe. */
final class NodeTracer implements Tracer {
    private final Sink steps;
    private final boolean hidesUserNames;
    private final PendingPacketIds open = new PendingPacketIds();
    private final long startedMicros;
    private final long startedNanos = System.nanoTime();

    /** Receives trace steps. */
    interface Sink {
        /** Returns whether any active trace covers the topic. */
        boolean takesTopic(String topic);

        void accept(TraceStep step);
    }

    /** @param clusterMillis the current cluster time */
    NodeTracer(long clusterMillis, boolean hidesUserNames, Sink steps) {
        this.hidesUserNames = hidesUserNames;
        this.startedMicros = TimeUnit.MILLISECONDS.toMicros(clusterMillis);
        this.steps = steps;
    }

    private long nowMicros() {
        return startedMicros + TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startedNanos);
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    // Connection events.

    private void step(Kind kind, ClientName client, String topic, int qos, String reason, String words, String detail) {
        if (SelfTestClient.matches(client.clientId())) {
            return; // an internal client, such as those that publish and subscribe for the REST API
        }
        steps.accept(new TraceStep(
                nowMicros(),
                kind,
                client.clientId(),
                client.remoteAddress(),
                topic,
                qos,
                0,
                true,
                reason,
                words,
                detail));
    }

    @Override
    public void connection(ClientName client, ConnectionEvent event, ReasonCode reason, String detail) {
        switch (event) {
            case CONNECTED ->
                step(
                        Kind.CONNECTED,
                        client,
                        "",
                        TraceStep.NO_QOS,
                        "",
                        "connected to listener {}",
                        client.listener() + asUser(client));
            case CONNECT_REFUSED ->
                step(
                        Kind.REFUSED,
                        client,
                        "",
                        TraceStep.NO_QOS,
                        word(reason),
                        "connection refused: {}",
                        detail.isEmpty() ? TraceReasons.of(reason) : Redaction.tokens(detail));
            case DISCONNECTED ->
                step(Kind.DISCONNECTED, client, "", TraceStep.NO_QOS, word(reason), "{}", TraceReasons.ofEnd(reason));
            case VIOLATION ->
                step(
                        Kind.REFUSED,
                        client,
                        "",
                        TraceStep.NO_QOS,
                        word(reason),
                        "protocol violation: {}",
                        TraceReasons.of(reason));
            default -> {} // traced with the message or the subscription
        }
    }

    private String asUser(ClientName client) {
        Identity identity = client.identity();
        return identity.verifiedUser().isEmpty()
                ? ""
                : " as user " + Redaction.userName(identity.user(), hidesUserNames) + " (" + identity.method() + ")";
    }

    @Override
    public void packetReceived(ClientName client, ControlPacket packet) {
        if (packet instanceof Subscribe subscribe) {
            open.asked(
                    client,
                    subscribe.packetId(),
                    subscribe.subscriptions().stream()
                            .map(SubscriptionRequest::filter)
                            .toList());
        } else if (packet instanceof Unsubscribe unsubscribe) {
            open.asked(client, unsubscribe.packetId(), unsubscribe.filters());
        } else if (packet instanceof PubAck acknowledged) {
            acknowledged(client, acknowledged.packetId(), acknowledged.reason(), true, "acknowledged by the client");
        } else if (packet instanceof PubRec received) {
            boolean refused = received.reason().isError();
            acknowledged(client, received.packetId(), received.reason(), refused, "received by the client (PUBREC)");
        } else if (packet instanceof PubComp complete) {
            acknowledged(client, complete.packetId(), complete.reason(), true, "completed by the client (PUBCOMP)");
        }
    }

    private void acknowledged(ClientName client, int packetId, ReasonCode reason, boolean last, String words) {
        TraceStep sent = open.sent(client, packetId, last);
        if (sent != null) {
            boolean refused = reason.isError();
            steps.accept(new TraceStep(
                    nowMicros(),
                    Kind.ACKNOWLEDGED,
                    sent.clientId(),
                    sent.address(),
                    sent.topic(),
                    sent.qos(),
                    sent.message(),
                    false,
                    refused ? word(reason) : "",
                    refused ? "rejected by the client: {}" : words,
                    refused ? TraceReasons.of(reason) : ""));
        }
    }

    @Override
    public void packetSent(ClientName client, ControlPacket packet) {
        if (packet instanceof SubAck answer) {
            List<String> filters = open.answered(client, answer.packetId());
            for (int i = 0; i < Math.min(filters.size(), answer.reasons().size()); i++) {
                ReasonCode reason = answer.reasons().get(i);
                if (reason.isError()) {
                    step(
                            Kind.REFUSED,
                            client,
                            filters.get(i),
                            TraceStep.NO_QOS,
                            word(reason),
                            "subscription rejected: {}",
                            TraceReasons.of(reason));
                } else {
                    step(Kind.SUBSCRIBED, client, filters.get(i), reason.value(), "", "subscribed", "");
                }
            }
        } else if (packet instanceof UnsubAck answer) {
            open.answered(client, answer.packetId())
                    .forEach(filter ->
                            step(Kind.UNSUBSCRIBED, client, filter, TraceStep.NO_QOS, "", "unsubscribed", ""));
        }
    }

    // Message events on the publisher's side.

    private void publishing(
            Kind kind, String publisher, String address, Message message, String reason, String words, String detail) {
        publishing(kind, publisher, address, message, reason, words, detail, "");
    }

    private void publishing(
            Kind kind,
            String publisher,
            String address,
            Message message,
            String reason,
            String words,
            String detail,
            String sink) {
        boolean operator = OperatorClient.matches(publisher);
        if (steps.takesTopic(message.topic()) && (operator || !SelfTestClient.matches(publisher))) {
            steps.accept(new TraceStep(
                    nowMicros(),
                    kind,
                    operator ? "" : publisher,
                    address,
                    message.topic(),
                    message.qos().value(),
                    MessageKey.of(message),
                    true,
                    reason,
                    words,
                    detail,
                    sink));
        }
    }

    @Override
    public void received(ClientName client, Message message) {
        String by = OperatorClient.matches(client.clientId()) ? "published by an operator" : "published";
        String words = message.retain() ? by + ", to be retained" : by;
        publishing(Kind.RECEIVED, client.clientId(), client.remoteAddress(), message, "", words, "");
    }

    @Override
    public void published(MessageSource source, String clientId, Message message) {
        String words = switch (source) {
            case WILL -> "published as the client's Will Message";
            case DELAYED -> "published after its delay";
            case REPUBLISH -> "republished by a sink";
            case KAFKA -> "read from Kafka by a source";
            case EVENT -> "published as a client event";
            case CERTIFICATE -> "published as a Sparkplug certificate";
            case CLIENT, BRIDGE, REST, PLUGIN -> "published";
        };
        publishing(Kind.RECEIVED, clientId, "", message, word(source), words, "");
    }

    @Override
    public void invalid(String publisher, String address, Message message, String detail, boolean enforced) {
        publishing(
                Kind.FAILED,
                publisher,
                address,
                message,
                enforced ? "validation" : "validation_report",
                enforced ? "rejected by {}" : "would be rejected by {}",
                detail);
    }

    @Override
    public void refused(ClientName client, String topic, QoS qos, ConnectionEvent event, ReasonCode reason) {
        String words = event == ConnectionEvent.PUBLISH_REFUSED
                ? "publish rejected: {}"
                : "publish rate limit exceeded (mqtt.client.message-rate or byte-rate)";
        step(Kind.REFUSED, client, topic, qos.value(), word(reason), words, TraceReasons.of(reason));
    }

    @Override
    public void done(ClientName client, Message message, ReasonCode reason) {
        boolean answered = message.qos() != QoS.AT_MOST_ONCE;
        Kind kind = reason.isError() ? Kind.REFUSED : Kind.ACKNOWLEDGED;
        String words = reason.isError()
                ? "rejected by the broker: {}"
                : reason == ReasonCode.NO_MATCHING_SUBSCRIBERS
                        ? "no matching subscribers"
                        : "acknowledged to the publisher";
        if (answered || reason != ReasonCode.SUCCESS) {
            publishing(
                    answered ? kind : Kind.DROPPED,
                    client.clientId(),
                    client.remoteAddress(),
                    message,
                    reason == ReasonCode.SUCCESS ? "" : word(reason),
                    words,
                    reason.isError() ? TraceReasons.of(reason) : "");
        }
    }

    @Override
    public void retained(String publisher, Message message, @Nullable QuotaReason refused) {
        if (refused == null) {
            String words = message.payload().length == 0
                    ? "deleted the topic's retained message"
                    : "stored as the topic's retained message";
            publishing(Kind.STORED, publisher, "", message, "retained", words, "");
        } else {
            rejected(publisher, message, refused);
        }
    }

    @Override
    public void stored(String publisher, Message message, int receivers, @Nullable QuotaReason refused) {
        if (refused != null) {
            rejected(publisher, message, refused);
        } else if (receivers > 0) {
            publishing(
                    Kind.STORED,
                    publisher,
                    "",
                    message,
                    "",
                    receivers == 1 ? "stored and replicated for {} session" : "stored and replicated for {} sessions",
                    Integer.toString(receivers));
        }
    }

    /** Emits a rejection, which may be retried. If the message is lost, a later step says so. */
    private void rejected(String publisher, Message message, QuotaReason quota) {
        publishing(Kind.REFUSED, publisher, "", message, word(quota), "rejected: the {} limit is reached", word(quota));
    }

    @Override
    public void notRetained(String publisher, Message message, DropReason reason) {
        publishing(Kind.DROPPED, publisher, "", message, word(reason), "published, but not retained", "");
    }

    @Override
    public void dropped(String publisher, Message message, DropReason reason) {
        publishing(Kind.DROPPED, publisher, "", message, word(reason), "dropped: {}", TraceReasons.of(reason));
    }

    @Override
    public void sinkStep(String publisher, Message message, String sink, Outcome outcome, String reason) {
        Kind kind = switch (outcome) {
            case MATCHED, FULL, NO_OUTPUT, LOOP -> Kind.MATCHED;
            case RULE_FAILED -> Kind.FAILED;
            case QUEUED -> Kind.QUEUED;
            case REJECTED -> message.qos() == QoS.AT_MOST_ONCE ? Kind.DROPPED : Kind.REFUSED;
        };
        String words = switch (outcome) {
            case MATCHED -> "selected by sink {}";
            case FULL -> "selected by sink {}, which is full";
            case NO_OUTPUT -> "the rule of sink {} has no output for it";
            case LOOP -> "skipped by sink {}, which has republished it before";
            case RULE_FAILED -> "the rule of sink {} failed: " + reason;
            case QUEUED -> "queued and replicated for sink {}";
            case REJECTED -> "not queued for sink {}: the " + reason + " limit is reached";
        };
        boolean qualified = kind == Kind.MATCHED && outcome != Outcome.MATCHED;
        publishing(kind, publisher, "", message, qualified ? word(outcome) : reason, words, sink, sink);
    }

    // Message events on the subscriber's side.

    private @Nullable TraceStep receiving(
            Kind kind, String clientId, String address, Message message, QoS qos, String reason, String words) {
        return receiving(kind, clientId, address, message, qos, reason, words, "");
    }

    /** Emits a step and returns it. Returns null if no trace covers it. */
    private @Nullable TraceStep receiving(
            Kind kind,
            String clientId,
            String address,
            Message message,
            QoS qos,
            String reason,
            String words,
            String detail) {
        if (!steps.takesTopic(message.topic()) || SelfTestClient.matches(clientId)) {
            return null;
        }
        TraceStep step = new TraceStep(
                nowMicros(),
                kind,
                clientId,
                address,
                message.topic(),
                qos.value(),
                MessageKey.of(message),
                false,
                reason,
                words,
                detail);
        steps.accept(step);
        return step;
    }

    @Override
    public void queued(String clientId, Message message, boolean handed) {
        receiving(
                Kind.QUEUED,
                clientId,
                "",
                message,
                message.qos(),
                handed ? "" : "waits",
                handed
                        ? "queued and handed to the connection"
                        : "queued until the client is connected and its in-flight window has capacity");
    }

    @Override
    public void shared(String filter, Message message) {
        receiving(
                Kind.QUEUED,
                "",
                "",
                message,
                message.qos(),
                "shared",
                "for one member of the Shared Subscription {}",
                filter);
    }

    @Override
    public void droppedFromQueue(String receiver, Message message, DropReason reason) {
        String word = reason == DropReason.ABSENT_SESSION ? "room_needed" : word(reason);
        boolean group = TopicFilters.isShared(receiver);
        receiving(Kind.DROPPED, group ? "" : receiver, "", message, message.qos(), word, TraceReasons.ofQueue(reason));
    }

    @Override
    public void deleted(String clientId, long count) {
        if (!SelfTestClient.matches(clientId)) {
            steps.accept(new TraceStep(
                    nowMicros(),
                    Kind.DROPPED,
                    clientId,
                    "",
                    "",
                    TraceStep.NO_QOS,
                    0,
                    false,
                    word(DropReason.DELETED),
                    count == 1 ? "dropped: an operator deleted {} message" : "dropped: an operator deleted {} messages",
                    Long.toString(count)));
        }
    }

    @Override
    public void sent(ClientName client, Delivery delivery, int packetId, boolean dup) {
        String words = dup
                ? "resent to the client"
                : delivery.retain() ? "sent to the client as a retained message" : "sent to the client";
        TraceStep step = receiving(
                Kind.SENT,
                client.clientId(),
                client.remoteAddress(),
                delivery.message(),
                delivery.qos(),
                dup ? "again" : "",
                words);
        if (packetId != 0 && step != null) {
            open.sending(client, packetId, step);
        }
    }

    @Override
    public void dropped(ClientName client, Message message, DropReason reason) {
        receiving(
                Kind.DROPPED,
                client.clientId(),
                client.remoteAddress(),
                message,
                message.qos(),
                word(reason),
                TraceReasons.ofConnection(reason));
    }
}
