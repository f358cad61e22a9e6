package io.covey.admin;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The stored audit log. An entry's field {@code id} must be unique, and sort by time. */
public final class AuditEntries {
    /** The name of an entry's key field. */
    public static final String ID = "id";

    /** The number of entries that the cluster keeps. The nodes' log files have all entries. */
    static final int KEPT = 10_000;

    static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(365);

    private final AdminStore store;

    AuditEntries(AdminStore store) {
        this.store = store;
    }

    /** Stores entries, and evicts the oldest beyond the limit. Idempotent. Must run in {@link Administration#run}. */
    public void add(List<JsonObject> entries) {
        List<Change> changes = new ArrayList<>();
        store.records(RecordKind.AUDIT).descendingKeySet().stream()
                .skip(Math.max(0, KEPT - entries.size()))
                .forEach(id -> changes.add(Change.delete(RecordKind.AUDIT, id)));
        entries.forEach(entry -> changes.add(new Change(RecordKind.AUDIT, entry.getString(ID), entry, KEPT_MILLIS)));
        store.write(changes);
    }

    /** Returns the entries, newest first. They are decoded as they are consumed. */
    public Stream<JsonObject> newestFirst() {
        return store.records(RecordKind.AUDIT).descendingMap().values().stream().map(RecordCache::json);
    }
}
