package io.covey.storage.recovery;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.storage.CorruptFileException;
import io.covey.storage.EncodedReplica;
import io.covey.storage.LastBatches;
import io.covey.storage.LogFormat;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageDamage;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageException;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.PageCacheState;
import io.covey.storage.format.FileManifest;
import io.covey.storage.format.PayloadPool;
import io.covey.storage.format.SnapshotFile;
import io.covey.storage.log.SegmentLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the buckets from their newest intact snapshots and the log, without modifying those. The startup
 * thread reads the files, and {@link RecoveryThreads} apply the records to the buckets. Chunks that the
 * records spill again are added to the {@link ChunkStore}, which may have lost them in a crash.
 *
 * <p>{@link DeferredDecoding} may leave a replica encoded, unless the log is the only copy of some of its chunks.
 *
 * <p>If records of a partition are missing, its bucket stops before the gap and is marked as damaged, since an
 * acknowledged message may be lost.
 */
public final class Recovery implements LogReader.Visitor {
    /**
     * A larger snapshot is only verified at first, and loaded when the replay reaches its position. Snapshots date from
     * different moments, so together they can hold far more payloads than the node ever did.
     */
    private static final int LOADED_EARLY_BYTES_MAX = 1 << 20;

    private final Disk disk;
    private final ChunkStore chunks;
    private final BucketLimits limits;
    private final DeferredDecoding deferred;
    private final LogReader log;
    private final PartitionState[] partitions;

    /** By partition: the position of a snapshot that is not loaded yet, else -1. Used by the reading thread only. */
    private final long[] loadedAt;

    private final List<StorageDamage> faults = Collections.synchronizedList(new ArrayList<>());
    private final List<String> files;
    private final ReadProgress progress;
    private final PageCacheState cache;
    private final Map<Integer, List<SnapshotFile>> snapshots = new HashMap<>();

    private final FileManifest manifest;

    /** The position before which records are lost because segments were deleted, or 0. */
    private long lostBefore;

    private boolean lossApplied;

    /** Null except during {@link #run}. */
    private @Nullable RecoveryThreads threads;

    /** The recovery state of one partition. */
    private static final class PartitionState {
        private @Nullable Bucket bucket;

        /** Takes the place of the bucket while its decoding is deferred. */
        private @Nullable EncodedReplica encoded;

        private LastBatches lastBatches = new LastBatches();
        private boolean upgraded;
        private long replayNanos;
        private @Nullable SnapshotFile snapshot;
        private long snapshotBytes;

        /** The limits of the last record. */
        private @Nullable BucketLimits loggedLimits;

        private @Nullable String damage;

        /**
         * The position of a damaged unsynced snapshot. Later records cannot be applied, since they build on that
         * snapshot.
         */
        private long lostAt = Long.MAX_VALUE;

        /** Why records may be missing. Reset to null if a later record proves that none are. */
        private @Nullable String suspectedDamage;

        @Nullable
        ReplicaVersion version() {
            if (encoded != null) {
                return encoded.version();
            }
            return bucket == null ? null : bucket.replicaVersion();
        }
    }

    Recovery(Disk disk, ChunkStore chunks, BucketLimits limits, DeferredDecoding deferred, StorageEvents events)
            throws IOException {
        this.deferred = deferred;
        int partitionCount = chunks.partitionCount();
        this.chunks = chunks;
        this.disk = disk;
        this.limits = limits;
        this.partitions = new PartitionState[partitionCount];
        this.loadedAt = new long[partitionCount];
        this.progress = new ReadProgress(events, disk);
        this.cache = PageCacheState.read(disk);
        this.log = new LogReader(disk, partitionCount, cache, progress);
        this.files = disk.list();
        this.manifest = FileManifest.read(disk);
        for (int i = 0; i < partitionCount; i++) {
            partitions[i] = new PartitionState();
        }
    }

    /**
     * Reads all files.
     *
     * @throws StorageException if a newer release wrote one of them
     */
    void run() throws IOException {
        findSnapshots();
        log.check();
        faults.addAll(log.faults());
        findMissingFiles();
        try (RecoveryThreads running = new RecoveryThreads()) {
            threads = running;
            for (Map.Entry<Integer, List<SnapshotFile>> found : snapshots.entrySet()) {
                long bytes = bytes(found.getValue());
                running.submit(found.getKey(), bytes, () -> {
                    restore(found.getValue());
                    progress.done(bytes);
                });
            }
            running.await();
            for (int i = 0; i < partitions.length; i++) {
                loadedAt[i] = partitions[i].version() == null ? snapshotPosition(i) : -1;
            }
            log.replay(this);
            applyLossIfDue(Long.MAX_VALUE);
            for (int i = 0; i < partitions.length; i++) {
                int number = i;
                loadIfDue(number, Long.MAX_VALUE);
                running.submit(number, 0, () -> finish(number));
            }
            running.await();
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        } catch (UnknownFormatException newer) {
            throw StorageException.newerRelease(disk.toString(), newer);
        } finally {
            threads = null;
        }
    }

    private void findMissingFiles() {
        lostBefore = manifest.lostBefore();
        // Only a restore creates snapshots without a log, at position 0.
        boolean logDeleted = log.start() < 0
                && snapshots.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(file -> file.synced() && file.position() > 0);
        if (logDeleted || log.fileEnd() < manifest.synced()) {
            // It is unknown where the log ended, so no snapshot is known to be current.
            lostBefore = Math.max(lostBefore, Math.max(manifest.synced(), lastSnapshotPosition()) + 1);
            faults.add(new StorageDamage(
                    "log-*.seg",
                    log.start() < 0 ? "all segments are missing" : "the log is missing after position " + log.fileEnd(),
                    false));
        } else if (log.start() > manifest.oldestSegment()) {
            lostBefore = Math.max(lostBefore, log.start());
            faults.add(new StorageDamage(
                    LogFormat.name(manifest.oldestSegment()),
                    "the log is missing before position " + log.start(),
                    false));
        }
        for (int partition : manifest.snapshots()) {
            if (partition < partitions.length && !snapshots.containsKey(partition)) {
                partitions[partition].damage = "its snapshot is missing";
            }
        }
    }

    private void applyLossIfDue(long position) {
        if (!lossApplied && position >= lostBefore) {
            lossApplied = true;
            suspectBefore(lostBefore, "its latest records may be in a missing part of the log");
        }
    }

    /** Returns the log position of the newest snapshot, or 0 if there is none. */
    private long lastSnapshotPosition() {
        return snapshots.values().stream()
                .flatMap(List::stream)
                .mapToLong(SnapshotFile::position)
                .max()
                .orElse(0);
    }

    /**
     * Returns the manifest with which the log continues in a new segment. It preserves what was found missing.
     *
     * @param unused a position beyond the existing segments
     */
    FileManifest nextManifest(long unused) {
        long base = Math.max(Math.max(unused, lostBefore), lastSnapshotPosition());
        List<Integer> expected = IntStream.range(0, partitions.length)
                .filter(partition -> copy(partition).isPresent())
                .boxed()
                .toList();
        long synced = log.segments().isEmpty() ? 0 : Math.min(log.synced(), log.end());
        return new FileManifest(log.segments().isEmpty() ? base : log.start(), base, synced, lostBefore, expected);
    }

    private void findSnapshots() throws IOException {
        for (String name : files) {
            SnapshotFile file = SnapshotFile.of(name);
            if (file != null && file.partition() < partitions.length) {
                snapshots
                        .computeIfAbsent(file.partition(), p -> new ArrayList<>())
                        .add(file);
            }
        }
        for (List<SnapshotFile> found : snapshots.values()) {
            progress.expect(bytes(found));
        }
    }

    private long bytes(List<SnapshotFile> ofPartition) throws IOException {
        long bytes = 0;
        for (SnapshotFile file : ofPartition) {
            bytes += disk.size(file.name());
        }
        return bytes;
    }

    /** Restores the bucket from its newest intact snapshot, which can be newer than the end of a truncated log. */
    private void restore(List<SnapshotFile> ofPartition) throws IOException {
        ofPartition.sort(Comparator.comparingLong(SnapshotFile::position).reversed());
        for (SnapshotFile file : ofPartition) {
            PartitionState partition = partitions[file.partition()];
            try {
                ByteReader bytes = file.read(disk);
                partition.snapshot = file;
                partition.snapshotBytes = bytes.remaining();
                if (deferred.tryReserveSnapshot(bytes.remaining())) {
                    partition.encoded = new EncodedReplica(bytes, decoder(limits));
                } else if (bytes.remaining() <= LOADED_EARLY_BYTES_MAX) {
                    partition.bucket = Bucket.restoreForReplay(bytes, limits);
                }
                return;
            } catch (CorruptFileException corrupt) {
                faults.add(new StorageDamage(file.name(), String.valueOf(corrupt.getMessage()), !file.synced()));
                if (file.synced()) {
                    partition.suspectedDamage = "its snapshot is corrupt";
                } else {
                    // The previous snapshot still exists. Messages are missing only if records after the damaged one
                    // were synced.
                    partition.lostAt = file.position();
                }
            }
        }
    }

    /** Loads the partition's snapshot if that was deferred and the replay has reached it. */
    private void loadIfDue(int number, long position) {
        if (loadedAt[number] < 0 || position < loadedAt[number]) {
            return;
        }
        loadedAt[number] = -1;
        PartitionState partition = partitions[number];
        SnapshotFile file = Objects.requireNonNull(partition.snapshot);
        running()
                .submit(
                        number,
                        partition.snapshotBytes,
                        () -> partition.bucket = Bucket.restoreForReplay(file.read(disk), limits));
    }

    @Override
    public void gap(long position) {
        suspectBefore(position, "its latest records may be in the corrupt part of the log");
    }

    private void suspectBefore(long position, String reason) {
        running().awaitUnchecked();
        for (PartitionState partition : partitions) {
            if (partition.snapshot != null && partition.snapshot.position() < position) {
                partition.suspectedDamage = reason;
            }
        }
    }

    @Override
    public void record(int kind, long position, SegmentLog.Segment segment, ByteReader body) {
        if (kind != LogFormat.BATCH
                && kind != LogFormat.BATCH_WITH_SAME_LIMITS
                && kind != LogFormat.DROPPED
                && kind != LogFormat.CHUNKS_SYNCED) {
            return;
        }
        int number = body.varInt();
        if (number >= partitions.length) {
            throw new StorageException("the log has records of partition " + number + ", but there are only "
                    + partitions.length + " partitions");
        }
        segment.recordPosition(number, position);
        applyLossIfDue(position);
        loadIfDue(number, position);
        running().submit(number, body.remaining(), () -> record(kind, position, number, body));
    }

    private RecoveryThreads running() {
        RecoveryThreads running = threads;
        if (running == null) {
            throw new IllegalStateException("recovery is not running");
        }
        return running;
    }

    /** Applies a record to its partition. Runs on the thread for that partition. */
    private void record(int kind, long position, int number, ByteReader body) {
        PartitionState partition = partitions[number];
        boolean sameLimits = kind == LogFormat.BATCH_WITH_SAME_LIMITS;
        if (kind == LogFormat.BATCH || sameLimits) {
            partition.lastBatches.add(sameLimits, body.duplicate(), partition.snapshotBytes);
        }
        if (partition.snapshot != null && position < partition.snapshot.position()) {
            return;
        }
        if (kind == LogFormat.DROPPED) {
            partitions[number] = new PartitionState();
        } else if (kind == LogFormat.CHUNKS_SYNCED) {
            if (partition.encoded != null && partition.damage == null && position < partition.lostAt) {
                partition.encoded.markChunksSynced();
            }
        } else if (position < partition.lostAt) {
            apply(number, partition, sameLimits, body);
        } else if (position < log.synced()) {
            partition.damage = "its snapshot is corrupt";
        }
    }

    private void apply(int number, PartitionState partition, boolean sameLimits, ByteReader body) {
        ReplicaVersion reached = partition.version();
        if (reached == null) {
            partition.damage = "it has records but no snapshot";
            return;
        }
        if (sameLimits && partition.loggedLimits == null) {
            if (partition.damage == null) {
                partition.damage = "records after " + reached.version() + " are missing";
            }
            return;
        }
        ReplicationStep step = ReplicationStep.read(body, sameLimits ? partition.loggedLimits : null);
        partition.loggedLimits = step.limits();
        if (reached.equals(ReplicaVersion.after(step))) {
            return;
        }
        AppliedBatch next = new AppliedBatch(BatchCodec.readBatch(body.with(PayloadPool.payloadReader())), step);
        boolean follows = reached.precedes(step) && (defer(partition, next) || replay(number, partition, next));
        if (partition.damage == null && follows) {
            partition.suspectedDamage = null;
        } else if (partition.damage == null) {
            partition.damage = "records between " + reached.version() + " and " + step.before() + " are missing";
        }
    }

    /** Adds a batch to an encoded replica, or returns false if it must be applied now. */
    private boolean defer(PartitionState partition, AppliedBatch next) {
        EncodedReplica encoded = partition.encoded;
        if (encoded == null || !deferred.tryReserve(next.sizeBytes())) {
            return false;
        }
        encoded.add(next);
        return true;
    }

    /** Applies a batch, after decoding the replica if necessary. Returns false if the bucket rejects it. */
    private boolean replay(int number, PartitionState partition, AppliedBatch next) {
        decode(number, partition);
        Bucket bucket = Objects.requireNonNull(partition.bucket);
        long startNanos = System.nanoTime();
        if (!bucket.replicate(next.batch(), next.step())) {
            return false;
        }
        partition.replayNanos += System.nanoTime() - startNanos;
        addReplayed(number, bucket.takeChunks());
        return true;
    }

    /**
     * Upgrades a replica of an older format. Also replays an encoded one whose last chunks the crash may have lost,
     * because other nodes may need them.
     */
    private void finish(int number) {
        PartitionState partition = partitions[number];
        EncodedReplica encoded = partition.encoded;
        if (encoded != null && (encoded.holdsChunks() || encoded.format() < FormatVersion.OLDEST)) {
            decode(number, partition);
        }
        partition.upgraded = partition.bucket != null && partition.bucket.upgrade();
    }

    private void decode(int number, PartitionState partition) {
        EncodedReplica encoded = partition.encoded;
        if (encoded != null) {
            Bucket bucket = encoded.decodeSnapshot();
            long startNanos = System.nanoTime();
            encoded.replay(bucket, spilled -> addReplayed(number, spilled));
            partition.replayNanos += System.nanoTime() - startNanos;
            partition.bucket = bucket;
            partition.encoded = null;
            deferred.release(encoded.bytes());
        }
    }

    private void addReplayed(int number, List<Chunk> spilled) {
        if (!spilled.isEmpty()) {
            chunks.addReplayed(number, spilled);
        }
    }

    public RecoveredReplica copy(int partition) {
        PartitionState recovered = partitions[partition];
        String damage = recovered.damage == null ? recovered.suspectedDamage : recovered.damage;
        return new RecoveredReplica(
                partition, recovered.bucket, recovered.encoded, damage, recovered.replayNanos, recovered.lastBatches);
    }

    List<StorageDamage> faults() {
        return faults;
    }

    LogReader log() {
        return log;
    }

    /** Returns the bytes of all snapshots in use. */
    long snapshotBytes() {
        long bytes = 0;
        for (PartitionState partition : partitions) {
            bytes += partition.snapshotBytes;
        }
        return bytes;
    }

    /** Returns the size of the snapshot from which this partition's bucket was restored, or 0. */
    long snapshotBytes(int partition) {
        return partitions[partition].snapshotBytes;
    }

    /** Returns the log position of the snapshot from which this partition's bucket was restored, or -1. */
    long snapshotPosition(int partition) {
        SnapshotFile snapshot = partitions[partition].snapshot;
        return snapshot == null ? -1 : snapshot.position();
    }

    /**
     * Returns whether a full snapshot must precede new records of this partition, because the bucket was upgraded, or the
     * log has records that build on a lost snapshot.
     */
    boolean needsSnapshot(int partition) {
        return partitions[partition].upgraded || partitions[partition].lostAt != Long.MAX_VALUE;
    }

    /** Returns how many buckets had an older format, and were upgraded in memory. */
    long upgraded() {
        return Arrays.stream(partitions).filter(partition -> partition.upgraded).count();
    }

    /** Returns whether an earlier fsync failed, in which case a successful fsync of the same files proves nothing. */
    boolean isDistrusted() {
        return cache == PageCacheState.DISTRUSTED;
    }

    /** Returns whether the files have everything that the previous process wrote, synced or not. */
    boolean hasCacheSurvived() {
        return cache == PageCacheState.SAME;
    }

    /** Syncs the snapshots in use that were not synced yet. */
    void syncSnapshots() throws IOException {
        for (PartitionState partition : partitions) {
            SnapshotFile snapshot = partition.snapshot;
            if (snapshot != null && !snapshot.synced()) {
                disk.force(snapshot.name());
                partition.snapshot = snapshot.nowSynced(disk);
            }
        }
    }

    /** Returns the names of all files found at startup. */
    List<String> files() {
        return files;
    }

    /** Drops the references to the recovered buckets, which a cluster replaces. The faults remain available. */
    void releaseBuckets() {
        for (PartitionState partition : partitions) {
            partition.bucket = null;
            partition.encoded = null;
            partition.lastBatches = new LastBatches();
        }
    }

    /** Static, so that an encoded replica does not keep this recovery in memory. */
    private static Function<ByteReader, Bucket> decoder(BucketLimits limits) {
        return snapshot -> Bucket.restoreForReplay(snapshot.with(PayloadPool.payloadReader()), limits);
    }
}
