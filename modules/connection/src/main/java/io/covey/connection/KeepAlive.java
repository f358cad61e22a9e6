package io.covey.connection;

/**
 * The inactivity timer of a connection: first the timeout for CONNECT, then 1.5 times the Keep Alive between packets.
 */
final class KeepAlive {
    /** The deadline value when no timer is running. */
    static final long NONE = Long.MAX_VALUE;

    private static final long MILLIS_PER_SECOND = 1000;

    private long limitMillis;
    private long lastPacketMillis;

    /** Returns {@code nowMillis + millis}, or {@link #NONE} on overflow. */
    static long after(long millis, long nowMillis) {
        return millis >= NONE - nowMillis ? NONE : nowMillis + millis;
    }

    /** Starts the timeout for CONNECT. */
    KeepAlive(int connectTimeoutSeconds, long nowMillis) {
        await(connectTimeoutSeconds, nowMillis);
    }

    /** Starts the timeout for CONNECT, or for the client's next AUTH before CONNACK. */
    void await(int timeoutSeconds, long nowMillis) {
        limitMillis = timeoutSeconds * MILLIS_PER_SECOND;
        lastPacketMillis = nowMillis;
    }

    /** Stops the timer while the broker authenticates the client or opens the session. */
    void suspend() {
        limitMillis = 0;
    }

    /** Starts the keep-alive timer after CONNACK: 1.5 times the Keep Alive, or none for 0 [MQTT-3.1.2-22]. */
    void start(int keepAliveSeconds, long nowMillis) {
        limitMillis = keepAliveSeconds * MILLIS_PER_SECOND * 3 / 2;
        lastPacketMillis = nowMillis;
    }

    /** Resets the timer when a packet arrives. */
    void reset(long nowMillis) {
        lastPacketMillis = nowMillis;
    }

    /** Returns the time at which the client times out, or {@link #NONE}. */
    long deadlineMillis() {
        return limitMillis == 0 ? NONE : lastPacketMillis + limitMillis;
    }
}
