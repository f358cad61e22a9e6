package io.covey.sink;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of one request to replay dead letters.
 *
 * @param replayed the letters that were processed; all but the failed and filtered ones are queued for delivery
 * @param failed the replayed letters that the rule has made dead letters again
 * @param filtered the replayed letters for which the rule has no output
 * @param remaining the requested letters that were not replayed, because of the time limit or the error
 * @param error why the replay has failed, or null
 */
public record ReplayResult(long replayed, long failed, long filtered, long remaining, @Nullable String error) {
    ReplayResult(long replayed, long remaining, @Nullable String error) {
        this(replayed, 0, 0, remaining, error);
    }

    ReplayResult withRuleOutcomes(long failedAgain, long filteredOut) {
        return new ReplayResult(replayed, failedAgain, filteredOut, remaining, error);
    }

    /** Returns the result of a replay that has ended. An empty failure means success. */
    static ReplayResult of(long replayed, long wanted, String failure) {
        return new ReplayResult(
                replayed,
                wanted - replayed,
                failure.isEmpty() ? null : failure + "; replayed " + replayed + " dead letters");
    }
}
