package io.covey.benchmarks;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The statistics of one event loop, written only by that loop. Counters may be read from any thread; histograms only on
 * the loop or after {@link LoopGroup#settle()}.
 */
final class LoopStats {

    final AtomicLong published = new AtomicLong();
    final AtomicLong acknowledged = new AtomicLong();
    final AtomicLong delivered = new AtomicLong();

    /** QoS 2 handshakes that the subscriber has completed with PUBCOMP. */
    final AtomicLong completed = new AtomicLong();

    /** Clients in a reconnect storm that have received their SUBACK and queued messages. */
    final AtomicLong served = new AtomicLong();

    final AtomicLong refused = new AtomicLong();
    final AtomicLong skipped = new AtomicLong();
    final AtomicLong finishedPublishers = new AtomicLong();
    final AtomicLong ready = new AtomicLong();
    final AtomicLong sessionsFound = new AtomicLong();
    final AtomicLong closed = new AtomicLong();
    final AtomicLong lostConnections = new AtomicLong();
    final AtomicLong faults = new AtomicLong();

    final LatencyHistogram acknowledgement = new LatencyHistogram();
    final LatencyHistogram delivery = new LatencyHistogram();
    final LatencyHistogram sendLag = new LatencyHistogram();
    final LatencyHistogram drain = new LatencyHistogram();

    /** The latency from CONNACK to SUBACK, and from CONNACK to the first queued message. */
    final LatencyHistogram subscribing = new LatencyHistogram();

    final LatencyHistogram firstMessage = new LatencyHistogram();

    /** The start of the measured interval. Messages sent earlier are excluded from the histograms. */
    private long measuredFromNanos = Long.MAX_VALUE;

    private long measuredToNanos = Long.MAX_VALUE;

    /**
     * Adds to a counter without a memory fence. There is a single writer, and readers tolerate slightly stale values.
     */
    static void add(AtomicLong counter, long amount) {
        counter.setOpaque(counter.getPlain() + amount);
    }

    void measureFrom(long nowNanos) {
        acknowledgement.clear();
        delivery.clear();
        sendLag.clear();
        subscribing.clear();
        firstMessage.clear();
        measuredFromNanos = nowNanos;
        measuredToNanos = Long.MAX_VALUE;
    }

    void measureTo(long nowNanos) {
        measuredToNanos = nowNanos;
    }

    boolean measures(long sentNanos) {
        return sentNanos >= measuredFromNanos && sentNanos < measuredToNanos;
    }
}
