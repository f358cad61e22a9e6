package io.covey.testkit.cluster;

import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedProcess;
import java.util.LinkedHashMap;
import java.util.Map;

/** Tracks all batches in flight to buckets, to determine whether buckets respond promptly or clients are waiting. */
final class InFlightBatches {
    /** The maximum response time without a fault. */
    private static final long PROMPT_MICROS = 100_000;

    /** The maximum backoff of a lane before it retries a failed batch. */
    private static final long RETRY_MICROS_MAX = 1_000_000;

    private final EventQueue events;
    private final Map<Object, PendingCall> waiting = new LinkedHashMap<>();
    private long failedMicros = Long.MIN_VALUE / 2;

    private record PendingCall(SimulatedProcess by, long micros) {}

    InFlightBatches(EventQueue events) {
        this.events = events;
    }

    void begin(Object call, SimulatedProcess by) {
        waiting.put(call, new PendingCall(by, events.nowMicros()));
    }

    void end(Object call, boolean confirmed) {
        waiting.remove(call);
        failedMicros = confirmed ? failedMicros : events.nowMicros();
    }

    /** Returns whether no batch is overdue or waiting for a retry. */
    boolean areResponsive() {
        waiting.values().removeIf(begun -> !begun.by.isAlive());
        long now = events.nowMicros();
        return now - failedMicros > RETRY_MICROS_MAX
                && waiting.values().stream().allMatch(begun -> now - begun.micros < PROMPT_MICROS);
    }

    /** Forgets the batches of a host that is frozen, and therefore never sees their results. */
    void forget(int host) {
        waiting.values().removeIf(begun -> begun.by.host() == host);
    }
}
