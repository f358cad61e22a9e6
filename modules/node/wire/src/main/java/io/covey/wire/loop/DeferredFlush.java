package io.covey.wire.loop;

/** A connection with output to flush at the end of the event loop iteration. */
public interface DeferredFlush {
    /** Flushes everything that was sent in this iteration. */
    void endTurn();

    /** Closes the connection after {@link #endTurn} has thrown an exception. */
    void failed(Throwable cause);
}
