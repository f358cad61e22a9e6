package io.covey.bucket;

import java.util.List;

/**
 * The answer to a batch.
 *
 * @param results one per command, in order
 * @param routes how this batch changed the bucket's routes
 * @param outbox what the sender is to do at other buckets because of this batch, 4 MiB at most. The bucket keeps these entries, and repeats them in
 *     answers to {@link Command.Tick}, until {@link Command.FinishOutbox}
 */
public record BatchResult(List<Result> results, RouteDelta routes, List<OutboxEntry> outbox) {
    /** What stands for the answer to a question, as {@link Batch#forLog} has it. */
    static final Result NO_SESSION = new Result.Described(null);

    /**
     * What the bucket remembers for the case that the sender repeats the batch. That becomes a part of the bucket, which members of earlier releases get when an
     * upgrade is taken back. They do not know the answers to {@link MaintenanceCommand}s, so these are replaced.
     */
    BatchResult remembered() {
        for (Result result : results) {
            if (result instanceof Result.OfUpkeep) {
                return new BatchResult(
                        results.stream().map(BatchResult::remembered).toList(), routes, outbox);
            }
        }
        return this;
    }

    private static Result remembered(Result result) {
        if (result instanceof Result.Sessions
                || result instanceof Result.Receivers
                || result instanceof Result.Queue
                || result instanceof Result.RetainedPages) {
            return NO_SESSION;
        }
        return result instanceof Result.OfUpkeep ? EmptyResults.DONE : result;
    }
}
