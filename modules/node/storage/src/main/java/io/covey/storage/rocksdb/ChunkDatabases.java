package io.covey.storage.rocksdb;

import java.io.IOException;
import java.util.List;

/** The chunk databases of a data directory, by name. Tests implement it to inject faults. Thread-safe. */
public interface ChunkDatabases {
    /** For a node that cannot store chunks. */
    ChunkDatabases NONE = new ChunkDatabases() {
        @Override
        public void prepare() throws IOException {
            throw new IOException("this node has no data directory");
        }

        @Override
        public List<String> list() {
            return List.of();
        }

        @Override
        public ChunkDatabase open(String name, boolean readOnly) throws IOException {
            throw new IOException("this node has no data directory");
        }

        @Override
        public long fileBytes(String name) {
            return 0;
        }

        @Override
        public void rename(String from, String to) throws IOException {
            throw new IOException("this node has no data directory");
        }

        @Override
        public void delete(String name) {}
    };

    /** Loads the native library, which takes a few hundred milliseconds the first time. */
    void prepare() throws IOException;

    List<String> list() throws IOException;

    /** Returns whether the databases are on another volume than the log. */
    default boolean hasOwnVolume() throws IOException {
        return false;
    }

    /** Writes and syncs a temporary file if the databases have their own volume. */
    default void probeOwnVolume() throws IOException {}

    /** Opens a database. Creates it if it is missing, unless it is opened read-only. */
    ChunkDatabase open(String name, boolean readOnly) throws IOException;

    /** Opens as much of a damaged database as possible, read-only. That may be its state after an earlier write. */
    default ChunkDatabase openDamaged(String name) throws IOException {
        return open(name, true);
    }

    /** Returns the chunks of a damaged database that are readable without its index. */
    default BlobFiles blobs(String name) throws IOException {
        return new BlobFiles(List.of());
    }

    /** Returns whether a crash has interrupted the creation of this database, so that it cannot be opened read-only. */
    default boolean isBlank(String name) throws IOException {
        return false;
    }

    /** Returns the size of a database's files, or 0 if it does not exist. */
    long fileBytes(String name) throws IOException;

    /** Renames a closed database durably. */
    void rename(String from, String to) throws IOException;

    /** Deletes a closed database if it exists. A crash may leave parts of it. */
    void delete(String name) throws IOException;
}
