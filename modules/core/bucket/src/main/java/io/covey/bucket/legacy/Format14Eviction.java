package io.covey.bucket.legacy;

import io.covey.bucket.eviction.QueueEviction;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.TenantLedger;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.SpillableQueue;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.DormantIndex;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionStore;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.tenant.FairShare;
import io.covey.bucket.tenant.TenantSizes;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Replays the evictions from memory of format 14 and earlier, in which each bucket selected the victims by itself: the
 * sessions that had been offline longest, then groups without a connected member, and tenants above their fair share first.
 */
public final class Format14Eviction {
    /** The maximum number of entries evicted per call, which keeps a call to a few milliseconds. */
    private static final int ENTRIES_MAX = 100_000;

    private static final Comparator<SessionState> LONGEST_OFFLINE =
            Comparator.comparingLong(SessionState::disconnectedAtMillis).thenComparingLong(SessionState::incarnation);

    private static final TenantLedger.Item QUEUED = TenantLedger.Item.QUEUED_BYTES;

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final GroupTable groups;
    private final QueueEviction counts;

    public Format14Eviction(
            MemoryAccount memoryAccount, SessionTable sessions, GroupTable groups, QueueEviction counts) {
        this.counts = counts;
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
        this.groups = groups;
    }

    /**
     * Evicts messages until the given number of bytes is freed or nothing is left to evict.
     *
     * @return the number of messages evicted
     */
    public int free(long bytes) {
        long until = memoryAccount.bytes() - bytes;
        long bucketMax = memoryAccount.limits().bucketBytesMax();
        // Eviction frees a full bucket down to 80 % of its limit. Below that mark, the node's memory is the cause.
        boolean forBucket = memoryAccount.bytes() > bucketMax / 100 * 80;
        DropReport.Cause cause = forBucket ? DropReport.Cause.EVICTED_FOR_BUCKET : DropReport.Cause.EVICTED_FOR_NODE;
        long limit = forBucket ? bucketMax : 0;
        if (memoryAccount.hasFormat(ReplayedFormat.EFFECTIVE_EVICTION)) {
            sessions.audiences().logs().forEach(log -> log.storage().releaseWritten()); // the disk still has these
        }
        List<SessionState> offline = offlineSessions();
        if (memoryAccount.tenants().isEmpty() || !memoryAccount.hasFormat(ReplayedFormat.TENANTS)) {
            return evict(offline, queue -> true, until, cause, limit);
        }
        // The queues without a tenant together count as one tenant.
        TenantLedger tenants = memoryAccount.tenants();
        long ofTenants = tenants.all(QUEUED).sum();
        // Admission bounds what tenants have in shared queues, and evicting from those would hit all of them.
        long shared = memoryAccount.hasFormat(ReplayedFormat.FAIR_TENANTS)
                ? tenants.shared().values().stream()
                        .mapToLong(TenantSizes::totalBytes)
                        .sum()
                : 0;
        long global = memoryAccount.queuedBytes() - ofTenants - shared;
        long share =
                FairShare.of(LongStream.concat(tenants.all(QUEUED), LongStream.of(global)), ofTenants + global - bytes);
        boolean isGlobalAbove = global > share;
        int above = evict(
                offline,
                queue -> queue.tenant().isEmpty() ? isGlobalAbove : tenants.get(queue.tenant(), QUEUED) > share,
                until,
                cause,
                limit);
        return above > 0 ? above : evict(offline, queue -> true, until, cause, limit);
    }

    private int evict(
            List<SessionState> offline,
            Predicate<SpillableQueue> isEligible,
            long until,
            DropReport.Cause cause,
            long limit) {
        int all = 0;
        BroadcastEviction broadcasts = new BroadcastEviction(memoryAccount, sessions);
        for (int i = 0; i < offline.size() && mayDrop(until, all); i++) {
            DeliveryQueue peeked =
                    Objects.requireNonNull(offline.get(i).durable()).queue();
            if (!isEligible.test(peeked) || peeked.backlog().first() == null) {
                continue;
            }
            DurableState durable =
                    Objects.requireNonNull(sessions.store().wake(offline.get(i)).durable());
            long lost = 0;
            while (mayDrop(until, all) && isEligible.test(durable.queue())) {
                long evicted = broadcasts.evictOldest(durable.queue(), cause, limit);
                if (evicted == 0) {
                    break;
                }
                lost += evicted;
                all++;
            }
            if (lost > 0) {
                counts.countEvicted(durable.filters(), lost);
            }
        }
        for (GroupBacklog group : groups.backlogs()) {
            int dropped = 0;
            while (mayDrop(until, all + dropped)
                    && isEligible.test(group)
                    && group.isEvictable()
                    && group.owner().isOffline()
                    && group.dropOldest(cause, limit)) {
                dropped++;
            }
            if (dropped > 0) {
                counts.countEvicted(List.of(group.name().name()), dropped);
                all += dropped;
            }
        }
        return all;
    }

    private boolean hasBroadcastsInMemory() {
        return sessions.audiences().logs().stream()
                .anyMatch(log -> log.storage().hasMessagesInMemory());
    }

    private boolean mayDrop(long until, int dropped) {
        return memoryAccount.bytes() > until && dropped < ENTRIES_MAX;
    }

    private List<SessionState> offlineSessions() {
        SessionStore store = sessions.store();
        boolean logged = hasBroadcastsInMemory();
        return store.scan(slot -> store.mayHave(DormantIndex.Trait.IN_MEMORY, slot)
                        || (logged && store.mayHave(DormantIndex.Trait.BROADCASTS, slot)))
                .filter(this::isEvictable)
                .sorted(LONGEST_OFFLINE)
                .toList();
    }

    private boolean isEvictable(SessionState session) {
        DurableState durable = session.durable();
        return session.owner() == null
                && !session.isSinkQueue()
                && !memoryAccount.protectsDeadLetters(session.kind())
                && durable != null
                && durable.queue().backlog().first() != null;
    }
}
