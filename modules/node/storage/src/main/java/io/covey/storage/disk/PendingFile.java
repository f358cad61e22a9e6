package io.covey.storage.disk;

import io.covey.storage.DirectorySync;
import io.covey.storage.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;

/** A temporary file that replaces its target atomically on {@link #commit}, and is deleted otherwise. */
public final class PendingFile implements Closeable {
    private final Path target;
    private final Path directory;
    private final Path temporary;
    private final FileOutputStream file;
    private final DataOutputStream out;

    /** Follows a symbolic link, so that the link stays and its target is replaced. */
    public PendingFile(Path named) throws IOException {
        if (Files.exists(named) && !Files.isRegularFile(named)) {
            throw new IOException("it is not a regular file");
        }
        target = Files.exists(named) ? named.toRealPath() : named.toAbsolutePath();
        directory = Objects.requireNonNull(target.getParent(), "a file has a directory");
        if (!Files.isDirectory(directory)) {
            throw new IOException("the directory " + directory + " does not exist");
        }
        temporary = Files.createTempFile(directory, target.getFileName() + ".", ".partial", PrivateFiles.file());
        temporary.toFile().deleteOnExit(); // for SIGINT and SIGTERM
        file = new FileOutputStream(temporary.toFile());
        out = new DataOutputStream(new BufferedOutputStream(file));
    }

    public DataOutputStream out() {
        return out;
    }

    /** Syncs the file and renames it to the target. */
    public void commit() throws IOException {
        out.flush();
        file.getFD().sync();
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        DirectorySync.force(directory);
    }

    @Override
    public void close() throws IOException {
        try {
            file.close();
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
