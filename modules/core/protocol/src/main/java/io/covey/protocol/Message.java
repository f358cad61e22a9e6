package io.covey.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An Application Message inside the broker. It is immutable, and shared by reference between queues, receivers and
 * threads.
 *
 * <p>{@code properties} has only those that a broker forwards unchanged: Payload Format Indicator, Content Type,
 * Response Topic, Correlation Data and User Properties, in the publisher's order [MQTT-3.3.2-17..20]. Topic Alias and
 * Subscription Identifiers belong to one connection. The Message Expiry Interval is stored as {@link #expiresAtMillis}.
 */
public sealed class Message {
    /** {@link #expiresAtMillis} of a message that never expires. */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * A payload of at least this size is shared instead of copied, and counts once towards a node's memory. The value
     * is part of the serialized format, because it determines how back-references are numbered.
     */
    public static final int LARGE_PAYLOAD_BYTES = 64 << 10;

    /** The User Property with a tracked message's id. */
    public static final String ID_PROPERTY = "message-id";

    /** The property, and one more byte for each of the two lengths that include it. */
    private static final int SUBSCRIPTION_ID_BYTES_MAX = 7;

    // Flags of the serialized format.
    private static final int TRACKED = 8;
    private static final int SENT = 16;
    private static final int WITH_SENDER = 32;

    private static final int[] NO_SUBSCRIPTION_IDS = {};

    private final String topic;
    private final byte[] payload;
    private final QoS qos;
    private final boolean retain;
    /** {@link #TRACKED} and {@link #SENT}. */
    private final byte tracking;

    private final Properties properties;
    private final long publishedAtMillis;
    private final long expiresAtMillis;
    private final int sizeBytes;

    /**
     * A lazy cache of the first encoded PUBLISH header, which most messages need for all their receivers. Null until
     * first use, since most retained and queued messages sit idle. The data race is benign: a head is immutable, and
     * states its variant.
     */
    private @Nullable PublishHead firstHead;

    /** A lazy cache of the other headers, by protocol version and presence of a Packet Identifier. */
    private @Nullable PublishHead @Nullable [] heads;

    /** A lazy cache like {@link #firstHead}. */
    private @Nullable Message local;

    /**
     * Creates a message without copying the payload.
     *
     * @param topic a valid Topic Name
     * @param payload must not be modified afterwards
     * @param qos the QoS as published
     * @param retain the RETAIN flag as published
     * @param publishedAtMillis the cluster time at which the broker received the message
     * @param expiresAtMillis the cluster time at which the message expires, or {@link #NEVER}
     */
    public Message(
            String topic,
            byte[] payload,
            QoS qos,
            boolean retain,
            Properties properties,
            long publishedAtMillis,
            long expiresAtMillis) {
        this(topic, payload, qos, retain, properties, publishedAtMillis, expiresAtMillis, 0, 0);
    }

    private Message(
            String topic,
            byte[] payload,
            QoS qos,
            boolean retain,
            Properties properties,
            long publishedAtMillis,
            long expiresAtMillis,
            int tracking,
            int senderBytes) {
        this.tracking = (byte) tracking;
        this.topic = topic;
        this.payload = payload;
        this.qos = qos;
        this.retain = retain;
        this.properties = properties;
        this.publishedAtMillis = publishedAtMillis;
        this.expiresAtMillis = expiresAtMillis;
        this.sizeBytes = 96 + 2 * topic.length() + payload.length + properties.sizeBytes() + senderBytes;
    }

    /** A tracked message with its sender. As a field of all messages, it would make each one 8 bytes larger. */
    private static final class Attributed extends Message {
        private final Sender sender;

        Attributed(Message message, Sender sender) {
            super(
                    message.topic,
                    message.payload,
                    message.qos,
                    message.retain,
                    message.properties,
                    message.publishedAtMillis,
                    message.expiresAtMillis,
                    message.tracking | TRACKED,
                    sender.bytes());
            this.sender = sender;
        }

        @Override
        public Sender sender() {
            return sender;
        }
    }

    private Message copy(String newTopic, Properties newProperties, long newExpiryMillis, int newTracking) {
        Message copy = new Message(
                newTopic, payload, qos, retain, newProperties, publishedAtMillis, newExpiryMillis, newTracking, 0);
        Sender sender = copy.isTracked() ? sender() : null;
        return sender == null ? copy : new Attributed(copy, sender);
    }

    public String topic() {
        return topic;
    }

    /** Returns the payload, which must not be modified. */
    public byte[] payload() {
        return payload;
    }

    /** Returns whether a payload has at least {@link #LARGE_PAYLOAD_BYTES}. */
    public static boolean isLarge(byte[] payload) {
        return payload.length >= LARGE_PAYLOAD_BYTES;
    }

    /**
     * Adds the payload to a list if it is large, and returns the list. An empty list is replaced, so the caller can
     * begin with {@code List.of()}.
     */
    public List<byte[]> addIfLarge(List<byte[]> payloads) {
        if (!isLarge(payload)) {
            return payloads;
        }
        List<byte[]> extended = payloads.isEmpty() ? new ArrayList<>(2) : payloads;
        extended.add(payload);
        return extended;
    }

    public QoS qos() {
        return qos;
    }

    public boolean retain() {
        return retain;
    }

    /** Returns the properties that receivers get unchanged. */
    public Properties properties() {
        return properties;
    }

    /** Returns the cluster time at which the broker received the message. */
    public long publishedAtMillis() {
        return publishedAtMillis;
    }

    /** Returns the cluster time at which the message expires, or {@link #NEVER}. */
    public long expiresAtMillis() {
        return expiresAtMillis;
    }

    /** Returns whether the message has expired at this time [MQTT-3.3.2-5]. */
    public boolean isExpired(long nowMillis) {
        return nowMillis >= expiresAtMillis;
    }

    /** Returns a copy that uses the given equal topic string, so that many stored messages can share one instance. */
    public Message withEqualTopic(String sameTopic) {
        return copy(sameTopic, properties, expiresAtMillis, tracking);
    }

    /** Returns whether each receiver's outcome is recorded for a delivery receipt. */
    public boolean isTracked() {
        return tracking != 0;
    }

    /** Returns this message, or a copy for which {@link #isTracked} differs. */
    public Message withTracking(boolean on) {
        return on == isTracked() ? this : copy(topic, properties, expiresAtMillis, on ? TRACKED : 0);
    }

    /** Returns whether this tracked message has returned to its group from a member that may have received it. */
    public boolean wasSent() {
        return (tracking & SENT) != 0;
    }

    /** Returns a copy of a tracked message for which {@link #wasSent} is true. */
    public Message asSent() {
        return copy(topic, properties, expiresAtMillis, TRACKED | SENT);
    }

    /** Returns the publisher of a tracked message, or null if it was not recorded. */
    public @Nullable Sender sender() {
        return null;
    }

    /** Returns a tracked copy with a sender, or this message if it already has one. */
    public Message trackedFrom(Sender sender) {
        return sender() == null ? new Attributed(this, sender) : this;
    }

    /** Returns a copy with another topic and other properties. */
    public Message withTopic(String otherTopic, Properties otherProperties) {
        return copy(otherTopic, otherProperties, expiresAtMillis, tracking);
    }

    /** Returns a tenant's message as its clients see it. They share the cached result, and so its encoded headers. */
    public Message local(UnaryOperator<Message> conversion) {
        Message known = local;
        if (known == null) {
            known = conversion.apply(this);
            local = known;
        }
        return known;
    }

    /** Returns this message, or a copy that expires at the given time if that is earlier. */
    public Message expiringBy(long millis) {
        return expiresAtMillis <= millis ? this : copy(topic, properties, millis, tracking);
    }

    /** Returns the estimated heap size of the message in bytes, for quotas. */
    public int sizeBytes() {
        return sizeBytes;
    }

    /**
     * Returns the encoded PUBLISH up to its payload, cached for all receivers with the same version and Packet
     * Identifier presence.
     */
    public PublishHead head(ProtocolVersion version, boolean withPacketId) {
        PublishHead first = firstHead;
        if (first == null) {
            first = PublishHead.encode(this, version, withPacketId, 0, NO_SUBSCRIPTION_IDS);
            firstHead = first;
            return first;
        }
        boolean fits = first.v5() == version.isV5() && (first.packetIdOffset() >= 0) == withPacketId;
        return fits ? first : otherHead(version, withPacketId);
    }

    private PublishHead otherHead(ProtocolVersion version, boolean withPacketId) {
        int variant = (version.isV5() ? 2 : 0) + (withPacketId ? 1 : 0);
        @Nullable PublishHead[] known = heads;
        if (known == null) {
            known = new PublishHead[4];
            heads = known;
        }
        PublishHead head = known[variant];
        if (head == null) {
            head = PublishHead.encode(this, version, withPacketId, 0, NO_SUBSCRIPTION_IDS);
            known[variant] = head;
        }
        return head;
    }

    /** Returns an upper bound for the size of the MQTT 5.0 PUBLISH, with one Subscription Identifier. */
    public long packetBytesMax() {
        return (long) head(ProtocolVersion.V5, true).bytes().length + SUBSCRIPTION_ID_BYTES_MAX + payload.length;
    }

    public void write(ByteWriter out) {
        Sender sender = isTracked() ? sender() : null;
        out.string(topic)
                .payload(payload)
                .u8(qos.value() | (retain ? 4 : 0) | tracking | (sender == null ? 0 : WITH_SENDER));
        PropertyCodec.write(properties, out);
        out.varLong(publishedAtMillis).bool(expiresAtMillis != NEVER);
        if (expiresAtMillis != NEVER) {
            out.varLong(expiresAtMillis);
        }
        if (sender != null) {
            sender.write(out);
        }
    }

    public static Message read(ByteReader in) {
        String topic = in.string();
        byte[] payload = in.payload();
        int flags = in.u8();
        Properties properties = PropertyCodec.read(in);
        long publishedAt = in.varLong();
        long expiresAt = in.bool() ? in.varLong() : NEVER;
        Message message = new Message(
                topic,
                payload,
                QoS.of(flags & 3),
                (flags & 4) != 0,
                properties,
                publishedAt,
                expiresAt,
                flags & (TRACKED | SENT),
                0);
        return (flags & WITH_SENDER) == 0 ? message : new Attributed(message, Sender.read(in));
    }

    @Override
    public String toString() {
        return "Message[" + topic + ", " + payload.length + " bytes, " + qos + (retain ? ", retain]" : "]");
    }

    /** Returns the first value of {@link #ID_PROPERTY}, or null. */
    public static @Nullable String idOf(Properties properties) {
        List<Properties.Entry> entries = properties.entries();
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).value() instanceof UserProperty pair
                    && pair.name().equals(ID_PROPERTY)) {
                return pair.value();
            }
        }
        return null;
    }
}
