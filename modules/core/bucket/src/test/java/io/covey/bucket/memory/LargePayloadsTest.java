package io.covey.bucket.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.ByteReader;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A bucket counts and writes a large payload once, however many of its messages have it. */
class LargePayloadsTest {
    private static final int BYTES = 1 << 20;
    private final TestBucket bucket = new TestBucket(new BucketLimits(100, 64L << 20, 3L * BYTES, 128));
    private final Message firmware = message("firmware");

    private static Message message(String topic) {
        return new Message(topic, new byte[BYTES], QoS.AT_LEAST_ONCE, true, Properties.EMPTY, 0, Message.NEVER);
    }

    /** Queues the retained message for new subscribers. The backup decodes a copy each time, and must still decide like the owner. */
    private void enqueue(int sessions) {
        for (int i = 0; i < sessions; i++) {
            long epoch = bucket.connect("device-" + i).epoch();
            Command.EnqueueRetained.Item item =
                    new Command.EnqueueRetained.Item(firmware, QoS.AT_LEAST_ONCE, true, new int[0]);
            Result.Dispatched handed = bucket.run(new Command.EnqueueRetained("device-" + i, epoch, List.of(item)));
            assertThat(handed.entries()).hasSize(1);
        }
    }

    @Test
    void onlyDistinctPayloadsCountTowardsTheBucketLimit() {
        enqueue(6);

        Result.RetainedStored second = bucket.run(new Command.StoreRetained(message("second"), null));
        Result.RetainedStored third = bucket.run(new Command.StoreRetained(message("third"), null));
        assertThat(second.refused()).isNull();
        assertThat(third.refused()).isEqualTo(QuotaReason.BUCKET);
    }

    @Test
    void aSnapshotHasALargePayloadOnce() {
        enqueue(2);
        bucket.run(new Command.StoreRetained(firmware, null));
        for (int i = 0; i < 4; i++) {
            long epoch = bucket.connect("late-" + i).epoch();
            bucket.run(new Command.EnqueueRetained(
                    "late-" + i,
                    epoch,
                    List.of(new Command.EnqueueRetained.Item(firmware, QoS.AT_LEAST_ONCE, true, new int[0]))));
        }
        byte[] compact = bucket.owner.snapshot().toByteArray();

        assertThat(compact.length).isLessThan(2 * BYTES);
        assertThat(Bucket.restore(new ByteReader(compact), bucket.limits).digest())
                .isEqualTo(bucket.owner.digest());
    }

    @Test
    void theAccountSeesAPayloadFromItsFirstMessageToItsLast() {
        List<String> events = new ArrayList<>();
        bucket.run(new Command.StoreRetained(firmware, null));
        bucket.owner.accountTo(new PayloadAccount() {
            @Override
            public void add(byte[] payload) {
                events.add("add");
            }

            @Override
            public void remove(byte[] payload) {
                events.add("remove");
            }
        });
        enqueue(1);
        bucket.run(new Command.StoreRetained(bucket.message("firmware", "", QoS.AT_LEAST_ONCE), null));
        assertThat(events).containsExactly("add");

        bucket.open("device-0", true, 0);
        assertThat(events).containsExactly("add", "remove");
        assertThat(bucket.owner.largePayloadBytes()).isZero();
    }
}
