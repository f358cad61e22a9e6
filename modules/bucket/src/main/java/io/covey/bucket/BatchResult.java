package io.covey.bucket;

import java.util.List;

/**
 * The reply to a batch.
 *
 * @param results one per command, in order
 * @param routes how this batch changed the bucket's routes
 * @param outbox new outbox entries that the sender must deliver to other buckets, at most 4 MiB. The bucket keeps them,
 *     and lists them again in replies to {@link Command.Tick}, until {@link Command.FinishOutbox}
 */
public record BatchResult(List<Result> results, RouteDelta routes, List<OutboxEntry> outbox) {
    /** The result of the no-op that {@link Batch#forLog} substitutes for a query. */
    static final Result NO_SESSION = new Result.Described(null);

    /**
     * Returns the result that the bucket caches for a retry of the batch. The cache is replicated state, which an older
     * release must be able to read after a downgrade, so results of {@link MaintenanceCommand}s are replaced.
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
