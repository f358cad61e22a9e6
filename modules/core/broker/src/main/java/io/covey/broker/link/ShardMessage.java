package io.covey.broker.link;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.share.Shortage;
import io.covey.control.NodeMessage;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message between shards, on one node or across nodes. */
public sealed interface ShardMessage extends NodeMessage {
    /** Messages that buckets handed to connections of the receiving shard. */
    record Hints(List<Hint> hints) implements ShardMessage {
        /** One message for one or more connections. */
        public record Hint(Message message, List<Result.Recipient> recipients) {}
    }

    /** Messages that groups have lent to connections of the receiving shard. */
    record Loans(List<LoanGrant> grants) implements ShardMessage {}

    /** Notifies a connection that messages of its queue were loaded from disk, so that it fetches them. */
    record QueueLoaded(String clientId, long epoch) implements ShardMessage {}

    /** Notifies a connection of the recalled messages that it must not send. Requires {@code FormatVersion.RECALL_RULES}. */
    record Recalled(String clientId, long epoch, List<Long> sequences) implements ShardMessage {}

    /**
     * Publishes for the receiving shard's transient sessions, and QoS 0 publishes for all its sessions. Numbered per
     * pair of shards.
     */
    record Publishes(ShardAddress from, long sequence, List<PublishItem> items) implements ShardMessage {
        /**
         * One publish.
         *
         * @param publisher the publisher's client id, for No Local
         * @param origin the deduplication number of a publish that may also arrive by another path, or null
         * @param share set if the publish is for one member of a Shared Subscription, otherwise null
         * @param willVersion the version with which a will was stored as a retained message, otherwise 0
         */
        public record PublishItem(
                String publisher,
                Message message,
                @Nullable DeduplicationId origin,
                @Nullable SharedTarget share,
                long willVersion) {
            /** Creates an item without a version. */
            public PublishItem(
                    String publisher, Message message, @Nullable DeduplicationId origin, @Nullable SharedTarget share) {
                this(publisher, message, origin, share, 0);
            }
        }

        /**
         * The Shared Subscription of which one member on the receiving shard gets the message.
         *
         * @param filter including its {@code $share/name/} prefix
         * @param passes how often the message has been forwarded
         */
        public record SharedTarget(String filter, int passes) {}
    }

    /** Acknowledges all {@link Publishes} up to this sequence number. */
    record PublishesReceived(ShardAddress from, long sequence) implements ShardMessage {}

    /**
     * The Topic Filters of the sender's transient sessions whose queues are full. It replaces the sender's previous
     * list, and is resent until it is empty.
     */
    record FullQueues(ShardAddress from, List<String> filters) implements ShardMessage {}

    /** A takeover request: close this client id's connection if its epoch is at most this one. */
    record TakeoverRequest(ShardAddress replyTo, String clientId, long epoch) implements ShardMessage {}

    /**
     * Confirms that the sender has no connection of this client id with this or a lower epoch.
     *
     * @param clusterMillis no earlier than any message that the connection was sent
     */
    record TakeoverResponse(String clientId, long epoch, long clusterMillis) implements ShardMessage {}

    /** Requests a snapshot of the connection with this client id and epoch, for the management API. */
    record ConnectionQuery(ShardAddress replyTo, long number, String clientId, long epoch) implements ShardMessage {}

    /**
     * The response to a {@link ConnectionQuery}. {@code live} is null if there is no such connection or its session is
     * not open.
     */
    record ConnectionReply(long number, @Nullable LiveConnection live) implements ShardMessage {}

    /** A {@code ScatterGather} request. The array must not be modified. */
    record RpcRequest(ShardAddress replyTo, long number, byte[] text) implements ShardMessage {}

    /** A node's response to the {@link RpcRequest} with this number. The array must not be modified. */
    record RpcResponse(long number, long from, byte[] text) implements ShardMessage {}

    /** What the tenants use on a node's shards. A lost message does not matter, since the next one replaces it. */
    record TenantLoads(long from, List<TenantLoad> loads) implements ShardMessage {}

    /** The nearly full limits of a node. It replaces the previous list, and is resent until it is empty. */
    record NodeShortages(long from, List<Shortage> shortages) implements ShardMessage {}

    /** A node's statistics, for the cluster totals. The array must not be modified. */
    record NodeStatistics(long from, long[] values) implements ShardMessage {}
}
