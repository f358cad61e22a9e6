package io.covey.local;

import io.covey.broker.BucketGateway;
import io.covey.bucket.Batch;
import io.covey.bucket.BatchOutcome;
import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One shard's way to the buckets of a node that runs alone. Waking a thread costs more than applying a small batch. So the shard wakes the bucket thread once for
 * all small batches of a turn, and all answers of one turn of the bucket thread reach the shard's loop as one task.
 */
final class LocalBucketGateway implements BucketGateway {
    /** The bucket thread begins with a batch of so many commands at once, while the shard goes on with its turn. */
    static final int LARGE_BATCH_COMMANDS = 8;

    private final LocalBuckets buckets;
    private final EventLoop loop;
    private final Runnable wake = this::wake;

    /** Used by the shard's loop only. */
    private boolean wakeComes;

    /** The answers of the current turn. Used by the bucket thread only. */
    private List<Answered> answered = new ArrayList<>();

    private record Answered(Answer answer, @Nullable BatchOutcome outcome) {
        void tell(boolean written) {
            if (outcome instanceof BatchOutcome.Refused refused) {
                answer.refused(refused.refusal());
            } else if (written && outcome instanceof BatchOutcome.Applied applied) {
                answer.confirmed(applied.result());
            } else {
                answer.unknown("not written to disk");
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
    public long excessBytes(int partition) {
        return buckets.load().excessBytes(partition);
    }

    @Override
    public boolean isBeyondLimits(int partition) {
        return buckets.load().isBeyondLimits(partition);
    }

    @Override
    public long tickDueMillis(int partition) {
        return buckets.load().tickDueMillis(partition);
    }

    @Override
    public void submit(int partition, Batch batch, Answer answer) {
        if (!buckets.offer(new LocalBuckets.Work(this, partition, batch, answer))) {
            loop.submit(() -> answer.unknown("no room at the bucket thread"));
        } else if (batch.commands().size() >= LARGE_BATCH_COMMANDS) {
            buckets.wake();
        } else if (!wakeComes) {
            wakeComes = true;
            loop.atEndOfTurn(wake);
        }
    }

    private void wake() {
        wakeComes = false;
        buckets.wake();
    }

    /** Adds an answer to the current turn, on the bucket thread. The outcome is null where the journal could not store the batch. */
    void add(Answer answer, @Nullable BatchOutcome outcome) {
        answered.add(new Answered(answer, outcome));
    }

    /**
     * Ends the turn, on the bucket thread. Returns null where the turn has no answers. Otherwise the caller must tell the result once, on any thread, whether the
     * journal has stored the turn's batches. Only then the answers go to the shard; batches that were not stored are answered as unknown.
     */
    @Nullable
    Consumer<Boolean> endTurn() {
        if (answered.isEmpty()) {
            return null;
        }
        List<Answered> turn = answered;
        answered = new ArrayList<>();
        return written -> loop.submit(() -> turn.forEach(each -> each.tell(written)));
    }
}
