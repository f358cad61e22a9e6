package io.covey.connection;

/**
 * The lifecycle phase of a connection. Phases only advance, and any phase can move to {@link #CLOSED}.
 *
 * <pre>
 * AWAITING_CONNECT --valid CONNECT--> AUTHENTICATING --authenticated--> OPENING --opened, CONNACK--> CONNECTED
 * </pre>
 */
enum ConnectionPhase {
    AWAITING_CONNECT,
    AUTHENTICATING,
    OPENING,
    CONNECTED,
    CLOSED
}
