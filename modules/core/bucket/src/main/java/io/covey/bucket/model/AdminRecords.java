package io.covey.bucket.model;

/**
 * Defines where the cluster's administrative records, such as users and bans, are stored. A record is a retained message
 * under a reserved prefix. It is therefore replicated, logged and backed up without a format of its own (ADR 0023).
 */
public final class AdminRecords {
    /**
     * The prefix of the records' topics. No client can reach them: a topic or filter cannot contain U+0000
     * [MQTT-4.7.3-2], and a leading wildcard does not match {@code $} [MQTT-4.7.2-1].
     */
    public static final String PREFIX = "$\u0000admin/";

    /** The partition that holds all records except spread users, which gives their changes one order. */
    public static final int PARTITION = 0;

    /** The maximum size of all records except spread users. No other limit applies to them. */
    public static final long BYTES_MAX = 64L << 20;

    /** The prefix of the users that are spread over all partitions, and that nodes read on demand (ADR 0038). */
    public static final String SPREAD_PREFIX = PREFIX + "users/";

    /** The maximum size of one partition's spread users, which is enough for about a million. */
    public static final long SPREAD_BYTES_MAX = 256L << 20;

    /** A read of the changes after this version returns the number of spread users as that of permanent records. */
    public static final long COUNT_SPREAD = Long.MAX_VALUE;

    private AdminRecords() {}

    /** Returns whether a topic is that of a spread user. */
    public static boolean isSpread(String topic) {
        return topic.startsWith(SPREAD_PREFIX);
    }
}
