package io.covey.broker.delivery;

import io.covey.broker.spi.BrokerEvents;
import java.util.function.IntConsumer;

/**
 * Detects a stuck connection: its queue has messages and the client has capacity, but none has been sent for longer
 * than a lost hint explains. The queue is then fetched again, which is harmless if the connection is only slow.
 * Confined to the shard's event loop.
 */
final class StuckSessionDetector {
    private static final long NOT = -1;

    private final int stuckMillis;
    private final BrokerEvents events;
    private final IntConsumer counted;
    private long behindSinceMillis = NOT;
    private long foundAtMillis = NOT;
    private boolean stuck;
    private int times;

    /**
     * @param stuckMillis how long without progress counts as stuck
     * @param counted receives 1 when the connection becomes stuck, and -1 when it recovers
     */
    StuckSessionDetector(int stuckMillis, BrokerEvents events, IntConsumer counted) {
        this.stuckMillis = stuckMillis;
        this.events = events;
        this.counted = counted;
    }

    /** Records that the bucket has handed out messages that have not arrived, and that they are being fetched. */
    void behind(boolean hasRoom, long nowMillis) {
        if (behindSinceMillis == NOT || !hasRoom) {
            behindSinceMillis = nowMillis;
        }
        if (nowMillis - behindSinceMillis >= stuckMillis) {
            found(nowMillis);
            if (!stuck) {
                stuck = true;
                counted.accept(1);
            }
        }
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

    /** Clears the stuck state, because a queued message was sent or the connection has closed. */
    void moved() {
        behindSinceMillis = NOT;
        if (stuck) {
            stuck = false;
            counted.accept(-1);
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
