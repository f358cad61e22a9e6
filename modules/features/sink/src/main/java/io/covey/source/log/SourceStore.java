package io.covey.source.log;

import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The few facts about sources that the cluster stores itself, because Kafka may lose or change them. Thread-safe. */
public interface SourceStore {
    /**
     * Returns the id of this cluster, which a restore changes.  May block.
     */
    String clusterId();

    /** Returns a value that may be a few seconds old, or the empty string. */
    String cached(String key);

    /** Brings {@link #cached} up to date. */
    CompletableFuture<?> refresh();

    /** Changes a value atomically. */
    CompletableFuture<?> update(String key, UnaryOperator<String> change);
}
