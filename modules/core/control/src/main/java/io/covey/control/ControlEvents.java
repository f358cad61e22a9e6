package io.covey.control;

/** Receives events from a node's control for metrics and logging. Called from any thread; must not block. */
public interface ControlEvents {
    /** Reports that the node acquired or lost its lease. */
    void lease(boolean held);

    /** Logs a line at INFO level. */
    void lifecycle(String text);
}
