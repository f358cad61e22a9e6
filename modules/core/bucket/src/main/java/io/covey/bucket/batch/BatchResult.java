package io.covey.bucket.batch;

import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.Message;
import java.util.List;
import java.util.function.ToLongFunction;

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
        return sumOverMessages(message -> Message.isLarge(message.payload()) ? 0 : message.sizeBytes());
    }

    /** Returns the size of all dispatched and lent messages. */
    public long messageBytes() {
        return sumOverMessages(Message::sizeBytes);
    }

    private long sumOverMessages(ToLongFunction<Message> size) {
        long bytes = 0;
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i) instanceof Result.Dispatched dispatched) {
                bytes += sum(dispatched.entries(), size);
            } else if (results.get(i) instanceof Result.SessionOpened opened) {
                bytes += sum(opened.entries(), size);
            } else if (results.get(i) instanceof Result.Withheld withheld) {
                bytes += sum(withheld.dispatched().entries(), size);
            }
        }
        for (int i = 0; i < loans.size(); i++) {
            for (Message message : loans.get(i).messages()) {
                bytes += size.applyAsLong(message);
            }
        }
        return bytes;
    }

    private static long sum(List<QueueEntry> entries, ToLongFunction<Message> size) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += size.applyAsLong(entries.get(i).message());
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
