package io.covey.bucket.command;

import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.bucket.share.QueueSize;
import io.covey.bucket.tenant.DeferralPath;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.bucket.tenant.TenantUsage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Delivery;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.RoutePage;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The result of one {@link Command}. The sender must not act on it until all backups have confirmed the batch. */
public sealed interface Result {
    /** Returns the type of this result, for exhaustive switches. */
    ResultType type();

    /** The bucket applied the command. */
    record Done() implements Result {
        @Override
        public ResultType type() {
            return ResultType.DONE;
        }
    }

    /**
     * The command was ignored because the connection no longer owns the session, which was taken over or deleted. Also
     * returned for queue and subscription commands on a transient session. For {@link Command.OpenSession}, it means
     * that a later CONNECT won the session.
     */
    record Fenced() implements Result {
        @Override
        public ResultType type() {
            return ResultType.FENCED;
        }
    }

    /**
     * The bucket rejected a {@link Command.OpenSession} or a {@link SharedCommand.Join} and changed nothing, because the
     * session or the group belongs to another user.
     */
    record BoundToOtherUser() implements Result {
        @Override
        public ResultType type() {
            return ResultType.BOUND_TO_OTHER_USER;
        }
    }

    /**
     * A quota rejected a new session or subscription, and nothing changed. The client gets 0x97 (Quota exceeded) in
     * CONNACK or SUBACK.
     */
    record QuotaExceeded(QuotaReason quotaReason) implements Result {
        @Override
        public ResultType type() {
            return ResultType.QUOTA_EXCEEDED;
        }
    }

    /**
     * The successful result of {@link Command.OpenSession}.
     *
     * @param epoch the fencing token that every later command of this connection must carry
     * @param incarnation the id of the session, which is the same for all its connections
     * @param sessionPresent whether the connection resumes an existing session [MQTT-3.2.2-3]
     * @param predecessors older connections of the client id that may still be open and must be closed, oldest first
     *     [MQTT-3.1.4-3]
     * @param entries the messages to send: first unacknowledged ones that earlier connections may have sent, then new
     *     ones
     * @param nextSequence the sequence of the next message for the connection; 1 in a transient session
     * @param received the incoming QoS 2 messages that await PUBREL
     * @param subscriptions the session's subscriptions
     * @param shares the number of messages that the session has completed, per Shared Subscription
     * @param parkedBelow the sequences from {@code nextSequence} up to this one follow later, and earlier connections
     *     may have sent them; 0 if there are none
     * @param withheld the state of the withheld messages, or null if there are none
     * @param cursors the subscriptions whose retained messages are not all queued yet
     * @param staleIdsFrom the sequence from which the client may hold the Packet Identifiers of QoS 2 flows that the
     *     session does not know, or 0; see {@link Command.RecordFreeIds}
     */
    record SessionOpened(
            long epoch,
            long incarnation,
            boolean sessionPresent,
            List<SupersededConnection> predecessors,
            List<QueueEntry> entries,
            long nextSequence,
            List<PendingPubrel> received,
            List<Subscription> subscriptions,
            List<ShareProgress> shares,
            long parkedBelow,
            @Nullable WithheldState withheld,
            List<RetainedCursor> cursors,
            long staleIdsFrom)
            implements Result {
        /** Creates the result for a session that has no withheld messages, and awaits no retained ones. */
        public SessionOpened(
                long epoch,
                long incarnation,
                boolean sessionPresent,
                List<SupersededConnection> predecessors,
                List<QueueEntry> entries,
                long nextSequence,
                List<PendingPubrel> received,
                List<Subscription> subscriptions,
                List<ShareProgress> shares,
                long parkedBelow) {
            this(
                    epoch,
                    incarnation,
                    sessionPresent,
                    predecessors,
                    entries,
                    nextSequence,
                    received,
                    subscriptions,
                    shares,
                    parkedBelow,
                    null,
                    List.of(),
                    0);
        }

        /** Creates the result for a session without Shared Subscriptions. */
        public SessionOpened(
                long epoch,
                long incarnation,
                boolean sessionPresent,
                List<SupersededConnection> predecessors,
                List<QueueEntry> entries,
                long nextSequence,
                List<PendingPubrel> received,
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
                    List.of(),
                    0);
        }

        @Override
        public ResultType type() {
            return ResultType.SESSION_OPENED;
        }
    }

    /**
     * How far the retained messages of a persistent session's new subscription are queued.
     *
     * @param untilMillis a message that is published later reaches the queue as a live one
     * @param lastTopics the last topic that is done in each partition that has begun
     */
    record RetainedCursor(String filter, long untilMillis, List<String> lastTopics) {
        /** Returns whether a subscription gets retained messages through its session's queue. */
        public static boolean isNeeded(Subscription subscription, boolean existed) {
            return subscription.qos() != QoS.AT_MOST_ONCE
                    && !TopicFilters.isShared(subscription.filter())
                    && (subscription.retainHandling() == 0 || (subscription.retainHandling() == 1 && !existed));
        }

        /** Returns the estimated heap size. */
        public long sizeBytes() {
            return 160
                    + 2L * filter.length()
                    + lastTopics.stream()
                            .mapToLong(topic -> 48 + 2L * topic.length())
                            .sum();
        }

        public static void write(ByteWriter out, RetainedCursor cursor) {
            ListCodec.write(
                    cursor.lastTopics,
                    ByteWriter::string,
                    out.string(cursor.filter).i64(cursor.untilMillis));
        }

        public static RetainedCursor read(ByteReader in) {
            return new RetainedCursor(in.string(), in.i64(), ListCodec.read(in, ByteReader::string));
        }
    }

    /**
     * The result of {@link Command.OpenSession} if the session is connected on another shard. That connection must
     * close and report its disconnect before the sender retries. See also {@link Command.OpenSession#UNCONFIRMED}.
     *
     * @param shard the shard that has the connection
     * @param epoch the connection's epoch
     * @param ticket the ticket for the retry, which increases with each CONNECT of the client id
     */
    record ConnectedElsewhere(ShardAddress shard, long epoch, long ticket) implements Result {
        @Override
        public ResultType type() {
            return ResultType.CONNECTED_ELSEWHERE;
        }
    }

    /**
     * The number of messages of a Shared Subscription that the session has completed. The sender forwards it to the
     * group as {@link SharedCommand.ReportProgress}.
     */
    record ShareProgress(String filter, long completed) {}

    /**
     * The result of {@link SharedCommand.TransferToSession}.
     *
     * @param taken whether the session accepted the message, now or on an earlier attempt
     * @param gone true if the session declined because it is no longer a member of the group
     * @param offlineEpoch the epoch of the session's last connection if it declined because it is offline; see
     *     {@link #nextSequence} if it accepted; otherwise -1
     * @param recipients the session's connection, if the message fits into its window
     */
    record TransferResult(boolean taken, boolean gone, long offlineEpoch, List<Recipient> recipients)
            implements Result {
        @Override
        public ResultType type() {
            return ResultType.TRANSFER_RESULT;
        }

        /** Returns a sequence of the session that is above the accepted message's, or -1 at format version 8. */
        public long nextSequence() {
            return offlineEpoch;
        }
    }

    /**
     * The result of an append that names spread groups. The sender must append the message to their parts.
     *
     * @param others the result for the bucket's other queues
     */
    record Redirected(Appended others, List<SpreadGroup> groups) implements Result {
        /** A group that is spread. */
        public record SpreadGroup(String filter, GroupLayout layout) {}

        @Override
        public ResultType type() {
            return ResultType.REDIRECTED;
        }
    }

    /**
     * The result of {@link GroupCommand.Settle}.
     *
     * @param outcomes one for each report that recalls or begins messages, or whose connection the queue does not know
     */
    record Settled(List<Outcome> outcomes) implements Result {
        /**
         * The response to one report.
         *
         * @param nextSequence the sequence of the next loan, or {@link #DETACHED}
         * @param firstTransfer the outbox number of the first begun message's transfer; the others follow without gaps
         * @param lowestTransfer the lowest unfinished number of the outbox
         * @param orderedEpoch see {@link OutboxEffect.TransferToSession}
         */
        public record Outcome(
                long feed, long nextSequence, long firstTransfer, long lowestTransfer, long orderedEpoch) {
            public static final long DETACHED = 0;
        }

        @Override
        public ResultType type() {
            return ResultType.SETTLED;
        }
    }

    /**
     * A connection whose session was taken over. It also represents any older connections of the client id on the same
     * shard.
     */
    record SupersededConnection(ShardAddress shard, long epoch) {
        public void write(ByteWriter out) {
            shard.write(out);
            out.varLong(epoch);
        }

        public static SupersededConnection read(ByteReader in) {
            return new SupersededConnection(ShardAddress.read(in), in.varLong());
        }
    }

    /** An incoming QoS 2 message between PUBREC and PUBREL. */
    record PendingPubrel(int packetId, long number) {
        /** The number of a message that another broker has received and an import has published. A retry is dropped. */
        public static final long IMPORTED = Long.MAX_VALUE;
    }

    /**
     * The result of {@link Command.PrepareSession}.
     *
     * @param created false if the client id had a session, which is unchanged
     * @param subscribed whether the session has a subscription to each of the command's filters, and its user, if any
     */
    record SessionPrepared(boolean created, boolean subscribed) implements Result {
        @Override
        public ResultType type() {
            return ResultType.SESSION_PREPARED;
        }
    }

    /** The result of an {@link MaintenanceCommand.ImportStep}. */
    record Imported(Status status) implements Result {
        /** The ordinals are serialized. */
        public enum Status {
            IMPORTED,
            /** An earlier run has stored the item. */
            EARLIER,
            /** The bucket has kept its own session or retained message. */
            EXISTS,
            /** The sender has rejected the item, or an earlier run has left it out and it is too late to store it. */
            SKIPPED,
            /** The bucket no longer knows whether an earlier run has stored the item, and has not stored it now. */
            UNKNOWN
        }

        @Override
        public ResultType type() {
            return ResultType.IMPORTED;
        }
    }

    /** The result of {@link Command.CloseSession}: whether the session was deleted along with its connection. */
    record SessionClosed(boolean ended) implements Result {
        @Override
        public ResultType type() {
            return ResultType.SESSION_CLOSED;
        }
    }

    /**
     * The result of {@link Command.Subscribe} and {@link Command.Unsubscribe}: for each filter, whether the
     * subscription already existed.
     */
    record SubscriptionsChanged(List<Boolean> existed) implements Result {
        @Override
        public ResultType type() {
            return ResultType.SUBSCRIPTIONS_CHANGED;
        }
    }

    /**
     * The result of {@link Command.Append}.
     *
     * @param recipients the connections to which the message was dispatched immediately
     * @param matched the number of matching sessions and groups; 0 for a duplicate
     * @param dropped the number of messages dropped from full queues, whether this message or older ones
     * @param refused the quota that rejected the message, in which case the publisher gets 0x97; null if it was
     *     accepted
     * @param logged how many of {@code matched} got the message through a broadcast log, at no cost per session
     */
    record Appended(
            List<Recipient> recipients,
            int matched,
            int dropped,
            @Nullable QuotaReason refused,
            int logged,
            int receiptLagMillis)
            implements Result {
        /**
         * The result for a tracked message that an earlier attempt has queued, and that therefore has receivers. No other
         * result has more logged than matched ones.
         */
        public static final Appended TRACKED_DUPLICATE = new Appended(List.of(), 1, 0, null, 2);

        /** Creates the result of a message whose publisher need not wait for earlier receipts. */
        public Appended(
                List<Recipient> recipients, int matched, int dropped, @Nullable QuotaReason refused, int logged) {
            this(recipients, matched, dropped, refused, logged, 0);
        }

        /** Creates the result of a message that no broadcast log has stored. */
        public Appended(List<Recipient> recipients, int matched, int dropped, @Nullable QuotaReason refused) {
            this(recipients, matched, dropped, refused, 0);
        }

        /** Returns whether an earlier attempt has queued the message, so that the counts say nothing about its fan-out. */
        public boolean isDuplicate() {
            return logged > matched;
        }

        /** Returns a copy that states how far the bucket's delivery receipts are behind. */
        public Appended withReceiptLag(int millis) {
            return millis == receiptLagMillis
                    ? this
                    : new Appended(recipients, matched, dropped, refused, logged, millis);
        }

        @Override
        public ResultType type() {
            return ResultType.APPENDED;
        }
    }

    /**
     * A connection to which a command's message was dispatched, with the message's sequence in that session's queue.
     */
    record Recipient(
            ShardAddress shard,
            String clientId,
            long epoch,
            long sequence,
            QoS qos,
            boolean retain,
            int[] subscriptionIds) {
        /** Returns the message with this recipient's delivery options. */
        public Delivery delivery(Message message) {
            return new Delivery(message, qos, retain, subscriptionIds);
        }
    }

    /**
     * The result of {@link Command.Acknowledge}, {@link Command.Fetch} and {@link Command.EnqueueRetained}: the messages for
     * the connection, in order.
     *
     * @param entries the newly dispatched messages; for {@link Command.Fetch} also those dispatched earlier, from the
     *     requested sequence onward
     * @param nextSequence the sequence of the next message for the connection
     * @param waiting the number of messages still waiting for space in the window
     * @param shares the progress reports that are due for Shared Subscription groups
     */
    record Dispatched(List<QueueEntry> entries, long nextSequence, int waiting, List<ShareProgress> shares)
            implements Result {
        /** Creates a result without progress reports for Shared Subscriptions. */
        public Dispatched(List<QueueEntry> entries, long nextSequence, int waiting) {
            this(entries, nextSequence, waiting, List.of());
        }

        @Override
        public ResultType type() {
            return ResultType.DISPATCHED;
        }
    }

    /**
     * The owner of a client id or a group.
     *
     * @param names the user, and for a group also its roles; empty if a group has no owner
     */
    record Owners(boolean found, List<String> names) implements MaintenanceResult {
        public static final Owners NOT_FOUND = new Owners(false, List.of());

        @Override
        public ResultType type() {
            return ResultType.OWNERS;
        }
    }

    /**
     * The result of {@link AccessCommand.ListRestricted}.
     *
     * @param next where the next slice starts, or 0 after the last
     */
    record RestrictedSessions(List<Session> sessions, long next) implements MaintenanceResult {
        /**
         * A session with the selected subscriptions.
         *
         * @param user its owner, or the empty string
         * @param withheld the number of messages that its store has, if the query has asked for those
         */
        public record Session(
                String clientId,
                long incarnation,
                String user,
                List<Subscription> subscriptions,
                int withheld,
                WithheldState state) {
            private static void write(ByteWriter out, Session session) {
                out.string(session.clientId).varLong(session.incarnation).string(session.user);
                ListCodec.write(session.subscriptions, (to, each) -> each.write(to), out);
                session.state.write(out.varInt(session.withheld));
            }

            private static Session read(ByteReader in) {
                return new Session(
                        in.string(),
                        in.varLong(),
                        in.string(),
                        ListCodec.read(in, Subscription::read),
                        in.varInt(),
                        WithheldState.read(in));
            }
        }

        @Override
        public ResultType type() {
            return ResultType.RESTRICTED_SESSIONS;
        }

        public ByteWriter write(ByteWriter out) {
            ListCodec.write(sessions, Session::write, out);
            return out.varLong(next);
        }

        public static RestrictedSessions read(ByteReader in) {
            return new RestrictedSessions(ListCodec.read(in, Session::read), in.varLong());
        }
    }

    /**
     * The result of {@link Command.Withhold}.
     *
     * @param kept the denied sequences that stay dispatched, because their messages may have to return to a group
     * @param coversQos2 whether the connection may now send a QoS 2 message
     */
    record Withheld(List<Long> kept, WithheldState state, boolean coversQos2, Dispatched dispatched) implements Result {
        @Override
        public ResultType type() {
            return ResultType.WITHHELD;
        }
    }

    /**
     * What a connection needs to decide whether its session's withheld messages must be checked again. During a recheck,
     * the last three components describe only the messages that it has passed.
     *
     * @param stored whether any message is withheld
     * @param paused whether the session's queue waits for further {@link Command.Withhold} commands
     * @param allTopics whether {@code topics} has the topic of every withheld message
     * @param deniedBy the fingerprint of an ACL that denies all withheld messages, or {@link #UNKNOWN_ACL}
     */
    record WithheldState(boolean stored, boolean paused, List<String> topics, boolean allTopics, long deniedBy) {
        /** No ACL has this fingerprint. */
        public static final long UNKNOWN_ACL = 0;

        /** The state of a session without withheld messages. */
        public static final WithheldState NONE = new WithheldState(false, false, List.of(), true, UNKNOWN_ACL);

        public ByteWriter write(ByteWriter out) {
            ListCodec.write(topics, ByteWriter::string, out.bool(stored).bool(paused));
            return out.bool(allTopics).i64(deniedBy);
        }

        public static WithheldState read(ByteReader in) {
            return new WithheldState(in.bool(), in.bool(), ListCodec.read(in, ByteReader::string), in.bool(), in.i64());
        }
    }

    /**
     * The result of {@link Command.ReceiveQos2}: the publish's deduplication number, and the session's lowest number that
     * awaits PUBREL.
     *
     * @param invalid whether the first attempt was a dead letter of a validation
     * @param denied whether the first attempt was a dead letter of the ACL
     */
    record Qos2Received(long number, long floor, boolean repeated, boolean invalid, boolean denied) implements Result {
        public Qos2Received(long number, long floor, boolean repeated, boolean invalid) {
            this(number, floor, repeated, invalid, false);
        }

        public Qos2Received(long number, long floor, boolean repeated) {
            this(number, floor, repeated, false);
        }

        @Override
        public ResultType type() {
            return ResultType.QOS2_RECEIVED;
        }
    }

    /** The result of a {@link SharedCommand.Join} that is ignored, because the member has a higher epoch. */
    record Superseded(long epoch) implements Result {
        @Override
        public ResultType type() {
            return ResultType.SUPERSEDED;
        }
    }

    /**
     * The result of {@link EventCommand.ClaimMessageId}. The numbers are like those of {@link Qos2Received}.
     *
     * @param publisher the client id that the first attempt has named
     */
    record MessageIdClaimed(long number, long floor, boolean repeated, String publisher) implements Result {
        @Override
        public ResultType type() {
            return ResultType.MESSAGE_ID_CLAIMED;
        }
    }

    /**
     * The result of {@link Command.ReleaseQos2}: whether the Packet Identifier was known, and the lowest number that still
     * awaits PUBREL.
     */
    record Qos2Released(boolean found, long number, long floor) implements Result {
        @Override
        public ResultType type() {
            return ResultType.QOS2_RELEASED;
        }
    }

    /**
     * The result of {@link Command.StoreRetained}: the version of the retained message, and the quota that rejected it, or
     * null.
     *
     * @param shapesVersion how often the route with the bucket's topic shapes has changed. A SUBSCRIBE may miss the
     *     message until all nodes know that route
     * @param deletedOld whether the rejection has deleted the topic's old value
     */
    record RetainedStored(long version, @Nullable QuotaReason refused, long shapesVersion, boolean deletedOld)
            implements Result {
        /** Creates the result of a command that has not deleted an old value for a rejection. */
        public RetainedStored(long version, @Nullable QuotaReason refused, long shapesVersion) {
            this(version, refused, shapesVersion, false);
        }

        /** Creates the result of a bucket that has never published its topic shapes. */
        public RetainedStored(long version, @Nullable QuotaReason refused) {
            this(version, refused, 0);
        }

        @Override
        public ResultType type() {
            return ResultType.RETAINED_STORED;
        }
    }

    /**
     * The result of {@link Command.ReadRetained}: a page of at most 256 messages and 256 KiB, or one larger message,
     * sorted by topic level. A page can be empty although more follow, because each page scans a bounded number of
     * topics.
     *
     * @param more whether there may be another page
     * @param after the cursor for requesting the next page
     */
    record RetainedPage(List<Message> messages, boolean more, String after) implements Result {
        @Override
        public ResultType type() {
            return ResultType.RETAINED_PAGE;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.FindRetained}.
     *
     * @param pages one page for each read that was served, in order, together about the size of one full page. The
     *     sender must resend the remaining reads
     * @param version that of the latest {@link RetainedStored} that the pages reflect, or 0 if it is unknown
     */
    record RetainedPages(List<RetainedPage> pages, long version) implements MaintenanceResult {
        /** Creates a result without a version. */
        public RetainedPages(List<RetainedPage> pages) {
            this(pages, 0);
        }

        @Override
        public ResultType type() {
            return ResultType.RETAINED_PAGES;
        }
    }

    /** The result of {@link Command.ReadRoutes}: the bucket's Topic Filters and their version. */
    record RouteList(long version, List<String> filters) implements Result {
        @Override
        public ResultType type() {
            return ResultType.ROUTE_LIST;
        }
    }

    /** The result of {@link MaintenanceCommand.ReadRoutePage}. */
    record RoutesRead(RoutePage page) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.ROUTE_PAGE;
        }
    }

    /**
     * The result of {@link Command.Reconcile}: the client ids whose connections are missing messages, and those whose
     * sessions were taken over.
     */
    record Reconciled(List<String> behind, List<String> fenced, List<Waiting> waiting) implements Result {
        /** A session that has a free window and a message that cannot be dispatched. */
        public record Waiting(String clientId, DeliveryWait reason) {}

        /** Creates the result for sessions that wait for nothing. */
        public Reconciled(List<String> behind, List<String> fenced) {
            this(behind, fenced, List.of());
        }

        @Override
        public ResultType type() {
            return ResultType.RECONCILED;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.ReadWills}.
     *
     * @param after the number of the outbox entry to continue after, or 0 if this is the last page
     */
    record WillPage(List<OutboxEntry> wills, long after) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.WILL_PAGE;
        }
    }

    /** The result of {@link MaintenanceCommand.ReadTenants}. The list is empty if the digest is the known one. */
    record TenantUsages(long digest, List<TenantUsage> tenants, List<SharedBacklog> shared)
            implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.TENANT_USAGES;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.ListPendingSessions}.
     *
     * @param clientIds the sessions that have unacknowledged or waiting messages, or owe a group a report
     * @param connected the number of all clients that are connected to the shard, according to the bucket
     */
    record PendingSessions(List<String> clientIds, int connected) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.PENDING_SESSIONS;
        }
    }

    /** The result of {@link Command.ReadNodes}: node incarnations in ascending order. */
    record NodeList(List<Long> nodes) implements Result {
        @Override
        public ResultType type() {
            return ResultType.NODE_LIST;
        }
    }

    /**
     * The result of {@link Command.Tick}: up to 256 of the oldest unfinished outbox entries. Some may already be in
     * progress on a node.
     */
    record TickResult(List<OutboxEntry> outbox) implements Result {
        @Override
        public ResultType type() {
            return ResultType.TICK_RESULT;
        }
    }

    /** The result of {@link DeclarationCommand.CountHistory}. */
    record HistoryCounted(long messages, boolean complete) implements Result {
        @Override
        public ResultType type() {
            return ResultType.HISTORY_COUNTED;
        }
    }

    /**
     * The result of a {@link MaintenanceCommand}. It is not cached, so a retried mutation returns a placeholder
     * instead, and the sender may issue the command again.
     */
    sealed interface MaintenanceResult extends Result {
        /** Returns what the bucket caches instead. For a query, it is the result of the no-op that the log has. */
        default Result placeholder() {
            return EmptyResults.NO_SESSION;
        }
    }

    /** The result of {@link SpaceCommand.MeasureReceivers} and {@link SpaceCommand.MeasureGroup}. */
    record QueueSizes(List<QueueSize> queues) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.QUEUE_SIZES;
        }
    }

    /** The result of {@link SpaceCommand.EvictQueues} and {@link MaintenanceCommand.EnforceLimits}. */
    record MessagesDropped(int messages) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.MESSAGES_DROPPED;
        }

        @Override
        public Result placeholder() {
            return EmptyResults.DONE;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.ListSessions}.
     *
     * @param selected the number of matching sessions, which can exceed the size of the list
     */
    record SessionList(int selected, List<SessionSummary> first) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.SESSION_LIST;
        }
    }

    /**
     * A summary of one session in a session list.
     *
     * @param disconnectedAtMillis the cluster time of the disconnect, or -1 if connected
     */
    record SessionSummary(
            String clientId,
            boolean connected,
            long disconnectedAtMillis,
            long expirySeconds,
            int subscriptions,
            int queueMessages,
            long queueBytes,
            long droppedByQueueLimit,
            Trait trait,
            @Nullable LastConnection last) {
        private static final int CONNECTED = 1;
        private static final int WITH_LAST = 2;
        private static final int TRAIT_SHIFT = 2;

        /** What sets a client apart from one with an ordinary session. The ordinals are serialized. */
        public enum Trait {
            NONE,
            /** The session was created in advance, and has never had a connection. */
            PREPARED,
            /** The session has ended, and only the client's last connection is known. */
            ENDED
        }

        /** Summarizes a session without a recorded connection. */
        public SessionSummary(
                String clientId,
                boolean connected,
                long disconnectedAtMillis,
                long expirySeconds,
                int subscriptions,
                int queueMessages,
                long queueBytes,
                long droppedByQueueLimit) {
            this(
                    clientId,
                    connected,
                    disconnectedAtMillis,
                    expirySeconds,
                    subscriptions,
                    queueMessages,
                    queueBytes,
                    droppedByQueueLimit,
                    Trait.NONE,
                    null);
        }

        /** Summarizes a client whose session has ended. */
        public static SessionSummary ended(String clientId, LastConnection last) {
            long disconnectedAtMillis = Objects.requireNonNull(last.end()).disconnectedAtMillis();
            return new SessionSummary(clientId, false, disconnectedAtMillis, 0, 0, 0, 0, 0, Trait.ENDED, last);
        }

        public void write(ByteWriter out) {
            out.string(clientId)
                    .u8((connected ? CONNECTED : 0) | (last == null ? 0 : WITH_LAST) | (trait.ordinal() << TRAIT_SHIFT))
                    .i64(disconnectedAtMillis)
                    .varLong(expirySeconds)
                    .varInt(subscriptions)
                    .varInt(queueMessages)
                    .varLong(queueBytes)
                    .varLong(droppedByQueueLimit);
            if (last != null) {
                last.write(out);
            }
        }

        public static SessionSummary read(ByteReader in) {
            String clientId = in.string();
            int flags = in.u8();
            return new SessionSummary(
                    clientId,
                    (flags & CONNECTED) != 0,
                    in.i64(),
                    in.varLong(),
                    in.varInt(),
                    in.varInt(),
                    in.varLong(),
                    in.varLong(),
                    Trait.values()[flags >> TRAIT_SHIFT],
                    (flags & WITH_LAST) == 0 ? null : LastConnection.read(in));
        }
    }

    /**
     * The result of {@link MaintenanceCommand.DeleteSessions}: the number of sessions deleted, and whether more may
     * remain.
     */
    record SessionsDeleted(int sessions, boolean more) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.SESSIONS_DELETED;
        }

        @Override
        public Result placeholder() {
            return EmptyResults.DONE;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.PurgeUserLetters}.
     *
     * @param remaining the letters that further steps must examine
     * @param epoch the queue's epoch, for the next step
     */
    record UserLettersPurged(int purged, long remaining, long epoch) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.USER_LETTERS_PURGED;
        }

        @Override
        public Result placeholder() {
            return EmptyResults.DONE;
        }

        public ByteWriter write(ByteWriter out) {
            return out.varInt(purged).varLong(remaining).varLong(epoch);
        }

        public static UserLettersPurged read(ByteReader in) {
            return new UserLettersPurged(in.varInt(), in.varLong(), in.varLong());
        }
    }

    /**
     * The result of {@link MaintenanceCommand.PurgeTenantLetters}.
     *
     * @param left the tenant's dead letters that the queue still has
     */
    record TenantLettersPurged(int examined, int purged, long left) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.TENANT_LETTERS_PURGED;
        }

        @Override
        public Result placeholder() {
            return EmptyResults.DONE;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.FindSubscriptions}.
     *
     * @param selected the number of matching subscriptions, which can exceed the size of the list
     */
    record SubscriptionList(int selected, List<MatchingSubscription> first) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.SUBSCRIPTION_LIST;
        }
    }

    /** The result of {@link MaintenanceCommand.Rank}: the number of matches, and the first items of the query's type. */
    record Ranked(int total, List<?> first) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.RANKED;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.RankSlice}.
     *
     * @param total the number of matches; the slices of a scan add up to all matches
     * @param more whether the scan continues
     * @param after the cursor for the next slice. It does not advance while the bucket sorts its sessions
     */
    record RankedSlice(int total, List<?> first, boolean more, String after) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.RANKED_SLICE;
        }
    }

    /** A subscription that matches a topic, and whether its session has a connection. */
    record MatchingSubscription(String clientId, boolean connected, String filter, int qos) {
        public void write(ByteWriter out) {
            out.string(clientId).bool(connected).string(filter).u8(qos);
        }

        public static MatchingSubscription read(ByteReader in) {
            return new MatchingSubscription(in.string(), in.bool(), in.string(), in.u8());
        }
    }

    /**
     * The result of {@link MaintenanceCommand.ReadQueue}.
     *
     * @param present whether the session exists
     * @param messages the total number of messages in the queue
     * @param nextSequence the lowest sequence that has not been dispatched yet
     */
    record QueueContents(boolean present, int messages, long nextSequence, List<QueueEntry> first)
            implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.QUEUE_CONTENTS;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.StartMove}.
     *
     * @param present whether the source session exists
     * @param messages the number of messages in its queue before the command
     * @param resumed whether an earlier command has created the entry, possibly for another target
     * @param entry the {@link OutboxEffect.MoveMessages} to execute, or null if there is nothing to move
     */
    record MoveStarted(
            boolean present,
            int messages,
            boolean resumed,
            @Nullable OutboxEntry entry) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.MOVE_STARTED;
        }

        /** Returns this result, because a second command would make the sender exceed its limit of messages. */
        @Override
        public Result placeholder() {
            return this;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.ReadFlows}: the sequences whose Packet Identifiers the client may still
     * reserve. The range is empty unless one of them belongs to a QoS 2 message.
     *
     * @param toSequence exclusive
     */
    record UnfinishedFlows(long fromSequence, long toSequence) implements MaintenanceResult {
        public static final UnfinishedFlows NONE = new UnfinishedFlows(0, 0);

        @Override
        public ResultType type() {
            return ResultType.UNFINISHED_FLOWS;
        }
    }

    /**
     * The result of an operator's command that needs messages which are on disk. Nothing has changed. The sender
     * submits a {@link MaintenanceCommand.PinQueue}, and retries.
     */
    record QueueOnDisk() implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.QUEUE_ON_DISK;
        }
    }

    /** The result of {@link MaintenanceCommand.LoadSpilled} and of a move: the connections that should fetch messages. */
    record QueuesLoaded(List<Consumer> consumers) implements Result {
        /** A connection and its shard. */
        public record Consumer(ShardAddress shard, String clientId, long epoch) {}

        @Override
        public ResultType type() {
            return ResultType.QUEUES_LOADED;
        }
    }

    /**
     * The result of {@link Command.AppendToSinks}.
     *
     * @param timeMillis the time with which the rows were stamped
     * @param dispatched the rows that fit into the window of their queue's worker
     * @param refused the quota that rejected all rows, or null
     */
    record SinksAppended(
            long timeMillis,
            List<Dispatch> dispatched,
            @Nullable QuotaReason refused) implements Result {
        /** The index of a row in the command, its worker, and its sequence in the queue. */
        public record Dispatch(int row, ShardAddress shard, long epoch, long sequence) {}

        @Override
        public ResultType type() {
            return ResultType.SINKS_APPENDED;
        }
    }

    /** The path of each message of a {@link Command.ChoosePaths}. */
    record PathsChosen(List<DeferralPath> paths) implements Result {
        @Override
        public ResultType type() {
            return ResultType.PATHS_CHOSEN;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.Recall}. It is cached for retries, because its counts must not get lost.
     *
     * @param counts what the recall has found since its previous result
     * @param dispatched the connections that have messages to fetch now
     * @param sentTo the clients that may have one of the messages that {@code counts} has as sent
     * @param withdrawn the recalled messages that connections have, and may not have sent yet
     */
    record Recalled(
            State state, RecallCounts counts, QueuesLoaded dispatched, List<String> sentTo, List<Withdrawn> withdrawn)
            implements Result {
        /** Creates a result that names no client. */
        public Recalled(State state, RecallCounts counts, QueuesLoaded dispatched) {
            this(state, counts, dispatched, List.of(), List.of());
        }

        /** The sequences that one connection must skip, unless it has sent them. */
        public record Withdrawn(QueuesLoaded.Consumer consumer, List<Long> sequences) {}

        /** The ordinals are serialized, so do not reorder the constants. */
        public enum State {
            DONE,
            /** The next slice has work. */
            RUNNING,
            /** The recall waits for the disk. */
            READING,
            /** The recall has ended early, because its messages on disk could not be read. */
            STALLED,
            /** The recall has not begun, because too many others are unfinished. */
            REJECTED
        }

        @Override
        public ResultType type() {
            return ResultType.RECALLED;
        }
    }

    /** The number of delayed messages that a {@link DelayedCommand} has cancelled. */
    record DelayedCancelled(int messages) implements Result {
        @Override
        public ResultType type() {
            return ResultType.DELAYED_CANCELLED;
        }
    }

    /**
     * The result of {@link MaintenanceCommand.ReadAdminChanges}.
     *
     * @param version the version to continue after
     * @param more whether there is another page
     * @param permanent the number of all records without an expiry, by which a reader verifies its cache
     */
    record AdminChanges(List<Message> records, long version, boolean more, int permanent) implements MaintenanceResult {
        @Override
        public ResultType type() {
            return ResultType.ADMIN_CHANGES;
        }
    }

    /** The result of {@link MaintenanceCommand.ListSinkQueues}. */
    record SinkQueueList(List<Queue> queues) implements MaintenanceResult {
        /**
         * One queue of a sink.
         *
         * @param token a random value from the creation of the queue, which a worker opens it with as its user
         * @param open whether a worker has the queue open
         * @param oldestMillis when the oldest message was appended, or -1 if the queue is empty
         */
        public record Queue(
                String id,
                String token,
                long epoch,
                boolean open,
                long nextSequence,
                int messages,
                long bytes,
                long oldestMillis) {}

        @Override
        public ResultType type() {
            return ResultType.SINK_QUEUE_LIST;
        }
    }

    /** The result of {@link Command.DescribeSession}. The session is null if the client id has none. */
    record SessionDescribed(@Nullable SessionDescription session) implements Result {
        @Override
        public ResultType type() {
            return ResultType.SESSION_DESCRIBED;
        }
    }

    /**
     * Everything that the management interface shows of a session. Times are those of the cluster, or -1 if they do not
     * apply.
     *
     * @param receivedUnreleased how many incoming QoS 2 messages wait for PUBREL
     * @param prepared whether the session was created in advance and has never had a connection
     * @param user the only user who may open the session; null if any may
     */
    record SessionDescription(
            String clientId,
            long epoch,
            @Nullable ShardAddress owner,
            long expirySeconds,
            long disconnectedAtMillis,
            List<Subscription> subscriptions,
            QueueStatistics queue,
            int receivedUnreleased,
            boolean prepared,
            @Nullable String user,
            @Nullable LastConnection last) {
        /** Describes a session without a recorded connection. */
        public SessionDescription(
                String clientId,
                long epoch,
                @Nullable ShardAddress owner,
                long expirySeconds,
                long disconnectedAtMillis,
                List<Subscription> subscriptions,
                QueueStatistics queue,
                int receivedUnreleased,
                boolean prepared,
                @Nullable String user) {
            this(
                    clientId,
                    epoch,
                    owner,
                    expirySeconds,
                    disconnectedAtMillis,
                    subscriptions,
                    queue,
                    receivedUnreleased,
                    prepared,
                    user,
                    null);
        }

        /** Describes an unbound session that has had a connection. */
        public SessionDescription(
                String clientId,
                long epoch,
                @Nullable ShardAddress owner,
                long expirySeconds,
                long disconnectedAtMillis,
                List<Subscription> subscriptions,
                QueueStatistics queue,
                int receivedUnreleased) {
            this(
                    clientId,
                    epoch,
                    owner,
                    expirySeconds,
                    disconnectedAtMillis,
                    subscriptions,
                    queue,
                    receivedUnreleased,
                    false,
                    null);
        }
    }

    /**
     * The statistics of one session's queue, including its withheld messages.
     *
     * @param inFlight the number of messages dispatched to the connection, except withheld ones
     * @param droppedByLimit the number of messages dropped because the queue was full
     * @param withheld the number of messages that wait until the ACL allows them
     */
    record QueueStatistics(
            int messages,
            long bytes,
            long oldestPublishedAtMillis,
            int inFlight,
            long droppedByLimit,
            long droppedByExpiry,
            int withheld) {
        /** Creates the statistics of a queue without withheld messages. */
        public QueueStatistics(
                int messages,
                long bytes,
                long oldestPublishedAtMillis,
                int inFlight,
                long droppedByLimit,
                long droppedByExpiry) {
            this(messages, bytes, oldestPublishedAtMillis, inFlight, droppedByLimit, droppedByExpiry, 0);
        }

        /** The statistics of a transient session, which has no queue in the bucket. */
        public static final QueueStatistics NONE = new QueueStatistics(0, 0, -1, 0, 0, 0);
    }
}
