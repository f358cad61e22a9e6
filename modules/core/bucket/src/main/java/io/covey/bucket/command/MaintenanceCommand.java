package io.covey.bucket.command;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.migration.ImportItem;
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.numbering.MessageFingerprint;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.routing.RouteRequest;
import io.covey.routing.ShardAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A command that reads or modifies sessions without involving their clients. Sent by the management API, or by a node
 * that enforces its limits.
 */
public sealed interface MaintenanceCommand extends Command.MaintenanceBase {
    /**
     * Evicts messages of offline sessions ({@code Format14Eviction}). Only the logs of format 14 and earlier have
     * this command. Returns {@link Result.MessagesDropped}.
     */
    record EvictMessages(long bytes) implements MaintenanceCommand {
        public EvictMessages {
            if (bytes <= 0) {
                throw new IllegalArgumentException("bytes must be positive");
            }
        }

        @Override
        public CommandType type() {
            return CommandType.EVICT_MESSAGES;
        }

        @Override
        public void write(ByteWriter out) {
            out.varLong(bytes);
        }

        static EvictMessages read(ByteReader in) {
            return new EvictMessages(in.varLong());
        }
    }

    /**
     * Applies lowered limits to existing sessions: trims queues that exceed the owner's limits, and caps the Session
     * Expiry Interval of offline sessions. The work per command is bounded; the next one continues. Returns
     * {@link Result.MessagesDropped}.
     */
    record EnforceLimits(long expirySecondsMax) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.ENFORCE_LIMITS;
        }

        @Override
        public void write(ByteWriter out) {
            out.varLong(expirySecondsMax);
        }

        static EnforceLimits read(ByteReader in) {
            return new EnforceLimits(in.varLong());
        }
    }

    /** Lists the first {@code max} selected sessions in the given order. Returns {@link Result.SessionList}. */
    record ListSessions(SessionSelection selection, SortOrder order, int max) implements MaintenanceCommand {
        /** The maximum number of sessions that one bucket lists. */
        public static final int MAX = 1_000;

        public ListSessions {
            if (max < 1 || max > MAX) {
                throw new IllegalArgumentException("max must be between 1 and " + ListSessions.MAX);
            }
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public CommandType type() {
            return CommandType.LIST_SESSIONS;
        }

        @Override
        public void write(ByteWriter out) {
            selection.write(out);
            out.u8(order.ordinal()).varInt(max);
        }

        static ListSessions read(ByteReader in) {
            return new ListSessions(SessionSelection.read(in), SortOrder.of(in.u8()), in.varInt());
        }
    }

    /**
     * Deletes up to 1,000 offline sessions with their subscriptions and queues. Returns {@link Result.SessionsDeleted}.
     */
    record DeleteSessions(SessionSelection selection) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.DELETE_SESSIONS;
        }

        @Override
        public void write(ByteWriter out) {
            selection.write(out);
        }

        static DeleteSessions read(ByteReader in) {
            return new DeleteSessions(SessionSelection.read(in));
        }
    }

    /**
     * Lists up to {@code max} subscriptions that match a topic, with their sessions. Returns {@link Result.SubscriptionList}.
     */
    record FindSubscriptions(String topic, int max) implements MaintenanceCommand {
        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public CommandType type() {
            return CommandType.FIND_SUBSCRIPTIONS;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(topic).varInt(max);
        }

        static FindSubscriptions read(ByteReader in) {
            return new FindSubscriptions(in.string(), in.varInt());
        }
    }

    /**
     * Lists one page of up to {@code max} sessions, sorted by client id and starting after {@code after}. Returns
     * {@link Result.SessionList}, whose count exceeds its list size if more pages follow.
     */
    record FindSessions(SessionFilter filter, String after, int max) implements MaintenanceCommand {
        public FindSessions {
            if (max < 1 || max > ListSessions.MAX) {
                throw new IllegalArgumentException("max must be between 1 and " + ListSessions.MAX);
            }
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public CommandType type() {
            return CommandType.FIND_SESSIONS;
        }

        @Override
        public void write(ByteWriter out) {
            filter.write(out);
            out.string(after).varInt(max);
        }

        static FindSessions read(ByteReader in) {
            return new FindSessions(SessionFilter.read(in), in.string(), in.varInt());
        }
    }

    /** Reads the retained messages for several subscriptions in one command. Returns {@link Result.RetainedPages}. */
    record FindRetained(List<Command.ReadRetained> reads) implements MaintenanceCommand {
        /** The maximum number of subscriptions per command. */
        public static final int MAX = 256;

        public FindRetained {
            reads = List.copyOf(reads);
            if (reads.isEmpty() || reads.size() > MAX) {
                throw new IllegalArgumentException("the number of reads must be between 1 and " + MAX);
            }
        }

        @Override
        public long sizeBytes() {
            return BYTES * reads.size();
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public CommandType type() {
            return CommandType.FIND_RETAINED;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(reads, (to, each) -> each.write(to), out);
        }

        static FindRetained read(ByteReader in) {
            return new FindRetained(ListCodec.read(in, Command.ReadRetained::read));
        }
    }

    /** Reads the first messages of a session's queue. Returns {@link Result.QueueContents} or {@link Result.QueueOnDisk}. */
    record ReadQueue(String clientId, boolean onlyWaiting, int max) implements MaintenanceCommand {
        /** The listing stops once it reaches this many bytes. */
        public static final int BYTES_MAX = 1 << 20;

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public CommandType type() {
            return CommandType.READ_QUEUE;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).bool(onlyWaiting).varInt(max);
        }

        static ReadQueue read(ByteReader in) {
            return new ReadQueue(in.string(), in.bool(), in.varInt());
        }
    }

    /**
     * Removes unsent messages from a session's queue. Shared Subscription messages stay, since another member could
     * receive them. Returns {@link Result.MessagesDropped}, {@link Result.QueueOnDisk}, or {@link Result.Fenced} while a
     * step of a move is in flight.
     *
     * @param fingerprints one {@link #fingerprint} per message to remove, or an empty list to remove all waiting
     *     messages
     */
    record PurgeQueue(String clientId, List<Long> fingerprints) implements MaintenanceCommand {
        public PurgeQueue {
            fingerprints = List.copyOf(fingerprints);
        }

        /** Returns a hash that identifies a waiting message, which has no sequence number yet. */
        public static long fingerprint(Message message) {
            return MessageFingerprint.of(message);
        }

        @Override
        public CommandType type() {
            return CommandType.PURGE_QUEUE;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId);
            ListCodec.write(fingerprints, ByteWriter::i64, out);
        }

        static PurgeQueue read(ByteReader in) {
            return new PurgeQueue(in.string(), ListCodec.read(in, ByteReader::i64));
        }
    }

    /**
     * Takes up to {@code max} of a session's oldest messages into an {@link OutboxEffect.MoveMessages}, unless the
     * session already has one. Returns {@link Result.MoveStarted} or {@link Result.QueueOnDisk}.
     *
     * @param withInFlight whether to take the dispatched messages too. Nothing is then taken from a connected session
     */
    record StartMove(String from, String to, int max, boolean withInFlight) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.START_MOVE;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(from).string(to).varInt(max).bool(withInFlight);
        }

        static StartMove read(ByteReader in) {
            return new StartMove(in.string(), in.string(), in.varInt(), in.bool());
        }
    }

    /** Reads the sequences that a session's QoS 2 flows use. */
    record ReadFlows(String clientId) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.READ_FLOWS;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId);
        }

        static ReadFlows read(ByteReader in) {
            return new ReadFlows(in.string());
        }
    }

    /**
     * Makes a prepared session continue the {@link Result.UnfinishedFlows} of another one, whose messages are moved to it
     * next. Has no effect the second time, or after a connection. Returns the session's flows.
     */
    record ContinueFlows(String clientId, long fromSequence, long toSequence) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.CONTINUE_FLOWS;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(fromSequence).varLong(toSequence);
        }

        static ContinueFlows read(ByteReader in) {
            return new ContinueFlows(in.string(), in.varLong(), in.varLong());
        }
    }

    /**
     * Stores an item from another broker, unless an earlier run of the import has. Existing sessions and retained messages
     * never change. Returns {@link Result.Imported}, {@link Result.QuotaExceeded}, or {@link Result.Fenced} if the previous
     * item was rejected.
     *
     * @param importId the same for all runs with the same items
     * @param previous the number of the unconfirmed item that the sender has sent to this bucket before, or 0
     * @param number the item's position in the import, from 1
     * @param dryRun whether to report the result without a change, and without checking quotas
     */
    record ImportStep(UUID importId, long previous, long number, boolean dryRun, ImportItem item)
            implements MaintenanceCommand {
        public ImportStep {
            if (item instanceof ImportItem.Session session) {
                var _ = preparation(session); // a bucket must not throw
            }
        }

        @Override
        public CommandType type() {
            return CommandType.IMPORT_ITEM;
        }

        @Override
        public boolean isQuery() {
            return dryRun;
        }

        @Override
        public long sizeBytes() {
            long own = item instanceof ImportItem.Session session
                    ? preparation(session).sizeBytes()
                    : BYTES;
            return own
                    + item.entries().stream()
                            .mapToLong(SpilledEntry::queueBytes)
                            .sum();
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            List<byte[]> all = found;
            for (SpilledEntry entry : item.entries()) {
                all = entry.message().addIfLarge(all);
            }
            return all;
        }

        @Override
        public void write(ByteWriter out) {
            out.i64(importId.getMostSignificantBits()).i64(importId.getLeastSignificantBits());
            ImportItem.write(item, out.varLong(previous).varLong(number).bool(dryRun));
        }

        static ImportStep read(ByteReader in) {
            return new ImportStep(
                    new UUID(in.i64(), in.i64()), in.varLong(), in.varLong(), in.bool(), ImportItem.read(in));
        }

        /** Returns the command that creates an item's session without its messages. */
        public static PrepareSession preparation(ImportItem.Session session) {
            return new PrepareSession(
                    session.clientId(), session.expirySeconds(), session.user(), session.subscriptions());
        }
    }

    /**
     * Appends all messages of an {@link OutboxEffect.MoveMessages} to a session's queue, or none. Returns
     * {@link Result.QueuesLoaded} if this or an earlier attempt has appended them, {@link Result.QuotaExceeded} if they
     * do not fit, and {@link Result.Fenced} if there is no such queue. A late attempt gets {@link Result.Done} if the
     * decision is no longer recorded.
     */
    record AppendMoved(String clientId, List<SpilledEntry> entries, DeduplicationId origin)
            implements MaintenanceCommand {
        public AppendMoved {
            entries = List.copyOf(entries);
        }

        @Override
        public long sizeBytes() {
            return BYTES + entries.stream().mapToLong(SpilledEntry::queueBytes).sum();
        }

        @Override
        public CommandType type() {
            return CommandType.APPEND_MOVED;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            List<byte[]> all = found;
            for (SpilledEntry entry : entries) {
                all = entry.message().addIfLarge(all);
            }
            return all;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(entries, (writer, entry) -> entry.write(writer), out.string(clientId));
            DeduplicationId.write(origin, out);
        }

        static AppendMoved read(ByteReader in) {
            return new AppendMoved(
                    in.string(),
                    ListCodec.read(in, SpilledEntry::read),
                    Objects.requireNonNull(DeduplicationId.read(in)));
        }
    }

    /**
     * Removes the outbox entry of an {@link OutboxEffect.MoveMessages}, if it still exists. Returns
     * {@link Result.QueuesLoaded}.
     *
     * @param appended whether the target has the messages. If not, they return to the front of their queue
     */
    record FinishMove(long number, boolean appended) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.FINISH_MOVE;
        }

        @Override
        public void write(ByteWriter out) {
            out.varLong(number).bool(appended);
        }

        static FinishMove read(ByteReader in) {
            return new FinishMove(in.varLong(), in.bool());
        }
    }

    /**
     * Runs one slice of a recall, and returns {@link Result.Recalled}. The bucket keeps the progress under the id, so
     * the sender repeats the same command until the recall is done.
     *
     * @param delayed whether to search the delayed messages instead of the queues
     * @param dryRun whether to only count
     */
    record Recall(
            long id,
            RecallSelector messages,
            SessionSelection sessions,
            boolean delayed,
            boolean dryRun,
            RecallScope scope)
            implements MaintenanceCommand {
        /** Stands for a literal asterisk in the pattern of sessions. No client id has it [MQTT-1.5.4-2]. */
        public static final char ASTERISK = '\0';

        private static final List<RecallScope> SCOPES = List.of(RecallScope.values());

        /** Returns whether the recall applies to a session. A bridge must be named, and a sink's rows are no messages. */
        public boolean selects(String sessionId) {
            return sessions.matchesClientId(sessions.pattern() ? sessionId.replace('*', ASTERISK) : sessionId)
                    && switch (SessionKind.of(sessionId)) {
                        case CLIENT -> true;
                        case BRIDGE -> SessionKind.of(sessions.clientIds()) == SessionKind.BRIDGE;
                        case BRIDGE_DEAD_LETTERS, SINK_QUEUE, WITHHELD, LOOPBACK -> false;
                    };
        }

        @Override
        public CommandType type() {
            return CommandType.RECALL;
        }

        @Override
        public int formatMin() {
            return scope == RecallScope.SWEPT ? ANY_FORMAT : FormatVersion.RECALL_RULES;
        }

        @Override
        public void write(ByteWriter out) {
            sessions.write(messages.write(out.i64(id)));
            out.bool(delayed).u8((SCOPES.indexOf(scope) << 1) | (dryRun ? 1 : 0));
        }

        public static Recall read(ByteReader in) {
            long id = in.i64();
            RecallSelector messages = RecallSelector.read(in);
            SessionSelection sessions = SessionSelection.read(in);
            boolean delayed = in.bool();
            int flags = in.u8();
            return new Recall(id, messages, sessions, delayed, (flags & 1) != 0, SCOPES.get(flags >> 1));
        }
    }

    /**
     * Applies what a node has read from disk. Stale parts are ignored, so any node may send it at any time. Returns
     * {@link Result.QueuesLoaded}.
     */
    record LoadSpilled(List<QueuePart> parts) implements MaintenanceCommand {
        public LoadSpilled {
            parts = List.copyOf(parts);
        }

        @Override
        public long sizeBytes() {
            return parts.stream().mapToLong(part -> BYTES + part.keptBytes()).sum();
        }

        @Override
        public CommandType type() {
            return CommandType.LOAD_SPILLED;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            List<byte[]> all = found;
            for (QueuePart part : parts) {
                for (SpilledEntry entry : part.kept()) {
                    all = entry.message().addIfLarge(all);
                }
            }
            return all;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(parts, QueuePart::write, out);
        }

        static LoadSpilled read(ByteReader in) {
            return new LoadSpilled(ListCodec.read(in, QueuePart::read));
        }
    }

    /**
     * Removes up to {@code max} of the oldest messages that {@link PurgeQueue} would remove, and stops at the first one
     * that was published after {@code untilMillis}. It removes only what is in memory, so the sender repeats it until
     * the count is 0. It has the results of {@link PurgeQueue}.
     */
    record PurgeOldest(String clientId, long max, long untilMillis) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.PURGE_OLDEST;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(max).i64(untilMillis);
        }

        static PurgeOldest read(ByteReader in) {
            return new PurgeOldest(in.string(), in.varLong(), in.i64());
        }
    }

    /**
     * Deletes an offline session, unless its queue has more than {@code messagesMax} messages, or one in memory that
     * was published after {@code untilMillis}. Returns {@link Result.SessionsDeleted}.
     */
    record DeleteUnchanged(String clientId, long offlineMillisMin, long messagesMax, long untilMillis)
            implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.DELETE_UNCHANGED;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(offlineMillisMin).varLong(messagesMax).i64(untilMillis);
        }

        static DeleteUnchanged read(ByteReader in) {
            return new DeleteUnchanged(in.string(), in.varLong(), in.varLong(), in.i64());
        }
    }

    /**
     * Like {@link ReadQueue}, for the messages after a sequence number, up to the first one that is on disk. The result
     * counts only the messages after that number.
     */
    record ReadQueueAfter(String clientId, long sequence, int max) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.READ_QUEUE_AFTER;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).i64(sequence).varInt(max);
        }

        static ReadQueueAfter read(ByteReader in) {
            return new ReadQueueAfter(in.string(), in.i64(), in.varInt());
        }
    }

    /** Reads a delayed message. Returns {@link Result.QueueContents} with at most one entry. */
    record ReadDelayed(DelayedKey key) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.READ_DELAYED;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            key.write(out);
        }

        static ReadDelayed read(ByteReader in) {
            return new ReadDelayed(DelayedKey.read(in));
        }
    }

    /** Has the head of a session's queue loaded from disk, and keeps it in memory for some seconds. */
    record PinQueue(String clientId) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.PIN_QUEUE;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId);
        }

        static PinQueue read(ByteReader in) {
            return new PinQueue(in.string());
        }
    }

    /** Reads a page of the bucket's routes, or of their changes. Returns {@link Result.RoutesRead}. */
    record ReadRoutePage(RouteRequest request) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.READ_ROUTE_PAGE;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            request.write(out);
        }

        static ReadRoutePage read(ByteReader in) {
            return new ReadRoutePage(RouteRequest.read(in));
        }
    }

    /** Reads the {@code AdminRecords} that were stored after a version. Returns {@link Result.AdminChanges}. */
    record ReadAdminChanges(long afterVersion) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.READ_ADMIN_CHANGES;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.varLong(afterVersion);
        }

        static ReadAdminChanges read(ByteReader in) {
            return new ReadAdminChanges(in.varLong());
        }
    }

    /**
     * Reads the next page of the wills in the outbox that no shard is publishing: those that did not fit in a batch's
     * result, and those that were created before a given time. Returns {@link Result.WillPage}.
     *
     * @param after the number of the outbox entry to continue after; 0 to start
     */
    record ReadWills(long after, long createdBeforeMillis) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.READ_WILLS;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.varLong(after).i64(createdBeforeMillis);
        }

        static ReadWills read(ByteReader in) {
            return new ReadWills(in.varLong(), in.i64());
        }
    }

    /**
     * Makes the bucket publish the shapes of its retained topics as a route. Each command examines a bounded number of
     * topics, so the sender repeats it until the route appears. Returns {@link Result.Done}.
     */
    record IndexRetained() implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.INDEX_RETAINED;
        }

        @Override
        public void write(ByteWriter out) {}
    }

    /** Lists the sessions of a shard that may have missed a message. Returns {@link Result.PendingSessions}. */
    record ListPendingSessions(ShardAddress shard) implements MaintenanceCommand {
        /** The maximum number of sessions in a result. */
        public static final int MAX = 2_048;

        @Override
        public CommandType type() {
            return CommandType.LIST_PENDING_SESSIONS;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            shard.write(out);
        }

        static ListPendingSessions read(ByteReader in) {
            return new ListPendingSessions(ShardAddress.read(in));
        }
    }

    /**
     * Finds a full session or group that gets the delivery receipts on these topics. Returns a {@link
     * Result.SubscriptionList} with at most one element, whose client id is the filter for a group.
     */
    record FindFullReader(List<String> topics) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.FIND_FULL_READER;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(topics, ByteWriter::string, out);
        }

        static FindFullReader read(ByteReader in) {
            return new FindFullReader(ListCodec.read(in, ByteReader::string));
        }
    }

    /** Lists the queues of sinks. Returns {@link Result.SinkQueueList}. */
    record ListSinkQueues() implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.LIST_SINK_QUEUES;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {}
    }

    /** Lists the first {@code max} items of a query. Returns {@link Result.Ranked}. */
    record Rank(RankedQuery<?> query, int max) implements MaintenanceCommand {
        /** The largest page, plus one item that shows whether more follow. */
        public static final int MAX = 1_001;

        public Rank {
            if (max < 1 || max > MAX) {
                throw new IllegalArgumentException("max must be between 1 and " + MAX);
            }
        }

        @Override
        public CommandType type() {
            return CommandType.RANK;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            RankedCodec.writeQuery(out, query);
            out.varInt(max);
        }

        static Rank read(ByteReader in) {
            return new Rank(RankedCodec.readQuery(in), in.varInt());
        }
    }

    /**
     * Runs a bounded part of a query that {@link RankedQuery#scans}. The bucket keeps no state between the slices, so a
     * scan continues on a new owner. Returns {@link Result.RankedSlice}.
     *
     * @param paged whether to list every match in the order of the scan, instead of the first ones in the query's order.
     *     The slice then ends at the rank's {@code max}. Only for sessions, delayed messages and the data of users
     * @param after the cursor of the previous slice, or the empty string
     * @param bound an item of the query, or null. Matches that do not sort before it are counted but not listed
     */
    record RankSlice(
            Rank rank,
            boolean paged,
            String after,
            @Nullable Object bound) implements MaintenanceCommand {
        public RankSlice {
            RankedQuery<?> query = rank.query();
            if (!query.scans()) {
                throw new IllegalArgumentException("the query does not scan");
            }
            if (paged
                    && query.itemType() != Result.SessionSummary.class
                    && !(query instanceof DelayedQuery || query instanceof UserDataQuery)) {
                throw new IllegalArgumentException(
                        "only sessions, delayed messages and the data of users can be paged");
            }
            if (bound != null && (paged || !query.itemType().isInstance(bound))) {
                throw new IllegalArgumentException("the bound must be an item of a query that is not paged");
            }
            if (query instanceof DelayedQuery && !after.isEmpty()) {
                DelayedKey.ofCursor(after);
            }
        }

        @Override
        public CommandType type() {
            return CommandType.RANK_SLICE;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            rank.write(out);
            out.bool(paged).string(after).bool(bound != null);
            if (bound != null) {
                RankedCodec.writeItem(out, bound);
            }
        }

        static RankSlice read(ByteReader in) {
            return new RankSlice(Rank.read(in), in.bool(), in.string(), in.bool() ? RankedCodec.readItem(in) : null);
        }
    }

    /**
     * Counts the messages that a tenant's deletion would drop from the histories of groups. Returns {@link
     * Result.MessagesDropped}.
     */
    record CountTenantHistory(String tenant) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.COUNT_TENANT_HISTORY;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(tenant);
        }

        static CountTenantHistory read(ByteReader in) {
            return new CountTenantHistory(in.string());
        }
    }

    /**
     * Reads the usage of all tenants, unless it still has this digest. Returns {@link Result.TenantUsages}.
     */
    record ReadTenants(long knownDigest) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.READ_TENANTS;
        }

        @Override
        public boolean isQuery() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            out.i64(knownDigest);
        }

        static ReadTenants read(ByteReader in) {
            return new ReadTenants(in.i64());
        }
    }

    /**
     * Evicts the oldest messages of a tenant's largest queues, until it has at most {@code keptBytes} in this bucket.
     * The work per command is bounded. Returns {@link Result.MessagesDropped}, without those on disk, which follow.
     *
     * @param quota the tenant's quota in the whole cluster, for the log
     */
    record TrimTenant(String tenant, long keptBytes, long quota) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.TRIM_TENANT;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(tenant).varLong(keptBytes).varLong(quota);
        }

        static TrimTenant read(ByteReader in) {
            return new TrimTenant(in.string(), in.varLong(), in.varLong());
        }
    }

    /**
     * Deletes some of a tenant's offline sessions, delayed messages and retained messages. Returns
     * {@link Result.SessionsDeleted}, which also counts the messages, and says whether the tenant has data left.
     */
    record DeleteTenant(String tenant) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.DELETE_TENANT;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(tenant);
        }

        static DeleteTenant read(ByteReader in) {
            return new DeleteTenant(in.string());
        }
    }

    /**
     * Deletes the dead letters on a tenant's topics, or only counts them if {@code max} is 0. Up to format version 14, it
     * examines the oldest {@code max}, and moves the others to the end. The work per command is bounded. Returns
     * {@link Result.TenantLettersPurged},
     * {@link Result.QueueOnDisk}, or {@link Result.Fenced} during a replay.
     *
     * @param restamps up to format version 14, whether a moved letter becomes a {@code RequeuedLetter}, which only
     *     the readers of sinks decode
     */
    record PurgeTenantLetters(String queue, String tenant, long max, boolean restamps) implements MaintenanceCommand {
        @Override
        public CommandType type() {
            return CommandType.PURGE_TENANT_LETTERS;
        }

        @Override
        public int tag() {
            return restamps ? CommandType.PURGE_AND_RESTAMP_TAG : type().tag();
        }

        @Override
        public void write(ByteWriter out) {
            out.string(queue).string(tenant).varLong(max);
        }

        static PurgeTenantLetters read(ByteReader in, int tag) {
            return new PurgeTenantLetters(
                    in.string(), in.string(), in.varLong(), tag == CommandType.PURGE_AND_RESTAMP_TAG);
        }
    }

    /**
     * One step of deleting some users' letters from the queue of invalid messages. Returns {@link
     * Result.UserLettersPurged}, {@link Result.QueueOnDisk}, or {@link Result.Fenced} if a replay or another purge has
     * intervened, after which the caller must start again.
     *
     * @param users their names, each with the prefix of its tenant
     * @param remaining from the result of the previous step, or 0 for the first
     * @param epoch from the result of the previous step, or 0 for the first
     */
    record PurgeUserLetters(List<String> users, long remaining, long epoch) implements MaintenanceCommand {
        @Override
        public long sizeBytes() {
            return BYTES + users.stream().mapToLong(user -> 2L * user.length()).sum();
        }

        @Override
        public CommandType type() {
            return CommandType.PURGE_USER_LETTERS;
        }

        @Override
        public int formatMin() {
            return FormatVersion.USER_DELETIONS;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(users, ByteWriter::string, out.varLong(remaining).varLong(epoch));
        }

        static PurgeUserLetters read(ByteReader in) {
            long remaining = in.varLong();
            long epoch = in.varLong();
            return new PurgeUserLetters(ListCodec.read(in, ByteReader::string), remaining, epoch);
        }
    }

    /** The sort order of a session list. The ordinals are serialized, so do not reorder the constants. */
    enum SortOrder {
        /** Offline sessions first, starting with the one offline longest, then connected sessions. */
        ABSENT,
        /** The sessions with the most bytes in their queues first. */
        QUEUE;

        private static final SortOrder[] ALL = values();

        public static SortOrder of(int ordinal) {
            return ALL[ordinal];
        }

        /** Returns the first {@code max} of these sessions in this order. */
        public List<Result.SessionSummary> first(int max, List<Result.SessionSummary> sessions) {
            return sessions.stream().sorted(comparator()).limit(max).toList();
        }

        public Comparator<Result.SessionSummary> comparator() {
            Comparator<Result.SessionSummary> longestAbsent = Comparator.comparing(Result.SessionSummary::connected)
                    .thenComparingLong(Result.SessionSummary::disconnectedAtMillis)
                    .thenComparing(Result.SessionSummary::clientId);
            return this == ABSENT
                    ? longestAbsent
                    : Comparator.comparingLong(Result.SessionSummary::queueBytes)
                            .reversed()
                            .thenComparing(longestAbsent);
        }
    }
}
