package io.covey.storage.recovery;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.storage.DirectorySync;
import io.covey.storage.FileNames;
import io.covey.storage.LogFormat;
import io.covey.storage.PrivateFiles;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageEvents;
import io.covey.storage.chunk.ChunkCopy;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.chunk.PartitionChunks;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.format.NodeIdentity;
import io.covey.storage.format.SnapshotFile;
import io.covey.storage.rocksdb.RocksDatabases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Data that a node no longer uses, but that may be the last copy of acknowledged messages. Only the operator deletes it. */
final class Quarantine {

    private static final String DIRECTORY = "quarantine";
    private static final int WRITE_BYTES = 4 << 20;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.Quarantine");

    private Quarantine() {}

    static List<Path> list(Path data) {
        return Stream.concat(
                        children(data.resolve(DIRECTORY)),
                        children(data.resolve(RocksDatabases.DIRECTORY))
                                .filter(path -> path.toString().endsWith(FileNames.QUARANTINED)))
                .sorted()
                .toList();
    }

    private static Stream<Path> children(Path directory) {
        return Stream.ofNullable(directory.toFile().list())
                .flatMap(Arrays::stream)
                .map(directory::resolve);
    }

    /** Keeps the log, and the snapshots and queue files of these partitions, as hard links where possible. */
    static void preserve(Disk disk, List<Integer> partitions, long logEnd) throws IOException {
        String label = "salvage-" + logEnd;
        List<Path> files = disk.list().stream()
                .filter(name -> {
                    SnapshotFile snapshot = SnapshotFile.of(name);
                    return snapshot == null ? LogFormat.base(name) >= 0 : partitions.contains(snapshot.partition());
                })
                .map(disk.path()::resolve)
                .toList();
        link(files, disk.path().resolve(DIRECTORY).resolve(label));
        Path queues = disk.path().resolve(RocksDatabases.DIRECTORY);
        for (int partition : partitions) {
            link(
                    children(queues.resolve("p" + partition)).toList(),
                    queues.resolve("p" + partition + "." + label + FileNames.QUARANTINED));
        }
    }

    private static void link(List<Path> files, Path directory) throws IOException {
        if (files.isEmpty()) {
            return;
        }
        Files.createDirectories(directory, PrivateFiles.directory());
        for (Path file : files) {
            Path target = directory.resolve(file.toFile().getName());
            try {
                Files.createLink(target, file);
            } catch (IOException | UnsupportedOperationException noLink) {
                Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        DirectorySync.force(directory);
        DirectorySync.force(directory.resolve(".."));
    }

    /** Writes replicas as the directory of a standalone node, which is named after the time of their last batch. */
    static Path save(Path data, NodeIdentity owner, List<RecoveredReplica> replicas, ChunkStore source)
            throws IOException {
        RecoveredReplica first = replicas.get(0);
        Path target = data.resolve(DIRECTORY)
                .resolve("diverged-" + Objects.requireNonNull(first.bucket()).timeMillis() + "-" + first.partition()
                        + "-" + replicas.size());
        source.reportDivergence();
        if (Files.exists(target.resolve(NodeIdentity.FILE))) {
            return target;
        }
        try (NioDisk disk = NioDisk.open(target)) {
            try (ChunkStore store =
                    ChunkStore.open(disk.chunkDatabases(), owner.partitions(), false, StorageEvents.NONE)) {
                for (RecoveredReplica replica : replicas) {
                    Bucket bucket = Objects.requireNonNull(replica.bucket());
                    new SnapshotFile(replica.partition(), 0, true).write(disk, bucket.version(), bucket.snapshot());
                    copy(replica.partition(), bucket.spilled().referenced(), source, store);
                }
            }
            new NodeIdentity(owner.node(), "", owner.partitions())
                    .withClockAhead(owner.clockAhead(), owner.clockHistory())
                    .write(disk);
        }
        DirectorySync.force(data.resolve(DIRECTORY));
        DirectorySync.force(data);
        return target;
    }

    private static void copy(int partition, ChunkRanges wanted, ChunkStore source, ChunkStore target)
            throws IOException {
        PartitionChunks chunks = target.of(partition);
        ChunkCopy copy = new ChunkCopy(partition, chunks.lacking(wanted), List.of(source), chunks::has);
        for (List<Chunk> next = copy.next(WRITE_BYTES); !next.isEmpty(); next = copy.next(WRITE_BYTES)) {
            if (!target.addAndThrottle(partition, next) || !target.awaitWritten(partition)) {
                throw new IOException("cannot write queued messages: " + target.lastFailure());
            }
        }
        IOException failure = copy.failure();
        if (failure != null) {
            throw failure;
        }
        if (!copy.unavailable().isEmpty()) {
            LOG.error(
                    "some queued messages of a diverged replica are not on this disk; partition={} messages={}",
                    partition,
                    copy.unavailable().messages());
        }
    }
}
