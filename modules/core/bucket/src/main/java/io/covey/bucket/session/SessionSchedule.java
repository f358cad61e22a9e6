package io.covey.bucket.session;

import io.covey.protocol.Message;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Orders the sessions of a bucket by their next deadline: session expiry, will or message expiry. */
final class SessionSchedule {
    private final SessionStore sessions;

    /** The sessions with a delayed will, which must not wait for the expiry of a whole fleet. */
    private final TreeSet<SessionState> withWills = new TreeSet<>(
            Comparator.comparingLong(SessionState::scheduledAtMillis).thenComparingLong(SessionState::incarnation));

    SessionSchedule(SessionStore sessions) {
        this.sessions = sessions;
    }

    /** Files a session under its current deadline. */
    void update(SessionState session) {
        long due = session.dueAtMillis();
        boolean hasWill = session.willDueAtMillis() != Message.NEVER;
        if (due == session.scheduledAtMillis() && hasWill == session.isScheduledWithWill) {
            return;
        }
        removeWill(session);
        session.schedule(due);
        session.isScheduledWithWill = hasWill;
        sessions.slots().schedule(session.slot, due);
        if (hasWill) {
            withWills.add(session);
        }
    }

    void removeWill(SessionState session) {
        if (session.isScheduledWithWill) {
            withWills.remove(session);
            session.isScheduledWithWill = false;
        }
    }

    /** Returns the earliest deadline, or {@link Message#NEVER}. */
    long dueMillis() {
        return sessions.slots().dueMillis();
    }

    /** Returns the next session whose deadline has passed, or null. */
    @Nullable
    SessionState nextDue(long nowMillis, boolean willsFirst) {
        if (willsFirst && !withWills.isEmpty() && withWills.first().scheduledAtMillis() <= nowMillis) {
            return withWills.first();
        }
        return dueMillis() <= nowMillis ? sessions.wake(sessions.slots().earliest()) : null;
    }
}
