package io.covey.sink;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of one request to replay dead letters.
 *
 * @param replayed the letters that are in the sink's queues again
 * @param remaining the requested letters that were not replayed, because of the time limit or the error
 * @param error why the replay has failed, or null
 */
public record ReplayResult(long replayed, long remaining, @Nullable String error) {}
