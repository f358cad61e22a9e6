package io.covey.admin;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records when the last online backup was complete, and which cluster has written it. The second record is part of the
 * backup, so a restored cluster finds its original there (ADR 0042).
 */
public final class LastBackup {
    private static final String KEY = "last-backup";
    private static final String LINEAGE = "backup-lineage";
    private static final Logger LOG = LoggerFactory.getLogger(LastBackup.class);

    private final AdminStore store;
    private final Administration.Node node;

    private boolean wasStoreFull;

    /**
     * Describes a cluster that was restored from a backup.
     *
     * @param origin the id of the first cluster in the chain of restores
     * @param since when this cluster first served other than as a drill, by the system clock
     */
    public record Restored(String origin, Instant since) {}

    LastBackup(AdminStore store, Administration.Node node) {
        this.store = store;
        this.node = node;
    }

    /**
     * Stores this cluster's id for a backup that is about to start. Must run in {@link Administration#run}.
     *
     * @return empty unless this cluster was restored from a backup that has such an id
     */
    public Optional<Restored> begin() {
        storeLineage();
        String id = node.backupId();
        return Optional.ofNullable(store.get(RecordKind.IDENTITY, LINEAGE))
                .filter(stored -> id.equals(stored.getString("cluster")) && !id.equals(stored.getString("origin")))
                .map(stored ->
                        new Restored(stored.getString("origin"), Instant.ofEpochSecond(stored.getLong("since"))));
    }

    /** Notes the time if this cluster has just been restored. A file of the original that is newer shows that both run. */
    void detectRestore() {
        if (!wasStoreFull && store.get(RecordKind.IDENTITY, LINEAGE) != null) {
            storeLineage();
        }
    }

    private void storeLineage() {
        String id = node.backupId();
        JsonObject stored = store.get(RecordKind.IDENTITY, LINEAGE);
        if (id.isEmpty() || (stored != null && id.equals(stored.getString("cluster")))) {
            return;
        }
        JsonObject own = new JsonObject()
                .put("cluster", id)
                .put("origin", stored == null ? id : stored.getString("origin"))
                .put("since", Instant.now().getEpochSecond());
        try {
            store.write(List.of(Change.put(RecordKind.IDENTITY, LINEAGE, own)));
        } catch (StoreFullException full) {
            wasStoreFull = true; // the next backup retries
            LOG.warn(
                    "cannot store the cluster's id, so a later restore may need a file name; cause={}",
                    full.getMessage());
        }
    }

    /** Records a backup that has just been completed. Must run in {@link Administration#run}. */
    public void record() {
        store.write(List.of(Change.put(RecordKind.IDENTITY, KEY, new JsonObject())));
    }

    /** Returns the age of the last backup, or -1 if this node knows of none. Thread-safe. */
    public long ageSeconds() {
        long millis = store.modifiedMillis(RecordKind.IDENTITY, KEY);
        return millis == 0 ? -1 : TimeUnit.MILLISECONDS.toSeconds(Math.max(0, store.nowMillis() - millis));
    }
}
