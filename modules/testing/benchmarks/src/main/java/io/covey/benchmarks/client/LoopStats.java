package io.covey.benchmarks.client;

import io.covey.benchmarks.report.LatencyHistogram;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The statistics of one event loop, written only by that loop. Counters may be read from any thread; histograms only on
 * the loop or after {@link LoopGroup#settle()}.
 */
public final class LoopStats {

    public final AtomicLong published = new AtomicLong();
    public final AtomicLong acknowledged = new AtomicLong();
    public final AtomicLong delivered = new AtomicLong();

    /** QoS 2 handshakes that the subscriber has completed with PUBCOMP. */
    public final AtomicLong completed = new AtomicLong();

    /** Clients in a reconnect storm that have received their SUBACK and queued messages. */
    public final AtomicLong served = new AtomicLong();

    public final AtomicLong refused = new AtomicLong();
    public final AtomicLong skipped = new AtomicLong();
    public final AtomicLong finishedPublishers = new AtomicLong();
    final AtomicLong ready = new AtomicLong();
    final AtomicLong sessionsFound = new AtomicLong();
    final AtomicLong closed = new AtomicLong();
    public final AtomicLong lostConnections = new AtomicLong();
    public final AtomicLong faults = new AtomicLong();

    public final LatencyHistogram acknowledgement = new LatencyHistogram();
    public final LatencyHistogram delivery = new LatencyHistogram();
    public final LatencyHistogram sendLag = new LatencyHistogram();
    public final LatencyHistogram drain = new LatencyHistogram();

    /** The latency from CONNACK to SUBACK, and from CONNACK to the first queued message. */
    public final LatencyHistogram subscribing = new LatencyHistogram();

    public final LatencyHistogram firstMessage = new LatencyHistogram();

    /** The start of the measured interval. Messages sent earlier are excluded from the histograms. */
    private long measuredFromNanos = Long.MAX_VALUE;

    private long measuredToNanos = Long.MAX_VALUE;

    /**
     * Adds to a counter without a memory fence. There is a single writer, and readers tolerate slightly stale values.
     */
    public static void add(AtomicLong counter, long amount) {
        counter.setOpaque(counter.getPlain() + amount);
    }

    public void measureFrom(long nowNanos) {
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

    public boolean measures(long sentNanos) {
        return sentNanos >= measuredFromNanos && sentNanos < measuredToNanos;
    }
}
