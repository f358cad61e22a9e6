package io.covey.broker.retained;

import io.covey.broker.lane.Lanes;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import java.util.function.Consumer;

/** Reads and changes retained messages in their buckets. Confined to the shard's event loop. */
public final class StoredRetained implements RetainedMessages {
    /** The number of concurrent reads. One at a time, they would delay a bridge's failover by a round trip per partition. */
    private static final int READS_MAX = 16;

    private final Lanes lanes;
    private final RetainedReads retainedReads;
    private final RetainedWrites writes;

    public StoredRetained(Lanes lanes, RetainedReads retainedReads, RetainedWrites writes) {
        this.writes = writes;
        this.lanes = lanes;
        this.retainedReads = retainedReads;
    }

    @Override
    public void read(String filter, Consumer<Message> each, Runnable done) {
        if (!TopicFilters.hasWildcard(filter)) {
            int partition = lanes.partitionOfTopic(filter);
            read(filter, partition, partition + 1, "", each, done);
            return;
        }
        int ranges = Math.min(READS_MAX, lanes.count());
        int[] unfinished = {ranges};
        for (int range = 0; range < ranges; range++) {
            read(filter, lanes.count() * range / ranges, lanes.count() * (range + 1) / ranges, "", each, () -> {
                if (--unfinished[0] == 0) {
                    done.run();
                }
            });
        }
    }

    private void read(String filter, int partition, int end, String after, Consumer<Message> each, Runnable done) {
        if (partition == end) {
            done.run();
            return;
        }
        retainedReads.read(partition, filter, after, page -> {
            page.messages().forEach(each);
            read(filter, page.more() ? partition : partition + 1, end, page.more() ? page.after() : "", each, done);
        });
    }

    @Override
    public void store(Message message, Consumer<Boolean> done) {
        int partition = writes.partitionOf(message.topic());
        writes.store(partition, message, null, OnRejection.KEEP_OLD, stored -> done.accept(stored.refused() == null));
    }
}
