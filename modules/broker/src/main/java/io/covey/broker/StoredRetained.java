package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.Result;
import io.covey.protocol.Message;
import io.covey.protocol.TopicFilters;
import java.util.function.Consumer;

/** Reads and changes retained messages in their buckets. Confined to the shard's event loop. */
final class StoredRetained implements RetainedMessages {
    private final Shard shard;

    StoredRetained(Shard shard) {
        this.shard = shard;
    }

    @Override
    public void read(String filter, Consumer<Message> each, Runnable done) {
        if (TopicFilters.hasWildcard(filter)) {
            read(filter, 0, shard.lanes.count(), "", each, done);
        } else {
            int partition = shard.lanes.partitionOfTopic(filter);
            read(filter, partition, partition + 1, "", each, done);
        }
    }

    private void read(String filter, int partition, int end, String after, Consumer<Message> each, Runnable done) {
        if (partition == end) {
            done.run();
            return;
        }
        shard.retainedReads.read(partition, filter, after, page -> {
            page.messages().forEach(each);
            read(filter, page.more() ? partition : partition + 1, end, page.more() ? page.after() : "", each, done);
        });
    }

    @Override
    public void store(Message message, Consumer<Boolean> done) {
        shard.lanes
                .lane(shard.lanes.partitionOfTopic(message.topic()))
                .submit(
                        new Command.StoreRetained(message, null),
                        true,
                        result -> done.accept(
                                result instanceof Result.RetainedStored stored && stored.refused() == null));
    }
}
