package io.covey.broker.spi;

/**
 * Whether the buckets record each client's last connection.
 *
 * @param retentionMillis how long a record is kept after the disconnect if its client has no session
 * @param bytesMax the memory for such records in all buckets together
 */
public record LastSeenSettings(boolean enabled, long retentionMillis, long bytesMax) {
    public static final LastSeenSettings DEFAULT = new LastSeenSettings(true, 7 * 86_400_000L, 64L << 20);
}
