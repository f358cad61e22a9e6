package io.covey.admin;

import io.covey.bucket.model.FormatVersion;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Records when the last online backup was complete. Thread-safe, except for {@link #record}. */
public final class LastBackup {
    private static final String KEY = "last-backup";

    private final AdminStore store;
    private final IntSupplier formatVersion;

    /** The cluster time of a backup that the format version did not allow to store, or 0. */
    private volatile long unstoredMillis;

    LastBackup(AdminStore store, IntSupplier formatVersion) {
        this.store = store;
        this.formatVersion = formatVersion;
    }

    /** Records a backup that has just been completed. Must run in {@link Administration#run}. */
    public void record() {
        if (formatVersion.getAsInt() >= FormatVersion.LAST_BACKUP) {
            store.write(List.of(Change.put(RecordKind.IDENTITY, KEY, new JsonObject())));
        } else {
            unstoredMillis = store.nowMillis();
        }
    }

    /** Returns the age of the last backup, or -1 if this node knows of none. */
    public long ageSeconds() {
        long millis = Math.max(unstoredMillis, store.modifiedMillis(RecordKind.IDENTITY, KEY));
        return millis == 0 ? -1 : TimeUnit.MILLISECONDS.toSeconds(Math.max(0, store.nowMillis() - millis));
    }
}
