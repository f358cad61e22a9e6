package io.covey.broker;

import io.covey.bucket.Origin;
import io.covey.bucket.Result;
import io.covey.control.NodeMessage;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What shards tell each other, on one node and across nodes. */
public sealed interface ShardMessage extends NodeMessage {
    /** Messages that buckets handed to connections of the receiving shard. */
    record Hints(List<Hint> hints) implements ShardMessage {
        /** One message for one or more connections. */
        public record Hint(Message message, List<Result.Recipient> recipients) {}
    }

    /** Publishes for the receiving shard's transient sessions (and of QoS 0 for all), numbered per pair of shards. */
    record Publishes(ShardAddress from, long sequence, List<Item> items) implements ShardMessage {
        /**
         * One publish.
         *
         * @param publisher the publisher's client id, for No Local
         * @param origin for deduplication of what may come again by another way, or null
         * @param share where it is for one member of a Shared Subscription only, else null
         */
        public record Item(String publisher, Message message, @Nullable Origin origin, @Nullable Share share) {}

        /**
         * The Shared Subscription of which one member in the receiving shard is to have the message.
         *
         * @param filter with its {@code $share/name/} prefix
         * @param passes how often the message has been passed on
         * @param loan where the group's bucket has chosen the member, else null
         */
        public record Share(String filter, int passes, @Nullable Loan loan) {}

        /**
         * A message that a group's bucket lends to a connection.
         *
         * @param partition the group's
         * @param number of the outbox entry
         * @param lowest the lowest number that was unfinished when the entry was read
         * @param clientId the member
         * @param epoch of its connection
         */
        public record Loan(int partition, long number, long lowest, String clientId, long epoch) {}
    }

    /** Publishes of the receiver up to this number have arrived. */
    record PublishesReceived(ShardAddress from, long sequence) implements ShardMessage {}

    /** Close the connection of this client id with this epoch or a lower one: the session has a new owner. */
    record Kick(ShardAddress replyTo, String clientId, long epoch) implements ShardMessage {}

    /**
     * There is no connection of this client id with this epoch or a lower one here any more.
     *
     * @param clusterMillis not before anything that the connection was sent
     */
    record Kicked(String clientId, long epoch, long clusterMillis) implements ShardMessage {}

    /** Asks for the connection of this client id with this epoch, for the management interface. */
    record ConnectionQuery(ShardAddress replyTo, long number, String clientId, long epoch) implements ShardMessage {}

    /** What was asked for by the query of this number; null where there is no such connection, or its session is not open yet. */
    record ConnectionAnswer(long number, @Nullable LiveConnection live) implements ShardMessage {}

    /** A question of an operator ({@link ScatterGather}); not to be modified. */
    record Question(ShardAddress replyTo, long number, byte[] text) implements ShardMessage {}

    /** What a node has answered to the question of this number; not to be modified. */
    record Reply(long number, long from, byte[] text) implements ShardMessage {}

    /** What a node counts, for the totals of the cluster; not to be modified. */
    record Figures(long from, long[] values) implements ShardMessage {}
}
