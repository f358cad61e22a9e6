package io.covey.bucket.share;

/**
 * How soon a queue is likely to drain. A queue competes for space only with those that are at least as active, so that a
 * backend can lag or restart while a million smaller queues fill the disk. The ordinals are serialized.
 */
public enum Activity {
    CONNECTED,
    /** A group without a connected member, or a session or broadcast log whose messages have waited for a few minutes. */
    RECENT,
    /** Any other session or broadcast log. */
    IDLE;

    private static final long RECENT_MILLIS = 600_000;

    public static Activity ofOffline(long sinceMillis, long nowMillis) {
        return nowMillis - sinceMillis < RECENT_MILLIS ? RECENT : IDLE;
    }
}
