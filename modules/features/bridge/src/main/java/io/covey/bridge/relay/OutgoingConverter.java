package io.covey.bridge.relay;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeEvents;
import io.covey.bridge.runtime.RemoteLimits;
import io.covey.bridge.settings.TopicMapper;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import org.jspecify.annotations.Nullable;

/** Converts a local message into the one sent to the remote broker, within that broker's limits. */
final class OutgoingConverter {
    private static final int HEADER_BYTES_MAX = 16;

    /** The maximum packet size that MQTT can encode. */
    private static final long ENCODABLE_BYTES_MAX = 268_435_455;

    private final BridgeContext context;
    private final RemoteLimits limits;

    /** Why a message cannot be sent. */
    record DropCause(BridgeEvents.Drop reason, String detail) {}

    OutgoingConverter(BridgeContext context, RemoteLimits limits) {
        this.context = context;
        this.limits = limits;
    }

    /** @param topic the topic name at the remote broker */
    Delivery copy(Delivery delivery, String topic, QoS qosMax) {
        Message message = delivery.message();
        Properties properties = limits.isV5()
                ? context.environment
                        .loopDetector()
                        .markOutgoing(
                                context.names.renamed(message.properties(), true), message.topic(), message.payload())
                : Properties.EMPTY;
        boolean same = !limits.isV5() && topic.equals(message.topic());
        Message copy = same
                ? message
                : new Message(
                        topic,
                        message.payload(),
                        message.qos(),
                        message.retain(),
                        properties,
                        message.publishedAtMillis(),
                        message.expiresAtMillis());
        // [MQTT-3.2.2-11] [MQTT-3.2.2-14]
        return new Delivery(copy, delivery.qos().min(qosMax), delivery.retain() && limits.retainSent());
    }

    /** Returns null if the copy is a valid packet that the remote broker's limits allow. */
    @Nullable
    DropCause dropCause(Delivery copy) {
        Message message = copy.message();
        if (!TopicMapper.isValid(message.topic())) { // [MQTT-4.7.3-1] [MQTT-4.7.3-3]
            return new DropCause(
                    BridgeEvents.Drop.INVALID,
                    "its name at the remote broker would be empty or too long: check the prefixes in "
                            + context.key("topics"));
        }
        long estimate = 3L * message.topic().length()
                + message.payload().length
                + 3L * (limits.isV5() ? message.properties().sizeBytes() : 0)
                + HEADER_BYTES_MAX;
        long limit = Math.min(limits.packetBytesMax(), ENCODABLE_BYTES_MAX);
        long bytes = estimate <= limit || estimate > ENCODABLE_BYTES_MAX ? estimate : packetBytes(copy);
        if (bytes > limit) { // [MQTT-3.2.2-15]
            return new DropCause(
                    BridgeEvents.Drop.TOO_LARGE,
                    "its packet has " + bytes + " bytes, and the remote broker or " + context.key("max-packet-size")
                            + " allows " + limit);
        }
        return null;
    }

    long packetBytes(Delivery copy) {
        Message message = copy.message();
        return (long) message.head(limits.version(), copy.qos() != QoS.AT_MOST_ONCE)
                        .bytes()
                        .length
                + message.payload().length;
    }
}
