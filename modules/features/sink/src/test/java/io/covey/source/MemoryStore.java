package io.covey.source;

import io.covey.source.log.SourceStore;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** A store that only this process sees. */
public final class MemoryStore implements SourceStore {
    private final Map<String, String> values = new ConcurrentHashMap<>();

    @Override
    public String clusterId() {
        return "@test";
    }

    @Override
    public String cached(String key) {
        return values.getOrDefault(key, "");
    }

    @Override
    public CompletableFuture<?> refresh() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<?> update(String key, UnaryOperator<String> change) {
        return CompletableFuture.completedFuture(
                values.compute(key, (same, before) -> change.apply(Objects.requireNonNullElse(before, ""))));
    }
}
