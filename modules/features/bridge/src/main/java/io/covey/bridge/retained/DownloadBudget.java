package io.covey.bridge.retained;

import io.covey.bridge.settings.BridgeSettings;
import io.covey.protocol.QoS;

/**
 * Spares a link that reconnects often from downloading many retained messages each time. While the remote session lasts,
 * its queue brings all changes except QoS 0 publishes and what overflows, so the next comparison can wait. It is
 * postponed and never skipped, because nothing shows those exceptions. Owned by the event loop.
 */
public final class DownloadBudget {
    /** A download up to this size is repeated on every connection. */
    private static final long FREE_BYTES = 16 << 10;

    /** Beyond that, comparisons use 10 bytes a second on average, but are at most an hour apart. */
    private static final long MILLIS_PER_BYTE = 100;

    private static final long PAUSE_MILLIS_MAX = 3_600_000;

    private final boolean changesQueued;
    private long bytes;
    private long notBeforeMillis = Long.MIN_VALUE;

    public DownloadBudget(BridgeSettings settings) {
        changesQueued = settings.topics().stream().noneMatch(rule -> rule.qos() == QoS.AT_MOST_ONCE)
                && settings.limits().qosMax() != QoS.AT_MOST_ONCE;
    }

    /** Allows a comparison immediately, because the remote session may be new. */
    public void reset() {
        notBeforeMillis = Long.MIN_VALUE;
    }

    /** Returns whether the next comparison has to wait. */
    public boolean isSpent(long nowMillis) {
        return nowMillis < notBeforeMillis;
    }

    /** Notes that a comparison is complete. */
    void spend(long nowMillis) {
        if (changesQueued && bytes > FREE_BYTES) {
            notBeforeMillis = nowMillis + Math.min(PAUSE_MILLIS_MAX, (bytes - FREE_BYTES) * MILLIS_PER_BYTE);
        }
    }

    void begin() {
        bytes = 0;
    }

    void downloaded(long messageBytes) {
        bytes += messageBytes;
    }
}
