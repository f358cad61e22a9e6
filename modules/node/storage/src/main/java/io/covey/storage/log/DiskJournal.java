package io.covey.storage.log;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.batch.SyncNeed;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.model.BucketVersion;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.Durability;
import io.covey.storage.LogFormat;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.ScrubStatus;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.StorageStatistics;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.DiskReserve;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.disk.PageCacheState;
import io.covey.storage.format.EncodedSnapshot;
import io.covey.storage.format.FileManifest;
import io.covey.storage.format.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link BucketJournal} of a node with persistence. It tracks the last stored version of each partition. A batch
 * that follows that version is appended to the log. If a bucket reached its version another way, such as a transfer
 * from another node, a full snapshot is written instead.
 */
public final class DiskJournal implements BucketJournal, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.DiskJournal");

    private final Disk disk;
    private final ChunkStore chunks;
    private final StorageSettings settings;
    private final StorageEvents events;
    private final SegmentLog log;
    private final DiskReserve reserve;
    private final LogSyncer synchronizer;
    private final Compactor compactor;
    private final Scrubber scrubber;
    private final SyncFailureRecovery syncRecovery;
    private final PartitionFiles[] filesOf;
    private final Runnable release;
    private final LogWrite flushLog;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** A request from the {@link Compactor} to a partition's thread to serialize its bucket for a snapshot. */
    static final class SnapshotRequest {
        final int partition;
        private final AtomicBoolean claimed = new AtomicBoolean();
        private volatile @Nullable Snapshot snapshot;

        SnapshotRequest(int partition) {
            this.partition = partition;
        }

        @Nullable
        Snapshot snapshot() {
            return snapshot;
        }

        void fulfil(Snapshot written) {
            snapshot = written;
        }

        /** Claims the request, to fulfil or cancel it. Returns true for the first caller only. */
        boolean claim() {
            return claimed.compareAndSet(false, true);
        }
    }

    /** A serialized bucket, with the log position from which recovery replays the partition's records onto it. */
    record Snapshot(long position, BucketVersion version, SplicedBytes bytes) {}

    public DiskJournal(
            Disk disk,
            ChunkStore chunks,
            StorageSettings settings,
            StorageEvents events,
            SegmentLog log,
            DiskReserve reserve,
            Runnable release) {
        this.disk = disk;
        this.chunks = chunks;
        this.settings = settings;
        this.events = events;
        this.log = log;
        this.flushLog = log::flush;
        this.reserve = reserve;
        this.release = release;
        this.filesOf = new PartitionFiles[chunks.partitionCount()];
        for (int i = 0; i < filesOf.length; i++) {
            filesOf[i] = new PartitionFiles();
        }
        this.compactor = new Compactor(disk, log, chunks, reserve, settings, events, filesOf);
        this.scrubber = new Scrubber(disk, log, filesOf, chunks, compactor, settings.scrubIntervalMillis());
        this.syncRecovery = new SyncFailureRecovery(disk, log, settings, events, filesOf);
        this.synchronizer =
                new LogSyncer(log, disk, settings.syncIntervalMillis(), events, syncRecovery, compactor::compactSoon);
    }

    public void start(FileManifest manifest) {
        compactor.manifest().continueFrom(manifest);
        synchronizer.start();
        compactor.start();
        scrubber.start();
    }

    public PartitionFiles files(int partition) {
        return filesOf[partition];
    }

    /**
     * Records that the node uses the bucket recovered from this partition's files, so that later batches can be
     * appended to them. Call it before the first batch, or on the partition's thread.
     */
    public void adopt(RecoveredReplica recovered) {
        PartitionFiles files = filesOf[recovered.partition()];
        ReplicaVersion version = recovered.version();
        if (version != null && !files.needsSnapshot()) {
            files.advanceTo(version.version(), version.owner());
            files.replayCost().add(recovered.replayNanos());
            files.setUnmarkedChunks(true);
        }
    }

    @Override
    public boolean resume(int partition, ReplicaVersion recovered) {
        PartitionFiles files = filesOf[partition];
        if (files.isLeftOver() && !files.needsSnapshot()) {
            files.advanceTo(recovered.version(), recovered.owner());
            files.setUnmarkedChunks(true);
        }
        return endsAt(partition, recovered);
    }

    @Override
    public void addReplayCost(int partition, long nanos) {
        filesOf[partition].replayCost().add(nanos);
    }

    /**
     * Writes the snapshots that shorten the next start, the most valuable first. Call it before a graceful stop, while
     * the partitions' threads still run. Blocks for up to {@code millisMax}.
     *
     * @return whether all of them were written in time
     * @throws InterruptedException when interrupted
     */
    public boolean checkpoint(long millisMax) throws InterruptedException {
        return compactor.checkpoint(millisMax);
    }

    @Override
    public @Nullable Path directory() {
        return disk instanceof NioDisk files ? files.directory() : null;
    }

    @Override
    public boolean isEnabled() {
        return true;
    }

    @Override
    public boolean isWritable(int partition, Bucket bucket) {
        if (syncRecovery.isActive()) {
            if (syncRecovery.awaits(partition) && writeSnapshot(partition, bucket)) {
                syncRecovery.markWritten(partition);
            }
            return false;
        }
        if (!log.isBroken() || flush()) {
            return true;
        }
        // A full disk blocks the partition's batches, but compaction needs a snapshot of its bucket to free space.
        compactor.offer(partition, bucket, this::snapshot);
        return false;
    }

    @Override
    public boolean appendBatch(int partition, Bucket bucket, ReplicationStep step, byte[] batch, int length) {
        track(partition, bucket, step);
        PartitionFiles files = filesOf[partition];
        if (!files.endAt(bucket.version(), bucket.owner())) {
            if (continues(files, bucket, step)) {
                append(partition, step, batch, length);
                files.advanceTo(step.after(), step.owner());
            } else if (!writeSnapshot(partition, bucket)) {
                return false;
            }
        }
        compactor.offer(partition, bucket, this::snapshot);
        return true;
    }

    @Override
    public boolean appendLargeBatch(int partition, Bucket bucket, ReplicationStep step, SplicedBytes batch) {
        track(partition, bucket, step);
        PartitionFiles files = filesOf[partition];
        boolean written;
        if (files.endAt(bucket.version(), bucket.owner())) {
            written = true;
        } else if (continues(files, bucket, step)) {
            files.advanceTo(step.after(), step.owner()); // the log keeps the record even if the write fails
            int kind = kindOf(partition, step);
            written = flush(() -> log.appendAndFlush(kind, partition, head(partition, step, kind), batch));
        } else {
            written = writeSnapshot(partition, bucket);
        }
        if (written) {
            compactor.offer(partition, bucket, this::snapshot);
        }
        return written;
    }

    /** Records the bucket's size after a batch, and takes over the chunks that it has spilled. */
    private void track(int partition, Bucket bucket, ReplicationStep step) {
        PartitionFiles files = filesOf[partition];
        files.recordSize(bucket);
        if (files.hasUnmarkedChunks()) {
            markChunksIfSynced(partition, bucket, step);
        }
        List<Chunk> spilled = bucket.takeChunks();
        if (!spilled.isEmpty()) {
            chunks.of(partition).add(spilled);
        }
        if (!spilled.isEmpty() || step.spill() != null) {
            files.setUnmarkedChunks(true);
        }
    }

    /** Lets a recovery skip the earlier batches. The bucket has applied all of them, so the store has their chunks. */
    private void markChunksIfSynced(int partition, Bucket bucket, ReplicationStep step) {
        PartitionFiles files = filesOf[partition];
        if (continues(files, bucket, step) && chunks.of(partition).isSpillWritten()) {
            log.append(LogFormat.CHUNKS_SYNCED, partition, files.head().clear().varInt(partition), new byte[0], 0);
            files.setUnmarkedChunks(false);
        }
    }

    private static boolean continues(PartitionFiles files, Bucket bucket, ReplicationStep step) {
        return files.endAt(step.before(), step.ownerBefore())
                && step.after().equals(bucket.version())
                && step.owner() == bucket.owner();
    }

    private void append(int partition, ReplicationStep step, byte[] batch, int length) {
        int kind = kindOf(partition, step);
        log.append(kind, partition, head(partition, step, kind), batch, length);
    }

    private int kindOf(int partition, ReplicationStep step) {
        return filesOf[partition].repeatsLimits(step.limits(), log.activeBase())
                ? LogFormat.BATCH_WITH_SAME_LIMITS
                : LogFormat.BATCH;
    }

    private ByteWriter head(int partition, ReplicationStep step, int kind) {
        ByteWriter head = filesOf[partition].head().clear().varInt(partition);
        step.write(head, kind == LogFormat.BATCH);
        return head;
    }

    @Override
    public boolean writeSnapshot(int partition, Bucket bucket) {
        if (!beginSnapshot(partition)) {
            return false;
        }
        Snapshot snapshot = snapshot(bucket);
        SnapshotFile file = new SnapshotFile(partition, snapshot.position(), false);
        return finishSnapshot(
                file,
                file.bytes(snapshot.bytes().length()),
                () -> file.write(disk, snapshot.version(), snapshot.bytes()),
                bucket.replicaVersion(),
                bucket.distinctBytes());
    }

    @Override
    public boolean writeEncoded(int partition, EncodedSnapshot snapshot) {
        if (!isHealthy() || !beginSnapshot(partition)) {
            return false;
        }
        SnapshotFile file = new SnapshotFile(partition, log.end(), false);
        return finishSnapshot(
                file,
                file.bytes(snapshot.length()),
                () -> file.write(disk, snapshot),
                snapshot.version(),
                snapshot.bucketBytes());
    }

    @Override
    public boolean endsAt(int partition, ReplicaVersion version) {
        return isHealthy() && filesOf[partition].endAt(version.version(), version.owner());
    }

    @Override
    public boolean appendUnapplied(int partition, ReplicationStep step, byte[] batch, int length) {
        if (!endsAt(partition, ReplicaVersion.before(step))) {
            return false;
        }
        append(partition, step, batch, length);
        filesOf[partition].advanceTo(step.after(), step.owner());
        filesOf[partition].setUnmarkedChunks(true);
        return true;
    }

    /** Returns whether nothing has failed that only a snapshot of the decoded bucket can repair. */
    private boolean isHealthy() {
        return !syncRecovery.isActive() && !log.isBroken();
    }

    private boolean beginSnapshot(int partition) {
        if (!chunks.of(partition).isSpillWritten()) {
            return false; // recovery would skip the earlier records, from which it rebuilds unwritten chunks
        }
        PartitionFiles files = filesOf[partition];
        files.trust(); // clear the flag before writing, since another fsync may fail meanwhile
        if (files.isTaken(log.end())) {
            // A file is named by its position, so the earlier snapshot could replace this one. The marker has no
            // effect.
            var unused = log.appendSynced(0);
        }
        return true;
    }

    private boolean finishSnapshot(
            SnapshotFile file, long bytes, DiskReserve.RetryableWrite write, ReplicaVersion version, long bucketBytes) {
        PartitionFiles files = filesOf[file.partition()];
        try {
            if (files.snapshotBytes() > 0) { // it replaces a snapshot and records, as in a compaction
                reserve.writeWithFullReserve(bytes, write);
            } else {
                reserve.writeLog(bytes, write);
            }
            files.recordSize(bucketBytes);
            files.markTaken(file.position());
            files.advanceTo(version.version(), version.owner());
            synchronizer.addFile(file.name(), () -> compactor.snapshotSynced(file, bytes));
            return true;
        } catch (IOException failure) {
            files.abandon();
            events.failed("snapshot");
            compactor.writeFailed(failure);
            return false;
        }
    }

    private Snapshot snapshot(Bucket bucket) {
        // Read the position before the bucket. Records that other partitions append after it are harmless.
        long position = log.end();
        return new Snapshot(position, bucket.version(), bucket.snapshot());
    }

    @Override
    public void forget(int partition) {
        PartitionFiles files = filesOf[partition];
        log.append(LogFormat.DROPPED, partition, files.head().clear().varInt(partition), new byte[0], 0);
        files.drop();
        files.recordSnapshot(log.end(), 0);
        compactor.forget(partition, log.end());
        syncRecovery.markWritten(partition);
        flush();
    }

    /**
     * Releases the files of a partition that an earlier process has dropped. No snapshot will ever cover its records,
     * so they would keep their segment and all later ones.
     */
    public void resumeForget(int partition) {
        long end = log.complete().stream()
                .mapToLong(segment -> segment.last(partition) + 1)
                .max()
                .orElse(0);
        if (end > 0) {
            filesOf[partition].recordSnapshot(end, 0);
            compactor.forget(partition, end);
        }
    }

    @Override
    public boolean ensureWritten(int partition, Bucket bucket) {
        return filesOf[partition].endAt(bucket.version(), bucket.owner()) || writeSnapshot(partition, bucket);
    }

    /** Returns whether a snapshot or log records of this partition may exist. Thread-safe. */
    public boolean mayHold(int partition) {
        return filesOf[partition].mayExist();
    }

    @Override
    public boolean flush() {
        return flush(flushLog);
    }

    /** Writes to the log and returns the number of bytes. */
    private interface LogWrite {
        int run() throws IOException;
    }

    private boolean flush(LogWrite write) {
        try {
            long before = System.nanoTime();
            int bytes = write.run();
            if (bytes > 0) {
                events.written(bytes, System.nanoTime() - before);
                synchronizer.written();
                compactor.coverLog();
                if (log.takeRolled()) {
                    compactor.wake();
                }
            }
            return !syncRecovery.isActive();
        } catch (IOException failure) {
            events.failed("write");
            compactor.writeFailed(failure);
            return false;
        }
    }

    @Override
    public boolean mustSync(SyncNeed need) {
        return need == SyncNeed.QOS_2_STATE || (need == SyncNeed.DATA && settings.durability() == Durability.FSYNC);
    }

    @Override
    public void whenSynced(Consumer<Boolean> listener) {
        synchronizer.whenSynced(listener);
    }

    @Override
    public void onSnapshotNeeded(IntConsumer listener) {
        compactor.onSnapshotNeeded(listener);
    }

    @Override
    public void offerSnapshot(int partition, Bucket bucket) {
        if (filesOf[partition].endAt(bucket.version(), bucket.owner())) {
            compactor.offer(partition, bucket, this::snapshot);
        }
    }

    @Override
    public ChunkStore chunks() {
        return chunks;
    }

    /** Returns whether new messages must be rejected because the disk is nearly full. Thread-safe. */
    public boolean isFull() {
        return compactor.isFull();
    }

    /** Returns the position after the last record. */
    long logEnd() {
        return log.end();
    }

    public Disk disk() {
        return disk;
    }

    /** Stops the node, because a log that is never synced or compacted breaks its durability without any error. */
    static void threadDied(Thread thread, Throwable cause, StorageEvents events) {
        LOG.error("internal error in a storage thread; thread={}", thread.getName(), cause);
        events.unusable("internal error in the thread " + thread.getName() + ": " + cause);
    }

    /** Returns the directory's statistics for metrics. Thread-safe. */
    public StorageStatistics statistics() {
        return compactor.statistics();
    }

    /** Returns the results of the background scrub. Thread-safe. */
    public ScrubStatus scrubStatus() {
        return scrubber.status();
    }

    /** Syncs all files and stops the background threads. No batch may be applied afterwards. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return; // syncing the closed log would be recorded as a disk failure
        }
        scrubber.close();
        compactor.close();
        synchronizer.close();
        try {
            if (syncRecovery.isActive()) {
                log.abandon();
            } else {
                log.close();
                compactor.manifest().finish();
                PageCacheState.write(disk); // replaces any marker found at startup
            }
        } catch (IOException failure) {
            PageCacheState.markSyncFailed(disk);
            LOG.warn("cannot close the log cleanly; cause={}", failure.toString());
        } finally {
            release.run();
        }
    }
}
