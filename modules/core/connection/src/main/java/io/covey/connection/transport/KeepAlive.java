package io.covey.connection.transport;

/**
 * The inactivity timer of a connection: first the timeout for CONNECT, then 1.5 times the Keep Alive between packets.
 */
public final class KeepAlive {
    /** The deadline value when no timer is running. */
    public static final long NONE = Long.MAX_VALUE;

    private static final long MILLIS_PER_SECOND = 1000;

    /** The bytes, per second of the Keep Alive, by which a packet must grow in each period to count as activity. */
    private static final long PROGRESS_BYTES_MIN = 32;

    private long limitMillis;
    private long lastPacketMillis;

    /** The size of the incomplete packet when it last counted as activity. */
    private int partialBytes;

    /** Returns {@code nowMillis + millis}, or {@link #NONE} on overflow. */
    public static long after(long millis, long nowMillis) {
        return millis >= NONE - nowMillis ? NONE : nowMillis + millis;
    }

    /** Starts the timeout for CONNECT. */
    public KeepAlive(int connectTimeoutSeconds, long nowMillis) {
        await(connectTimeoutSeconds, nowMillis);
    }

    /** Starts the timeout for CONNECT, or for the client's next AUTH before CONNACK. */
    public void await(int timeoutSeconds, long nowMillis) {
        limitMillis = timeoutSeconds * MILLIS_PER_SECOND;
        lastPacketMillis = nowMillis;
    }

    /** Stops the timer while the broker authenticates the client or opens the session. */
    public void suspend() {
        limitMillis = 0;
    }

    /** Starts the keep-alive timer after CONNACK: 1.5 times the Keep Alive, or none for 0 [MQTT-3.1.2-22]. */
    public void start(int keepAliveSeconds, long nowMillis) {
        limitMillis = keepAliveSeconds * MILLIS_PER_SECOND * 3 / 2;
        lastPacketMillis = nowMillis;
    }

    /** Resets the timer when a packet arrives. */
    public void reset(long nowMillis) {
        lastPacketMillis = nowMillis;
        partialBytes = 0;
    }

    /**
     * Restarts an expired timer if an incomplete packet has grown enough meanwhile, because a client cannot send PINGREQ
     * in the middle of a packet. The minimum rate and the packet size bound how long a packet can take.
     */
    public void extendFor(int partialPacketBytes, long nowMillis) {
        long keepAliveSeconds = limitMillis * 2 / 3 / MILLIS_PER_SECOND;
        if (nowMillis >= deadlineMillis()
                && partialPacketBytes - partialBytes >= keepAliveSeconds * PROGRESS_BYTES_MIN) {
            lastPacketMillis = nowMillis;
            partialBytes = partialPacketBytes;
        }
    }

    /** Returns when the client last counted as active. */
    public long lastPacketMillis() {
        return lastPacketMillis;
    }

    /** Returns the time at which the client times out, or {@link #NONE}. */
    public long deadlineMillis() {
        return limitMillis == 0 ? NONE : lastPacketMillis + limitMillis;
    }
}
