package io.covey.storage.log;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The time that a partition's batches since its last snapshot took to apply, which predicts the time of their replay.
 * Their size does not: a tick of a few bytes can visit thousands of sessions. Thread-safe.
 */
final class ReplayCost {
    private final AtomicLong nanos = new AtomicLong();

    void add(long more) {
        nanos.addAndGet(more);
    }

    void clear() {
        nanos.set(0);
    }

    long nanos() {
        return nanos.get();
    }
}
