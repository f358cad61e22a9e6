package io.covey.observability;

import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;

/** The metrics of one bridge on this node. Thread-safe. */
public final class BridgeMetrics {
    private static final String OUT = "out";
    private static final String IN = "in";

    private final Meters meters;
    private final String bridge;
    private final LongAdder copiedOut;
    private final LongAdder copiedIn;
    private final LongAdder retries;
    private volatile boolean connected;
    private volatile int deadLetters;

    BridgeMetrics(Meters meters, String bridge) {
        this.meters = meters;
        this.bridge = bridge;
        meters.register(Metric.BRIDGE_CONNECTED, () -> connected ? 1 : 0, bridge);
        copiedOut = meters.counter(Metric.BRIDGE_MESSAGES, bridge, OUT);
        copiedIn = meters.counter(Metric.BRIDGE_MESSAGES, bridge, IN);
        retries = meters.counter(Metric.BRIDGE_RETRIES, bridge);
        meters.register(Metric.BRIDGE_DEAD_LETTERS, () -> deadLetters, bridge);
    }

    /** Counts a temporary rejection by the remote broker. */
    public void retried() {
        retries.increment();
    }

    /** Counts a message that has, or may have, overtaken an earlier one of its topic. */
    public void reordered(boolean out, boolean certain) {
        meters.counter(Metric.BRIDGE_REORDERED, bridge, out ? OUT : IN, certain ? "certain" : "possible")
                .increment();
    }

    /** Sets the size of the dead-letter queue. */
    public void deadLetters(int messages) {
        deadLetters = messages;
    }

    /** Records whether the bridge is connected to its remote broker. */
    public void connected(boolean now) {
        connected = now;
    }

    boolean isConnected() {
        return connected;
    }

    /** Counts a forwarded message. */
    public void copied(boolean out) {
        (out ? copiedOut : copiedIn).increment();
    }

    /** Counts a message that the bridge has moved to its dead-letter queue. */
    public void deadLettered(Enum<?> reason) {
        meters.counter(Metric.BRIDGE_DEAD_LETTERED, bridge, reason.name().toLowerCase(Locale.ROOT))
                .increment();
    }

    /** Counts a message that the bridge has neither forwarded nor kept. */
    public void dropped(boolean out, Enum<?> reason) {
        meters.counter(
                        Metric.BRIDGE_DROPPED,
                        bridge,
                        out ? OUT : IN,
                        reason.name().toLowerCase(Locale.ROOT))
                .increment();
    }
}
