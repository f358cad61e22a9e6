package io.covey.bucket;

import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Indexes the cluster's administrative records, such as users and bans, by version, so that nodes can read what has
 * changed. A record is a retained message under a reserved prefix. It is therefore replicated, logged and backed up
 * without a format of its own, and an older release keeps it (ADR 0023).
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

    private static final int PAGE_BYTES_MAX = 512 << 10;

    private final TreeMap<Long, RetainedValue> byVersion = new TreeMap<>();
    private long bytes;
    private int permanent;

    /** Returns whether a topic is that of a record. */
    static boolean isReserved(String topic) {
        return topic.startsWith(PREFIX);
    }

    void add(RetainedValue value) {
        byVersion.put(value.version(), value);
        bytes += value.bytes();
        permanent += value.message().expiresAtMillis() == Message.NEVER ? 1 : 0;
    }

    void remove(RetainedValue value) {
        byVersion.remove(value.version());
        bytes -= value.bytes();
        permanent -= value.message().expiresAtMillis() == Message.NEVER ? 1 : 0;
    }

    int size() {
        return byVersion.size();
    }

    long bytes() {
        return bytes;
    }

    /** Returns the next page of the records that were stored after a version, oldest first. */
    Result.AdminChanges read(long afterVersion, long storeVersion) {
        List<Message> page = new ArrayList<>();
        long pageBytes = 0;
        long last = afterVersion;
        for (RetainedValue value : byVersion.tailMap(afterVersion, false).values()) {
            pageBytes += value.bytes();
            if (pageBytes > PAGE_BYTES_MAX && !page.isEmpty()) {
                return new Result.AdminChanges(page, last, true, permanent);
            }
            page.add(value.message());
            last = value.version();
        }
        return new Result.AdminChanges(page, storeVersion, false, permanent);
    }
}
