package io.covey.observability;

import io.covey.broker.operator.SessionCallback;
import io.covey.broker.query.QueryCallback;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;

/**
 * Lets the REST API look up and delete sessions. The methods are called on the management event loop and must not
 * block. Callbacks run on any thread, within a few seconds.
 */
public interface Sessions {
    /** Looks up the session of a client id. */
    void describe(String clientId, SessionCallback answer);

    /** Lists at most {@code max} sessions of the cluster. */
    void list(
            SessionSelection selection,
            MaintenanceCommand.SortOrder order,
            int max,
            QueryCallback<Result.SessionSummary> answer);

    /** Lists one page of sessions, in the order of their client ids. */
    void find(SessionFilter filter, String after, int max, QueryCallback<Result.SessionSummary> answer);
}
