package io.covey.bucket.loan;

import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;

/**
 * A message that the members of a declared group have failed to process, or that the last member of another group
 * has left behind, or that a member has rejected, or whose delivery to a transient session was interrupted.
 *
 * @param tag see {@link LoanTag}; it includes the last failure
 * @param cause why the last delivery failed
 * @param member the client id of that delivery's member, or the empty string before format version 14
 */
public record GroupDeadLetter(int tag, Cause cause, String member, Message message) {

    private static final int VERSION = 1;
    private static final int OVERHEAD_BYTES = 64;

    /** Stored beside the cause if the member follows the message. */
    private static final int WITH_MEMBER = 0x80;

    /** Why a delivery has failed. The ordinals are serialized, so do not reorder the constants. */
    public enum Cause {
        TIMEOUT("the member did not acknowledge it within ack-timeout"),
        DISCONNECT("the member disconnected before it acknowledged the message"),
        REJECTED("the member rejected it with a reason code"),
        NODE_LOST("the member's node failed, and the QoS forbids another delivery"),
        STOPPED("the member disconnected cleanly before it acknowledged the message"),
        ABANDONED("the last member left the group"),
        INTERRUPTED("the delivery was interrupted; the member may have the message, so a replay can duplicate it"),
        /** Like {@link #REJECTED}, but outside the limit of a declaration. Requires {@code FormatVersion.KEPT_JOBS}. */
        DECLINED("the member rejected it with a reason code");

        private final String description;

        Cause(String description) {
            this.description = description;
        }

        /** Returns whether a letter goes to the queue of backlogs, which needs no declaration. */
        public boolean isOfBacklog() {
            return this == ABANDONED || this == INTERRUPTED || this == DECLINED;
        }

        public boolean isRejection() {
            return this == REJECTED || this == DECLINED;
        }

        static Cause read(ByteReader in) {
            return values()[in.u8()];
        }
    }

    /** Creates a letter whose member is unknown. */
    public GroupDeadLetter(int tag, Cause cause, Message message) {
        this(tag, cause, "", message);
    }

    /** Describes the failure for an operator. */
    public String reason() {
        return cause.isOfBacklog()
                ? cause.description
                : "delivery " + LoanTag.failures(tag) + " failed: " + cause.description;
    }

    /** Returns the entry for the dead-letter queue. It does not expire with the message. */
    public Message toStored(long nowMillis) {
        ByteWriter out =
                new ByteWriter(message.payload().length + message.topic().length() + OVERHEAD_BYTES);
        write(out.u8(VERSION), this);
        return new Message(
                message.topic(),
                out.toByteArray(),
                QoS.AT_LEAST_ONCE,
                false,
                Properties.EMPTY,
                nowMillis,
                Message.NEVER);
    }

    /** Decodes a result of {@link #toStored}. */
    public static GroupDeadLetter ofStored(Message stored) {
        ByteReader in = new ByteReader(stored.payload());
        int version = in.u8();
        if (version != VERSION) {
            throw new UnknownFormatException("a group's dead letter", version, VERSION);
        }
        return read(in);
    }

    public static void write(ByteWriter out, GroupDeadLetter letter) {
        boolean named = !letter.member.isEmpty();
        letter.message.write(out.varInt(letter.tag).u8(letter.cause.ordinal() | (named ? WITH_MEMBER : 0)));
        if (named) {
            out.string(letter.member);
        }
    }

    public static GroupDeadLetter read(ByteReader in) {
        int tag = in.varInt();
        int cause = in.u8();
        Message message = Message.read(in);
        return new GroupDeadLetter(
                tag, Cause.values()[cause & ~WITH_MEMBER], (cause & WITH_MEMBER) == 0 ? "" : in.string(), message);
    }
}
