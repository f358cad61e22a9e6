package io.covey.bucket.tenant;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;

/**
 * Encodes a sink's dead letter that a tenant's purge has moved to the end of its queue. A replay numbers the letters by
 * their publish times, and its targets drop a number below an earlier one as a duplicate. A moved letter therefore gets
 * the time of the move, and keeps the time of its failure in its payload.
 */
public final class RequeuedLetter {
    /** Takes the place of the letter's format byte, so no other format of a sink's letters may use it. */
    private static final int FORMAT = 2;

    private RequeuedLetter() {}

    /** Returns a letter as it is stored after a move at the given time. It may have been moved before. */
    public static Message wrap(Message letter, long nowMillis) {
        byte[] payload = isWrapped(letter)
                ? letter.payload()
                : new ByteWriter(1 + Long.BYTES + letter.payload().length)
                        .u8(FORMAT)
                        .i64(letter.publishedAtMillis())
                        .raw(letter.payload())
                        .toByteArray();
        return copy(letter, payload, nowMillis);
    }

    /** Returns a stored letter as it was before any move. */
    public static Message unwrap(Message stored) {
        if (!isWrapped(stored)) {
            return stored;
        }
        ByteReader in = new ByteReader(stored.payload());
        in.u8();
        long failedAtMillis = in.i64();
        return copy(stored, in.raw(in.remaining()), failedAtMillis);
    }

    private static boolean isWrapped(Message letter) {
        return letter.payload().length > Long.BYTES && letter.payload()[0] == FORMAT;
    }

    private static Message copy(Message letter, byte[] payload, long millis) {
        return new Message(
                letter.topic(),
                payload,
                letter.qos(),
                letter.retain(),
                letter.properties(),
                millis,
                letter.expiresAtMillis());
    }
}
