package io.covey.admin;

import io.covey.protocol.Message;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.EnumMap;
import java.util.HashSet;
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
    private final Map<RecordKind, NavigableMap<String, Message>> records = new EnumMap<>(RecordKind.class);

    /** The topics of the permanent records that only a newer release understands. */
    private final Set<String> unknown = new HashSet<>();

    private int permanent;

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
        of(RecordKind.LOCK).values().removeIf(record -> Change.untilMillis(record) <= nowMillis);
        of(RecordKind.NOTICE).values().removeIf(record -> Change.untilMillis(record) <= nowMillis);
        of(RecordKind.BAN).values().removeIf(record -> Change.untilMillis(record) <= nowMillis);
        of(RecordKind.AUDIT).values().removeIf(record -> Change.untilMillis(record) <= nowMillis);
    }

    /** Returns the records of a kind by key. They may have expired. */
    NavigableMap<String, Message> of(RecordKind kind) {
        return Objects.requireNonNull(records.get(kind));
    }

    static JsonObject json(Message record) {
        return new JsonObject(Buffer.buffer(record.payload()));
    }
}
