package io.covey.bucket.session;

import io.covey.protocol.Message;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Orders the sessions of a bucket by their next deadline: session expiry, will or message expiry. */
final class SessionSchedule {
    /** A session's deadline must not change while it is in this set. */
    private final TreeSet<SessionState> sessions = new TreeSet<>(
            Comparator.comparingLong(SessionState::scheduledAtMillis).thenComparingLong(SessionState::incarnation));

    /** The part of {@link #sessions} with a delayed will, which must not wait for the expiry of a whole fleet. */
    private final TreeSet<SessionState> withWills = new TreeSet<>(sessions.comparator());

    /** Files a session under its current deadline. */
    void update(SessionState session) {
        long due = session.dueAtMillis();
        boolean hasWill = session.willDueAtMillis() != Message.NEVER;
        if (due == session.scheduledAtMillis() && hasWill == session.isScheduledWithWill) {
            return;
        }
        remove(session);
        session.schedule(due);
        session.isScheduledWithWill = hasWill;
        if (due != Message.NEVER) {
            sessions.add(session);
        }
        if (hasWill) {
            withWills.add(session);
        }
    }

    void remove(SessionState session) {
        if (session.isScheduledWithWill) {
            withWills.remove(session);
            session.isScheduledWithWill = false;
        }
        if (session.scheduledAtMillis() != Message.NEVER) {
            sessions.remove(session);
            session.schedule(Message.NEVER);
        }
    }

    /** Returns the earliest deadline, or {@link Message#NEVER}. */
    long dueMillis() {
        return sessions.isEmpty() ? Message.NEVER : sessions.first().scheduledAtMillis();
    }

    /** Returns the next session whose deadline has passed, or null. */
    @Nullable
    SessionState nextDue(long nowMillis, boolean willsFirst) {
        if (willsFirst && !withWills.isEmpty() && withWills.first().scheduledAtMillis() <= nowMillis) {
            return withWills.first();
        }
        return dueMillis() <= nowMillis ? sessions.first() : null;
    }
}
