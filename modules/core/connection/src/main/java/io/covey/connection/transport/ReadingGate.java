package io.covey.connection.transport;

import io.covey.connection.spi.PacketOutput;

/** Applies back-pressure: pauses reading from the client while at least one reason is set. */
public final class ReadingGate {
    /** The session is not open yet. */
    public static final int OPENING = 1;
    /** Too many publishes are pending. */
    public static final int PUBLISHES = 2;
    /** Too many SUBSCRIBE and UNSUBSCRIBE requests are pending. */
    public static final int REQUESTS = 4;
    /** The client sends requests but does not read the responses. */
    public static final int OUTPUT = 8;

    private final PacketOutput output;
    private int reasons;
    private boolean inputClosed;

    public ReadingGate(PacketOutput output) {
        this.output = output;
    }

    /** Adds a reason not to read. */
    public void hold(int reason) {
        if (inputClosed && reason == OUTPUT) {
            return;
        }
        boolean wasOpen = reasons == 0;
        reasons |= reason;
        if (wasOpen) {
            output.reading(false);
        }
    }

    /** Stops waiting for the client to read, because it has closed the connection. */
    public void inputClosed() {
        inputClosed = true;
        release(OUTPUT);
    }

    /** Removes a reason not to read. */
    public void release(int reason) {
        if ((reasons & reason) != 0) {
            reasons &= ~reason;
            if (reasons == 0) {
                output.reading(true);
            }
        }
    }

    /** Returns whether this reason not to read is set. */
    public boolean isHeldFor(int reason) {
        return (reasons & reason) != 0;
    }

    /** Returns whether reading is paused because the broker is slow, in which case the keep-alive must not expire. */
    public boolean isHeldByBroker() {
        return inputClosed || (reasons & ~OUTPUT) != 0;
    }
}
