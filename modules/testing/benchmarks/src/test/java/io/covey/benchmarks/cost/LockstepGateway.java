package io.covey.benchmarks.cost;

import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.batch.Batch;
import io.covey.control.EventLoop;
import io.covey.local.LocalBuckets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Blocks the shard while the bucket thread applies a batch, so that thread scheduling does not affect the counts. */
final class LockstepGateway implements BucketGateway {
    private static final int TIMEOUT_SECONDS = 60;

    private final BlockingQueue<Runnable> replies = new LinkedBlockingQueue<>();
    private final EventLoop loop;
    private final BucketGateway buckets;

    LockstepGateway(LocalBuckets local, EventLoop loop) {
        this.loop = loop;
        buckets = local.gateway(new VirtualLoop() {
            @Override
            public void submit(Runnable reply) {
                replies.add(reply);
            }

            @Override
            public void atEndOfTurn(Runnable wakeBucketThread) {
                wakeBucketThread.run();
            }
        });
    }

    @Override
    public void submit(int partition, Batch batch, BatchCallback answer) {
        buckets.submit(partition, batch, answer);
        try {
            Runnable reply = replies.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (reply == null) {
                throw new AssertionError("no reply from the bucket thread; partition=" + partition);
            }
            loop.submit(reply);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    @Override
    public int partitionCount() {
        return buckets.partitionCount();
    }

    @Override
    public long tickDueMillis(int partition) {
        return buckets.tickDueMillis(partition);
    }
}
