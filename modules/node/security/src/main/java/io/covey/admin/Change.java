package io.covey.admin;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A write of one administrative record. Concurrent writes of a key are applied in the partition's order, and the last
 * one wins.
 *
 * @param value null to delete the record
 * @param lifeMillis how long the record exists, or {@link Message#NEVER}
 */
record Change(RecordKind kind, String key, @Nullable JsonObject value, long lifeMillis) {
    /**
     * How long the partition keeps a record after it has expired or been deleted. Until then, other nodes learn from it
     * that it has replaced the version in their caches.
     */
    static final long TOMBSTONE_MILLIS = TimeUnit.HOURS.toMillis(1);

    private static final byte[] TOMBSTONE = {'-'};

    static Change put(RecordKind kind, String key, JsonObject value) {
        return new Change(kind, key, value, Message.NEVER);
    }

    static Change delete(RecordKind kind, String key) {
        return new Change(kind, key, null, 0);
    }

    static boolean isTombstone(Message record) {
        return record.payload().length == 1 && record.payload()[0] == TOMBSTONE[0];
    }

    /** Returns the cluster time at which a record stops applying, or {@link Message#NEVER}. */
    static long untilMillis(Message record) {
        return record.expiresAtMillis() == Message.NEVER ? Message.NEVER : record.expiresAtMillis() - TOMBSTONE_MILLIS;
    }

    Message toRecord(long nowMillis) {
        return new Message(
                kind.topicOf(key),
                value == null ? TOMBSTONE : value.toBuffer().getBytes(),
                QoS.AT_LEAST_ONCE,
                true,
                Properties.EMPTY,
                nowMillis,
                lifeMillis == Message.NEVER ? Message.NEVER : nowMillis + lifeMillis + TOMBSTONE_MILLIS);
    }
}
