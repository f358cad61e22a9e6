package io.covey.cluster;

import io.covey.grid.ReplicaMoveListener;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Lets clients through between two partitions that move. A partition is not served while it moves, and a client that publishes for many sessions
 * needs all partitions: where large buckets follow each other without a break, that client stands until the last one has moved. So the member that
 * leads the moves rests after each move for as long as it took.
 *
 * <p>The member does not rest while any partition lacks a replica, after the end of a member or between the two steps of a move: nobody is served
 * there until the replica has come. For the same reason replicas that a member's end has cost come side by side, and all others one after the other. Called on
 * Hazelcast's threads; the thread that rests is the one that leads the moves and the promotion of backups.
 */
final class MigrationThrottle implements ReplicaMoveListener {
    /** Moves that took less together are not worth a rest. */
    private static final long WORK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** For so long after a member's end missing replicas may come side by side. */
    private static final long REPAIR_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** After so long a move counts as over. Hazelcast does not tell of the end of one that fails in an unforeseen way. */
    private static final long MOVE_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    private final BooleanSupplier areAllServed;

    // Guarded by this object.
    private long begunNanos;
    private long workNanos;
    private int underWay;
    private long memberLeftNanos = System.nanoTime() - REPAIR_NANOS_MAX;

    /**
     * @param areAllServed whether every partition has all its replicas; from any thread
     */
    MigrationThrottle(BooleanSupplier areAllServed) {
        this.areAllServed = areAllServed;
    }

    @Override
    public void begins() {
        awaitOthers();
        rest(restNanos());
        begin(System.nanoTime());
    }

    @Override
    public void ended() {
        ended(System.nanoTime());
    }

    /** How long to rest before the next replica moves. */
    synchronized long restNanos() {
        if (workNanos < WORK_NANOS_MIN || !areAllServed.getAsBoolean()) {
            return 0;
        }
        long nanos = Math.min(workNanos, REST_NANOS_MAX);
        workNanos = 0;
        return nanos;
    }

    synchronized void begin(long nowNanos) {
        begunNanos = nowNanos;
        underWay++;
    }

    synchronized void ended(long nowNanos) {
        workNanos += nowNanos - begunNanos;
        underWay = Math.max(0, underWay - 1);
        notifyAll();
    }

    private synchronized void awaitOthers() {
        await(MOVE_NANOS_MAX, () -> underWay > 0 && !isRepairing());
        if (!isRepairing()) {
            underWay = 0;
        }
    }

    private boolean isRepairing() {
        return System.nanoTime() - memberLeftNanos < REPAIR_NANOS_MAX && !areAllServed.getAsBoolean();
    }

    private synchronized void rest(long nanos) {
        await(nanos, areAllServed);
    }

    /** Waits for so long while the condition holds. */
    private void await(long nanos, BooleanSupplier condition) {
        long until = System.nanoTime() + nanos;
        try {
            for (long left = nanos; left > 0 && condition.getAsBoolean(); left = until - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt(); // the member ends
        }
    }

    /** A member has left or died: what it owned waits for an heir behind the moves. From any thread. */
    synchronized void memberLeft() {
        memberLeftNanos = System.nanoTime();
        notifyAll();
    }
}
