package io.covey.cluster.replication;

import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.ReplicaTail;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides when the {@link ReplicaTail} of each partition records, and which copy a migration may complete with it. */
final class ReplicaTails {
    /** How long an {@link Offer} is valid. The destination keeps its copy for longer. */
    static final long OFFER_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** A tail records for at least this long, because the cluster needs a few seconds to count a node as missing. */
    private static final long RECORDED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final PartitionHost host;
    private final List<OfPartition> partitions;

    /** The destination of a planned migration has a copy of the partition in this state. */
    record Offer(UUID destination, ReplicaVersion copy, long madeNanos) {}

    /** The partition thread changes the fields. */
    private static final class OfPartition {
        private final ReplicaTail tail;
        private volatile long recordedSinceNanos = System.nanoTime() - RECORDED_NANOS;
        private int assignment = -1;
        private boolean isUsed;
        private @Nullable Offer offer;

        OfPartition(Path directory) {
            tail = new ReplicaTail(directory);
        }
    }

    ReplicaTails(PartitionHost host, int count) {
        this.host = host;
        Path directory = Objects.requireNonNullElseGet(
                host.storage().journal().directory(), () -> Path.of(System.getProperty("java.io.tmpdir")));
        this.partitions =
                Stream.generate(() -> new OfPartition(directory)).limit(count).toList();
    }

    ReplicaTail of(int partition) {
        return partitions.get(partition).tail;
    }

    /** Adds a batch that the replica has, in the form in which it is logged. Runs on the partition thread. */
    void add(int partition, BucketHolder holder, EncodedBatch logged, ReplicationStep step) {
        OfPartition state = partitions.get(partition);
        PartitionLocator locator = host.locator();
        holder.setPartition(partition);
        if (locator == null || !holder.isLarge()) {
            if (state.isUsed) {
                state.tail.clear();
            }
            state.isUsed = false;
            return;
        }
        state.isUsed = true;
        int assignment = locator.member().assignmentVersion(partition);
        if (assignment != state.assignment) {
            state.assignment = assignment;
            if (host.storage().journal().isEnabled()) { // otherwise a node returns without a copy to continue
                record(partition);
            }
        }
        if (logged.isLarge()) {
            state.tail.addLarge(step, () -> logged.spliced(null), holder.bytes());
        } else {
            state.tail.add(step, logged.encoded(), logged.length(), holder.bytes());
        }
    }

    /** Records the tail for a migration that is being prepared. Runs on the partition thread. */
    void expectMigration(int partition) {
        partitions.get(partition).offer = null;
        record(partition);
    }

    private void record(int partition) {
        OfPartition state = partitions.get(partition);
        state.recordedSinceNanos = System.nanoTime();
        if (!host.storage().isFull()) {
            state.tail.record();
        }
    }

    /** Records what the destination of a migration has. Runs on the partition thread. */
    void offer(int partition, UUID destination, ReplicaVersion copy) {
        partitions.get(partition).offer = new Offer(destination, copy, System.nanoTime());
    }

    /** Returns the valid offer, or null. An offer is used once, so that a failed migration is retried in full. */
    @Nullable
    Offer takeOffer(int partition) {
        OfPartition state = partitions.get(partition);
        Offer taken = state.offer;
        state.offer = null;
        return taken != null && System.nanoTime() - taken.madeNanos < OFFER_NANOS ? taken : null;
    }

    /** Deletes the files that no node needs, and all of them if the disk is full. Call it periodically. */
    void expire() {
        boolean isNodeMissing = host.storage().journal().isEnabled()
                && host.chunkExchange().layout().isDegraded();
        for (OfPartition each : partitions) {
            if (host.storage().isFull()
                    || (!isNodeMissing && System.nanoTime() - each.recordedSinceNanos > RECORDED_NANOS)) {
                each.tail.stopRecording();
            }
        }
    }

    long fileBytes() {
        return partitions.stream().mapToLong(each -> each.tail.fileBytes()).sum();
    }

    void close() {
        partitions.forEach(each -> each.tail.clear());
    }
}
