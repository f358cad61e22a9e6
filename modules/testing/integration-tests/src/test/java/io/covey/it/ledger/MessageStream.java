package io.covey.it.ledger;

import io.covey.it.Bytes;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The numbered messages of one publisher on one topic. A payload starts with the stream's id and the message's number,
 * and the rest follows from these, so a receiver can verify every byte.
 */
@NullMarked
public record MessageStream(int id, String topic, Shape shape) {
    public static final int HEADER_BYTES = 10;
    public static final int PAYLOAD_BYTES_MAX = 1_000_000;

    /** The number of values that a {@code +} in the topic takes. */
    public static final int TOPICS = 7;

    /** Random letters, which LZ4 cannot compress and JSON need not escape. */
    private static final byte[] PADDING = padding();

    /** What the messages of a stream look like. An expiry or delay of 0 means none. */
    public record Shape(int qos, int minBytes, int maxBytes, int expirySeconds, int delaySeconds) {
        public static Shape of(int qos, int minBytes, int maxBytes) {
            return new Shape(qos, minBytes, maxBytes, 0, 0);
        }

        public Shape expiring(int seconds) {
            return new Shape(qos, minBytes, maxBytes, seconds, delaySeconds);
        }

        public Shape delayed(int seconds) {
            return new Shape(qos, minBytes, maxBytes, expirySeconds, seconds);
        }
    }

    private static byte[] padding() {
        SplittableRandom random = new SplittableRandom(0);
        byte[] letters = new byte[8 * PAYLOAD_BYTES_MAX];
        for (int i = 0; i < letters.length; i++) {
            letters[i] = (byte) ('A' + random.nextInt(26));
        }
        return letters;
    }

    /** Returns the topic of a message. A {@code +} in the stream's topic takes several values in turn. */
    public String topic(int number) {
        return topic.replace("+", Integer.toString(number % TOPICS));
    }

    /** Returns the payload of a message. Each order of magnitude within the shape's sizes is equally likely. */
    public byte[] payload(int number) {
        SplittableRandom random = new SplittableRandom((long) id << 32 | number);
        double range = (double) shape.maxBytes() / shape.minBytes();
        int size = (int) (shape.minBytes() * Math.pow(range, random.nextDouble()));
        int offset = random.nextInt(PADDING.length - size);
        byte[] payload = Arrays.copyOfRange(PADDING, offset, offset + size);
        // The leading letter keeps a sink's rule from parsing the payload as a JSON number.
        System.arraycopy(Bytes.utf8("m%03x%06x".formatted(id, number)), 0, payload, 0, HEADER_BYTES);
        return payload;
    }

    /** Returns the stream id in a payload, or -1 if its header is invalid. */
    static int idOf(byte[] payload) {
        return field(payload, 1, 4);
    }

    /** Returns the message number in a payload, or -1 if its header is invalid. */
    public static int numberOf(byte[] payload) {
        return field(payload, 4, HEADER_BYTES);
    }

    private static int field(byte[] payload, int from, int to) {
        int value = 0;
        for (int i = from; i < to; i++) {
            int digit = i < payload.length ? Character.digit(payload[i], 16) : -1;
            if (digit < 0) {
                return -1;
            }
            value = value << 4 | digit;
        }
        return value;
    }
}
