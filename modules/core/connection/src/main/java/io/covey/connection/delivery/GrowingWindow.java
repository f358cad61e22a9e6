package io.covey.connection.delivery;

/**
 * Widens the window of an MQTT 3 client, which announces none, while messages wait and the client acknowledges a whole
 * window promptly. The first step needs 2,500 messages a second, which a small device does not reach.
 */
final class GrowingWindow {
    static final int WINDOW_MAX = 16_384;
    static final int GROW_WITHIN_MILLIS = 50;
    static final int SHRINK_AFTER_MILLIS = 200;
    static final int IDLE_MILLIS = 1_000;

    private final int windowMin;
    private int acknowledged;
    private long sinceMillis;

    GrowingWindow(int windowMin, long nowMillis) {
        this.windowMin = windowMin;
        this.sinceMillis = nowMillis;
    }

    /** Returns the window for a message that is sent while none is in flight. */
    int restarted(int window, long nowMillis) {
        return nowMillis - sinceMillis > IDLE_MILLIS ? windowMin : window;
    }

    /** Counts a PUBACK, and returns the next window. */
    int acknowledged(int window, boolean messagesWait, long nowMillis) {
        long millis = nowMillis - sinceMillis;
        if (++acknowledged < window && millis <= SHRINK_AFTER_MILLIS) {
            return window;
        }
        acknowledged = 0;
        sinceMillis = nowMillis;
        if (millis > SHRINK_AFTER_MILLIS) {
            return Math.max(windowMin, window / 2);
        }
        return messagesWait && millis <= GROW_WITHIN_MILLIS ? Math.min(WINDOW_MAX, 2 * window) : window;
    }
}
