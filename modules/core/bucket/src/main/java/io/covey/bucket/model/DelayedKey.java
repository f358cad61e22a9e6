package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Identifies a delayed message within its bucket, and orders the messages.
 *
 * @param dueMillis the cluster time at which the message is due
 * @param number orders the messages that are due in the same millisecond by their arrival, from 0
 */
public record DelayedKey(long dueMillis, int number) implements Comparable<DelayedKey> {
    @Override
    public int compareTo(DelayedKey other) {
        int byTime = Long.compare(dueMillis, other.dueMillis);
        return byTime != 0 ? byTime : Integer.compare(number, other.number);
    }

    /** Returns this key as the cursor of a scan. */
    public String toCursor() {
        return dueMillis + "/" + number;
    }

    /** Parses the result of {@link #toCursor}. */
    public static DelayedKey ofCursor(String cursor) {
        int slash = cursor.indexOf('/');
        return new DelayedKey(
                Long.parseLong(cursor.substring(0, Math.max(0, slash))), Integer.parseInt(cursor.substring(slash + 1)));
    }

    public ByteWriter write(ByteWriter out) {
        return out.i64(dueMillis).varInt(number);
    }

    public static DelayedKey read(ByteReader in) {
        return new DelayedKey(in.i64(), in.varInt());
    }
}
