package io.covey.bridge.runtime;

/**
 * How slow a bridge assumes its link to be. The remote broker cannot respond while a large packet is in transit, and
 * socket buffers and proxies hide the progress, so the timeouts must allow for the transfer. Each timeout during such a
 * transfer halves the assumed speed. Owned by the event loop.
 */
public final class LinkSpeed {
    /** 32 kbit/s. */
    private static final long FIRST_BYTES_PER_SECOND = 4_000;

    /** The slowest link is 500 bit/s. */
    private static final int HALVINGS_MAX = 6;

    private static final int KEEP_ALIVE_SECONDS_MAX = 65_535;

    private int halvings;
    private long stalledBytes;
    private int keepAliveSecondsMax = KEEP_ALIVE_SECONDS_MAX;

    /** Returns the time that a transfer of this size may take. */
    long transferMillis(long bytes) {
        return (bytes * 1_000 << halvings) / FIRST_BYTES_PER_SECOND;
    }

    /**
     * Returns the Keep Alive for the next CONNECT. It covers a transfer that has timed out, because some brokers count
     * only complete packets as activity.
     */
    public int keepAliveSeconds(int configured) {
        long needed = halvings == 0 || configured == 0 ? 0 : transferMillis(stalledBytes) / 1_000;
        return (int) Math.max(configured, Math.min(needed, keepAliveSecondsMax));
    }

    /** Notes that the remote broker rejected the client id, which is how Mosquitto limits an MQTT 3 Keep Alive. */
    public void refused(int keepAliveSeconds) {
        keepAliveSecondsMax = keepAliveSeconds / 2;
    }

    /**
     * Notes the end of a connection.
     *
     * @param silentMillis how long the remote broker had sent nothing
     */
    public void lost(RemoteLink link, long silentMillis) {
        long bytes = link.unconfirmedBytes();
        long keepAliveMillis = link.limits.keepAliveSeconds() * 1_000L;
        boolean large = (bytes * 1_000 << HALVINGS_MAX) / FIRST_BYTES_PER_SECOND >= keepAliveMillis;
        if (!large || link.confirmedBytes() >= bytes * 3 / 4) { // the speed was not the cause
            halvings = Math.max(0, halvings - 1);
        } else if (keepAliveMillis > 0 && silentMillis >= keepAliveMillis) {
            keepAliveSecondsMax = halvings == 0 ? KEEP_ALIVE_SECONDS_MAX : keepAliveSecondsMax;
            halvings = Math.min(HALVINGS_MAX, halvings + 1);
            stalledBytes = bytes;
        }
    }
}
