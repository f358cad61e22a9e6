package io.covey.bucket.loan;

import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Notifies a shard of the messages that a group's queue has lent to one of its connections. Like a hint, it may be
 * lost or overtaken: the shard detects the gap, and fetches the messages.
 *
 * @param feed the shard's number for the connection's attachment to the queue
 * @param firstSequence the sequence of the first message; the others follow without gaps
 * @param nextSequence the sequence of the next loan. The shard must fetch those before it that are not included
 * @param tags the {@link LoanTag} of each message. Its slot is {@link SharedStrategy#SLOTS} if the key is unknown
 * @param waitsFor why the connection gets none of the messages that are waiting for it, or null
 * @param retries null unless the group limits its retries
 */
public record LoanGrant(
        ShardAddress shard,
        long feed,
        long firstSequence,
        long nextSequence,
        int flags,
        List<Message> messages,
        int[] tags,
        @Nullable DeliveryWait waitsFor,
        GroupDeclaration.@Nullable Retries retries) {
    /** The window is full, and more messages are waiting. */
    public static final int BACKLOGGED = 1;

    /** The group is spread, so the connection must also attach to its parts. */
    public static final int SPREAD = 2;

    /** Another member is idle, so the connection should return what it has not sent. */
    public static final int WANTED = 4;

    /** The connection has no loan of this queue, and only the delivery budget keeps a message from it. */
    public static final int THROTTLED = 8;

    /** Announces {@link #waitsFor} in the encoding. */
    private static final int WITH_WAIT = 16;

    /** Announces {@link #retries} in the encoding. */
    private static final int WITH_RETRIES = 32;

    /** An operator has recalled a loan, so the connection must return what it has not sent. */
    public static final int RECALLED = 64;

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    public static void write(ByteWriter out, LoanGrant grant) {
        grant.shard.write(out);
        out.varLong(grant.feed)
                .varLong(grant.firstSequence)
                .varLong(grant.nextSequence)
                .u8(grant.flags
                        | (grant.waitsFor == null ? 0 : WITH_WAIT)
                        | (grant.retries == null ? 0 : WITH_RETRIES));
        ListCodec.write(grant.messages, (writer, message) -> message.write(writer), out);
        ListCodec.writeInts(grant.tags, out);
        if (grant.waitsFor != null) {
            grant.waitsFor.write(out);
        }
        if (grant.retries != null) {
            grant.retries.write(out);
        }
    }

    public static LoanGrant read(ByteReader in) {
        ShardAddress shard = ShardAddress.read(in);
        long feed = in.varLong();
        long firstSequence = in.varLong();
        long nextSequence = in.varLong();
        int flags = in.u8();
        return new LoanGrant(
                shard,
                feed,
                firstSequence,
                nextSequence,
                flags & ~(WITH_WAIT | WITH_RETRIES),
                ListCodec.read(in, Message::read),
                ListCodec.readInts(in),
                (flags & WITH_WAIT) == 0 ? null : DeliveryWait.read(in),
                (flags & WITH_RETRIES) == 0 ? null : GroupDeclaration.Retries.read(in));
    }
}
