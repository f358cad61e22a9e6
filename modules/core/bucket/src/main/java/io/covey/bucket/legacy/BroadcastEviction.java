package io.covey.bucket.legacy;

import io.covey.bucket.broadcast.BroadcastLog;
import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.PendingBroadcasts;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Evicts from queues in memory whose oldest messages may be broadcasts, for one pass of {@link Format14Eviction}. A
 * log drops a message for all its receivers, so the connected ones get their own entries first.
 */
final class BroadcastEviction {
    /** Evicting a log must be able to free this fraction of its size. */
    private static final int FREED_DIVISOR = 8;

    private final SessionTable sessions;
    private final boolean checksEffect;
    private final Map<BroadcastLog, Plan> plans = new HashMap<>();
    private @Nullable List<DurableState> connected;

    /** @param spared the connected sessions that need their own entries */
    private record Plan(boolean freesMemory, List<DurableState> spared) {}

    BroadcastEviction(MemoryAccount memoryAccount, SessionTable sessions) {
        this.sessions = sessions;
        this.checksEffect = memoryAccount.hasFormat(ReplayedFormat.EFFECTIVE_EVICTION);
    }

    /** Evicts a queue's oldest message. Returns the number of lost messages, which is higher for a broadcast. */
    long evictOldest(DeliveryQueue queue, DropReport.Cause cause, long limit) {
        QueuedMessage oldest = queue.backlog().first();
        BroadcastReader reader = BroadcastReader.of(queue);
        if (oldest == null || reader == null || !queue.backlog().isBroadcastBefore(0)) {
            return queue.drops().dropOldestWaiting(cause, limit) ? 1 : 0;
        }
        Plan plan = plans.computeIfAbsent(reader.firstLog(), this::plan);
        return plan.freesMemory && plan.spared.stream().allMatch(each -> copyUpTo(each, oldest.order()))
                ? reader.evictFirst(cause, limit)
                : 0;
    }

    private Plan plan(BroadcastLog log) {
        List<DurableState> readers = connected == null ? sessions.store().connectedReaders() : connected;
        connected = readers;
        if (!checksEffect) {
            return new Plan(true, readers);
        }
        List<DurableState> spared = new ArrayList<>();
        long copiedBytes = 0;
        long keptBytes = 0;
        for (DurableState session : readers) {
            BroadcastReader reader = BroadcastReader.of(session.queue());
            long bytes = reader == null ? 0 : reader.bytesIn(log);
            if (reader != null && bytes > 0) {
                spared.add(session);
                copiedBytes += (long) reader.size() * QueueEntry.ownBytes(0);
                keptBytes = Math.max(keptBytes, bytes + session.queue().inFlightBytes());
            }
        }
        // A log shrinks only from its front, so it also loses all that it has on disk.
        long memoryBytes = log.storage().memoryBytes();
        long diskBytes = log.storage().runs().stream()
                .mapToLong(run -> run.size().queueBytes())
                .sum();
        return new Plan(memoryBytes - copiedBytes - keptBytes > (memoryBytes + diskBytes) / FREED_DIVISOR, spared);
    }

    /** Gives a connected session its own entries for the broadcasts up to this one. Returns false if some are on disk. */
    private boolean copyUpTo(DurableState connected, long order) {
        Backlog backlog = connected.queue().backlog();
        PendingBroadcasts broadcasts = backlog.broadcasts();
        while (broadcasts != null && broadcasts.firstOrder() <= order) {
            int before = backlog.head().size();
            backlog.merge(2 * before + 1, Long.MAX_VALUE, connected.queue()::trackExpiry);
            sessions.reschedule(connected.session());
            if (backlog.head().size() == before) {
                return false;
            }
        }
        return true;
    }
}
