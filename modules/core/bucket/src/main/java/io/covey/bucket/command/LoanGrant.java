package io.covey.bucket.command;

import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;

/**
 * Notifies a shard of the messages that a group's queue has lent to one of its connections. Like a hint, it may be
 * lost or overtaken: the shard detects the gap, and fetches the messages.
 *
 * @param feed the shard's number for the connection's attachment to the queue
 * @param firstSequence the sequence of the first message; the others follow without gaps
 * @param nextSequence the sequence of the next loan. The shard must fetch those before it that are not included
 * @param slots the key slot of each message; {@link SharedStrategy#SLOTS} if it is unknown
 */
public record LoanGrant(
        ShardAddress shard,
        long feed,
        long firstSequence,
        long nextSequence,
        int flags,
        List<Message> messages,
        int[] slots) {
    /** The window is full, and more messages are waiting. */
    public static final int BACKLOGGED = 1;

    /** The group is spread, so the connection must also attach to its parts. */
    public static final int SPREAD = 2;

    /** Another member is idle, so the connection should return what it has not sent. */
    public static final int WANTED = 4;

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    public static void write(ByteWriter out, LoanGrant grant) {
        grant.shard.write(out);
        out.varLong(grant.feed)
                .varLong(grant.firstSequence)
                .varLong(grant.nextSequence)
                .u8(grant.flags);
        ListCodec.write(grant.messages, (writer, message) -> message.write(writer), out);
        ListCodec.writeInts(grant.slots, out);
    }

    public static LoanGrant read(ByteReader in) {
        return new LoanGrant(
                ShardAddress.read(in),
                in.varLong(),
                in.varLong(),
                in.varLong(),
                in.u8(),
                ListCodec.read(in, Message::read),
                ListCodec.readInts(in));
    }
}
