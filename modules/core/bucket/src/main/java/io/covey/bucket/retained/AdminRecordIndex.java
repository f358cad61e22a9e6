package io.covey.bucket.retained;

import io.covey.bucket.command.Result;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Indexes the {@code AdminRecords} by version, so that nodes can read what has changed. */
public final class AdminRecordIndex {
    private static final int PAGE_BYTES_MAX = 512 << 10;

    private final TreeMap<Long, RetainedValue> byVersion = new TreeMap<>();
    private long bytes;
    private int permanent;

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

    public int size() {
        return byVersion.size();
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the next page of the records that were stored after a version, oldest first. */
    public Result.AdminChanges read(long afterVersion, long storeVersion) {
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
