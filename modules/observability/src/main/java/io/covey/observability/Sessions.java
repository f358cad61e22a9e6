package io.covey.observability;

import io.covey.broker.SessionCallback;
import io.covey.broker.SessionsCallback;
import io.covey.bucket.MaintenanceCommand;
import io.covey.bucket.SessionSelection;

/** Lets the management interface find and end sessions. Its event loop calls these methods, which must not block. Answers come on any thread, within a few seconds. */
public interface Sessions {
    /** Asks for the session of a client id. */
    void describe(String clientId, SessionCallback answer);

    /** Asks for a list of at most {@code max} sessions of the cluster. */
    void list(SessionSelection selection, MaintenanceCommand.Order order, int max, SessionsCallback answer);

    /** Ends all selected sessions that have no connection. */
    void end(SessionSelection selection, SessionsCallback answer);
}
