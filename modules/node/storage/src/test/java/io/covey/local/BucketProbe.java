package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.ByteReader;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.List;

/** Measures a copy of a node's bucket as its next owner would have it, without the node's background work. */
final class BucketProbe {
    private static final ShardAddress SENDER = new ShardAddress(Long.MAX_VALUE, 0);

    /** Enough for two passes over the largest generated bucket. */
    private static final int SPILLS = 6;

    private final Bucket bucket;
    private long sequence;

    BucketProbe(SpillingNode node, int partition, BucketLimits limits) {
        bucket = Bucket.restore(
                new ByteReader(node.read(partition, Bucket::serialize).toByteArray()), limits);
        bucket.keepDecoded(0);
        apply(new Command.ReadNodes(), null);
    }

    /** Returns the memory that the bucket takes once it has spilled all that it can. */
    long bytesAfterSpilling() {
        for (int i = 0; i < SPILLS; i++) {
            apply(new Command.ReadNodes(), new Spill(0, 64 << 10));
        }
        return bucket.statistics().bytes();
    }

    /** Publishes a message, and returns how many sessions were decoded for it. */
    long decodesFor(String topic) {
        long before = bucket.state().sessionDecodes();
        Message message = new Message(
                topic, new byte[4], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, bucket.timeMillis(), Message.NEVER);
        apply(new Command.Append(message, "publisher", null), null);
        return bucket.state().sessionDecodes() - before;
    }

    private void apply(Command command, Spill spill) {
        ApplyContext context = new ApplyContext(SENDER.node(), 0, true, node -> true, bucket.timeMillis());
        assertThat(bucket.apply(new Batch(SENDER, ++sequence, 0, List.of(command)), context.with(spill)))
                .isInstanceOf(BatchOutcome.Applied.class);
    }
}
