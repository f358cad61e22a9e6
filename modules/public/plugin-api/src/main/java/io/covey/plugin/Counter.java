package io.covey.plugin;

/** A counter among the node's Prometheus metrics. Implemented by Covey, and thread-safe. */
public interface Counter {
    /**
     * Adds to the counter.
     *
     * @throws IllegalArgumentException if the amount is negative
     */
    void add(long amount);

    /** Adds one to the counter. */
    default void increment() {
        add(1);
    }
}
