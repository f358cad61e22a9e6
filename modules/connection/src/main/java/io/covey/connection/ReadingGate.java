package io.covey.connection;

/** Applies back-pressure: pauses reading from the client while at least one reason is set. */
final class ReadingGate {
    /** The session is not open yet. */
    static final int OPENING = 1;
    /** Too many publishes are pending. */
    static final int PUBLISHES = 2;
    /** Too many SUBSCRIBE and UNSUBSCRIBE requests are pending. */
    static final int REQUESTS = 4;
    /** The client sends requests but does not read the responses. */
    static final int OUTPUT = 8;

    private final PacketOutput output;
    private int reasons;

    ReadingGate(PacketOutput output) {
        this.output = output;
    }

    /** Adds a reason not to read. */
    void hold(int reason) {
        boolean wasOpen = reasons == 0;
        reasons |= reason;
        if (wasOpen) {
            output.reading(false);
        }
    }

    /** Removes a reason not to read. */
    void release(int reason) {
        if ((reasons & reason) != 0) {
            reasons &= ~reason;
            if (reasons == 0) {
                output.reading(true);
            }
        }
    }

    /** Returns whether reading is paused because the broker is slow, in which case the keep-alive must not expire. */
    boolean isHeldByBroker() {
        return (reasons & ~OUTPUT) != 0;
    }
}
