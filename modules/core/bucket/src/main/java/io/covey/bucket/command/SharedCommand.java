package io.covey.bucket.command;

import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.SharedPolicy;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ShardAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A command for the members or the queue of a Shared Subscription group [MQTT 5.0, 4.8.2]. A group is identified by its
 * full filter, including {@code $share/name/}, which also determines its partition ({@code Partitions.ofShared}). The
 * members' sessions may be in other buckets.
 */
public sealed interface SharedCommand extends Command.SharedBase {

    /**
     * Adds a connected client to the group after it subscribes or resumes its session. Returns {@link Result.Done}, or
     * {@link Result.QuotaExceeded} if a new member would exceed a quota, or {@link Result.BoundToOtherUser} if its claim
     * does not suffice.
     *
     * @param incarnation the id of the client's session
     * @param epoch the epoch of the client's connection; the command is ignored after a join with a higher epoch
     * @param durable whether the session outlives the connection
     * @param qos the granted QoS of the subscription
     * @param window the member's window: the maximum number of unacknowledged messages assigned to it
     * @param completed how many of the group's messages the session has completed ({@link Result.ShareProgress}), or -1
     *     if unknown
     * @param packetBytesMax the client's Maximum Packet Size, or {@link #ANY_SIZE}
     * @param claim null in a log from before format version 15
     */
    record Join(
            String filter,
            String clientId,
            long incarnation,
            long epoch,
            ShardAddress shard,
            boolean durable,
            QoS qos,
            int window,
            long completed,
            SharedPolicy policy,
            int packetBytesMax,
            @Nullable GroupClaim claim)
            implements SharedCommand {
        /** The packet size of a member that accepts every message. */
        public static final int ANY_SIZE = 0;

        /** Joins a group regardless of its owner, and without becoming its owner. */
        public Join(
                String filter,
                String clientId,
                long incarnation,
                long epoch,
                ShardAddress shard,
                boolean durable,
                QoS qos,
                int window,
                long completed,
                SharedPolicy policy,
                int packetBytesMax) {
            this(
                    filter,
                    clientId,
                    incarnation,
                    epoch,
                    shard,
                    durable,
                    qos,
                    window,
                    completed,
                    policy,
                    packetBytesMax,
                    null);
        }

        /** Joins a round-robin group as a member that accepts every message. */
        public Join(
                String filter,
                String clientId,
                long incarnation,
                long epoch,
                ShardAddress shard,
                boolean durable,
                QoS qos,
                int window,
                long completed) {
            this(
                    filter,
                    clientId,
                    incarnation,
                    epoch,
                    shard,
                    durable,
                    qos,
                    window,
                    completed,
                    SharedPolicy.ROUND_ROBIN,
                    ANY_SIZE);
        }

        /** Returns whether the command has fields that releases without strategies do not know. */
        public boolean hasPolicy() {
            return !policy.equals(SharedPolicy.ROUND_ROBIN) || packetBytesMax != ANY_SIZE || claim != null;
        }

        /** Validates the filter up front, because a bucket must not throw in the middle of a batch. */
        public Join {
            check(TopicFilters.isValidShared(filter), "filter");
            check(TopicFilters.levels(filter) <= Command.Subscribe.LEVELS_MAX, "levels");
            check(window >= 1, "room");
        }

        /** Returns whether the member gets QoS 1 and 2 messages through its session's queue. */
        public boolean isQueued() {
            return durable && qos != QoS.AT_MOST_ONCE;
        }

        @Override
        public CommandType type() {
            return CommandType.JOIN;
        }

        @Override
        public int tag() {
            if (claim != null) {
                return CommandType.JOIN_WITH_CLAIM_TAG;
            }
            return hasPolicy() ? CommandType.JOIN_WITH_POLICY_TAG : type().tag();
        }

        @Override
        public void write(ByteWriter out) {
            shard.write(out.string(filter).string(clientId).varLong(incarnation).varLong(epoch));
            out.u8(qos.value() | (durable ? 4 : 0)).varInt(window).i64(completed);
            if (hasPolicy()) {
                policy.write(out);
                out.varInt(packetBytesMax);
            }
            if (claim != null) {
                claim.write(out);
            }
        }

        static Join read(ByteReader in, int tag) {
            boolean hasPolicy = tag != CommandType.JOIN.tag();
            String filter = in.string();
            String clientId = in.string();
            long incarnation = in.varLong();
            long epoch = in.varLong();
            ShardAddress shard = ShardAddress.read(in);
            int flags = in.u8();
            return new Join(
                    filter,
                    clientId,
                    incarnation,
                    epoch,
                    shard,
                    (flags & 4) != 0,
                    QoS.of(flags & 3),
                    in.varInt(),
                    in.i64(),
                    hasPolicy ? SharedPolicy.read(in) : SharedPolicy.ROUND_ROBIN,
                    hasPolicy ? in.varInt() : ANY_SIZE,
                    tag == CommandType.JOIN_WITH_CLAIM_TAG ? GroupClaim.read(in) : null);
        }
    }

    /**
     * Removes a member that has unsubscribed, or whose transient session has ended. Ignored if the member has since
     * rejoined with a higher epoch.
     */
    record Leave(String filter, String clientId, long incarnation, long epoch) implements SharedCommand {
        /** Identifies the member by its epoch alone. Groups of format version 8 ignore such a command. */
        public static final long ANY_INCARNATION = 0;

        @Override
        public CommandType type() {
            return CommandType.LEAVE;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter).string(clientId).varLong(incarnation).varLong(epoch);
        }

        static Leave read(ByteReader in) {
            return new Leave(in.string(), in.string(), in.varLong(), in.varLong());
        }
    }

    /** Reports that a member has disconnected while its session remains. */
    record MemberOffline(String filter, String clientId, long epoch) implements SharedCommand {
        @Override
        public CommandType type() {
            return CommandType.MEMBER_OFFLINE;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter).string(clientId).varLong(epoch);
        }

        static MemberOffline read(ByteReader in) {
            return new MemberOffline(in.string(), in.string(), in.varLong());
        }
    }

    /**
     * Reports how many of the group's messages a member's session has completed since it subscribed.
     *
     * @param epoch the epoch of the reporting connection, or {@link #ANY_EPOCH}
     */
    record ReportProgress(String filter, String clientId, long incarnation, long completed, long epoch)
            implements SharedCommand {
        /** The epoch in the reports of round-robin groups, which store none. */
        public static final long ANY_EPOCH = Long.MAX_VALUE;

        public ReportProgress(String filter, String clientId, long incarnation, long completed) {
            this(filter, clientId, incarnation, completed, ANY_EPOCH);
        }

        public boolean hasEpoch() {
            return epoch != ANY_EPOCH;
        }

        @Override
        public CommandType type() {
            return CommandType.REPORT_PROGRESS;
        }

        @Override
        public int tag() {
            return hasEpoch() ? CommandType.PROGRESS_WITH_EPOCH_TAG : type().tag();
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter).string(clientId).varLong(incarnation).varLong(completed);
            if (hasEpoch()) {
                out.varLong(epoch);
            }
        }

        static ReportProgress read(ByteReader in, int tag) {
            return new ReportProgress(
                    in.string(),
                    in.string(),
                    in.varLong(),
                    in.varLong(),
                    tag == CommandType.PROGRESS_WITH_EPOCH_TAG ? in.varLong() : ANY_EPOCH);
        }
    }

    /**
     * Reports the outcome of messages offered directly to a connection ({@link OutboxEffect.OfferToConnection}), identified by
     * their outbox entry numbers.
     *
     * @param completed messages that the client has acknowledged, or that must not go to another member
     * @param returned messages to redeliver to another member
     */
    record SettleOffers(String filter, String clientId, long epoch, long[] completed, long[] returned)
            implements SharedCommand {
        @Override
        public CommandType type() {
            return CommandType.SETTLE_OFFERS;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter).string(clientId).varLong(epoch);
            ListCodec.writeLongs(completed, out);
            ListCodec.writeLongs(returned, out);
        }

        static SettleOffers read(ByteReader in) {
            return new SettleOffers(
                    in.string(), in.string(), in.varLong(), ListCodec.readLongs(in), ListCodec.readLongs(in));
        }
    }

    /**
     * Queues a group's message in one member's session. Sent to the bucket of that session, which returns
     * {@link Result.TransferResult}. A retry gets the same result.
     *
     * @param orderedEpoch see {@link OutboxEffect.TransferToSession}
     */
    record TransferToSession(
            String filter,
            String clientId,
            long incarnation,
            Message message,
            DeduplicationId origin,
            long orderedEpoch)
            implements SharedCommand {
        /** Creates a transfer of a round-robin group. */
        public TransferToSession(
                String filter, String clientId, long incarnation, Message message, DeduplicationId origin) {
            this(filter, clientId, incarnation, message, origin, OutboxEffect.TransferToSession.UNORDERED);
        }

        public boolean isOrdered() {
            return orderedEpoch != OutboxEffect.TransferToSession.UNORDERED;
        }

        public TransferToSession {
            check(message.qos() != QoS.AT_MOST_ONCE, "qos");
        }

        @Override
        public long sizeBytes() {
            return BYTES + message.sizeBytes();
        }

        @Override
        public CommandType type() {
            return CommandType.TRANSFER_TO_SESSION;
        }

        @Override
        public int tag() {
            return isOrdered() ? CommandType.ORDERED_TRANSFER_TAG : type().tag();
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            return message.addIfLarge(found);
        }

        @Override
        public void write(ByteWriter out) {
            message.write(out.string(filter).string(clientId).varLong(incarnation));
            DeduplicationId.write(origin, out);
            if (isOrdered()) {
                out.varLong(orderedEpoch);
            }
        }

        static TransferToSession read(ByteReader in, int tag) {
            return new TransferToSession(
                    in.string(),
                    in.string(),
                    in.varLong(),
                    Message.read(in),
                    Objects.requireNonNull(DeduplicationId.read(in)),
                    tag == CommandType.ORDERED_TRANSFER_TAG ? in.varLong() : OutboxEffect.TransferToSession.UNORDERED);
        }
    }

    /**
     * Reports that a member's session declined the message of an outbox entry, so that the group assigns it to another
     * member.
     *
     * @param gone whether the session declined because it is no longer a member
     * @param offlineEpoch the epoch of the session's last connection if it declined because it is offline, otherwise -1
     */
    record DeclineTransfer(long number, boolean gone, long offlineEpoch) implements SharedCommand {
        @Override
        public CommandType type() {
            return CommandType.DECLINE_TRANSFER;
        }

        @Override
        public void write(ByteWriter out) {
            out.varLong(number).bool(gone).i64(offlineEpoch);
        }

        static DeclineTransfer read(ByteReader in) {
            return new DeclineTransfer(in.varLong(), in.bool(), in.i64());
        }
    }

    /**
     * Returns a member's unacknowledged messages to their group.
     *
     * @param messages the messages, oldest first
     * @param left whether the member's session was deleted
     * @param origin the id that deduplicates this command across batches, or null
     */
    record ReturnToGroup(
            String filter,
            String clientId,
            long incarnation,
            List<Message> messages,
            boolean left,
            @Nullable DeduplicationId origin)
            implements SharedCommand {
        @Override
        public long sizeBytes() {
            long bytes = BYTES;
            for (Message message : messages) {
                bytes += message.sizeBytes();
            }
            return bytes;
        }

        @Override
        public CommandType type() {
            return CommandType.RETURN_TO_GROUP;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            List<byte[]> all = found;
            for (Message message : messages) {
                all = message.addIfLarge(all);
            }
            return all;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter).string(clientId).varLong(incarnation);
            ListCodec.write(messages, (to, each) -> each.write(to), out);
            out.bool(left);
            DeduplicationId.write(origin, out);
        }

        static ReturnToGroup read(ByteReader in) {
            return new ReturnToGroup(
                    in.string(),
                    in.string(),
                    in.varLong(),
                    ListCodec.read(in, Message::read),
                    in.bool(),
                    DeduplicationId.read(in));
        }
    }

    private static void check(boolean valid, String field) {
        if (!valid) {
            throw new IllegalArgumentException(field + " is out of range");
        }
    }
}
