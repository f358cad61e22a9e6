package io.covey.protocol;

/**
 * Thrown when a client or server breaks a rule of the specification.
 *
 * <p>It has the reason code that the specification demands, and the clause. It has no stack trace, since a client could
 * cause any number of them.
 */
public final class ProtocolViolation extends RuntimeException {
    /** The message when a client begins with a TLS handshake. */
    public static final String TLS = "TLS instead of MQTT";

    /** The message when a client begins with an HTTP request, as WebSocket clients do. */
    public static final String HTTP = "HTTP instead of MQTT";

    /** The message when a large packet arrives so slowly that its buffered part must be discarded. */
    public static final String SLOW_PACKET = "timed out receiving a large packet";

    /** The start of the message for a valid SUBSCRIBE or UNSUBSCRIBE that the heap cannot hold. The limit follows. */
    public static final String TOO_MANY_FILTERS =
            "too many Topic Filters in one packet; the limit for this node's heap is ";

    /** The message when the last packets of a closed connection are dropped at a limit of time or memory. */
    public static final String UNPROCESSED_INPUT = "dropped the unprocessed input of a closed connection";

    private final ReasonCode reason;
    private final String clause;

    /**
     * Creates a violation.
     *
     * @param reason the reason code with which to close the connection
     * @param clause the normative statement, such as {@code MQTT-3.1.0-2}, or a section number if the rule has none
     * @param message a short description, which must not contain client data other than numbers
     */
    public ProtocolViolation(ReasonCode reason, String clause, String message) {
        super(message, null, false, false);
        this.reason = reason;
        this.clause = clause;
    }

    /** Returns the reason code for CONNACK or DISCONNECT. */
    public ReasonCode reason() {
        return reason;
    }

    public String clause() {
        return clause;
    }

    /** Returns a Malformed Packet violation (0x81), for a packet that cannot be parsed. */
    public static ProtocolViolation malformed(String clause, String message) {
        return new ProtocolViolation(ReasonCode.MALFORMED_PACKET, clause, message);
    }

    /** Returns a Protocol Error violation (0x82), for a packet that can be parsed but is not allowed. */
    public static ProtocolViolation protocolError(String clause, String message) {
        return new ProtocolViolation(ReasonCode.PROTOCOL_ERROR, clause, message);
    }
}
