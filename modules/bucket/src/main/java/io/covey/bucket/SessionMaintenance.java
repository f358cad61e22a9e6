package io.covey.bucket;

import java.util.ArrayList;
import java.util.List;

/**
 * Evicts messages, enforces limits, and lists or deletes sessions. A command may scan every session of the bucket, but
 * modifies a bounded number.
 */
final class SessionMaintenance {
    /** The maximum number of queue entries dropped per command. */
    static final int ENTRIES_MAX = 100_000;

    /** The maximum number of sessions deleted per command. */
    static final int ENDS_MAX = 1_000;

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final OfflineQueueEviction absent;

    SessionMaintenance(MemoryAccount memoryAccount, SessionTable sessions, OfflineQueueEviction absent) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
        this.absent = absent;
    }

    Result evict(MaintenanceCommand.MakeRoom evict) {
        return new Result.RoomMade(absent.free(evict.bytes()));
    }

    private List<SessionState> selected(SessionSelection selection, long nowMillis) {
        List<SessionState> selected = new ArrayList<>();
        for (SessionState session : sessions.sessions()) {
            if (!SelfTestClient.matches(session.clientId()) && selection.includes(session, nowMillis)) {
                selected.add(session);
            }
        }
        return selected;
    }

    Result keepToLimits(MaintenanceCommand.KeepToLimits enforce) {
        long expirySecondsMax = enforce.expirySecondsMax();
        int all = 0;
        for (SessionState session : List.copyOf(sessions.sessions())) {
            DurableState durable = session.durable();
            if (session.owner() == null && session.expirySeconds() > expirySecondsMax) {
                session.expireAfter(expirySecondsMax);
                sessions.update(session);
            }
            if (durable != null && all < ENTRIES_MAX) {
                int dropped = durable.queue().keepTo(memoryAccount.limits(), ENTRIES_MAX - all);
                if (dropped > 0) {
                    absent.countLost(durable, dropped);
                    all += dropped;
                }
            }
        }
        return new Result.RoomMade(all);
    }

    /** Returns whether {@link MaintenanceCommand.KeepToLimits} would change anything. */
    boolean isBeyond(BucketLimits limits, long expirySecondsMax) {
        for (SessionState session : sessions.sessions()) {
            DurableState durable = session.durable();
            if (session.owner() == null && session.expirySeconds() > expirySecondsMax
                    || durable != null && durable.queue().isBeyond(limits)) {
                return true;
            }
        }
        return false;
    }

    Result list(MaintenanceCommand.ListSessions list, long nowMillis) {
        List<Result.SessionLine> selected = selected(list.selection(), nowMillis).stream()
                .map(SessionMaintenance::describe)
                .toList();
        return new Result.Sessions(selected.size(), list.order().first(list.max(), selected));
    }

    static Result.SessionLine describe(SessionState session) {
        DurableState durable = session.durable();
        return new Result.SessionLine(
                session.clientId(),
                session.owner() != null,
                session.disconnectedAtMillis(),
                session.expirySeconds(),
                durable == null ? 0 : durable.subscriptions().size(),
                durable == null ? 0 : durable.queue().messages(),
                durable == null ? 0 : durable.queue().bytes(),
                durable == null ? 0 : durable.queue().droppedByLimit());
    }

    Result delete(MaintenanceCommand.EndSessions delete, long nowMillis) {
        int ended = 0;
        for (SessionState session : selected(delete.selection(), nowMillis)) {
            if (session.owner() == null && ended < ENDS_MAX) {
                sessions.endAbsent(session, nowMillis);
                ended++;
            }
        }
        return new Result.SessionsEnded(ended, ended == ENDS_MAX);
    }
}
