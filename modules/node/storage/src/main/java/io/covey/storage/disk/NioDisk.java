package io.covey.storage.disk;

import io.covey.storage.DirectInput;
import io.covey.storage.DirectorySync;
import io.covey.storage.FileNames;
import io.covey.storage.PrivateFiles;
import io.covey.storage.StorageException;
import io.covey.storage.rocksdb.ChunkDatabases;
import io.covey.storage.rocksdb.RocksDatabases;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link Disk} backed by a file system directory that this process has locked. */
public final class NioDisk implements Disk {
    public static final String LOCK = "covey.lock";

    /** The maximum size of one read or write, because the JDK copies it through a native buffer of the same size. */
    private static final int PIECE_BYTES = 1 << 20;

    /** The file with the random id that Linux generates on each boot. */
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.NioDisk");

    private final Path directory;
    private final FileChannel lockChannel;
    private final DiskActivity activity = new DiskActivity();

    /** Looked up once, since each look-up reads the list of all mounts. */
    private final FileStore store;

    /** Reused, since only a garbage collection frees a direct buffer. */
    private @Nullable ByteBuffer directBuffer;

    private NioDisk(Path directory, FileChannel lockChannel) throws IOException {
        this.directory = directory;
        this.lockChannel = lockChannel;
        this.store = Files.getFileStore(directory);
    }

    /**
     * Creates the directory if it is missing, and locks it.
     *
     * @throws StorageException if the directory cannot be written, or a running node uses it
     */
    public static NioDisk open(Path directory) {
        FileChannel channel;
        try {
            Files.createDirectories(directory, PrivateFiles.directory());
            channel = FileChannel.open(
                    directory.resolve(LOCK),
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                    PrivateFiles.file());
        } catch (IOException failure) {
            throw new StorageException(
                    "storage.directory: cannot write to " + directory + ": " + reason(failure), failure);
        }
        return lock(directory, channel, false);
    }

    /**
     * Takes a shared lock, which works on a read-only mount and keeps a node from starting.
     *
     * @throws StorageException if the directory cannot be read, or a running node uses it
     */
    public static NioDisk openForReading(Path directory) {
        // A copy of a directory may lack the lock file. No node is running there.
        Path file = directory.resolve(Files.exists(directory.resolve(LOCK)) ? LOCK : FileNames.IDENTITY);
        try {
            return lock(directory, FileChannel.open(file, StandardOpenOption.READ), true);
        } catch (IOException failure) {
            throw new StorageException("cannot read " + directory + ": " + reason(failure), failure);
        }
    }

    private static NioDisk lock(Path directory, FileChannel channel, boolean shared) {
        try {
            FileLock lock = channel.tryLock(0, Long.MAX_VALUE, shared);
            if (lock != null) {
                return new NioDisk(directory, channel);
            }
            channel.close();
        } catch (OverlappingFileLockException ownProcess) {
            closeQuietly(channel, ownProcess);
        } catch (IOException failure) {
            throw new StorageException("storage.directory: cannot lock " + directory + ": " + reason(failure), failure);
        }
        throw new StorageException("storage.directory: " + directory + " is in use by a running node");
    }

    /** Returns the file system's description of a failure, without Java class names. */
    public static String reason(IOException failure) {
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof FileSystemException named && named.getReason() != null) {
            return named.getReason();
        }
        return failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
    }

    private static void closeQuietly(FileChannel channel, RuntimeException because) {
        try {
            channel.close();
        } catch (IOException failure) {
            because.addSuppressed(failure);
        }
    }

    @Override
    public Output create(String name) throws IOException {
        PrivateFiles.makeFile(directory.resolve(name));
        return openAt(name, 0);
    }

    @Override
    public Output append(String name) throws IOException {
        return openAt(name, size(name));
    }

    private Output openAt(String name, long position) throws IOException {
        // Not a FileChannel, since an interrupt of the writing thread would close that.
        RandomAccessFile file = new RandomAccessFile(directory.resolve(name).toFile(), "rw");
        AsynchronousFileChannel syncing;
        try {
            file.setLength(position);
            file.seek(position);
            syncing = openForSync(name);
        } catch (IOException failure) {
            file.close();
            throw failure;
        }
        return new Output() {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                DiskActivity.Pending write = activity.begin(DiskActivity.Kind.WRITE, length);
                try {
                    for (int done = 0; done < length; done += PIECE_BYTES) {
                        file.write(bytes, offset + done, Math.min(PIECE_BYTES, length - done));
                    }
                } finally {
                    write.end();
                }
            }

            @Override
            public void writeAhead(long fileOffset, byte[] bytes, int length) throws IOException {
                long next = file.getFilePointer();
                try {
                    file.seek(fileOffset);
                    write(bytes, 0, length);
                } finally {
                    file.seek(next);
                }
            }

            @Override
            public void truncate(long size) throws IOException {
                file.setLength(size);
                file.seek(size);
            }

            @Override
            public void force() throws IOException {
                syncing.force(false);
            }

            @Override
            public void close() throws IOException {
                try (syncing) {
                    file.close();
                }
            }
        };
    }

    @Override
    public void force(String name) throws IOException {
        try (AsynchronousFileChannel channel = openForSync(name)) {
            channel.force(false);
        } catch (NoSuchFileException replaced) {
            LOG.debug("a file was deleted before its sync; name={}", name);
        }
    }

    /** Opens the only kind of channel that offers fdatasync and survives an interrupt. Its force is synchronous. */
    private AsynchronousFileChannel openForSync(String name) throws IOException {
        return AsynchronousFileChannel.open(directory.resolve(name), StandardOpenOption.WRITE);
    }

    @Override
    public byte[] read(String name) throws IOException {
        try (InputStream in = Files.newInputStream(directory.resolve(name))) {
            byte[] bytes = new byte[Math.toIntExact(size(name))];
            for (int done = 0; done < bytes.length; done += PIECE_BYTES) {
                int wanted = Math.min(PIECE_BYTES, bytes.length - done);
                if (in.readNBytes(bytes, done, wanted) < wanted) {
                    throw new EOFException(name + " was truncated while it was read");
                }
            }
            return bytes;
        }
    }

    @Override
    public InputStream readUncached(String name) throws IOException {
        Path file = directory.resolve(name);
        return DirectInput.isSupported(file)
                ? new DirectInput(file, directBuffer())
                : new BufferedInputStream(Files.newInputStream(file));
    }

    private synchronized ByteBuffer directBuffer() {
        if (directBuffer == null) {
            directBuffer = DirectInput.allocateBuffer();
        }
        return directBuffer;
    }

    @Override
    public long size(String name) throws IOException {
        return Files.size(directory.resolve(name));
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !name.equals(LOCK))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void truncate(String name, long size) throws IOException {
        try (FileChannel channel = FileChannel.open(directory.resolve(name), StandardOpenOption.WRITE)) {
            channel.truncate(size);
            channel.force(true);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public void forceDirectory() throws IOException {
        DirectorySync.force(directory);
    }

    @Override
    public String bootId() {
        try {
            return Files.readString(BOOT_ID).strip();
        } catch (IOException notLinux) {
            return "";
        }
    }

    @Override
    public long usableBytes() throws IOException {
        return store.getUsableSpace();
    }

    @Override
    public ChunkDatabases chunkDatabases() {
        return new RocksDatabases(directory);
    }

    @Override
    public Path path() {
        return directory;
    }

    @Override
    public DiskActivity activity() {
        return activity;
    }

    /** Unlocks the directory. */
    @Override
    public void close() throws IOException {
        lockChannel.close();
    }

    public Path directory() {
        return directory;
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
