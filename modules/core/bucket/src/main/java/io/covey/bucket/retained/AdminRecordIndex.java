package io.covey.bucket.retained;

import io.covey.bucket.command.Result;
import io.covey.bucket.model.AdminRecords;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Indexes the {@code AdminRecords} by version, so that nodes can read what has changed. Only counts spread users. */
public final class AdminRecordIndex {
    private static final int PAGE_BYTES_MAX = 512 << 10;

    private final TreeMap<Long, RetainedValue> byVersion = new TreeMap<>();
    private long bytes;
    private int permanent;
    private int spread;
    private long spreadBytes;

    void add(RetainedValue value) {
        if (AdminRecords.isSpread(value.topic())) {
            spread++;
            spreadBytes += value.bytes();
            return;
        }
        byVersion.put(value.version(), value);
        bytes += value.bytes();
        permanent += value.message().expiresAtMillis() == Message.NEVER ? 1 : 0;
    }

    void remove(RetainedValue value) {
        if (AdminRecords.isSpread(value.topic())) {
            spread--;
            spreadBytes -= value.bytes();
            return;
        }
        byVersion.remove(value.version());
        bytes -= value.bytes();
        permanent -= value.message().expiresAtMillis() == Message.NEVER ? 1 : 0;
    }

    public int size() {
        return byVersion.size() + spread;
    }

    public long bytes() {
        return bytes + spreadBytes;
    }

    /** Returns the number of stored users. Visits all records but the spread ones. */
    public int users() {
        return spread + permanent("user").size();
    }

    /** Returns the payloads of a kind's records that never expire, by key. Visits all records but the spread ones. */
    public Map<String, byte[]> permanent(String kind) {
        String prefix = AdminRecords.PREFIX + kind + "/";
        Map<String, byte[]> found = new TreeMap<>();
        for (RetainedValue value : byVersion.values()) {
            if (value.topic().startsWith(prefix) && value.message().expiresAtMillis() == Message.NEVER) {
                found.put(
                        value.topic().substring(prefix.length()),
                        value.message().payload());
            }
        }
        return found;
    }

    /** Returns whether the record with this topic may grow by so many bytes. */
    boolean hasCapacity(String topic, long added) {
        return AdminRecords.isSpread(topic)
                ? spreadBytes + added <= AdminRecords.SPREAD_BYTES_MAX
                : bytes + added <= AdminRecords.BYTES_MAX;
    }

    /** Returns the next page of the records that were stored after a version, oldest first. */
    public Result.AdminChanges read(long afterVersion, long storeVersion) {
        if (afterVersion == AdminRecords.COUNT_SPREAD) {
            return new Result.AdminChanges(List.of(), storeVersion, false, spread);
        }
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
