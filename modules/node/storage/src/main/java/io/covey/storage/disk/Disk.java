package io.covey.storage.disk;

import io.covey.storage.rocksdb.ChunkDatabases;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * The file operations that storage needs on one directory. Tests implement it to inject faults. Implementations must be
 * thread-safe.
 */
public interface Disk extends Closeable {
    /**
     * A file that is being written. Only one thread at a time may write, but another one may call {@link #force}
     * meanwhile.
     */
    interface Output extends Closeable {
        /**
         * Appends bytes to the file. After a failure, an unknown prefix of them has been written. Not interruptible.
         */
        void write(byte[] bytes, int offset, int length) throws IOException;

        /**
         * Writes bytes beyond the position of the next {@link #write}, which does not move and will overwrite them.
         * After a failure, an unknown prefix of them has been written.
         */
        void writeAhead(long fileOffset, byte[] bytes, int length) throws IOException;

        /** Truncates the file to the given size. The next write continues from there. */
        void truncate(long size) throws IOException;

        /** Blocks until everything written so far is synced to the device (fdatasync). Not interruptible. */
        void force() throws IOException;
    }

    /** Creates an empty file. Replaces a file with the same name. */
    Output create(String name) throws IOException;

    /** Opens an existing file for writing at its end. */
    Output append(String name) throws IOException;

    /** Blocks until the named file is synced to the device (fdatasync). Does nothing if it was deleted. */
    void force(String name) throws IOException;

    byte[] read(String name) throws IOException;

    /** Reads a file from the device instead of the page cache, if possible. Only one such stream may be open. */
    default InputStream readUncached(String name) throws IOException {
        return new ByteArrayInputStream(read(name));
    }

    long size(String name) throws IOException;

    /** Returns the names of the files, sorted. */
    List<String> list() throws IOException;

    /** Renames a file. Replaces a file with the new name. */
    void rename(String from, String to) throws IOException;

    /** Truncates a file to the given size. */
    void truncate(String name, long size) throws IOException;

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    /** Syncs the directory, which makes file creations, renames and deletions durable. */
    void forceDirectory() throws IOException;

    /**
     * Returns the machine's boot id, or an empty string if unknown. While the id is unchanged, the page cache still has
     * everything that was written.
     */
    String bootId();

    /** Returns how many bytes this process can still write. */
    long usableBytes() throws IOException;

    /** Returns the directory. */
    Path path();

    /** Returns the databases for queued messages that buckets have spilled. */
    default ChunkDatabases chunkDatabases() {
        return ChunkDatabases.NONE;
    }

    /** Returns the pending operations on this disk. */
    default DiskActivity activity() {
        return DiskActivity.UNOBSERVED;
    }
}
