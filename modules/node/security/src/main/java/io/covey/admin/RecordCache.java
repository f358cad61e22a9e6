package io.covey.admin;

import io.covey.protocol.Message;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's copy of the administrative records. Values stay encoded, because that takes the least memory. One thread
 * writes; any thread may read.
 */
final class RecordCache {
    private static final int ENTRY_BYTES = 200;
    private static final List<RecordKind> EXPIRING =
            List.of(RecordKind.LOCK, RecordKind.NOTICE, RecordKind.BAN, RecordKind.AUDIT);

    /** A lower bound for each kind, so that most syncs scan no records. */
    private final Map<RecordKind, Long> earliestExpiry = new EnumMap<>(RecordKind.class);

    private final Map<RecordKind, NavigableMap<String, Message>> records = new EnumMap<>(RecordKind.class);

    /** The topics of the permanent records that only a newer release understands. */
    private final Set<String> unknown = new HashSet<>();

    private int permanent;
    private long bytes;

    RecordCache() {
        for (RecordKind kind : RecordKind.values()) {
            records.put(kind, new ConcurrentSkipListMap<>());
        }
    }

    /** Applies a record or a tombstone. Returns its kind, or null if the kind is unknown. */
    @Nullable
    RecordKind apply(Message record) {
        RecordKind kind = RecordKind.of(record.topic());
        if (kind == null) {
            unknown.remove(record.topic());
            if (isPermanent(record)) {
                unknown.add(record.topic());
            }
            return null;
        }
        String key = kind.keyOf(record.topic());
        Message before = Change.isTombstone(record) ? of(kind).remove(key) : of(kind).put(key, record);
        bytes += (Change.isTombstone(record) ? 0 : bytesOf(kind, record)) - bytesOf(kind, before);
        if (EXPIRING.contains(kind) && !Change.isTombstone(record)) {
            earliestExpiry.merge(kind, Change.untilMillis(record), Math::min);
        }
        permanent += (isPermanent(record) ? 1 : 0) - (isPermanent(before) ? 1 : 0);
        return kind;
    }

    private static boolean isPermanent(@Nullable Message record) {
        return record != null && record.expiresAtMillis() == Message.NEVER;
    }

    /** Returns the number of records without an expiry. */
    int permanent() {
        return permanent + unknown.size();
    }

    /** Removes the expired records of the kinds that can expire. */
    void dropExpired(long nowMillis) {
        for (RecordKind kind : EXPIRING) {
            if (earliestExpiry.getOrDefault(kind, Message.NEVER) <= nowMillis) {
                dropExpired(kind, nowMillis);
            }
        }
    }

    private void dropExpired(RecordKind kind, long nowMillis) {
        earliestExpiry.remove(kind);
        for (Iterator<Message> all = of(kind).values().iterator(); all.hasNext(); ) {
            Message record = all.next();
            if (Change.untilMillis(record) <= nowMillis) {
                all.remove();
                bytes -= bytesOf(kind, record);
            } else {
                earliestExpiry.merge(kind, Change.untilMillis(record), Math::min);
            }
        }
    }

    /** Returns the sum of {@link #bytesOf} for the cached records. */
    long bytes() {
        return bytes;
    }

    /** Estimates the heap for a record in the cache and in its bucket. The node's own records count as 0. */
    static long bytesOf(RecordKind kind, @Nullable Message record) {
        boolean isOwn = kind == RecordKind.LOCK || kind == RecordKind.NOTICE || kind == RecordKind.AUDIT;
        return record == null || isOwn ? 0 : ENTRY_BYTES + 2L * record.topic().length() + record.sizeBytes();
    }

    /** Returns the records of a kind by key. They may have expired. */
    NavigableMap<String, Message> of(RecordKind kind) {
        return Objects.requireNonNull(records.get(kind));
    }

    static JsonObject json(Message record) {
        return new JsonObject(Buffer.buffer(record.payload()));
    }
}
