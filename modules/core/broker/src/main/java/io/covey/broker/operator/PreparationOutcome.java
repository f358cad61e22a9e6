package io.covey.broker.operator;

/**
 * What became of one {@link PreparedSession}.
 *
 * @param reason why the session was not created, or the empty string
 */
public record PreparationOutcome(Kind kind, String reason) {
    static final PreparationOutcome CREATED = new PreparationOutcome(Kind.CREATED, "");

    private static final PreparationOutcome EXISTS = new PreparationOutcome(Kind.EXISTS, "the session exists");
    private static final PreparationOutcome DIFFERS = new PreparationOutcome(
            Kind.DIFFERS,
            "the session exists, but does not store all of these subscriptions, or does not belong to this user; it is unchanged");

    /** The kinds of outcome. Only the first two mean that messages are queued for the client. */
    public enum Kind {
        /** The session is replicated, and all nodes have its routes. */
        CREATED,
        /** The client id already has a session with all the filters. */
        EXISTS,
        /** The client id already has a session that lacks a filter or the user. */
        DIFFERS,
        /** The request is invalid. */
        INVALID,
        /** A quota or the cluster's format version prevents it. */
        REJECTED,
        /** The session may or may not exist, and the request should be retried. */
        UNCONFIRMED
    }

    static PreparationOutcome ofExisting(boolean subscribed) {
        return subscribed ? EXISTS : DIFFERS;
    }
}
