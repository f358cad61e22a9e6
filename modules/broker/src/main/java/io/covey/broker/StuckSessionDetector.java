package io.covey.broker;

import java.util.function.IntConsumer;

/**
 * Finds a connection that is stuck: messages wait in its session's queue, the client has room for them, and none is sent for longer than a lost hint can
 * explain. The queue is then asked for again, which does no harm to a connection that is only slow. Owned by the shard's loop.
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
     * @param stuckMillis after how long it is found stuck
     * @param counted takes 1 when it begins to be stuck, and -1 when that ends
     */
    StuckSessionDetector(int stuckMillis, BrokerEvents events, IntConsumer counted) {
        this.stuckMillis = stuckMillis;
        this.events = events;
        this.counted = counted;
    }

    /** The bucket holds messages for the session that have not arrived; the queue is being asked for them. */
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
     * The queue has answered with messages.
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

    /** A message of the queue was sent, or the connection is over. */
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

    /** How often the connection was found stuck. */
    int times() {
        return times;
    }

    /** When the connection was last found stuck, or -1. */
    long foundAtMillis() {
        return foundAtMillis;
    }
}
