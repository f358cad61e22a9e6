package io.covey.wire;

/** A connection with output to flush at the end of the event loop iteration. */
interface DeferredFlush {
    /** Flushes everything that was sent in this iteration. */
    void endTurn();

    /** Closes the connection after {@link #endTurn} has thrown an exception. */
    void failed(Throwable cause);
}
