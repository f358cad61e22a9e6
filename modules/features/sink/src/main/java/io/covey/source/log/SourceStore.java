package io.covey.source.log;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** The few facts about sources that the cluster stores itself, because Kafka may lose or change them. Thread-safe. */
public interface SourceStore {
    /**
     * Returns the id of this cluster, which a restore changes. It is empty below format version 13, where each node keeps
     * its own values in memory. May block.
     */
    String clusterId();

    /** Returns a value that may be a few seconds old, or the empty string. */
    String cached(String key);

    /** Brings {@link #cached} up to date. */
    CompletableFuture<?> refresh();

    /** Changes a value atomically. */
    CompletableFuture<?> update(String key, UnaryOperator<String> change);

    /** Returns a store that only this process sees. */
    static SourceStore inMemory() {
        Map<String, String> values = new ConcurrentHashMap<>();
        return new SourceStore() {
            @Override
            public String clusterId() {
                return "";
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
        };
    }
}
