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

    /** The partition that holds all records, which gives their changes one order. */
    public static final int PARTITION = 0;

    /** The maximum size of all records, which is enough for about 150,000 users. No other limit applies to them. */
    public static final long BYTES_MAX = 64L << 20;

    private AdminRecords() {}
}
