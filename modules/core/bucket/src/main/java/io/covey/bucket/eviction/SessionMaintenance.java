package io.covey.bucket.eviction;

import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionMatcher;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionStore;
import io.covey.bucket.session.SessionTable;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Enforces limits, and deletes sessions. A command may scan every session of the bucket, but
 * modifies a bounded number.
 */
public final class SessionMaintenance {
    /** The maximum number of queue entries dropped per command. */
    static final int ENTRIES_MAX = 100_000;

    /** The maximum number of sessions deleted per command. */
    static final int DELETIONS_MAX = 1_000;

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final QueueEviction eviction;

    public SessionMaintenance(MemoryAccount memoryAccount, SessionTable sessions, QueueEviction eviction) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
        this.eviction = eviction;
    }

    /** Peeks at the sessions that an operator has selected. Scans every session if the selection is a pattern. */
    public Stream<SessionState> selected(SessionSelection selection, long nowMillis) {
        SessionStore store = sessions.store();
        Stream<SessionState> candidates = selection.pattern()
                ? store.scan(slot -> selection.matchesClientId(store.clientIdAt(slot)))
                : Stream.ofNullable(store.peek(selection.clientIds()));
        return candidates.filter(session -> isSelected(selection, session, nowMillis));
    }

    /** Returns whether an operator's selection includes a session. */
    public boolean isSelected(SessionSelection selection, SessionState session, long nowMillis) {
        return SessionMatcher.matches(selection, session, nowMillis)
                && (!memoryAccount.protectsDeadLetters(session.kind())
                        || SessionKind.of(selection.clientIds()).belongsToBridge());
    }

    public Result enforceLimits(MaintenanceCommand.EnforceLimits enforce) {
        long expirySecondsMax = enforce.expirySecondsMax();
        int all = 0;
        for (int slot : exceeding(memoryAccount.limits(), expirySecondsMax)) {
            SessionState session = sessions.store().wake(slot);
            DurableState durable = session.durable();
            if (exceedsExpiry(session, expirySecondsMax)) {
                session.expireAfter(expirySecondsMax);
                sessions.update(session);
            }
            if (durable != null && all < ENTRIES_MAX && durable.queue().drops().exceedsLimits(memoryAccount.limits())) {
                if (memoryAccount.limits().queueOverflow() != QueueOverflow.DROP_OLDEST) {
                    sessions.membership().leave(durable);
                }
                int dropped = durable.queue().drops().trimTo(memoryAccount.limits(), ENTRIES_MAX - all);
                if (dropped > 0) {
                    eviction.countEvicted(durable.filters(), dropped);
                    all += dropped;
                }
            }
        }
        return new Result.MessagesDropped(all);
    }

    private boolean exceedsExpiry(SessionState session, long expirySecondsMax) {
        return session.owner() == null
                && session.expirySeconds() > expirySecondsMax
                && !session.isSinkQueue()
                && session.kind() != SessionKind.WITHHELD
                && !memoryAccount.protectsDeadLetters(session.kind());
    }

    /** Returns whether {@link MaintenanceCommand.EnforceLimits} would change anything. */
    public boolean exceedsLimits(BucketLimits limits, long expirySecondsMax) {
        return exceeding(limits, expirySecondsMax).length > 0;
    }

    /** Returns the slots of the sessions that exceed the limits, oldest first. Decodes only dormant ones that may. */
    private int[] exceeding(BucketLimits limits, long expirySecondsMax) {
        SessionStore store = sessions.store();
        boolean all = store.dormant().resetExpiryBoundAbove(expirySecondsMax);
        IntStream.Builder found = IntStream.builder();
        store.byAge()
                .after(0)
                .filter(slot -> all || !store.isDormant(slot) || store.dormant().mayExceed(slot, limits))
                .forEach(slot -> {
                    SessionState session = store.peek(slot);
                    DurableState durable = session.durable();
                    if (durable != null && store.isDormant(slot)) {
                        store.dormant().measure(durable);
                    }
                    if (exceedsExpiry(session, expirySecondsMax)
                            || (durable != null && durable.queue().drops().exceedsLimits(limits))) {
                        found.add(slot);
                    }
                });
        return found.build().toArray();
    }

    public Result delete(MaintenanceCommand.DeleteUnchanged delete, long nowMillis) {
        SessionState session = selected(
                        new SessionSelection(delete.clientId(), false, delete.offlineMillisMin()), nowMillis)
                .filter(found -> found.owner() == null)
                .findFirst()
                .map(found -> sessions.store().wake(found))
                .orElse(null);
        if (session == null || hasNewMessages(session.durable(), delete)) {
            return new Result.SessionsDeleted(0, false);
        }
        sessions.deleteOffline(session, nowMillis);
        return new Result.SessionsDeleted(1, false);
    }

    private boolean hasNewMessages(@Nullable DurableState durable, MaintenanceCommand.DeleteUnchanged delete) {
        if (durable == null) {
            return false;
        }
        DeliveryQueue store = sessions.withheld().peek(durable);
        return sessions.withheld().statistics(durable).messages() > delete.messagesMax()
                || durable.queue().scans().hasPublishedAfter(delete.untilMillis())
                || (store != null && store.scans().hasPublishedAfter(delete.untilMillis()));
    }

    public Result delete(MaintenanceCommand.DeleteSessions delete, long nowMillis) {
        List<SessionState> offline = selected(delete.selection(), nowMillis)
                .filter(session -> session.owner() == null)
                .limit(DELETIONS_MAX)
                .toList();
        offline.forEach(session -> sessions.deleteOffline(sessions.store().wake(session), nowMillis));
        return new Result.SessionsDeleted(offline.size(), offline.size() == DELETIONS_MAX);
    }
}
