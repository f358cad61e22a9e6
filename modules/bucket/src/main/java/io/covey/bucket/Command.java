package io.covey.bucket;

import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.TopicFilters;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of a bucket, or a question to it. The bucket answers each command with one {@link Result}. A command with an old epoch changes nothing, and
 * is answered with {@link Result.Fenced} [one owner].
 *
 * <p>Questions also travel in batches. Their answers depend on earlier batches, and only a confirmed batch proves that the backups have those.
 */
public sealed interface Command {
    /** An estimate of the bytes that a command takes without messages and filters. */
    long BYTES = 128;

    /** An estimate of this command's bytes in memory, by which shards bound their queues and batches. */
    default long sizeBytes() {
        return BYTES;
    }

    /**
     * Opens a session for a connection that has sent CONNECT.
     *
     * <p>Another shard may still have a connection of the client id. Then the first attempt is answered with {@link Result.Occupied}, which names that
     * shard and gives a ticket. The sender asks the shard to close its connection, waits until the connection has reported its last acknowledgements and
     * how it ended, and tries again with the ticket. Of several connections that wait, the one with the highest ticket gets the session. Those with lower
     * tickets are answered with {@link Result.Fenced}. Where the old connection is at the sender's own shard, the first attempt takes the session at
     * once, because commands of one shard come in order.
     *
     * <p>A session that begins with an expiry of 0 is transient: the bucket keeps its epoch, owner and will, but no subscriptions and no queue. A
     * session that begins with a longer expiry is durable. It stays durable when a later connection sets the expiry to 0, and ends with that connection.
     *
     * @param cleanStart whether an earlier session of the client id ends first
     * @param expirySeconds Session Expiry Interval. With 0 the session ends with its connection, with 0xFFFFFFFF it never expires
     * @param receiveMaximum how many QoS 1 and 2 messages the client accepts before it acknowledges one, 1 to 65535
     * @param ticket {@link #NO_TICKET} at the first attempt, {@link Result.Occupied#ticket} at the next, or {@link #AT_ONCE}
     * @param queue limits of the session's queue
     * @param user the authenticated user to whom the session is bound, or {@link #ANONYMOUS}. Null turns binding off: the
     *     session opens for any client and loses its binding
     */
    record OpenSession(
            String clientId,
            ShardAddress owner,
            boolean cleanStart,
            long expirySeconds,
            int receiveMaximum,
            @Nullable Will will,
            long ticket,
            QueueLimits queue,
            @Nullable String user)
            implements Command {
        /** The {@code user} of a client without an authenticated user. It cannot open a bound session and binds none. */
        public static final String ANONYMOUS = "";

        /** Stands in the first attempt. */
        public static final long NO_TICKET = 0;
        /** Takes the session without asking the connection that has it. The first release did so always. */
        public static final long AT_ONCE = -1;

        /** Creates a command that does not bind the session to a user. */
        public OpenSession(
                String clientId,
                ShardAddress owner,
                boolean cleanStart,
                long expirySeconds,
                int receiveMaximum,
                @Nullable Will will,
                long ticket,
                QueueLimits queue) {
            this(clientId, owner, cleanStart, expirySeconds, receiveMaximum, will, ticket, queue, null);
        }

        /** With the bucket's limits for the queue. */
        public OpenSession(
                String clientId,
                ShardAddress owner,
                boolean cleanStart,
                long expirySeconds,
                int receiveMaximum,
                @Nullable Will will,
                long ticket) {
            this(clientId, owner, cleanStart, expirySeconds, receiveMaximum, will, ticket, QueueLimits.OF_BUCKET);
        }

        public OpenSession {
            check(ticket >= AT_ONCE, "ticket");
            check(expirySeconds >= 0 && expirySeconds <= 0xFFFF_FFFFL, "expirySeconds");
            check(receiveMaximum >= 1 && receiveMaximum <= 65_535, "receiveMaximum");
        }

        @Override
        public long sizeBytes() {
            return BYTES + (will == null ? 0 : will.message().sizeBytes()) + (user == null ? 0 : 2L * user.length());
        }

        /** The next attempt for the same CONNECT. */
        public OpenSession withTicket(long ticket) {
            return new OpenSession(
                    clientId, owner, cleanStart, expirySeconds, receiveMaximum, will, ticket, queue, user);
        }
    }

    /**
     * Ends a connection. Messages that the connection was given but never sent go back to the front of the session's queue.
     *
     * @param expirySeconds the new Session Expiry Interval, or -1 to keep the present one
     * @param publishWill true publishes the will after its delay, false discards it
     * @param lastSentSequence the highest sequence that the connection has sent to the client; -1 where the sender does not know it, and all messages
     *     that the connection was given count as sent
     */
    record CloseSession(String clientId, long epoch, long expirySeconds, boolean publishWill, long lastSentSequence)
            implements Command {
        public CloseSession {
            check(expirySeconds >= -1 && expirySeconds <= 0xFFFF_FFFFL, "expirySeconds");
            check(lastSentSequence >= -1, "lastSentSequence");
        }
    }

    /** Tells that all {@link Result.Opened#predecessors} of this connection are closed, so that it is the only one of its client id. */
    record Settle(String clientId, long epoch) implements Command {}

    /** The parent of {@link SharedCommand}, which is in a file of its own. */
    non-sealed interface OfShared extends Command {}

    /** The parent of {@link MaintenanceCommand}. */
    non-sealed interface OfUpkeep extends Command {}

    /** Adds or replaces subscriptions of a persistent session, also Shared Subscriptions. */
    record Subscribe(String clientId, long epoch, List<Subscription> subscriptions) implements Command {
        /** Levels that a Topic Filter may have. The trie of subscriptions recurses once per level, so more could overflow the stack. */
        public static final int LEVELS_MAX = 1024;

        /** Checks the filters here, because a bucket must not throw half-way through a batch. */
        public Subscribe {
            subscriptions = List.copyOf(subscriptions);
            for (Subscription subscription : subscriptions) {
                String filter = subscription.filter();
                check(TopicFilters.isValid(filter), "filter");
                check(TopicFilters.levels(filter) <= LEVELS_MAX, "levels");
            }
        }

        @Override
        public long sizeBytes() {
            long bytes = BYTES;
            for (Subscription subscription : subscriptions) {
                bytes += 2L * subscription.filter().length();
            }
            return bytes;
        }
    }

    /** Removes subscriptions of a persistent session. */
    record Unsubscribe(String clientId, long epoch, List<String> filters) implements Command {
        @Override
        public long sizeBytes() {
            long bytes = BYTES;
            for (String filter : filters) {
                bytes += 2L * filter.length();
            }
            return bytes;
        }
    }

    /**
     * Queues a message for every persistent session of this bucket with a matching subscription of QoS 1 or 2. A session with several matching
     * subscriptions gets the message once, at the highest QoS and with all Subscription Identifiers [MQTT-3.3.4-2..3].
     *
     * @param message of QoS 1 or 2. Subscriptions with Retain As Published get its RETAIN flag, others get the flag cleared
     * @param publisher the publisher's client id, for No Local
     * @param origin the number by which the bucket recognises the publish in another batch, or null where only this batch can repeat it
     * @param shared the matching Shared Subscriptions whose groups are in this bucket; one member of each gets the message [MQTT 5.0, 4.8.2]
     */
    record Append(Message message, String publisher, @Nullable Origin origin, List<String> shared) implements Command {
        public Append {
            check(message.qos() != QoS.AT_MOST_ONCE, "qos");
        }

        /** Without Shared Subscriptions. */
        public Append(Message message, String publisher, @Nullable Origin origin) {
            this(message, publisher, origin, List.of());
        }

        @Override
        public long sizeBytes() {
            return BYTES + message.sizeBytes();
        }
    }

    /**
     * Queues the retained messages that a session gets after its SUBSCRIBE. Those for which queue or bucket have no room are dropped and counted.
     */
    record Enqueue(String clientId, long epoch, List<Item> items) implements Command {
        /**
         * A message as this session is to get it.
         *
         * @param unlessOutdated whether the bucket skips this message when the queue already has a newer retained message of the topic
         */
        public record Item(Message message, QoS qos, boolean retain, int[] subscriptionIds, boolean unlessOutdated) {
            public Item {
                check(qos != QoS.AT_MOST_ONCE, "qos");
            }

            /** A message that is queued even if the queue has a newer one. */
            public Item(Message message, QoS qos, boolean retain, int[] subscriptionIds) {
                this(message, qos, retain, subscriptionIds, false);
            }
        }

        @Override
        public long sizeBytes() {
            long bytes = BYTES;
            for (Item item : items) {
                bytes += item.message().sizeBytes();
            }
            return bytes;
        }
    }

    /**
     * Tells what the client has acknowledged since the last such command. Repeated and unknown sequences change nothing.
     *
     * @param released sequences of finished messages, after PUBACK, PUBCOMP or a PUBREC with an error; in any order
     * @param received sequences for which PUBREC came. The connection sends PUBREL once this batch is confirmed
     */
    record Acknowledge(String clientId, long epoch, long[] released, long[] received) implements Command {}

    /** Asks for the connection's messages from this sequence on, because hints were lost. Also hands out waiting messages for which there is room. */
    record Fetch(String clientId, long epoch, long fromSequence) implements Command {}

    /** Records the Packet Identifier of an incoming QoS 2 PUBLISH and gives it a number. A repeated PUBLISH gets the same number. */
    record Receive(String clientId, long epoch, int packetId) implements Command {
        public Receive {
            check(packetId >= 1 && packetId <= 65_535, "packetId");
        }
    }

    /** Forgets the Packet Identifier of an incoming QoS 2 PUBLISH, because PUBREL came. */
    record Release(String clientId, long epoch, int packetId) implements Command {}

    /** Tells that a publisher has finished all its publishes with numbers below the floor, so that the bucket may forget these numbers. */
    record RaiseFloor(String source, long incarnation, long floor) implements Command {}

    /** Stores a retained message, or deletes it where the payload is empty [MQTT-3.3.1-6]. */
    record Retain(Message message, @Nullable Origin origin) implements Command {
        @Override
        public long sizeBytes() {
            return BYTES + message.sizeBytes();
        }
    }

    /**
     * Asks for the retained messages that match a filter.
     *
     * @param after {@link Result.RetainedPage#after} of the page before, or the empty string for the first page
     */
    record ReadRetained(String filter, String after) implements Command {}

    /** Asks for all Topic Filters that {@link RouteDelta} tells about: those with subscriptions of persistent sessions at QoS 1 or 2. */
    record ReadRoutes() implements Command {}

    /** Asks which connections of the sender miss messages that the bucket has given them. */
    record Reconcile(List<Progress> sessions) implements Command {
        /** The next sequence that this connection expects. */
        public record Progress(String clientId, long epoch, long nextSequence) {}
    }

    /**
     * Tells the bucket the time. The bucket then ends expired sessions, drops expired messages and publishes wills that are due. It does a bounded part
     * of that; the next Tick does the rest.
     */
    record Tick() implements Command {}

    /** Tells that a node is no longer a member. The bucket ends its connections as if they had broken off without DISCONNECT. */
    record NodeGone(long node) implements Command {}

    /** Asks for the nodes whose connections or batches the bucket knows, so that its owner can send {@link NodeGone} for those that left. */
    record ReadNodes() implements Command {}

    /** Tells that all targets have confirmed these outbox entries. */
    record FinishOutbox(long[] numbers) implements Command {}

    /** Asks for the details of one session, for the operator. */
    record Describe(String clientId) implements Command {}

    private static void check(boolean valid, String field) {
        if (!valid) {
            throw new IllegalArgumentException(field + " is out of range");
        }
    }
}
