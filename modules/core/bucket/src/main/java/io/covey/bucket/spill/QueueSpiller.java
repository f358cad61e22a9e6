package io.covey.bucket.spill;

import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.broadcast.BroadcastLog;
import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.broadcast.LogStorage;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.HistoryWindow;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.eviction.QueueEviction;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.history.GroupHistory;
import io.covey.bucket.history.HistoryQueue;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.ChunkWriter;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.RecallableQueue;
import io.covey.bucket.queue.SharedChunks;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.queue.SpillableQueue;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.recall.Recalls;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.DormantIndex;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionStore;
import io.covey.bucket.session.SessionTable;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Moves waiting messages to disk and back. All of it is replicated; {@link SpillPlanner} decides what to read. */
public final class QueueSpiller {
    /** How long {@link MaintenanceCommand.PinQueue} keeps the head of a queue in memory. */
    private static final long PIN_MILLIS = 10_000;

    private static final int REWRITTEN_CHUNK_BYTES = 64 << 10;

    /** The number of sessions' queues that one spill moves, unless its batch has added more entries than that. */
    static final int SLICE_QUEUES = 1_024;

    /** How many sessions a spill may check for each queue that it may move. */
    private static final int SCANNED_PER_QUEUE = 8;

    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final SessionTable sessions;
    private final GroupTable groups;
    private final QueueEviction eviction;
    private final Recalls recalls;
    private @Nullable ReplicationStep step;
    private @Nullable ChunkWriter writer;
    private long spillableBeforeBatch;

    /** The incarnation of the session after which the next spill continues. */
    private long spilledUpTo;

    /** A queue with waiting messages in memory. */
    private record Candidate(QueueName name, Backlog backlog, boolean consumed) {}

    public QueueSpiller(
            MemoryAccount memoryAccount,
            SpillIndex spillIndex,
            SessionTable sessions,
            GroupTable groups,
            QueueEviction eviction,
            Recalls recalls) {
        this.recalls = recalls;
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
        this.sessions = sessions;
        this.groups = groups;
        this.eviction = eviction;
    }

    public void beginBatch(ReplicationStep next) {
        step = next;
        spillableBeforeBatch = memoryAccount.spillableBytes();
    }

    public void writeSnapshot(ByteWriter out) {
        out.varLong(spilledUpTo);
    }

    public void readSnapshot(ByteReader in) {
        spilledUpTo = in.varLong();
    }

    /** Spills if the owner has decided so, and returns the chunks that the batch has written. */
    public List<Chunk> finishBatch(long nowMillis) {
        Spill spill = Objects.requireNonNull(step).spill();
        if (spill != null) {
            spill(spill, nowMillis);
        }
        ChunkWriter written = writer;
        writer = null;
        return written == null ? List.of() : written.finish();
    }

    private ChunkWriter writer() {
        if (writer == null) {
            writer = new ChunkWriter(Objects.requireNonNull(step));
        }
        return writer;
    }

    /** Spills many queues together, so that a message for several of them can be stored once. */
    private void spill(Spill spill, long nowMillis) {
        List<Candidate> candidates = new ArrayList<>();
        int scanned = addSlice(candidates);
        addGroups(candidates);
        long keptInSlice = scanned == 0 ? spill.keepBytes() : spill.keepBytes() / (sessions.size() / scanned);
        long consumers = candidates.stream().filter(Candidate::consumed).count();
        SharedChunks shared = writer().shared();
        List<Backlog.Outgoing> outgoing = new ArrayList<>(candidates.size());
        for (Candidate candidate : candidates) {
            long keepBytes = candidate.consumed ? keptInSlice / consumers : 0;
            if (candidate.backlog.isPinned(nowMillis)) {
                keepBytes = Math.max(keepBytes, PinnedHead.bytes(candidate.backlog));
            }
            Backlog.Outgoing taken = candidate.backlog.takeForSpill(keepBytes, writer());
            int index = outgoing.size();
            taken.fromHead().forEach(entry -> shared.count(entry.held(), index));
            taken.fromTail().forEach(entry -> shared.count(entry.held(), index));
            outgoing.add(taken);
        }
        List<LogStorage> logs = logsToWrite(candidates.size());
        shared.place(spill.chunkBytes());
        for (int i = 0; i < candidates.size(); i++) {
            Candidate candidate = candidates.get(i);
            Backlog.Outgoing taken = outgoing.get(i);
            if (!taken.fromHead().isEmpty() || !taken.fromTail().isEmpty()) {
                candidate.backlog.spill(candidate.name, taken, writer(), spill.chunkBytes());
            }
            if (candidate.consumed) {
                candidate.backlog.requestRead();
            }
        }
        logs.forEach(log -> log.spill(writer(), spill.chunkBytes()));
        sessions.audiences().logs().forEach(log -> log.storage().releaseWritten());
    }

    /** Selects the broadcast logs of a spill, and counts their messages like those of further queues. */
    private List<LogStorage> logsToWrite(int queues) {
        List<LogStorage> logs = sessions.audiences().logs().stream()
                .map(BroadcastLog::storage)
                .filter(log -> log.isWorthWriting(writer()))
                .toList();
        for (int i = 0; i < logs.size(); i++) {
            int index = queues + i;
            logs.get(i).forEachUnwritten(entry -> writer().shared().count(entry.held(), index));
        }
        return logs;
    }

    /**
     * Adds the queues of the sessions after those of the previous spill, and returns how many sessions it has checked.
     * The slice keeps up with what its batch has queued.
     */
    private int addSlice(List<Candidate> candidates) {
        SessionStore store = sessions.store();
        long addedEntries = (memoryAccount.spillableBytes() - spillableBeforeBatch) / QueueEntry.ownBytes(0);
        long queuesMax = memoryAccount.hasFormat(ReplayedFormat.SLICED_SPILLS)
                ? Math.max(SLICE_QUEUES, addedEntries)
                : store.size();
        int[] slice = IntStream.concat(
                        store.byAge().after(spilledUpTo), store.byAge().after(0))
                .limit(Math.min(store.size(), SCANNED_PER_QUEUE * queuesMax))
                .toArray();
        int scanned = 0;
        while (scanned < slice.length && candidates.size() < queuesMax) {
            int slot = slice[scanned++];
            DurableState durable = store.mayHave(DormantIndex.Trait.IN_MEMORY, slot)
                    ? store.wake(slot).durable()
                    : null;
            if (durable != null && durable.queue().backlog().sizeInMemory() > 0) {
                candidates.add(new Candidate(
                        new QueueName(durable.clientId(), false),
                        durable.queue().backlog(),
                        durable.session().owner() != null));
            }
        }
        spilledUpTo = scanned == store.size() ? 0 : store.incarnationAt(slice[scanned - 1]);
        return scanned;
    }

    private void addGroups(List<Candidate> candidates) {
        for (GroupBacklog group : groups.backlogs()) {
            if (group.backlog().sizeInMemory() > 0) {
                candidates.add(new Candidate(
                        group.name(), group.backlog(), !group.owner().isOffline()));
            }
        }
        for (HistoryQueue history : groups.histories().queues()) {
            if (history.backlog().sizeInMemory() > 0) {
                candidates.add(new Candidate(history.name(), history.backlog(), false));
            }
        }
    }

    public Result pin(MaintenanceCommand.PinQueue pin, long nowMillis) {
        DurableState durable = durable(pin.clientId());
        if (durable != null) {
            DurableState store = sessions.withheld().storeOf(durable);
            if (store != null) {
                store.queue().backlog().pinUntil(nowMillis + PIN_MILLIS); // a purge includes it
            }
            sessions.membership().leave(durable); // or each new broadcast would make the head short again
            durable.queue().backlog().pinUntil(nowMillis + PIN_MILLIS);
            PinnedHead.merge(durable.queue());
            sessions.reschedule(durable.session());
        }
        return EmptyResults.DONE;
    }

    public Result load(MaintenanceCommand.LoadSpilled load, long nowMillis) {
        List<Result.QueuesLoaded.Consumer> consumers = new ArrayList<>();
        for (QueuePart part : load.parts()) {
            if (part.finding() instanceof RunSurvey survey) {
                recalls.apply(part, survey, nowMillis, changed -> dispatch(changed, nowMillis, consumers));
                continue;
            }
            if (spillIndex.deleted().apply(part)) {
                continue;
            }
            String name = part.queue().name();
            GroupBacklog group = part.queue().group() ? groups.backlog(part.queue()) : null;
            DurableState durable = part.queue().group() ? null : durable(name);
            if (part.queue().isHistory()) {
                loadHistory(part, nowMillis);
            } else if (part.queue().isBroadcastLog()) {
                dropBroadcasts(part);
            } else if (part.queue().isBroadcastReader()) {
                sessions.audiences().cache(part);
                if (durable != null) {
                    dropAfterBroadcastLoad(part, durable.queue());
                    dispatch(durable, nowMillis, consumers);
                }
            } else if (group != null && apply(part, group, nowMillis)) {
                countEvicted(part, List.of(name));
                group.owner().loaded(nowMillis);
            } else if (durable != null && apply(part, durable.queue(), nowMillis)) {
                countEvicted(part, durable.filters());
                dispatch(durable, nowMillis, consumers);
            }
        }
        return new Result.QueuesLoaded(consumers);
    }

    private void loadHistory(QueuePart part, long nowMillis) {
        GroupHistory history = groups.histories().find(part.queue());
        if (history != null && part.finding() instanceof HistoryWindow.Progress progress) {
            history.loaded(part, progress, nowMillis);
        } else if (history != null) {
            apply(part, history.stored(), nowMillis);
        }
    }

    private void dropBroadcasts(QueuePart part) {
        long lost = sessions.audiences().drop(part);
        if (lost > 0 && part.drops().get(0).reason() == QueuePart.Reason.EVICTED) {
            eviction.countEvicted(List.of(part.queue().name()), lost);
        }
    }

    private void dropAfterBroadcastLoad(QueuePart part, DeliveryQueue queue) {
        BroadcastReader reader = BroadcastReader.of(queue);
        if (reader != null && part.kept().isEmpty() && part.messages() > 0) {
            reader.skipUnreadable(part);
        }
        if (memoryAccount.limits().queueOverflow() == QueueOverflow.DROP_OLDEST) {
            queue.dropOldestExcess(memoryAccount.limits());
        }
    }

    private @Nullable DurableState durable(String clientId) {
        SessionState session = sessions.find(clientId);
        return session == null ? null : session.durable();
    }

    /** Applies a part, unless its run has changed or another run was put ahead of it since it was read. */
    private boolean apply(QueuePart part, SpillableQueue queue, long nowMillis) {
        Backlog backlog = queue.backlog();
        SpilledQueue spilled = backlog.spilled();
        int index = spilled == null ? -1 : spilled.indexOf(part);
        backlog.requestRead();
        if (spilled == null
                || index < 0
                || index > 0 && !part.rewrite() && !part.kept().isEmpty()) {
            return false;
        }
        List<RecallRule> recalled = spilled.runs().get(index).recalls();
        long bytes = spilled.remove(index, part);
        queue.removedFromDisk(part.messages() - part.kept().size(), bytes - part.keptBytes());
        for (QueuePart.Drop drop : part.drops()) {
            DropReport report = drop.report(part.queue());
            queue.reportDropped(report);
            drop.tracked()
                    .forEach(message -> memoryAccount
                            .outcomes()
                            .record(part.queue(), message, report.cause().reason()));
        }
        List<QueuedMessage> kept = part.kept().stream().map(QueuedMessage::of).toList();
        if (queue instanceof RecallableQueue recallable) {
            kept = recalls.filterLoaded(recallable, part, kept, recalled);
        }
        if (part.rewrite()) {
            if (queue instanceof DeliveryQueue own) {
                kept.forEach(entry -> own.outcomes().reportIfOverdue(entry, nowMillis));
            }
            spilled.insert(index, kept, writer(), REWRITTEN_CHUNK_BYTES);
        } else {
            kept.forEach(entry -> load(entry, queue));
        }
        if (spilled.runs().isEmpty()) {
            backlog.closeSpilled(queue::discard);
        } else if (part.messages() > 0) {
            spillIndex.expiring().add(spilled);
        }
        BucketLimits limits = queue.effective(memoryAccount.limits());
        if (limits.queueOverflow() == QueueOverflow.DROP_OLDEST) {
            queue.dropOldestExcess(limits);
        }
        return true;
    }

    private static void load(QueuedMessage entry, SpillableQueue queue) {
        if (queue.backlog().load(entry)) {
            queue.trackExpiry(entry);
        } else {
            queue.removedFromDisk(1, entry.queueBytes());
        }
    }

    private void countEvicted(QueuePart part, List<String> filters) {
        for (QueuePart.Drop drop : part.drops()) {
            if (drop.reason() == QueuePart.Reason.EVICTED || drop.reason() == QueuePart.Reason.TENANT_QUOTA) {
                eviction.countEvicted(filters, drop.count());
            }
        }
    }

    /** Dispatches what a load or a recall has brought to the front. The connection fetches them once it is notified, or at its next reconciliation. */
    public void dispatch(DurableState durable, long nowMillis, List<Result.QueuesLoaded.Consumer> consumers) {
        SessionState session = durable.session();
        List<QueueEntry> dispatched = new ArrayList<>();
        DeliveryQueue queue = durable.queue();
        long before = queue.inFlightBytes();
        queue.dispatchWaiting(session.window(), nowMillis, dispatched);
        if (queue.backlog().isPinned(nowMillis)) {
            PinnedHead.merge(queue);
        }
        if (!dispatched.isEmpty()) {
            spillIndex.recent().dispatched(queue, queue.inFlightBytes() - before, nowMillis);
        }
        sessions.reschedule(session);
        ShardAddress shard = session.owner();
        // A connection with an empty queue is notified too, because it may be waiting to queue more retained messages.
        if (shard != null && (!dispatched.isEmpty() || durable.queue().waiting() == 0)) {
            consumers.add(new Result.QueuesLoaded.Consumer(shard, session.clientId(), session.epoch()));
        }
    }
}
