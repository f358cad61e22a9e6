package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * The contents of one or several queues of a group.
 *
 * @param messages the messages that wait for a member
 * @param bytes their size
 * @param lent the messages that members hold
 * @param oldestAtMillis the publish time of the oldest waiting message, or -1 if there is none
 */
public record GroupSize(long messages, long bytes, long lent, long oldestAtMillis) {
    public static final GroupSize EMPTY = new GroupSize(0, 0, 0, -1);

    public GroupSize plus(GroupSize other) {
        boolean otherIsOlder =
                oldestAtMillis < 0 || (other.oldestAtMillis >= 0 && other.oldestAtMillis < oldestAtMillis);
        return new GroupSize(
                messages + other.messages,
                bytes + other.bytes,
                lent + other.lent,
                otherIsOlder ? other.oldestAtMillis : oldestAtMillis);
    }

    public void write(ByteWriter out) {
        out.varLong(messages).varLong(bytes).varLong(lent).varLong(oldestAtMillis + 1);
    }

    public static GroupSize read(ByteReader in) {
        return new GroupSize(in.varLong(), in.varLong(), in.varLong(), in.varLong() - 1);
    }
}
