package io.covey.local;

/**
 * Halts the process immediately, without a graceful shutdown. A bucket that failed in the middle of a batch may differ
 * from its replicas despite having the same version, so its state must never be served or replicated.
 */
@FunctionalInterface
public interface HaltSwitch {
    /** Halts the process. Returns only in tests. May be called on any thread. */
    void halt(String reason, Throwable cause);
}
