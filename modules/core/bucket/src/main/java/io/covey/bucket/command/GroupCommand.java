package io.covey.bucket.command;

import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A command for the home or another queue of a Shared Subscription group. */
public sealed interface GroupCommand extends Command.SharedBase {
    /**
     * Queues a message in one queue only. Returns {@link Result.Appended}; {@link Result.Redirected} from the home of a
     * spread group; or {@link Result.Fenced} if there is no part of this generation.
     */
    record Append(
            QueueName queue,
            long generation,
            Message message,
            String publisher,
            @Nullable DeduplicationId origin,
            int fence)
            implements GroupCommand {
        /** Creates a command without a {@link DeferralFence}. */
        public Append(
                QueueName queue, long generation, Message message, String publisher, @Nullable DeduplicationId origin) {
            this(queue, generation, message, publisher, origin, DeferralFence.NONE);
        }

        @Override
        public long sizeBytes() {
            return BYTES + message.sizeBytes();
        }

        @Override
        public CommandType type() {
            return CommandType.APPEND_TO_GROUP;
        }

        @Override
        public boolean isAppend() {
            return true;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            return message.addIfLarge(found);
        }

        @Override
        public void write(ByteWriter out) {
            queue.write(out);
            message.write(out.varLong(generation));
            DeduplicationId.write(origin, DeferralFence.write(fence, out.string(publisher)));
        }

        static Append read(ByteReader in) {
            QueueName queue = QueueName.read(in);
            long generation = in.varLong();
            Message message = Message.read(in);
            String publisher = in.string();
            int fence = DeferralFence.read(in);
            return new Append(queue, generation, message, publisher, DeduplicationId.read(in), fence);
        }
    }

    /**
     * A member's connection.
     *
     * @param feed see {@link LoanGrant#feed}
     * @param idle whether the client was known to have no unacknowledged, unsent or returning message when it attached
     */
    record Attachment(ShardAddress shard, long feed, String clientId, long incarnation, long epoch, boolean idle) {
        public void write(ByteWriter out) {
            shard.write(out);
            out.varLong(feed)
                    .string(clientId)
                    .varLong(incarnation)
                    .varLong(epoch)
                    .bool(idle);
        }

        public static Attachment read(ByteReader in) {
            return new Attachment(
                    ShardAddress.read(in), in.varLong(), in.string(), in.varLong(), in.varLong(), in.bool());
        }
    }

    /**
     * Makes a queue lend messages to a connection. Returns {@link Result.Done}, or {@link Result.Fenced} if the queue
     * does not exist yet.
     *
     * @param spreadAfter the node's threshold for spreading the group, or 0 for never. The last to attach decides
     */
    record Attach(QueueName queue, Attachment connection, int window, int spreadAfter) implements GroupCommand {
        @Override
        public CommandType type() {
            return CommandType.ATTACH_TO_GROUP;
        }

        @Override
        public void write(ByteWriter out) {
            queue.write(out);
            connection.write(out);
            out.varInt(window).varInt(spreadAfter);
        }

        static Attach read(ByteReader in) {
            return new Attach(QueueName.read(in), Attachment.read(in), in.varInt(), in.varInt());
        }
    }

    /** Passes the reports of one shard's connections to a queue. Returns {@link Result.Settled}. */
    record Settle(QueueName queue, ShardAddress shard, List<LoanReport> reports) implements GroupCommand {
        @Override
        public CommandType type() {
            return CommandType.SETTLE_LOANS;
        }

        @Override
        public void write(ByteWriter out) {
            queue.write(out);
            shard.write(out);
            ListCodec.write(reports, LoanReport::write, out);
        }

        static Settle read(ByteReader in) {
            return new Settle(QueueName.read(in), ShardAddress.read(in), ListCodec.read(in, LoanReport::read));
        }
    }

    /**
     * Applies an update, unless a later one has arrived.
     *
     * @param number the number of the update's outbox entry
     */
    record Update(GroupUpdate update, long number) implements GroupCommand {

        @Override
        public CommandType type() {
            return CommandType.UPDATE_GROUP;
        }

        @Override
        public void write(ByteWriter out) {
            update.write(out);
            out.varLong(number);
        }

        static Update read(ByteReader in) {
            return new Update(GroupUpdate.read(in), in.varLong());
        }
    }

    /**
     * Tests whether a group's owner permits a {@link SharedCommand.Join}. Returns {@link Result.Done},
     * {@link Result.BoundToOtherUser}, or {@link Result.Fenced} while the group waits for its owner. It is no query, because
     * all replicas cache the result for a retry.
     */
    record CheckClaim(String filter, String clientId, long incarnation, GroupClaim claim) implements GroupCommand {
        @Override
        public CommandType type() {
            return CommandType.CHECK_CLAIM;
        }

        @Override
        public void write(ByteWriter out) {
            claim.write(out.string(filter).string(clientId).varLong(incarnation));
        }

        static CheckClaim read(ByteReader in) {
            return new CheckClaim(in.string(), in.string(), in.varLong(), GroupClaim.read(in));
        }
    }

    /**
     * Lets any session of a client replace the member with this epoch, whose session is known to be lost. Returns {@link
     * Result.Done}.
     */
    record ForgetEpoch(String filter, String clientId, long epoch) implements GroupCommand {
        @Override
        public CommandType type() {
            return CommandType.FORGET_EPOCH;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter).string(clientId).varLong(epoch);
        }

        static ForgetEpoch read(ByteReader in) {
            return new ForgetEpoch(in.string(), in.string(), in.varLong());
        }
    }
}
