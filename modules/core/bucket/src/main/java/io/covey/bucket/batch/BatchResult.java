package io.covey.bucket.batch;

import io.covey.bucket.command.LoanGrant;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.Message;
import java.util.List;

/**
 * The reply to a batch.
 *
 * @param results one per command, in order
 * @param routes how this batch changed the bucket's routes
 * @param outbox new outbox entries that the sender must deliver to other buckets, at most 4 MiB. The bucket keeps them,
 *     and lists them again in replies to {@code Command.Tick}, until {@code Command.FinishOutbox}
 * @param loans notifications that the sender must forward to the shards of group members. They are not cached
 */
public record BatchResult(List<Result> results, RouteDelta routes, List<OutboxEntry> outbox, List<LoanGrant> loans) {
    /** Creates a result without loans. */
    public BatchResult(List<Result> results, RouteDelta routes, List<OutboxEntry> outbox) {
        this(results, routes, outbox, List.of());
    }

    /** Returns the size of the dispatched messages without large payloads. Each session's copy is encoded separately. */
    public long smallMessageBytes() {
        long bytes = 0;
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i) instanceof Result.Dispatched dispatched) {
                bytes += smallMessageBytes(dispatched.entries());
            } else if (results.get(i) instanceof Result.SessionOpened opened) {
                bytes += smallMessageBytes(opened.entries());
            }
        }
        for (int i = 0; i < loans.size(); i++) {
            for (Message message : loans.get(i).messages()) {
                bytes += Message.isLarge(message.payload()) ? 0 : message.sizeBytes();
            }
        }
        return bytes;
    }

    private static long smallMessageBytes(List<QueueEntry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            Message message = entries.get(i).message();
            bytes += Message.isLarge(message.payload()) ? 0 : message.sizeBytes();
        }
        return bytes;
    }

    /**
     * Returns the result that the bucket caches for a retry of the batch. The cache is replicated state, which an older
     * release must be able to read after a downgrade, so results of {@code MaintenanceCommand}s are replaced.
     */
    public BatchResult forRetryCache() {
        for (Result result : results) {
            if (result instanceof Result.MaintenanceResult) {
                return new BatchResult(
                        results.stream().map(BatchResult::forRetryCache).toList(), routes, outbox);
            }
        }
        return loans.isEmpty() ? this : new BatchResult(results, routes, outbox);
    }

    private static Result forRetryCache(Result result) {
        return result instanceof Result.MaintenanceResult maintenance ? maintenance.placeholder() : result;
    }
}
