package io.covey.storage.rocksdb;

import io.covey.storage.CorruptFileException;
import io.covey.storage.DirectorySync;
import io.covey.storage.FileNames;
import io.covey.storage.PrivateFiles;
import io.covey.storage.rocksdb.RocksChunkDatabase.Mode;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Keeps each chunk database in a subdirectory of {@code queues} in the data directory. */
public final class RocksDatabases implements ChunkDatabases {
    public static final String DIRECTORY = "queues";

    /** The prefix of the directory into which the native library is extracted. */
    public static final String LIBRARY_PREFIX = "rocksdb-";

    private final Path directory;

    public RocksDatabases(Path dataDirectory) {
        directory = dataDirectory.resolve(DIRECTORY);
    }

    @Override
    public void prepare() throws IOException {
        createDirectory(directory);
        RocksLibrary.load(directory);
    }

    private static void createDirectory(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            Files.createDirectories(path, PrivateFiles.directory());
            DirectorySync.force(path.toAbsolutePath().resolve(".."));
        }
    }

    @Override
    public List<String> list() throws IOException {
        return filesIn(directory).stream().map(File::getName).sorted().toList();
    }

    @Override
    public boolean hasOwnVolume() throws IOException {
        return Files.isDirectory(directory)
                && !Files.getFileStore(directory)
                        .equals(Files.getFileStore(directory.resolveSibling(FileNames.IDENTITY)));
    }

    @Override
    public void probeOwnVolume() throws IOException {
        if (hasOwnVolume()) {
            String name = LIBRARY_PREFIX + "probe"; // a start deletes what a crash has left under this prefix
            Path file = Files.createDirectories(directory.resolve(name), PrivateFiles.directory())
                    .resolve("data");
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.allocate(1));
                channel.force(false);
            } finally {
                delete(name);
            }
        }
    }

    private static List<File> filesIn(Path path) throws IOException {
        boolean existed = Files.exists(path); // another thread may create or delete the directory
        File[] files = path.toFile().listFiles();
        if (files == null && existed && Files.exists(path)) {
            throw new IOException("cannot list " + path);
        }
        return files == null ? List.of() : Arrays.asList(files);
    }

    @Override
    public ChunkDatabase open(String name, boolean readOnly) throws IOException {
        prepare();
        Path path = directory.resolve(name);
        if (!readOnly) {
            createDirectory(path);
        }
        // RocksDB would take a directory without this file for a new database, and delete its data files.
        if (!hasCurrent(path) && (readOnly || hasData(path))) {
            throw new CorruptFileException(path + " has no file CURRENT");
        }
        return new RocksChunkDatabase(path, readOnly ? Mode.READ : Mode.WRITE);
    }

    @Override
    public ChunkDatabase openDamaged(String name) throws IOException {
        try {
            return open(name, true);
        } catch (CorruptFileException corrupt) {
            return new RocksChunkDatabase(directory.resolve(name), Mode.SALVAGE);
        }
    }

    @Override
    public BlobFiles blobs(String name) throws IOException {
        return new BlobFiles(blobFiles(directory.resolve(name)));
    }

    @Override
    public boolean isBlank(String name) throws IOException {
        Path path = directory.resolve(name);
        return !hasCurrent(path) && !hasData(path);
    }

    private static boolean hasCurrent(Path path) {
        return Files.exists(path.resolve("CURRENT"));
    }

    private static boolean hasData(Path path) throws IOException {
        return filesIn(path).stream().anyMatch(file -> file.getName().endsWith(".sst"))
                || !blobFiles(path).isEmpty();
    }

    @Override
    public long fileBytes(String name) throws IOException {
        return fileBytes(directory.resolve(name), "");
    }

    /** Returns a database's blob files, oldest first. */
    static List<File> blobFiles(Path path) throws IOException {
        return filesIn(path).stream()
                .filter(file -> file.getName().endsWith(".blob"))
                .sorted(Comparator.comparingInt((File file) -> file.getName().length())
                        .thenComparing(File::getName))
                .toList();
    }

    /** Returns the total size of the files whose names end with the suffix. */
    static long fileBytes(Path path, String suffix) throws IOException {
        return filesIn(path).stream()
                .filter(file -> file.getName().endsWith(suffix))
                .mapToLong(File::length)
                .sum();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
        DirectorySync.force(directory);
    }

    @Override
    public void delete(String name) throws IOException {
        for (File file : filesIn(directory.resolve(name))) {
            Files.deleteIfExists(file.toPath());
        }
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
