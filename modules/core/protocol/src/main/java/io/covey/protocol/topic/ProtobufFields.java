package io.covey.protocol.topic;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;

/** Iterates over the fields of a Protobuf message, for which the core has no library. */
final class ProtobufFields {
    private final byte[] bytes;
    private final int end;
    private final ProtobufFields root;
    private int at;
    private long tag;

    /** The integer, or the length of the content that ends at {@link #at}. */
    private long value;

    /** Set only in the root. */
    private boolean malformed;

    ProtobufFields(byte[] message) {
        this.bytes = message;
        this.end = message.length;
        this.root = this;
    }

    private ProtobufFields(ProtobufFields parent) {
        this.bytes = parent.bytes;
        this.at = parent.at - (int) parent.value;
        this.end = parent.at;
        this.root = parent.root;
    }

    /** Moves to the next field. Returns false at the end, and once any part of the message is malformed. */
    boolean next() {
        if (root.malformed || at == end) {
            return false;
        }
        tag = varint();
        int wireType = (int) tag & 7;
        value = switch (wireType) {
            case 0, 2 -> varint();
            case 1 -> Long.BYTES;
            case 5 -> Integer.BYTES;
            default -> -1;
        };
        if (wireType != 0) {
            root.malformed |= value < 0 || value > end - at;
            at += (int) value;
        }
        return !root.malformed;
    }

    boolean isMalformed() {
        return root.malformed;
    }

    /** Returns whether the current field has this number and is a varint. */
    boolean isInteger(int number) {
        return tag == (long) number << 3;
    }

    /** Returns whether the current field has this number and is a string, bytes or a message. */
    boolean isDelimited(int number) {
        return tag == ((long) number << 3 | 2);
    }

    long integer() {
        return value;
    }

    String text() {
        return new String(bytes, at - (int) value, (int) value, StandardCharsets.UTF_8);
    }

    ByteArrayInputStream content() {
        return new ByteArrayInputStream(bytes, at - (int) value, (int) value);
    }

    ProtobufFields message() {
        return new ProtobufFields(this);
    }

    private long varint() {
        long result = 0;
        for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
            result |= (bytes[at] & 0x7FL) << shift;
            if (bytes[at++] >= 0) {
                return result;
            }
        }
        root.malformed = true;
        return 0;
    }
}
