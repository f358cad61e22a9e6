package io.covey.local;

import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.control.EventLoop;
import io.covey.storage.log.BucketJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects one shard to the buckets of a standalone node. Waking a thread costs more than applying a small batch, so
 * the shard wakes the bucket thread once per event loop iteration, and receives all results of one bucket thread
 * iteration in a single task.
 */
final class LocalBucketGateway implements BucketGateway {
    /**
     * A batch with at least this many commands wakes the bucket thread immediately, so that it runs in parallel with
     * the shard.
     */
    static final int LARGE_BATCH_COMMANDS = 8;

    private final LocalBuckets buckets;
    private final EventLoop loop;
    private final Runnable wake = this::wake;

    /** Whether a wake-up is scheduled for the end of this iteration. Confined to the shard's event loop. */
    private boolean wakeScheduled;

    /** The results of the current iteration. Confined to the bucket thread. */
    private List<PendingReply> replies = new ArrayList<>();

    /** Whether one of them must wait for a sync. Confined to the bucket thread. */
    private boolean isSyncNeeded;

    private record PendingReply(
            BatchCallback answer, @Nullable BatchOutcome outcome, boolean mustSync) {
        /** @param awaitingSync receives the listener of a batch that waits for a sync */
        void deliver(boolean written, List<Consumer<Boolean>> awaitingSync) {
            if (outcome instanceof BatchOutcome.Rejected refused) {
                answer.refused(refused.rejection());
            } else if (outcome instanceof BatchOutcome.Read read) {
                answer.confirmed(read.result());
            } else if (!written || !(outcome instanceof BatchOutcome.Applied applied)) {
                answer.unknown("not written to disk");
            } else if (mustSync) {
                awaitingSync.add(answer.written(applied.result()));
            } else {
                answer.confirmed(applied.result());
            }
        }
    }

    LocalBucketGateway(LocalBuckets buckets, EventLoop loop) {
        this.buckets = buckets;
        this.loop = loop;
    }

    @Override
    public int partitionCount() {
        return buckets.partitionCount();
    }

    @Override
    public boolean exceedsLimits(int partition) {
        return buckets.load().exceedsLimits(partition);
    }

    @Override
    public long tickDueMillis(int partition) {
        return buckets.load().tickDueMillis(partition);
    }

    @Override
    public long lastWorkMillis() {
        return buckets.load().lastWorkMillis();
    }

    @Override
    public void submit(int partition, Batch batch, BatchCallback answer) {
        if (!buckets.offer(new LocalBuckets.ApplyTask(this, partition, batch, answer))) {
            loop.submit(() -> answer.unknown("the bucket thread is overloaded"));
        } else if (batch.commands().size() >= LARGE_BATCH_COMMANDS) {
            buckets.wake();
        } else if (!wakeScheduled) {
            wakeScheduled = true;
            loop.atEndOfTurn(wake);
        }
    }

    private void wake() {
        wakeScheduled = false;
        buckets.wake();
    }

    /**
     * Adds a result to the current iteration. Call it on the bucket thread. The outcome is null if the journal could
     * not store the batch.
     */
    void add(BatchCallback answer, @Nullable BatchOutcome outcome, boolean mustSync) {
        replies.add(new PendingReply(answer, outcome, mustSync));
        isSyncNeeded |= mustSync;
    }

    /**
     * Ends the bucket thread's iteration: delivers its results, and requests the sync that some of them need.
     *
     * @param written whether the journal has stored the batches; otherwise their outcome is unknown
     */
    void endTurn(boolean written, BucketJournal journal) {
        if (replies.isEmpty()) {
            return;
        }
        List<PendingReply> turn = replies;
        replies = new ArrayList<>();
        List<Consumer<Boolean>> awaitingSync = new ArrayList<>(); // confined to the event loop
        loop.submit(() -> turn.forEach(each -> each.deliver(written, awaitingSync)));
        if (written && isSyncNeeded) {
            journal.whenSynced(synced -> {
                loop.submit(() -> awaitingSync.forEach(listener -> listener.accept(synced)));
                loop.wakeUp();
            });
        }
        isSyncNeeded = false;
    }
}
