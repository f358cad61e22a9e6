package io.covey.server.integration;

import io.covey.admin.Administration;
import io.covey.source.log.SourceStore;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Keeps the state of sources in the administrative records. Thread-safe. */
public final class ClusterSourceStore implements SourceStore {
    private final Administration records;
    private final Supplier<String> dataId;

    /** @param dataId supplies the empty string for a cluster without disks */
    public ClusterSourceStore(Administration records, Supplier<String> dataId) {
        this.records = records;

        this.dataId = dataId;
    }

    @Override
    public String clusterId() {
        return "@" + dataId.get();
    }

    @Override
    public String cached(String key) {
        return records.sourceState(key);
    }

    @Override
    public CompletableFuture<?> refresh() {
        return records.run(() -> true);
    }

    @Override
    public CompletableFuture<?> update(String key, UnaryOperator<String> change) {
        return records.changeSourceState(key, change);
    }
}
