package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A bucket's answer to one {@link Command}. The sender must not act on it before all backups have confirmed the batch. */
public sealed interface Result {

    /** The bucket applied the command. */
    record Done() implements Result {}

    /**
     * The bucket did nothing, because the connection no longer has the session: another connection has opened it since, or it has ended. A transient
     * session is also answered like this when the command is about its queue or subscriptions. As an answer to {@link Command.OpenSession}: a
     * later CONNECT has the session.
     */
    record Fenced() implements Result {}

    /** The bucket rejected a {@link Command.OpenSession} and changed nothing, because the session is bound to another user. */
    record BoundToOtherUser() implements Result {}

    /**
     * The bucket has no room for a new session or subscription, and changed nothing. The client gets 0x97 in CONNACK or SUBACK.
     */
    record Refused(QuotaReason shortage) implements Result {}

    /**
     * Answers {@link Command.OpenSession}.
     *
     * @param epoch the number of this opening, to be named in each later command of the connection
     * @param incarnation the number of the session, the same for all its connections
     * @param sessionPresent whether the connection continues an earlier session [MQTT-3.2.2-3]
     * @param predecessors connections of the client id that may still be open and must be closed, the earliest first [MQTT-3.1.4-3]
     * @param entries messages for this connection: first those that earlier connections may have sent and the client has not acknowledged, then new ones
     * @param nextSequence the sequence of the next message that the connection will get; 1 in a transient session
     * @param received Packet Identifiers of incoming QoS 2 messages that wait for PUBREL, with their numbers
     * @param subscriptions the session's subscriptions
     * @param shares for each Shared Subscription, how many messages the session has completed
     */
    record Opened(
            long epoch,
            long incarnation,
            boolean sessionPresent,
            List<Predecessor> predecessors,
            List<QueueEntry> entries,
            long nextSequence,
            List<Receipt> received,
            List<Subscription> subscriptions,
            List<ShareProgress> shares)
            implements Result {
        /** The answer for a session without Shared Subscriptions. */
        public Opened(
                long epoch,
                long incarnation,
                boolean sessionPresent,
                List<Predecessor> predecessors,
                List<QueueEntry> entries,
                long nextSequence,
                List<Receipt> received,
                List<Subscription> subscriptions) {
            this(
                    epoch,
                    incarnation,
                    sessionPresent,
                    predecessors,
                    entries,
                    nextSequence,
                    received,
                    subscriptions,
                    List.of());
        }
    }

    /**
     * Answers {@link Command.OpenSession} when a connection at another shard has the session. That connection must close and report its end before
     * the sender tries again.
     *
     * @param shard the shard that has the connection
     * @param epoch the connection's epoch
     * @param ticket the ticket for the next attempt; it grows with each CONNECT of the client id
     */
    record Occupied(ShardAddress shard, long epoch, long ticket) implements Result {}

    /** How many messages of this Shared Subscription the session has completed. The sender passes it to the group: {@link SharedCommand.Progress}. */
    record ShareProgress(String filter, long completed) {}

    /**
     * Answers {@link SharedCommand.HandOver}.
     *
     * @param taken whether the session has taken the message, now or when the command came the first time
     * @param gone true when the session refused because it is no longer a member of the group
     * @param awayEpoch the epoch of the session's last connection when the session refused because it has no connection; else -1
     * @param recipients the connection of the session, if it has room for the message
     */
    record HandedOver(boolean taken, boolean gone, long awayEpoch, List<Recipient> recipients) implements Result {}

    /** A connection that has lost its session to a later one. It stands also for earlier connections of the client id at the same shard. */
    record Predecessor(ShardAddress shard, long epoch) {
        public void write(ByteWriter out) {
            shard.write(out);
            out.varLong(epoch);
        }

        public static Predecessor read(ByteReader in) {
            return new Predecessor(ShardAddress.read(in), in.varLong());
        }
    }

    /** An incoming QoS 2 message between PUBREC and PUBREL. */
    record Receipt(int packetId, long number) {}

    /** Answers {@link Command.CloseSession}: whether the session ended with its connection. */
    record Closed(boolean ended) implements Result {}

    /** Answers {@link Command.Subscribe} and {@link Command.Unsubscribe}: for each filter, whether the session was subscribed to it before. */
    record SubscriptionsChanged(List<Boolean> existed) implements Result {}

    /**
     * Answers {@link Command.Append}.
     *
     * @param recipients connections that are to send the message now, since they have room for it
     * @param matched how many sessions and groups the message was for; 0 when its origin shows that the bucket had it before
     * @param dropped how many messages were dropped because queues were full: this one, or older ones to make room for it
     * @param refused null, or why the bucket queued the message for nobody. Then the publisher gets 0x97
     */
    record Appended(List<Recipient> recipients, int matched, int dropped, @Nullable QuotaReason refused)
            implements Result {}

    /** A connection that is to send the message of this command now, and the message's place in the queue of its session. */
    record Recipient(
            ShardAddress shard,
            String clientId,
            long epoch,
            long sequence,
            QoS qos,
            boolean retain,
            int[] subscriptionIds) {
        /** What the client receives. */
        public Delivery delivery(Message message) {
            return new Delivery(message, qos, retain, subscriptionIds);
        }
    }

    /**
     * Answers {@link Command.Acknowledge}, {@link Command.Fetch} and {@link Command.Enqueue} with messages for the connection, in order.
     *
     * @param entries messages that the connection gets now; after {@link Command.Fetch} also those it was given before, from the requested sequence on
     * @param nextSequence the sequence of the next message that the connection will get
     * @param waiting how many messages wait in the queue until the connection has room
     * @param shares how many messages the session has completed, for groups of Shared Subscriptions that should hear it now
     */
    record Handed(List<QueueEntry> entries, long nextSequence, int waiting, List<ShareProgress> shares)
            implements Result {
        /** An answer without news for groups. */
        public Handed(List<QueueEntry> entries, long nextSequence, int waiting) {
            this(entries, nextSequence, waiting, List.of());
        }
    }

    /** Answers {@link Command.Receive}: the publish's number, and the lowest number of this session that waits for PUBREL. */
    record Numbered(long number, long floor, boolean repeated) implements Result {}

    /** Answers {@link Command.Release}: whether the Packet Identifier was known, and the lowest number that still waits for PUBREL. */
    record Released(boolean found, long number, long floor) implements Result {}

    /** Answers {@link Command.Retain}: the version of the retained message, and null or why the bucket refused it. */
    record RetainedStored(long version, @Nullable QuotaReason refused) implements Result {}

    /**
     * Answers {@link Command.ReadRetained} with a page of at most 256 messages and 256 KiB, or one larger message, sorted by topic level. A page can be
     * empty although more follow, because the bucket looks at a bounded number of topics per page.
     *
     * @param more whether there may be another page
     * @param after names this page when the sender asks for the next one
     */
    record RetainedPage(List<Message> messages, boolean more, String after) implements Result {}

    /**
     * Answers {@link MaintenanceCommand.FindRetained}.
     *
     * @param pages one for each of the first reads; the other reads are to be sent again. Together they are about as large as one page may be
     */
    record RetainedPages(List<RetainedPage> pages) implements OfUpkeep {}

    /** Answers {@link Command.ReadRoutes}. */
    record Routes(long version, List<String> filters) implements Result {}

    /** Answers {@link Command.Reconcile}: client ids whose connections miss messages, and client ids whose sessions have gone to other connections. */
    record Reconciled(List<String> behind, List<String> fenced) implements Result {}

    /** Answers {@link Command.ReadNodes} with node incarnations, in ascending order. */
    record Nodes(List<Long> nodes) implements Result {}

    /** Answers {@link Command.Tick}: the oldest unfinished outbox entries, at most 256. A node may be working on some of them already. */
    record Ticked(List<OutboxEntry> outbox) implements Result {}

    /**
     * The answer to an {@link MaintenanceCommand}. Where the command changes something, a repeated batch gets another answer ({@link BatchResult#remembered}), and the sender
     * may ask again.
     */
    sealed interface OfUpkeep extends Result {}

    /** Answers {@link MaintenanceCommand.MakeRoom} and {@link MaintenanceCommand.KeepToLimits}: how many messages the bucket dropped. */
    record RoomMade(int messages) implements OfUpkeep {}

    /**
     * Answers {@link MaintenanceCommand.ListSessions}.
     *
     * @param selected how many sessions match the selection; the list may have fewer
     */
    record Sessions(int selected, List<SessionLine> first) implements OfUpkeep {}

    /**
     * A session in a list.
     *
     * @param disconnectedAtMillis cluster milliseconds, -1 where it has a connection
     */
    record SessionLine(
            String clientId,
            boolean connected,
            long disconnectedAtMillis,
            long expirySeconds,
            int subscriptions,
            int queueMessages,
            long queueBytes,
            long droppedByQueueLimit) {}

    /** Answers {@link MaintenanceCommand.EndSessions}: how many sessions have ended, and whether others may be left. */
    record SessionsEnded(int sessions, boolean more) implements OfUpkeep {}

    /**
     * Answers {@link MaintenanceCommand.FindReceivers}.
     *
     * @param selected how many subscriptions match the topic; the list may have fewer
     */
    record Receivers(int selected, List<Receiver> first) implements OfUpkeep {}

    /** A subscription that matches a topic, and whether its session has a connection. */
    record Receiver(String clientId, boolean connected, String filter, int qos) {}

    /**
     * Answers {@link MaintenanceCommand.ReadQueue}.
     *
     * @param present whether there is such a session
     * @param messages how many messages the whole queue has
     * @param nextSequence messages with this sequence or a higher one have not been handed out
     */
    record Queue(boolean present, int messages, long nextSequence, List<QueueEntry> first) implements OfUpkeep {}

    /** Answers {@link Command.Describe}; null where the client id has no session. */
    record Described(@Nullable SessionDescription session) implements Result {}

    /**
     * Everything that the management interface shows of a session. Times are those of the cluster, or -1 if they do not apply.
     *
     * @param receivedUnreleased how many incoming QoS 2 messages wait for PUBREL
     */
    record SessionDescription(
            String clientId,
            long epoch,
            @Nullable ShardAddress owner,
            long expirySeconds,
            long disconnectedAtMillis,
            List<Subscription> subscriptions,
            QueueFigures queue,
            int receivedUnreleased) {}

    /**
     * The queue of one session.
     *
     * @param inFlight how many of the messages the connection has
     * @param droppedByLimit how many messages were dropped because the queue was full
     */
    record QueueFigures(
            int messages,
            long bytes,
            long oldestPublishedAtMillis,
            int inFlight,
            long droppedByLimit,
            long droppedByExpiry) {
        /** The queue of a transient session, which has none. */
        public static final QueueFigures NONE = new QueueFigures(0, 0, -1, 0, 0, 0);
    }
}
