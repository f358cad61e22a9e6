package io.covey.cli.mosquittodb;

import io.covey.protocol.Property;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.Utf8;
import io.covey.protocol.codec.UntrustedProperties;
import io.covey.protocol.topic.TopicFilters;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the chunks of a mosquitto.db of version 5 or 6. Lengths and identifiers are big-endian. Times and message ids
 * are in the byte order of the machine that wrote the file, and fixed parts have its padding.
 *
 * <p>Each method throws {@link DamagedDatabaseException}, {@link BufferUnderflowException} or {@link ProtocolViolation}
 * for an invalid chunk. What Mosquitto accepts and MQTT forbids is no damage: the records report it as their problem.
 */
final class Chunks {
    static final int CONFIGURATION = 1;
    static final int MESSAGE = 2;
    static final int QUEUE_ENTRY = 3;
    static final int RETAINED = 4;
    static final int SUBSCRIPTION = 5;
    static final int CLIENT = 6;

    /** The Session Expiry Interval of a session that never expires. */
    static final long NEVER_EXPIRES = 0xFFFF_FFFFL;

    /** Ends a text that is no MQTT string. No valid one contains it, so such a text equals no valid one. */
    private static final String MALFORMED = "\0";

    private static final int WITH_USERS = 6;
    /** Some 35,000 years. A time beyond it was read in the wrong byte order. */
    private static final long EPOCH_SECONDS_MAX = 1L << 40;

    private static final int SUBSCRIPTION_ID_MAX = 268_435_455;
    private static final int NO_LOCAL = 4;
    private static final int RETAIN_AS_PUBLISHED = 8;

    // The states of a queue entry.
    private static final int RESEND_PUBREL = 6;
    private static final int AWAITS_PUBCOMP = 9;
    private static final int QUEUED = 11;

    private Chunks() {}

    /**
     * @param user empty if the client had none, or the version does not store it
     * @param expiresEpochSeconds 0 if the client was connected
     * @param port that of the client's listener, or 0
     */
    record Client(String clientId, String user, long expirySeconds, long expiresEpochSeconds, int port) {
        /** Returns why MQTT forbids this client, or null. */
        @Nullable
        String problem() {
            return clientId.endsWith(MALFORMED) ? "its client id is not valid UTF-8" : null;
        }
    }

    /** @param expiresEpochSeconds 0 for never */
    record StoredMessage(
            long id,
            String topic,
            ByteBuffer payload,
            int qos,
            boolean retain,
            ByteBuffer properties,
            long expiresEpochSeconds) {
        /** Returns why MQTT forbids this message, or null. */
        @Nullable
        String problem() {
            if (topic.endsWith(MALFORMED) || !TopicFilters.isValidName(topic)) {
                return "its topic is not a valid Topic Name";
            }
            try {
                UntrustedProperties.read(bytes(properties));
                return null;
            } catch (ProtocolViolation invalid) {
                return "its properties are invalid: " + invalid.getMessage();
            }
        }
    }

    /** @param incoming whether the client has published the message at QoS 2, and Mosquitto awaits its PUBREL */
    record QueueEntry(
            String clientId,
            long messageId,
            int packetId,
            int qos,
            int state,
            boolean retain,
            boolean incoming,
            int subscriptionId) {
        /** Returns whether the client may know the Packet Identifier. */
        boolean isInFlight() {
            return !incoming && qos > 0 && state != QUEUED && packetId != 0;
        }

        /** Returns whether the client has the message, and only its PUBCOMP is missing. */
        boolean isReceived() {
            return !incoming && (state == RESEND_PUBREL || state == AWAITS_PUBCOMP);
        }
    }

    record ClientSubscription(
            String clientId, String filter, int qos, boolean noLocal, boolean retainAsPublished, int id) {
        boolean hasValidFilter() {
            return !filter.endsWith(MALFORMED) && TopicFilters.isValid(filter);
        }
    }

    static void configuration(ByteBuffer in) {
        in.getLong(); // the last message id
        in.get(); // whether Mosquitto has stopped
        require(in.get() == Long.BYTES, "message ids do not have 8 bytes");
        padding(in, in.remaining());
    }

    static Client client(ByteBuffer in, int version) {
        long expiresEpochSeconds = time(in);
        long expirySeconds = Integer.toUnsignedLong(in.getInt());
        in.getShort(); // the last Packet Identifier
        int idBytes = in.getChar();
        int port = version >= WITH_USERS ? in.getChar() : 0;
        int userBytes = version >= WITH_USERS ? in.getChar() : 0;
        padding(in, in.remaining() - idBytes - userBytes);
        return new Client(text(in, idBytes), user(in, userBytes), expirySeconds, expiresEpochSeconds, port);
    }

    /**
     * Reads a client's user name. For an anonymous client, Mosquitto 2.0.11 can write the previous client's name with a
     * byte-swapped length, so that its terminating zero and arbitrary memory follow. No valid name contains a zero.
     */
    private static String user(ByteBuffer in, int length) {
        byte[] name = bytes(slice(in, length));
        return IntStream.range(0, length).anyMatch(i -> name[i] == 0) ? "" : Utf8.decode(name);
    }

    static StoredMessage message(ByteBuffer in) {
        long id = in.getLong();
        long expiresEpochSeconds = time(in);
        int payloadBytes = in.getInt();
        in.getShort(); // the publisher's Packet Identifier
        int publisherBytes = in.getChar() + in.getChar(); // its client id and user
        int topicBytes = in.getChar();
        in.getShort(); // its listener
        int qos = qos(in);
        boolean retain = flag(in.get());
        slice(in, publisherBytes);
        String topic = text(in, topicBytes);
        ByteBuffer payload = slice(in, payloadBytes);
        ByteBuffer properties = slice(in, in.remaining());
        return new StoredMessage(id, topic, payload, qos, retain, properties, expiresEpochSeconds);
    }

    static QueueEntry queueEntry(ByteBuffer in) {
        long messageId = in.getLong();
        int packetId = in.getChar();
        int idBytes = in.getChar();
        int qos = qos(in);
        int state = state(in);
        boolean retain = flag(Byte.toUnsignedInt(in.get()) >> 4); // beside the DUP flag
        boolean outgoing = flag(in.get());
        String clientId = text(in, idBytes);
        long subscriptionId = UntrustedProperties.read(bytes(in)).number(Property.SUBSCRIPTION_IDENTIFIER, 0);
        return new QueueEntry(clientId, messageId, packetId, qos, state, retain, !outgoing, (int) subscriptionId);
    }

    static ClientSubscription subscription(ByteBuffer in) {
        int id = in.getInt();
        require(id >= 0 && id <= SUBSCRIPTION_ID_MAX, "the Subscription Identifier is invalid");
        int idBytes = in.getChar();
        int filterBytes = in.getChar();
        int qos = qos(in);
        int options = in.get();
        padding(in, in.remaining() - idBytes - filterBytes);
        String clientId = text(in, idBytes);
        String filter = text(in, filterBytes);
        return new ClientSubscription(
                clientId, filter, qos, (options & NO_LOCAL) != 0, (options & RETAIN_AS_PUBLISHED) != 0, id);
    }

    /** Returns the id of the retained message. */
    static long retained(ByteBuffer in) {
        require(in.remaining() == Long.BYTES, "the length is wrong");
        return in.getLong();
    }

    /** Copies the remaining bytes of a buffer, without consuming them. */
    static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new DamagedDatabaseException(otherwise);
        }
    }

    private static void padding(ByteBuffer in, int length) {
        require(length >= 0 && length < Long.BYTES && length % 2 == 0, "the length does not match the fields");
        slice(in, length);
    }

    private static long time(ByteBuffer in) {
        long bigEndian = in.getLong();
        long littleEndian = Long.reverseBytes(bigEndian);
        long seconds = littleEndian >= 0 && littleEndian < EPOCH_SECONDS_MAX ? littleEndian : bigEndian;
        require(seconds >= 0 && seconds < EPOCH_SECONDS_MAX, "a time is invalid");
        return seconds;
    }

    static int state(ByteBuffer in) {
        int state = Byte.toUnsignedInt(in.get());
        require(state <= QUEUED, "the state is unknown");
        return state;
    }

    static int qos(ByteBuffer in) {
        int qos = in.get();
        require(qos >= 0 && qos <= 2, "the QoS is invalid");
        return qos;
    }

    static boolean flag(int value) {
        require(value == 0 || value == 1, "a flag is invalid");
        return value == 1;
    }

    static ByteBuffer slice(ByteBuffer in, int length) {
        require(length >= 0 && length <= in.remaining(), "a field extends past the end of the chunk");
        ByteBuffer slice = in.slice(in.position(), length);
        in.position(in.position() + length);
        return slice;
    }

    /** Reads a text. Old releases of Mosquitto accepted any bytes. */
    static String text(ByteBuffer in, int length) {
        byte[] bytes = bytes(slice(in, length));
        try {
            return Utf8.decode(bytes);
        } catch (ProtocolViolation _) {
            return new String(bytes, StandardCharsets.ISO_8859_1) + MALFORMED;
        }
    }

    /** Returns a result of {@link #text} as an error message shows it. */
    static String shown(String text) {
        return text.replace(MALFORMED, "");
    }
}
