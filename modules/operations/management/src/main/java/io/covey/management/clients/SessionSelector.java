package io.covey.management.clients;

import io.covey.bucket.command.Result.SessionSummary;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionFilter.ConnectionState;
import io.covey.bucket.model.SessionKind;
import io.covey.management.confirm.Page;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.query.IdPattern;
import io.covey.management.query.RunningBroker;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** The rules that keep a bulk action from selecting sessions that its caller has not named. */
public final class SessionSelector {

    private static final int CONFLICT = 409;
    static final int PAGE_MILLIS_MAX = 3_000;

    private SessionSelector() {}

    /** Returns whether a bulk action may include a session. Those of bridges and sinks need their prefix in the pattern. */
    static boolean isSelectable(String clientId, String pattern) {
        SessionKind kind = SessionKind.of(clientId);
        SessionKind named = SessionKind.of(pattern);
        return kind == SessionKind.CLIENT || kind == named || (kind.belongsToBridge() && named.belongsToBridge());
    }

    /** Reads one page of sessions, in the order of their client ids. */
    static Future<Page<SessionSummary>> read(RunningBroker broker, SessionFilter filter, String after, int max) {
        return Page.read(answer -> broker.requireServing().findClients(filter, after, max, PAGE_MILLIS_MAX, answer));
    }

    /**
     * Fails with status 409 if a pattern looks like a client id: a session has exactly this id, or a matching one has an
     * asterisk where the pattern has its first, as EVSE ids do. The second rule covers an id that no longer exists.
     */
    public static Future<?> requireUnambiguous(RunningBroker broker, Removal removal, IdPattern pattern) {
        if (!pattern.mayBeAnId() || removal.isConfirmed()) {
            return Future.succeededFuture();
        }
        String text = pattern.glob();
        String start = pattern.parts().get(0) + "*";
        SessionFilter matching = new SessionFilter(text, List.of(), ConnectionState.ANY, false, false, 0);
        String before = pattern.parts().get(0) + (char) ('*' - 1) + Character.MAX_VALUE;
        List<SessionSummary> first = new ArrayList<>();
        return removal.scan()
                .run(
                        after -> read(broker, matching, after, 1),
                        before,
                        () -> !first.isEmpty(),
                        found -> Future.succeededFuture(first.addAll(found)))
                .map(rest -> {
                    String id = first.isEmpty() ? "" : first.get(0).clientId();
                    if (id.equals(text) || (!text.equals(start) && id.startsWith(start))) {
                        throw new ApiException(
                                CONFLICT,
                                "'" + text + "' can be a pattern or a client id such as '" + id
                                        + "'; nothing was changed; write '" + text.replace("*", "\\*")
                                        + "' for the id, or '"
                                        + text.replace("*", "**") + "' for the pattern");
                    }
                    return rest;
                });
    }
}
