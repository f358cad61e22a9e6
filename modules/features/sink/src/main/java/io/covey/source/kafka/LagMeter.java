package io.covey.source.kafka;

import io.covey.source.kafka.KafkaMetadata.Range;
import io.covey.source.log.RecordLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Reports the lag of a source's partitions, and why one does not advance. Gets one measurement at a time. */
final class LagMeter {
    private static final long TRANSACTION_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final boolean startsAtLatest;
    private final RecordLog.Listener listener;
    private final Map<TopicPartition, Progress> last = new HashMap<>();

    /** @param sinceNanos since when records have waited at this committed offset */
    private record Progress(Range range, long committed, long lag, long sinceNanos) {}

    LagMeter(boolean startsAtLatest, RecordLog.Listener listener) {
        this.startsAtLatest = startsAtLatest;
        this.listener = listener;
    }

    void measured(
            Map<String, TopicDescription> topics,
            Map<TopicPartition, OffsetAndMetadata> committed,
            Map<TopicPartition, Range> ranges) {
        long now = System.nanoTime();
        List<RecordLog.PartitionLag> lags = new ArrayList<>();
        List<TopicPartition> inTransaction = new ArrayList<>();
        List<TopicPartition> stalled = new ArrayList<>();
        for (TopicPartition partition : KafkaMetadata.partitionsOf(topics)) {
            OffsetAndMetadata own = committed.get(partition);
            long offset = own == null ? -1 : own.offset();
            Progress before =
                    last.getOrDefault(partition, new Progress(new Range(0, Math.max(0, offset), 0), offset, 0, now));
            Range range = ranges.getOrDefault(partition, before.range);
            long lag = startsAtLatest && committed.isEmpty()
                    ? 0
                    : Math.max(0, range.end() - Math.max(offset, range.beginning()));
            long since = lag > 0 && before.lag > 0 && before.committed == offset ? before.sinceNanos : now;
            last.put(partition, new Progress(range, offset, lag, since));
            lags.add(new RecordLog.PartitionLag(
                    partition.topic(), partition.partition(), offset, range.readableEnd(), lag));
            if (offset >= range.readableEnd() && now - since >= TRANSACTION_NANOS) {
                inTransaction.add(partition);
            } else if (now - since >= STALLED_NANOS) {
                stalled.add(partition);
            }
        }
        listener.measured(lags);
        String unreachable = KafkaMetadata.unreachable(topics, ranges);
        listener.waiting(unreachable.isEmpty() ? describe(inTransaction, stalled) : unreachable);
    }

    private static String describe(List<TopicPartition> inTransaction, List<TopicPartition> stalled) {
        if (!inTransaction.isEmpty()) {
            return "records wait behind an open transaction in partition " + KafkaMetadata.nameOf(inTransaction)
                    + "; kafka-transactions.sh describe-producers shows its producer";
        }
        return stalled.isEmpty()
                ? ""
                : "records of partition " + KafkaMetadata.nameOf(stalled)
                        + " wait for their receivers or, if no node reads it, for a rebalance of the consumer group";
    }
}
