package io.covey.broker.lane;

import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The results of a lane's batches that wait for a sync, or behind such a batch. The sync of a batch covers all earlier
 * ones, because every replica that has a batch also has its predecessors.
 */
final class HeldResults {
    /** A batch that all replicas have written. */
    static final class Held {
        final BatchResult result;
        final List<Consumer<? super Result>> handlers;
        private final long sentAtMicros;
        private final int commands;
        private final long bytes;
        private final boolean isBarrier;
        private State state = State.RELEASABLE;

        /** @param isBarrier whether the lane's next batch must wait for these results */
        Held(
                Batch batch,
                BatchResult result,
                List<Consumer<? super Result>> handlers,
                long sentAtMicros,
                boolean isBarrier) {
            this.result = result;
            this.handlers = handlers;
            this.sentAtMicros = sentAtMicros;
            this.commands = batch.commands().size();
            this.bytes = batch.commands().stream().mapToLong(Command::sizeBytes).sum() + result.messageBytes();
            this.isBarrier = isBarrier;
        }
    }

    private enum State {
        SYNCING,
        SYNC_FAILED,
        RELEASABLE
    }

    private final ArrayDeque<Held> batches = new ArrayDeque<>();
    private final int commandsMax;
    private final long bytesMax;
    private int commands;
    private long bytes;
    private int barriers;

    /** The limits are those of one batch, so that a lane whose disk hangs keeps at most two batches' worth. */
    HeldResults(int commandsMax, long bytesMax) {
        this.commandsMax = commandsMax;
        this.bytesMax = bytesMax;
    }

    void add(Held batch, boolean awaitsSync) {
        batch.state = awaitsSync ? State.SYNCING : State.RELEASABLE;
        batches.add(batch);
        count(batch, 1);
    }

    private void count(Held batch, int sign) {
        commands += sign * batch.commands;
        bytes += sign * batch.bytes;
        barriers += batch.isBarrier ? sign : 0;
    }

    /** Records the outcome of a batch's sync. It has no effect if a later sync has covered the batch. */
    void synced(Held batch, boolean succeeded) {
        if (batch.state != State.SYNCING) {
            return;
        }
        if (!succeeded) {
            batch.state = State.SYNC_FAILED;
            return;
        }
        for (Held each : batches) {
            each.state = State.RELEASABLE;
            if (each == batch) {
                return;
            }
        }
    }

    /** Returns whether a sync has failed, and no later one is under way. */
    boolean needsAnotherSync() {
        boolean failed = false;
        for (Held each : batches) {
            failed = each.state == State.SYNC_FAILED || (failed && each.state == State.RELEASABLE);
        }
        return failed;
    }

    /** Removes and returns the oldest batch if its results may be used. */
    @Nullable
    Held poll() {
        Held oldest = batches.peek();
        if (oldest == null || oldest.state != State.RELEASABLE) {
            return null;
        }
        count(batches.remove(), -1);
        return oldest;
    }

    /** Returns whether the lane must send no further commands for now. */
    boolean blocksLane() {
        return barriers > 0 || commands >= commandsMax || bytes >= bytesMax;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    /** Returns when the oldest batch was sent. There must be one. */
    long oldestSentAtMicros() {
        return batches.element().sentAtMicros;
    }

    void clear() {
        batches.forEach(each -> each.state = State.RELEASABLE);
        batches.clear();
        commands = 0;
        bytes = 0;
        barriers = 0;
    }
}
