package io.covey.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/** Loads RocksDB's native library.  */
public final class RocksLibrary {
    private static boolean loaded;

    private RocksLibrary() {}

    /** Returns whether the class path has a library for this platform. */
    public static boolean isPackaged() {
        try {
            return RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb")) != null;
        } catch (UnsupportedOperationException | NoClassDefFoundError notPackaged) {
            return false;
        }
    }

    /**
     * Extracts the library into a new directory, loads it, and deletes the file. The data directory is tried first,
     * because the temporary directory of a container is often small or in memory.
     */
    static synchronized void load(Path scratch) throws IOException {
        IOException failure = null;
        for (Path parent : List.of(scratch, Path.of(System.getProperty("java.io.tmpdir")))) {
            if (loaded) {
                return;
            }
            try {
                loadFrom(Files.createTempDirectory(parent, RocksDatabases.LIBRARY_PREFIX));
                loaded = true;
            } catch (IOException | RuntimeException | LinkageError cause) {
                String earlier = failure == null ? "" : failure.getMessage() + "; ";
                failure = new IOException(earlier + "cannot load RocksDB from " + parent + ": " + cause, cause);
            }
        }
        if (!loaded && failure != null) {
            throw failure;
        }
    }

    private static void loadFrom(Path directory) throws IOException {
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            RocksDB.loadLibrary();
        } finally {
            // Windows cannot delete a loaded library. It is then deleted at the next start.
            try (Stream<Path> files = Files.list(directory)) {
                files.forEach(file -> file.toFile().delete());
            }
            directory.toFile().delete();
        }
    }
}
