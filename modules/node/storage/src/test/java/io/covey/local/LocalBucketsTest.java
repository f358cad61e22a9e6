package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QuotaReason;
import io.covey.control.MembershipView;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.testkit.GatewayResponse;
import io.covey.testkit.TestLoop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LocalBucketsTest {
    private final AtomicInteger halts = new AtomicInteger();
    private final CompletableFuture<Throwable> halted = new CompletableFuture<>();
    private final TestLoop loop = new TestLoop("shard-0");
    private final BucketMemoryTracker load = new BucketMemoryTracker(7, 20_000, (reason, count) -> {});
    private final LocalBuckets buckets =
            new LocalBuckets(7, BucketLimits.DEFAULT, load, System::currentTimeMillis, (reason, cause) -> {
                halts.incrementAndGet();
                halted.complete(cause);
            });

    @AfterEach
    void close() {
        buckets.close();
        loop.close();
    }

    @Test
    void aNodeAloneOwnsEveryPartition() {
        assertThat(buckets.gateway(loop).partitionCount()).isEqualTo(7);
        assertThat(buckets.ownedPartitions()).containsExactly(0, 1, 2, 3, 4, 5, 6);
    }

    @Test
    void aNewIncarnationReplacesTheOldOneInTheView() {
        buckets.begin(11);
        MembershipView view = buckets.begin(12);

        assertThat(view).isEqualTo(new MembershipView(2, List.of(12L), List.of(11L)));
    }

    @Test
    void batchesAreAppliedAndAnsweredOnTheLoop() {
        buckets.begin(1);
        BucketGateway gateway = buckets.gateway(loop);

        for (int partition = 0; partition < 7; partition++) {
            for (int sequence = 1; sequence <= 3; sequence++) {
                GatewayResponse answer = GatewayResponse.of(gateway, loop, partition, tick(1, sequence));
                assertThat(answer).isInstanceOf(GatewayResponse.Confirmed.class);
            }
        }
        assertThat(halts).hasValue(0);
    }

    @Test
    void noBatchIsLeftWhileTheThreadFallsAsleep() {
        buckets.begin(1);
        BucketGateway gateway = buckets.gateway(loop);

        for (int sequence = 1; sequence <= 5_000; sequence++) {
            List<Command> ticks =
                    Collections.nCopies(1 + sequence % LocalBucketGateway.LARGE_BATCH_COMMANDS, new Command.Tick());
            Batch batch = new Batch(new ShardAddress(1, 0), sequence, System.currentTimeMillis(), ticks);
            assertThat(GatewayResponse.of(gateway, loop, 0, batch)).isInstanceOf(GatewayResponse.Confirmed.class);
        }
    }

    @Test
    void aNodeWithoutRoomRefusesMessagesAndTellsWhatItHolds() {
        load.setLimits(BucketLimits.DEFAULT, false);
        buckets.begin(1);
        BucketGateway gateway = buckets.gateway(loop);
        Message message =
                new Message("t", new byte[8_000], QoS.AT_LEAST_ONCE, true, Properties.EMPTY, 0, Message.NEVER);
        List<QuotaReason> refusals = new ArrayList<>();
        for (int partition = 0; partition < 4; partition++) {
            Batch batch = new Batch(
                    new ShardAddress(1, 0),
                    1,
                    System.currentTimeMillis(),
                    List.of(new Command.StoreRetained(message, null)));
            GatewayResponse.Confirmed confirmed =
                    (GatewayResponse.Confirmed) GatewayResponse.of(gateway, loop, partition, batch);
            refusals.add(((Result.RetainedStored) confirmed.result().results().get(0)).refused());
        }

        assertThat(refusals).containsExactly(null, null, null, QuotaReason.RETAINED_BYTES);
        assertThat(load.owned().retained().messages()).isEqualTo(3);
        assertThat(load.bytes()).isEqualTo(load.owned().bytes()).isBetween(24_000L, 26_000L);
    }

    @Test
    void batchesOfAnEarlierIncarnationAreRefused() {
        buckets.begin(1);
        buckets.begin(2);

        GatewayResponse answer = GatewayResponse.of(buckets.gateway(loop), loop, 0, tick(1, 1));

        assertThat(answer).isEqualTo(new GatewayResponse.Refused(BatchRejection.SENDER_NOT_MEMBER));
    }

    @Test
    void aBucketThatFailsHaltsTheNodeAndAnswersNothing() throws Exception {
        buckets.begin(1);
        Batch broken =
                new Batch(new ShardAddress(1, 0), 1, System.currentTimeMillis(), Collections.singletonList(null));

        CompletableFuture<GatewayResponse> answer = GatewayResponse.submit(buckets.gateway(loop), loop, 0, broken);

        halted.get(TestLoop.WAIT_SECONDS, TimeUnit.SECONDS);
        assertThat(loop.call(answer::isDone)).isFalse();
    }

    @Test
    void afterTheEndABatchIsAnsweredAsUnknownOnTheLoop() {
        buckets.begin(1);
        buckets.close();

        GatewayResponse answer = GatewayResponse.of(buckets.gateway(loop), loop, 0, tick(1, 1));

        assertThat(answer).isInstanceOf(GatewayResponse.Unknown.class);
        assertThat(halts).hasValue(0);
    }

    private static Batch tick(long node, long sequence) {
        return new Batch(new ShardAddress(node, 0), sequence, System.currentTimeMillis(), List.of(new Command.Tick()));
    }
}
