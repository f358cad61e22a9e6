package io.covey.bucket.query;

import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.session.SessionIndex;
import io.covey.bucket.session.SessionStore;
import org.jspecify.annotations.Nullable;

/**
 * Spares a search the decoding of the dormant sessions that do not match, or that match but sort too late. The result
 * of the search is the same without it, so replicas agree although different sessions are dormant on each.
 */
final class DormantSessionFilter {
    private final SessionStore store;
    private final SessionSelection selection;
    private final Ranking<Result.SessionSummary> found;
    private final long nowMillis;
    private final @Nullable SessionFilter filter;

    /** @param filter further criteria, or null if the selection is all */
    DormantSessionFilter(
            SessionStore store,
            SessionSelection selection,
            @Nullable SessionFilter filter,
            Ranking<Result.SessionSummary> found,
            long nowMillis) {
        this.store = store;
        this.selection = selection;
        this.filter = filter;
        this.found = found;
        this.nowMillis = nowMillis;
    }

    static DormantSessionFilter of(
            SessionStore store, SessionFilter filter, Ranking<Result.SessionSummary> found, long nowMillis) {
        long offlineMillisMin = filter.presence() == SessionFilter.ConnectionState.AWAY
                ? filter.offlineMillisMin()
                : SessionSelection.ALSO_CONNECTED;
        return new DormantSessionFilter(
                store, new SessionSelection(filter.clientIds(), true, offlineMillisMin), filter, found, nowMillis);
    }

    /** Returns false if the session must be decoded. Otherwise counts it if it matches. */
    boolean handlesUndecoded(SessionIndex.Entry entry) {
        String clientId = entry.clientId();
        if (!selection.matchesClientId(clientId)) {
            return true;
        }
        SessionStore.DormantSummary known = store.dormantSummaryAt(entry.slot());
        if (known == null || SessionKind.of(clientId) != SessionKind.CLIENT) {
            return false;
        }
        if (isExcluded(known)) {
            return true;
        }
        boolean mayBeKept =
                found.keeps(summary(clientId, known, 0)) || found.keeps(summary(clientId, known, Long.MAX_VALUE));
        if (mayBeKept || (filter != null && (filter.queued() || filter.dropped() || filter.connection() != null))) {
            return false;
        }
        found.skip();
        return true;
    }

    private boolean isExcluded(SessionStore.DormantSummary known) {
        return (selection.offlineMillisMin() != SessionSelection.ALSO_CONNECTED
                        && nowMillis - known.disconnectedAtMillis() < selection.offlineMillisMin())
                || (filter != null
                        && (filter.presence() == SessionFilter.ConnectionState.CONNECTED
                                || (filter.queued() && known.messagesMax() == 0)));
    }

    /** Returns the summary whose unknown numbers are as near to {@code extreme} as they can be. */
    private static Result.SessionSummary summary(String clientId, SessionStore.DormantSummary known, long extreme) {
        return new Result.SessionSummary(
                clientId,
                false,
                known.disconnectedAtMillis(),
                extreme,
                (int) Math.min(extreme, Integer.MAX_VALUE),
                (int) Math.min(extreme, Math.min(known.messagesMax(), Integer.MAX_VALUE)),
                Math.min(extreme, known.bytesMax()),
                extreme);
    }
}
