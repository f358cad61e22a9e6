package io.covey.wire.channel;

import io.netty.buffer.ByteBuf;

/** Counts the complete PUBLISH packets in input that is not decoded any more. It reads only their fixed headers. */
final class DiscardedInput {
    private static final int PUBLISH = 3;
    private static final int LENGTH_BITS_MAX = 28;

    private enum Expected {
        TYPE,
        LENGTH,
        BODY,
        NOTHING
    }

    private Expected expected = Expected.TYPE;
    private boolean publish;
    private int remaining;
    private int lengthBits;
    private long bytes;

    long bytes() {
        return bytes;
    }

    /** Skips the next bytes of the stream, and returns how many PUBLISH packets end in them. */
    int skip(ByteBuf in) {
        bytes += in.readableBytes();
        int publishes = 0;
        while (in.isReadable() && expected != Expected.NOTHING) {
            if (expected == Expected.TYPE) {
                publish = in.readUnsignedByte() >> 4 == PUBLISH;
                lengthBits = 0;
                expected = Expected.LENGTH;
            } else if (expected == Expected.LENGTH) {
                readLength(in.readByte());
            } else {
                int skipped = Math.min(remaining, in.readableBytes());
                in.skipBytes(skipped);
                remaining -= skipped;
            }
            if (expected == Expected.BODY && remaining == 0) {
                publishes += publish ? 1 : 0;
                expected = Expected.TYPE;
            }
        }
        return publishes;
    }

    private void readLength(byte next) {
        remaining |= (next & 0x7F) << lengthBits;
        lengthBits += 7;
        if (next >= 0) {
            expected = Expected.BODY;
        } else if (lengthBits == LENGTH_BITS_MAX) {
            expected = Expected.NOTHING; // malformed, so no later packet can be found
        }
    }
}
