package io.covey.broker.delivery;

import io.covey.broker.spi.BrokerEvents;
import io.covey.bucket.model.DeliveryWait;
import org.jspecify.annotations.Nullable;

/**
 * Detects a stuck connection: a message is stored for it and the client has capacity, but none has been sent for longer
 * than a lost hint explains. The bucket reports periodically that the message is dispatched, in which case it is fetched
 * again, or why it is not. Confined to the shard's event loop.
 */
final class StuckSessionDetector {
    private static final long NOT = -1;

    private final int stuckMillis;
    private final BrokerEvents events;
    private final DeliveryMonitor monitor;
    private long behindSinceMillis = NOT;
    private long reportedAtMillis;
    private long foundAtMillis = NOT;
    private @Nullable DeliveryWait wait;
    private boolean stuck;
    private int times;

    /** @param stuckMillis how long without progress counts as stuck */
    StuckSessionDetector(int stuckMillis, BrokerEvents events, DeliveryMonitor monitor) {
        this.stuckMillis = stuckMillis;
        this.events = events;
        this.monitor = monitor;
    }

    /** Records that the bucket has handed out messages that have not arrived, and that they are being fetched. */
    void behind(String clientId, boolean hasRoom, long nowMillis) {
        wait = null;
        if (isOverdue(hasRoom, nowMillis)) {
            found(nowMillis);
            markStuck(clientId, "dispatched messages to arrive from the partition's owner");
        }
    }

    /** Records why the bucket does not dispatch a message. */
    void waitsFor(String clientId, DeliveryWait reason, boolean hasRoom, long nowMillis) {
        if (!hasRoom) {
            moved();
            return;
        }
        wait = reason;
        boolean isOwn = reason.cause() == DeliveryWait.Cause.OWN_BYTES
                || reason.cause() == DeliveryWait.Cause.ISOLATION
                || reason.cause() == DeliveryWait.Cause.RETRY_DELAY
                || reason.cause() == DeliveryWait.Cause.BACKLOG_WITHHELD;
        if (isOverdue(!isOwn, nowMillis) && !stuck) {
            foundAtMillis = nowMillis;
            times++;
            markStuck(clientId, reason.description());
        }
    }

    private boolean isOverdue(boolean hasRoom, long nowMillis) {
        reportedAtMillis = nowMillis;
        if (behindSinceMillis == NOT) {
            monitor.watch(this);
        }
        if (behindSinceMillis == NOT || !hasRoom) {
            behindSinceMillis = nowMillis;
        }
        return nowMillis - behindSinceMillis >= stuckMillis;
    }

    private void markStuck(String clientId, String waitsFor) {
        if (!stuck) {
            stuck = true;
            monitor.countStuck(1);
            events.sessionStuck(clientId, waitsFor);
        }
    }

    /** Returns when the bucket has last reported a message for the connection. */
    long reportedAtMillis() {
        return reportedAtMillis;
    }

    /** Returns what the connection waits for, or null. */
    @Nullable
    DeliveryWait waitsFor() {
        return wait;
    }

    /**
     * Records a fetch that returned messages.
     *
     * @param owedSinceMillis since when the first of them could have been sent
     */
    void fetched(boolean hasRoom, long owedSinceMillis, long nowMillis) {
        if (behindSinceMillis != NOT && hasRoom && nowMillis - owedSinceMillis >= stuckMillis && !stuck) {
            found(nowMillis);
        }
    }

    private void found(long nowMillis) {
        foundAtMillis = nowMillis;
        times++;
        events.sessionKicked();
    }

    /** Clears the stuck state, because a queued message was sent or dropped, or the connection has closed. */
    void moved() {
        if (behindSinceMillis != NOT) {
            monitor.unwatch(this);
        }
        behindSinceMillis = NOT;
        wait = null;
        if (stuck) {
            stuck = false;
            monitor.countStuck(-1);
        }
    }

    boolean isStuck() {
        return stuck;
    }

    /** Returns how often the connection was found stuck. */
    int times() {
        return times;
    }

    /** Returns when the connection was last found stuck, or -1. */
    long foundAtMillis() {
        return foundAtMillis;
    }
}
