package io.covey.cluster.placement;

import com.hazelcast.cluster.Address;
import io.covey.grid.ReplicaMigrationListener;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Pauses between partition migrations so that clients make progress. A migrating partition is unavailable, and a
 * publish to many sessions needs all partitions, so back-to-back migrations of large buckets would stall it until the
 * last one. The leader therefore pauses after each migration for as long as that took.
 *
 * <p>The destination uses that pause to copy the bucket, so that the migration itself is short (ADR 0026).
 *
 * <p>There is no pause while any partition has too few replicas, after a member failure or between the two steps of a
 * migration, because that partition is unavailable until it is repaired. For the same reason, lost replicas are rebuilt
 * concurrently, and all other migrations run one at a time. Runs on Hazelcast's threads; the pausing thread is the one
 * that coordinates migrations and backup promotion.
 */
public final class MigrationThrottle implements ReplicaMigrationListener {
    /** Migrations that took less than this in total cause no pause. */
    private static final long WORK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /**
     * A migration is assumed to be over after this long. Hazelcast does not report the end of one that fails
     * unexpectedly.
     */
    private static final long MOVE_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    private static final long PREPARE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final BooleanSupplier areAllServed;
    private final Preparation preparation;

    // Guarded by this object.
    private long begunNanos;
    private long workNanos;
    private int inFlightCount;
    private int departures;

    /** Whether a member has left since all partitions last had their replicas. */
    private boolean repairing;

    /** Copies a partition to the destination of its migration in advance. */
    public interface Preparation {
        CompletableFuture<?> start(int partition, Address destination, int replicaIndex);
    }

    /** @param areAllServed whether every partition has enough replicas for a write; must be thread-safe */
    public MigrationThrottle(BooleanSupplier areAllServed, Preparation preparation) {
        this.areAllServed = areAllServed;
        this.preparation = preparation;
    }

    @Override
    public void beforeMigration(int partition, @Nullable Address destination, int replicaIndex) {
        awaitOthers();
        long restUntil = System.nanoTime() + pauseNanos();
        if (destination != null && areAllServed.getAsBoolean()) {
            awaitPrepared(preparation.start(partition, destination, replicaIndex));
        }
        pause(restUntil - System.nanoTime());
        begin(System.nanoTime());
    }

    @Override
    public void afterMigration() {
        afterMigration(System.nanoTime());
    }

    /** Returns how long to pause before the next migration. */
    synchronized long pauseNanos() {
        if (workNanos < WORK_NANOS_MIN || !areAllServed.getAsBoolean()) {
            return 0;
        }
        long nanos = Math.min(workNanos, REST_NANOS_MAX);
        workNanos = 0;
        return nanos;
    }

    synchronized void begin(long nowNanos) {
        begunNanos = nowNanos;
        inFlightCount++;
    }

    synchronized void afterMigration(long nowNanos) {
        workNanos += nowNanos - begunNanos;
        inFlightCount = Math.max(0, inFlightCount - 1);
        notifyAll();
    }

    private synchronized void awaitOthers() {
        await(MOVE_NANOS_MAX, () -> inFlightCount > 0 && !isRepairing());
        if (!isRepairing()) {
            inFlightCount = 0;
        }
    }

    private boolean isRepairing() {
        repairing = repairing && !areAllServed.getAsBoolean();
        return repairing;
    }

    /** Waits unless a member leaves. After a failure or a timeout, the migration carries the whole bucket. */
    private void awaitPrepared(CompletableFuture<?> prepared) {
        var unused = prepared.whenCompleteAsync((result, failure) -> wake(), Runnable::run);
        synchronized (this) {
            int before = departures;
            await(PREPARE_NANOS_MAX, () -> !prepared.isDone() && departures == before && areAllServed.getAsBoolean());
        }
    }

    private synchronized void wake() {
        notifyAll();
    }

    private synchronized void pause(long nanos) {
        await(nanos, areAllServed);
    }

    /** Waits up to the given time while the condition holds. */
    private void await(long nanos, BooleanSupplier condition) {
        long until = System.nanoTime() + nanos;
        try {
            for (long left = nanos; left > 0 && condition.getAsBoolean(); left = until - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt(); // the member is shutting down
        }
    }

    /** Interrupts the pause, since the departed member's partitions need a new owner. Thread-safe. */
    public synchronized void memberLeft() {
        repairing = true;
        departures++;
        notifyAll();
    }
}
