package io.covey.broker.operator;

/**
 * Receives the result of {@code Node.describe}: exactly one call, on one of the node's event loops, within
 * {@link SessionLookup#MILLIS_MAX} milliseconds.
 */
public interface SessionCallback {
    /** Receives the session. */
    void found(SessionReport report);

    /** Reports that the client id has no session. */
    void unknown();

    /** Reports that the query cannot be served now. */
    void unavailable(String reason);
}
