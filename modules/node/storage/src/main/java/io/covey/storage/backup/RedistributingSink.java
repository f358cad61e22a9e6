package io.covey.storage.backup;

import io.covey.bucket.Bucket;
import io.covey.bucket.Redistribution;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.spill.ChunkRouter;
import io.covey.protocol.ByteReader;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.CorruptFileException;
import io.covey.storage.FileNames;
import io.covey.storage.LogFormat;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageException;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.disk.Disk;
import io.covey.storage.format.PayloadPool;
import io.covey.storage.format.SnapshotFile;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the buckets and chunks of a backup into a directory, for the same or another partition count. It leaves out
 * the identity, without which no node starts from an interrupted restore.
 *
 * <p>For another count, chunks go straight to their new partitions. Buckets are split into one temporary file per new
 * partition, so that only one is in memory at a time.
 */
final class RedistributingSink implements BackupReader.Sink, AutoCloseable {
    private final Disk disk;
    private final Path directory;
    private final int wanted;
    private final int formatLimit;
    private final Map<String, byte[]> overrides = new TreeMap<>();
    /** The partitions of the backup whose snapshots {@link #finish} must read again. */
    private final BitSet unfinished = new BitSet();

    private ChunkStore store = ChunkStore.none(0);
    private Redistribution redistribution = new Redistribution(1, 1);
    private @Nullable ChunkRouter router;
    private int countBefore;
    private boolean changesCount;
    private int[] fragmentCounts = {};
    private long largestBucketBytes;
    private boolean hasUpgraded;

    RedistributingSink(Disk disk, BackupRestore.Target target) {
        this.disk = disk;
        this.directory = target.directory();
        this.wanted = target.partitions();
        this.formatLimit = target.formatLimit();
    }

    @Override
    public void head(int format, int partitions, int buckets) throws IOException {
        int count = wanted == 0 ? partitions : wanted;
        countBefore = partitions;
        changesCount = count != partitions;
        fragmentCounts = new int[count];
        redistribution = new Redistribution(partitions, count);
        store = ChunkStore.open(disk.chunkDatabases(), count, false, StorageEvents.NONE);
    }

    @Override
    public void bucket(int partition, Bucket bucket, byte[] bytes) throws IOException {
        if (bucket.format() > formatLimit) {
            throw new StorageException("cluster.format-version: " + formatLimit
                    + " is not allowed, because the backup has format version " + bucket.format()
                    + "; expected auto or " + bucket.format() + " (with Helm, the value formatVersion)");
        }
        if (!redistribution.canRenumber(bucket)) {
            throw new StorageException("cannot restore to " + wanted
                    + " partitions, because the session epochs would overflow; expected a multiple of the backup's "
                    + countBefore + " partitions");
        }
        overrides.putAll(bucket.adminRecords().permanent("setting"));
        upgrade(bucket);
        router = redistribution.scan(partition, bucket);
        unfinished.set(partition, changesCount || Redistribution.changesOnResume(bucket));
        snapshot(partition).write(disk, bucket.version(), bytes, bytes.length);
        if (!changesCount) {
            largestBucketBytes =
                    Math.max(largestBucketBytes, bucket.statistics().bytes());
        }
    }

    /** Raises the format before the first start would, because an older one cannot mark the QoS 2 state as uncertain. */
    private void upgrade(Bucket bucket) {
        if (formatLimit >= FormatVersion.UNCERTAIN_QOS_2
                && bucket.statistics().sessions().all() > 0) {
            hasUpgraded |= bucket.upgradeTo(FormatVersion.UNCERTAIN_QOS_2);
        }
    }

    /** Returns the format version that the directory's identity must record. */
    int formatMin() {
        return hasUpgraded ? FormatVersion.UNCERTAIN_QOS_2 : FormatVersion.OLDEST;
    }

    private SnapshotFile snapshot(int partition) {
        return new SnapshotFile(partition, 0, !changesCount);
    }

    @Override
    public void chunks(int partition, List<Chunk> chunks) throws IOException {
        if (!changesCount) {
            checkWritten(store.addAndThrottle(partition, chunks));
            return;
        }
        for (Chunk chunk : chunks) {
            for (Map.Entry<Integer, Chunk> copy :
                    Objects.requireNonNull(router).route(chunk).entrySet()) {
                checkWritten(store.addAndThrottle(copy.getKey(), List.of(copy.getValue())));
            }
        }
    }

    private void checkWritten(boolean written) throws IOException {
        if (!written) {
            throw new IOException("cannot write queued messages: " + store.lastFailure());
        }
    }

    /** Completes the directory after the whole backup has been read. */
    RestoreResult finish(BackupContents backup) throws IOException {
        for (int partition = 0; partition < fragmentCounts.length; partition++) {
            checkWritten(store.awaitWritten(partition));
        }
        for (int partition : unfinished.stream().toArray()) {
            Bucket bucket = Bucket.restore(snapshot(partition).read(disk), BucketLimits.DEFAULT);
            upgrade(bucket);
            if (changesCount) {
                split(partition, bucket);
            } else {
                redistribution.resume(partition, bucket);
                snapshot(partition).write(disk, bucket.version(), bucket.snapshot());
            }
        }
        if (changesCount) {
            mergeAll(backup);
        }
        return new RestoreResult(
                backup, fragmentCounts.length, largestBucketBytes, redistribution.droppedMessages(), overrides);
    }

    private void split(int partition, Bucket bucket) throws IOException {
        try {
            redistribution.split(partition, bucket, this::appendFragment);
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
        disk.delete(snapshot(partition).name());
    }

    private static String fragmentFile(int partition) {
        return "fragments-" + partition + FileNames.UNFINISHED;
    }

    private void appendFragment(int partition, SplicedBytes fragment) {
        try {
            if (fragmentCounts[partition]++ == 0) {
                disk.create(fragmentFile(partition)).close(); // with private permissions
            }
            try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(
                    Files.newOutputStream(directory.resolve(fragmentFile(partition)), StandardOpenOption.APPEND)))) {
                out.writeInt(fragment.length());
                out.writeInt(LogFormat.crc(fragment));
                fragment.writeTo(out::write);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void mergeAll(BackupContents backup) throws IOException {
        BackupContents merged = BackupContents.empty(fragmentCounts.length);
        for (int partition = 0; partition < fragmentCounts.length; partition++) {
            Bucket bucket = merge(partition);
            if (!store.of(partition).lacking(bucket.spilled().referenced()).isEmpty()) {
                throw new IOException("internal error: new partition " + partition + " lacks queued messages");
            }
            new SnapshotFile(partition, 0, true).write(disk, bucket.version(), bucket.snapshot());
            largestBucketBytes =
                    Math.max(largestBucketBytes, bucket.statistics().bytes());
            merged = merged.plus(bucket);
        }
        if (merged.sessions() != backup.sessions()
                || merged.retained() != backup.retained()
                || merged.users() != backup.users()
                || merged.queued() + redistribution.droppedMessages() != backup.queued()) {
            throw new IOException("internal error: redistributed " + merged.summary() + " from " + backup.summary());
        }
    }

    private Bucket merge(int partition) throws IOException {
        if (fragmentCounts[partition] == 0) {
            return redistribution.merge(partition, List.of());
        }
        Bucket bucket;
        try (DataInputStream in = new DataInputStream(
                new BufferedInputStream(Files.newInputStream(directory.resolve(fragmentFile(partition)))))) {
            bucket = redistribution.merge(
                    partition,
                    () -> IntStream.range(0, fragmentCounts[partition])
                            .mapToObj(index -> readFragment(in))
                            .iterator());
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
        disk.delete(fragmentFile(partition));
        return bucket;
    }

    private static ByteReader readFragment(DataInputStream in) {
        try {
            int length = in.readInt();
            int crc = in.readInt();
            byte[] bytes = in.readNBytes(Math.max(0, length));
            if (bytes.length != length || crc != LogFormat.crc(bytes, 0, length)) {
                throw new CorruptFileException("a temporary file fails its checksum");
            }
            return PayloadPool.reader(bytes);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
