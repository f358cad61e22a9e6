package io.covey.wire.loop;

import java.util.PriorityQueue;

/**
 * Gives TLS handshakes a time slice of each event loop iteration. One costs up to milliseconds, and thousands of
 * ClientHello messages can arrive together, long after their connections were admitted. Confined to the event loop.
 */
public final class HandshakeThrottle {
    private static final long SLICE_NANOS = 15_000_000;

    private final VertxEventLoop loop;
    private final PriorityQueue<Step> waiting =
            new PriorityQueue<>((one, other) -> Long.signum(one.beganNanos() - other.beganNanos()));
    private boolean scheduled;

    private record Step(long beganNanos, Runnable work) {}

    HandshakeThrottle(VertxEventLoop loop) {
        this.loop = loop;
    }

    /** Returns whether a step of a handshake may run without being queued. */
    public boolean hasTime() {
        return waiting.isEmpty() && loop.iterationNanos() < SLICE_NANOS;
    }

    /** Runs a step in this or a later iteration. The oldest handshake goes first, so that begun ones finish. */
    public void enqueue(long beganNanos, Runnable step) {
        waiting.add(new Step(beganNanos, step));
        if (!scheduled) {
            scheduled = true;
            loop.atEndOfTurn(this::runSlice);
        }
    }

    private void runSlice() {
        long startedNanos = System.nanoTime();
        do {
            waiting.remove().work().run();
        } while (!waiting.isEmpty() && System.nanoTime() - startedNanos < SLICE_NANOS);
        scheduled = !waiting.isEmpty();
        if (scheduled) {
            loop.atEndOfNextTurn(this::runSlice);
        }
    }
}
