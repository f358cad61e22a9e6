package io.covey.bucket.session;

import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.SessionKind;

/** Applies an operator's criteria to a session. */
public final class SessionMatcher {
    private SessionMatcher() {}

    public static boolean matches(SessionFilter filter, SessionState session, long nowMillis) {
        DurableState durable = session.durable();
        boolean inState = switch (filter.presence()) {
            case ANY -> true;
            case CONNECTED -> session.owner() != null;
            case AWAY -> isOfflineFor(filter.offlineMillisMin(), session, nowMillis);
        };
        return inState
                && isVisible(session, filter.clientIds())
                && (!filter.queued() || durable != null && hasBacklog(durable))
                && (!filter.dropped() || durable != null && durable.queue().droppedByLimit() > 0)
                && new SessionSelection(filter.clientIds(), true, 0).matchesClientId(session.clientId());
    }

    public static boolean matches(SessionSelection selection, SessionState session, long nowMillis) {
        long offlineMillisMin = selection.offlineMillisMin();
        return isVisible(session, selection.clientIds())
                && (offlineMillisMin == SessionSelection.ALSO_CONNECTED
                        || isOfflineFor(offlineMillisMin, session, nowMillis))
                && selection.matchesClientId(session.clientId());
    }

    /** Hides a sink's queues and withheld messages unless they are named, so that a cleanup of sessions spares them. */
    private static boolean isVisible(SessionState session, String clientIds) {
        return session.kind() != SessionKind.LOOPBACK
                && SessionKind.isWithheld(session.clientId()) == SessionKind.isWithheld(clientIds)
                && (!session.isSinkQueue() || SessionKind.of(clientIds) == SessionKind.SINK_QUEUE);
    }

    private static boolean hasBacklog(DurableState durable) {
        return durable.queue().waiting() > 0 || durable.queue().backlog().withholding() != null;
    }

    private static boolean isOfflineFor(long millis, SessionState session, long nowMillis) {
        return session.owner() == null && nowMillis - session.disconnectedAtMillis() >= millis;
    }
}
