package io.covey.management.retention;

import io.covey.broker.Node;
import io.covey.bucket.model.BucketLimits;
import io.covey.config.Configuration;
import io.covey.config.StorageKeys;
import io.covey.observability.SpillUsage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The input and the output of one {@link RetentionCheck}.
 *
 * @param changed the {@link RetentionKeys} that differ
 */
record SettingsChange(
        Node node,
        RetentionCheck.Environment environment,
        Configuration before,
        Configuration after,
        Set<String> changed,
        long deadlineNanos,
        StoredFindings findings) {

    /** Histories and withheld messages are trimmed to about this share of {@code storage.max-size}. */
    private static final int EXPENDABLE_PERCENT = 55;

    /** An eviction frees space down to this share. */
    private static final int EVICTION_PERCENT = 95;

    boolean changes(String prefix) {
        return changed.stream().anyMatch(key -> key.startsWith(prefix));
    }

    long nowMillis() {
        return node.operatorLoop().clusterMillis();
    }

    boolean isOverdue() {
        return System.nanoTime() - deadlineNanos > 0;
    }

    /** Returns whether a lower {@code storage.max-size} trims histories and withheld messages. */
    boolean trimsExpendable() {
        return fillsLowerDiskLimit(EXPENDABLE_PERCENT);
    }

    /** Returns whether a lower {@code storage.max-size} evicts queued messages. */
    boolean evictsQueues() {
        return environment.evicts(after) && fillsLowerDiskLimit(EVICTION_PERCENT);
    }

    private boolean fillsLowerDiskLimit(int percent) {
        long configured = after.get(StorageKeys.MAX_SIZE);
        long limit = configured > 0 ? configured : environment.automaticDiskBytesMax();
        SpillUsage disk = environment.disk();
        return changes(StorageKeys.MAX_SIZE.name())
                && isLower(disk.bytesMax(), limit)
                && disk.bytes() > limit / 100 * percent;
    }

    /** Compares two limits for which 0 means none. */
    static boolean isLower(long before, long after) {
        return after > 0 && (before == 0 || after < before);
    }

    /** Returns whether queues are cut to a lower limit. */
    static boolean isLower(BucketLimits before, BucketLimits after) {
        return after.forTrimming().queueMessagesMax() < before.forTrimming().queueMessagesMax()
                || after.forTrimming().queueBytesMax() < before.forTrimming().queueBytesMax();
    }

    /** Returns how many messages of a queue a lower limit drops. Assumes that they have the same size. */
    static long excess(BucketLimits before, BucketLimits after, long messages, long bytes) {
        if (!isLower(before, after)) {
            return 0;
        }
        double fitting = (double) after.queueBytesMax() / Math.max(1, bytes) * messages;
        return Math.max(0, messages - Math.min(after.queueMessagesMax(), (long) fitting));
    }

    /** Runs a query whose callback comes from another thread, and completes on the current context. */
    static <T> Future<T> await(Consumer<CompletableFuture<T>> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        query.accept(result);
        return Future.fromCompletionStage(result, Objects.requireNonNull(Vertx.currentContext()));
    }
}
