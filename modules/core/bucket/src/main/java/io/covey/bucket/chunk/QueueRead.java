package io.covey.bucket.chunk;

import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.PayloadReader;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A bucket's request to read the front of a run. It is immutable, and is executed off the partition's thread. The
 * resulting part returns to the bucket in a {@code MaintenanceCommand.LoadSpilled}. Expired messages are always dropped.
 *
 * @param range the whole run
 * @param size the size of the whole run
 * @param excess the oldest messages to drop
 * @param keepBytes how much to keep after that; at least one message if positive
 * @param rewrite see {@link QueuePart#rewrite}
 * @param limits the queue's own limits, which may shorten the lifetime of its messages
 * @param nowMillis the bucket's time
 * @param tenants the whole run by tenant, if it counts them
 * @param tracked whether the part must list the tracked messages that it drops
 * @param marksSent whether the format version lets that list say which messages were sent
 * @param purgedTenant the tenant whose messages are dropped, or the empty string
 * @param search null unless the read only searches the range, which may then start at any position of the run
 */
public record QueueRead(
        QueueName queue,
        ChunkRange range,
        RunSize size,
        Excess excess,
        long keepBytes,
        boolean rewrite,
        QueueLimits limits,
        long nowMillis,
        TenantSizes tenants,
        boolean tracked,
        boolean marksSent,
        String purgedTenant,
        @Nullable Search search) {
    /** Makes a read report a {@link QueuePart.Finding}, instead of removing messages from the run. */
    public sealed interface Search permits RunSurvey.Request, HistoryWindow {}

    /** Creates a search of a history. With {@code keepBytes} of 0, it only counts. */
    public static QueueRead ofHistory(
            QueueName queue, ChunkRange range, RunSize size, long keepBytes, long nowMillis, HistoryWindow window) {
        return new QueueRead(
                queue,
                range,
                size,
                Excess.NONE,
                keepBytes,
                false,
                QueueLimits.BUCKET_DEFAULTS,
                nowMillis,
                TenantSizes.NONE,
                false,
                false,
                "",
                window);
    }

    /** Creates a read that purges no tenant. */
    public QueueRead(
            QueueName queue,
            ChunkRange range,
            RunSize size,
            Excess excess,
            long keepBytes,
            boolean rewrite,
            QueueLimits limits,
            long nowMillis,
            TenantSizes tenants,
            boolean tracked,
            boolean marksSent) {
        this(queue, range, size, excess, keepBytes, rewrite, limits, nowMillis, tenants, tracked, marksSent, "", null);
    }

    /** Returns a copy that also drops the messages of a tenant. */
    public QueueRead purging(String tenant) {
        return new QueueRead(
                queue, range, size, excess, keepBytes, rewrite, limits, nowMillis, tenants, tracked, marksSent, tenant,
                search);
    }

    /** Returns a read that surveys a range of a run. */
    public static QueueRead surveying(
            QueueName queue, ChunkRange range, RunSize size, TenantSizes tenants, RunSurvey.Request survey) {
        return new QueueRead(
                queue,
                range,
                size,
                Excess.NONE,
                RunSurvey.BYTES_MAX,
                false,
                QueueLimits.BUCKET_DEFAULTS,
                0,
                tenants,
                false,
                false,
                "",
                survey);
    }

    /** Creates a read of a run that needs neither counts by tenant nor outcomes. */
    public QueueRead(
            QueueName queue,
            ChunkRange range,
            RunSize size,
            Excess excess,
            long keepBytes,
            boolean rewrite,
            QueueLimits limits,
            long nowMillis) {
        this(queue, range, size, excess, keepBytes, rewrite, limits, nowMillis, TenantSizes.NONE, false, false);
    }

    /** How many messages and bytes to drop at least, and the limit that requires it. */
    public record Excess(long messages, long bytes, QueuePart.Reason reason, long limit) {
        public static final Excess NONE = new Excess(0, 0, QueuePart.Reason.EVICTED, 0);

        public boolean isEmpty() {
            return messages <= 0 && bytes <= 0;
        }
    }

    /**
     * Reads the run, and returns null if its first message is unavailable.
     *
     * @param payloads creates the reader that deduplicates large payloads
     */
    public @Nullable QueuePart execute(ChunkSource source, Supplier<PayloadReader> payloads) {
        return switch (search) {
            case null -> new RunScan(this, source, payloads).scan();
            case RunSurvey.Request survey -> new RunScan(this, source, payloads).survey(survey);
            case HistoryWindow window -> window.search(this, source, payloads);
        };
    }

    /** Returns a part that drops the unreadable messages at the front of the run, or null if the first is readable. */
    public @Nullable QueuePart skipUnreadable(ChunkSource source, Supplier<PayloadReader> payloads) {
        if (search instanceof RunSurvey.Request) {
            return null;
        }
        QueuePart unreadable = new RunScan(this, source, payloads).skipUnreadable();
        return unreadable != null && search instanceof HistoryWindow window
                ? window.skip(this, unreadable.messages())
                : unreadable;
    }
}
