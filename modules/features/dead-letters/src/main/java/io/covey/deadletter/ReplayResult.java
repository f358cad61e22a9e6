package io.covey.deadletter;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of one request to replay dead letters.
 *
 * @param replayed the letters that were processed; all but the failed and filtered ones are queued for delivery
 * @param failed the replayed letters that the rule has made dead letters again
 * @param filtered the replayed letters for which the rule has no output
 * @param expired the letters that were dropped instead of replayed, because their messages had expired
 * @param remaining the requested letters that were not replayed, because of the time limit or the error
 * @param error why the replay has failed, or null
 */
public record ReplayResult(
        long replayed,
        long failed,
        long filtered,
        long expired,
        long remaining,
        @Nullable String error) {
    public ReplayResult(long replayed, long remaining, @Nullable String error) {
        this(replayed, 0, 0, 0, remaining, error);
    }
}
