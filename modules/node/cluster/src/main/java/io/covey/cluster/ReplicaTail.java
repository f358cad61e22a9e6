package io.covey.cluster;

import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.RecentBatches;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.batch.ReplicationStep;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the latest batches of a large replica while another node may need them: during a planned migration, and after
 * the partition has lost a replica to a node that may restart (ADR 0026). Confined to the partition thread.
 */
public final class ReplicaTail {
    /** How long a restarted node can catch up from its own disk. */
    public static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** How long an {@link Offer} is valid. The destination keeps its copy for longer. */
    public static final long OFFER_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final int UNKNOWN = -1;

    private final RecentBatches batches = new RecentBatches();
    private int assignment = UNKNOWN;
    private boolean recording;
    private long recordUntilNanos;
    private long migratingUntilNanos = System.nanoTime();
    private @Nullable Offer offer;

    /** The destination of a planned migration has a copy of the partition in this state. */
    public record Offer(int partition, UUID destination, ReplicaVersion copy) {}

    /** The heap that one tail may use, in general and while its partition migrates. */
    public record Budget(long bytesMax, long migratingBytesMax) {}

    /** Records a batch if the partition's replicas have changed recently. Otherwise it only compares two numbers. */
    public void add(Batch batch, ReplicationStep step, int assignmentVersion, Budget budget) {
        if (assignmentVersion != assignment) {
            assignment = assignmentVersion;
            startRecording();
        }
        if (!recording) {
            return;
        }
        long now = System.nanoTime();
        if (now - recordUntilNanos < 0) {
            boolean migrating = now - migratingUntilNanos < 0;
            batches.add(new AppliedBatch(batch.forLog(), step), migrating ? budget.migratingBytesMax : budget.bytesMax);
        } else {
            clear();
        }
    }

    private void startRecording() {
        recording = true;
        recordUntilNanos = System.nanoTime() + KEPT_NANOS;
    }

    /** Stops recording and releases the batches. */
    public void clear() {
        if (recording) {
            recording = false;
            batches.clear();
        }
    }

    /** Records batches for a migration that is being prepared. */
    public void expectMigration() {
        startRecording();
        migratingUntilNanos = System.nanoTime() + OFFER_NANOS;
        offer = null;
    }

    /** Returns the batches between two states, or null if they are not all here. */
    public @Nullable List<AppliedBatch> between(ReplicaVersion from, ReplicaVersion to) {
        return batches.between(from, to);
    }

    /** Records what the destination has. Call it after {@link #expectMigration}. */
    public void offer(Offer made) {
        offer = made;
    }

    /** Returns the valid offer, or null. An offer is used once, so that a failed migration is retried in full. */
    public @Nullable Offer takeOffer() {
        Offer taken = offer;
        offer = null;
        if (taken == null || System.nanoTime() - migratingUntilNanos >= 0) {
            return null;
        }
        migratingUntilNanos = System.nanoTime();
        return taken;
    }
}
