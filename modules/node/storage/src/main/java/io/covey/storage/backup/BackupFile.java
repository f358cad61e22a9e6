package io.covey.storage.backup;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.Chunk;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.LogFormat;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageException;
import io.covey.storage.chunk.ChunkCodec;
import io.covey.storage.chunk.ChunkSupplier;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.disk.PendingFile;
import io.covey.storage.format.NodeIdentity;
import io.covey.storage.recovery.OfflineDirectory;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A backup of all sessions and retained messages in one file. It has the newest intact replica of each bucket from the
 * data directories of stopped nodes.
 *
 * <p>The file starts with {@code COVEYBAK}, the format version, the number of partitions and the number of buckets.
 * Each bucket follows with its partition, length, CRC32C and bytes. All numbers are four bytes long. A bucket with
 * messages on disk is followed by their chunks, in {@linkplain ChunkCodec lists} of which the last is empty.
 */
public final class BackupFile {
    static final long MAGIC = 0x434F_5645_5942_414BL; // "COVEYBAK"

    private BackupFile() {}

    /**
     * Writes a backup of stopped nodes to a new file. No file is left after a failure.
     *
     * @throws StorageException if a partition is damaged in all directories, the directories are from different
     *     clusters, or the file exists
     */
    public static BackupContents write(List<Path> directories, Path file) {
        if (Files.exists(file)) {
            throw new StorageException("cannot write " + file + ": the file already exists");
        }
        List<OfflineDirectory> opened = new ArrayList<>();
        try {
            List<RecoveredReplica> newest = newest(directories, opened);
            return write(
                    newest,
                    opened.stream().<ChunkSupplier>map(OfflineDirectory::chunks).toList(),
                    file);
        } finally {
            opened.forEach(OfflineDirectory::close);
        }
    }

    private static BackupContents write(List<RecoveredReplica> newest, List<ChunkSupplier> chunks, Path file) {
        try (PendingFile pending = new PendingFile(file)) {
            int present =
                    (int) newest.stream().filter(copy -> copy.bucket() != null).count();
            writeHead(LogFormat.VERSION, newest.size(), present, pending.out());
            BackupContents contents = BackupContents.empty(newest.size());
            for (RecoveredReplica copy : newest) {
                Bucket bucket = copy.bucket();
                if (bucket != null) {
                    contents = contents.plus(bucket);
                    BackupSection section = new BackupSection(copy.partition(), bucket);
                    for (byte[] piece = section.next(chunks); piece != null; piece = section.next(chunks)) {
                        pending.out().write(piece);
                    }
                }
            }
            pending.commit();
            return contents;
        } catch (IOException failure) {
            throw new StorageException("cannot write " + file + ": " + NioDisk.reason(failure), failure);
        }
    }

    /**
     * Verifies the backup of a running cluster while it arrives, and then replaces the file atomically. After a
     * failure, the file is unchanged.
     *
     * @param source the backup; an {@link IOException} from it is reported as a failure to write the file
     * @param name what error messages call the source
     * @throws StorageException if the source is not a valid backup with all partitions, or the file cannot be written
     */
    public static BackupContents save(InputStream source, String name, Path file) {
        try (PendingFile pending = new PendingFile(file)) {
            BackupContents contents = new BackupReader(source, name).readTo(new BackupReader.Sink() {
                @Override
                public void head(int format, int partitions, int buckets) throws IOException {
                    if (buckets < partitions) {
                        throw new StorageException(name + " has only " + buckets + " of " + partitions + " partitions");
                    }
                    writeHead(format, partitions, buckets, pending.out());
                }

                @Override
                public void bucket(int partition, Bucket bucket, byte[] bytes) throws IOException {
                    write(partition, bytes, bytes.length, pending.out());
                }

                @Override
                public void chunks(int partition, List<Chunk> chunks) throws IOException {
                    pending.out().write(ChunkCodec.encode(chunks));
                }
            });
            pending.commit();
            return contents;
        } catch (IOException failure) {
            throw new StorageException("cannot write " + file + ": " + NioDisk.reason(failure), failure);
        }
    }

    private static void writeHead(int format, int partitions, int buckets, DataOutputStream out) throws IOException {
        out.writeLong(MAGIC);
        out.writeInt(format);
        out.writeInt(partitions);
        out.writeInt(buckets);
    }

    /**
     * Returns the header of a backup that has every partition. It must be followed by one {@link BackupSection} per partition.
     */
    public static byte[] head(int partitions) {
        return bytes(out -> writeHead(LogFormat.VERSION, partitions, partitions, out));
    }

    /** Serializes one bucket as the start of its {@link BackupSection}. */
    public static byte[] part(int partition, Bucket bucket) {
        SplicedBytes snapshot = bucket.snapshot();
        ByteWriter part = new ByteWriter(3 * Integer.BYTES + snapshot.length());
        part.i32(partition).i32(snapshot.length()).i32(LogFormat.crc(snapshot));
        snapshot.writeTo(part::raw);
        return part.array();
    }

    private interface StreamWriter {
        void to(DataOutputStream out) throws IOException;
    }

    private static byte[] bytes(StreamWriter written) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            written.to(new DataOutputStream(bytes));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible); // an in-memory stream never fails
        }
        return bytes.toByteArray();
    }

    private static void write(int partition, byte[] bucket, int length, DataOutputStream out) throws IOException {
        out.writeInt(partition);
        out.writeInt(length);
        out.writeInt(LogFormat.crc(bucket, 0, length));
        out.write(bucket, 0, length);
    }

    /** @param opened receives the directories, which the caller must close */
    private static List<RecoveredReplica> newest(List<Path> directories, List<OfflineDirectory> opened) {
        List<RecoveredReplica> newest = new ArrayList<>();
        String formation = "";
        for (Path directory : directories.stream().distinct().toList()) {
            OfflineDirectory source = OfflineDirectory.open(directory);
            opened.add(source);
            NodeIdentity identity = source.identity();
            if (!formation.isEmpty() && !identity.formation().isEmpty() && !formation.equals(identity.formation())) {
                throw new StorageException(directory + " belongs to a different cluster formation than the preceding"
                        + " directories; back up each formation to a separate file");
            }
            formation = formation.isEmpty() ? identity.formation() : formation;
            List<RecoveredReplica> copies = IntStream.range(0, identity.partitions())
                    .mapToObj(source.recover()::copy)
                    .toList();
            if (!newest.isEmpty() && newest.size() != copies.size()) {
                throw new StorageException(directory + " was created with " + copies.size()
                        + " partitions, but the preceding directory with " + newest.size());
            }
            for (RecoveredReplica copy : copies) {
                if (newest.size() < copies.size() && newest.size() == copy.partition()) {
                    newest.add(copy);
                } else if (isBetter(copy, newest.get(copy.partition()))) {
                    newest.set(copy.partition(), copy);
                }
            }
        }
        for (RecoveredReplica copy : newest) {
            if (copy.damage() != null) {
                throw new StorageException("partition " + copy.partition() + " is damaged: " + copy.damage()
                        + "; also pass the directory of a node that has an intact replica");
            }
        }
        return newest;
    }

    private static boolean isBetter(RecoveredReplica copy, RecoveredReplica than) {
        Bucket mine = copy.bucket();
        Bucket other = than.bucket();
        if (!copy.isIntact() || mine == null) {
            return false;
        }
        return other == null
                || !than.isIntact() && mine.version().compareTo(other.version()) >= 0
                || mine.version().compareTo(other.version()) > 0;
    }
}
