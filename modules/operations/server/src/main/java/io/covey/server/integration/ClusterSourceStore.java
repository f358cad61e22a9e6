package io.covey.server.integration;

import io.covey.admin.Administration;
import io.covey.bucket.model.FormatVersion;
import io.covey.source.log.SourceStore;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Keeps the state of sources in the administrative records, once the format version allows it. Thread-safe. */
public final class ClusterSourceStore implements SourceStore {
    private final SourceStore local = SourceStore.inMemory();
    private final Administration records;
    private final IntSupplier formatVersion;
    private final Supplier<String> dataId;
    /** Stays set, because a node that is not serving knows no format version. */
    private volatile boolean replicated;

    /** @param dataId supplies the empty string for a cluster without disks */
    public ClusterSourceStore(Administration records, IntSupplier formatVersion, Supplier<String> dataId) {
        this.records = records;
        this.formatVersion = formatVersion;
        this.dataId = dataId;
    }

    private boolean isReplicated() {
        if (formatVersion.getAsInt() >= FormatVersion.SOURCE_HISTORY) {
            replicated = true;
        }
        return replicated;
    }

    @Override
    public String clusterId() {
        return isReplicated() ? "@" + dataId.get() : "";
    }

    @Override
    public String cached(String key) {
        return isReplicated() ? records.sourceState(key) : local.cached(key);
    }

    @Override
    public CompletableFuture<?> refresh() {
        return isReplicated() ? records.run(() -> true) : local.refresh();
    }

    @Override
    public CompletableFuture<?> update(String key, UnaryOperator<String> change) {
        return isReplicated() ? records.changeSourceState(key, change) : local.update(key, change);
    }
}
