package io.covey.bridge.relay;

/** The evidence that a message or a Topic Filter makes the remote broker close the connection. */
final class Suspect {
    /** How often the packet has failed alone since the link last failed without it. */
    int failures;

    /** How many connections have closed while the message was sent alone, whatever the cause. */
    int interruptions;

    /** Whether the packet is given up. */
    boolean poison;

    /** Whether its last failure may have been the link's, so that the next attempt is sent in stages. */
    boolean staged;

    /** How long after it was last sent in one piece the connection closed. */
    long transferMillis;

    /** How long after its header or last byte a connection closed, if that was a little too late to count. */
    long reactionMillis;
}
