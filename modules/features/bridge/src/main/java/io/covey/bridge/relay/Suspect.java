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

    /** Whether it has failed at QoS 2, and is now tried at QoS 1. */
    boolean lowered;

    /** Lowers the QoS of further attempts, against which the failures so far are no evidence. */
    void lower() {
        lowered = true;
        failures = 0;
        interruptions = 0;
        poison = false;
        staged = false;
    }
}
