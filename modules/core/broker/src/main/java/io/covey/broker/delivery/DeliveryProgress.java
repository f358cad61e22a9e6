package io.covey.broker.delivery;

import io.covey.broker.link.LiveConnection;
import io.covey.bucket.model.DeliveryWait;
import io.covey.protocol.Delivery;
import io.covey.protocol.QoS;
import org.jspecify.annotations.Nullable;

/** Tracks one connection's delivery latency, and whether its session is stuck. Confined to the shard's event loop. */
public final class DeliveryProgress {
    private final DeliveryMonitor monitor;
    private long openedAtMillis;
    private long sentAtMillis;
    private @Nullable StuckSessionDetector stuck;

    public DeliveryProgress(DeliveryMonitor monitor) {
        this.monitor = monitor;
    }

    /** Records that CONNACK is being sent. */
    public void opened(long nowMillis) {
        openedAtMillis = nowMillis;
        sentAtMillis = nowMillis;
    }

    /**
     * Records that a PUBLISH was sent.
     *
     * @param timed false for a resent message and for one under {@code $SYS}, which have no delivery latency
     */
    public void sent(Delivery delivery, boolean timed) {
        if (timed) {
            monitor.sent(delivery, openedAtMillis);
        }
        if (delivery.qos() != QoS.AT_MOST_ONCE) {
            sentAtMillis = monitor.nowMillis();
            moved();
        }
    }

    /** Records that the bucket has handed out messages that have not arrived. */
    public void behind(String clientId, boolean hasRoom, long nowMillis) {
        detector().behind(clientId, hasRoom, nowMillis);
    }

    /** Records why the bucket does not dispatch a message. */
    public void waitsFor(String clientId, DeliveryWait wait, boolean hasRoom, long nowMillis) {
        detector().waitsFor(clientId, wait, hasRoom, nowMillis);
    }

    private StuckSessionDetector detector() {
        stuck = stuck == null ? monitor.newDetector() : stuck;
        return stuck;
    }

    /** Records a fetch whose oldest message was published at the given time. */
    public void fetched(boolean hasRoom, long firstPublishedAtMillis, long nowMillis) {
        if (stuck != null) {
            stuck.fetched(hasRoom, Math.max(sentAtMillis, firstPublishedAtMillis), nowMillis);
        }
    }

    /** Clears the stuck state, because a queued message was sent or the connection has closed. */
    public void moved() {
        if (stuck != null) {
            stuck.moved();
        }
    }

    /** Returns the cluster time of the last QoS 1 or 2 message that was sent, or of CONNACK. */
    public long sentAtMillis() {
        return sentAtMillis;
    }

    public LiveConnection.StuckStatus stuck() {
        StuckSessionDetector watch = stuck;
        return watch == null
                ? LiveConnection.StuckStatus.NEVER
                : new LiveConnection.StuckStatus(
                        watch.isStuck(), watch.times(), watch.foundAtMillis(), watch.waitsFor());
    }
}
