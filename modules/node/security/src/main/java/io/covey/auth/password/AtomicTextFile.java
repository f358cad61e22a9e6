package io.covey.auth.password;

import io.covey.config.TextFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Updates a text file that other processes may read or change concurrently. The new text is written to a temporary
 * file, which atomically replaces the old one, so readers see either version completely. The temporary file is also the
 * lock. A file that cannot be replaced, such as a single-file bind mount, is written in place.
 */
public final class AtomicTextFile {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long POLL_MILLIS = 10;
    private static final boolean IS_POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

    private AtomicTextFile() {}

    /** Computes the new lines of a file from the old ones. */
    interface Change {
        List<String> of(List<String> before) throws PasswordFileException;
    }

    /** Replaces a file and keeps its owner and permissions, or creates one that only its owner can read. */
    public static void write(Path file, List<String> lines) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new FileSystemException(file.toString(), null, "it is not a regular file");
        }
        try {
            change(file, before -> lines);
        } catch (PasswordFileException impossible) {
            throw new IllegalStateException("the old lines are not parsed", impossible);
        }
    }

    static void change(Path file, Change change) throws IOException, PasswordFileException {
        Path real = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        Path next = real.resolveSibling(real.getFileName() + ".new");
        if (!Files.isDirectory(directoryOf(real))) {
            throw new FileSystemException(file.toString(), null, "there is no directory " + directoryOf(real));
        }
        if (!begin(next)) {
            changeInPlace(real, change);
            return;
        }
        boolean replaced = false;
        try {
            List<String> before = Files.exists(real) ? TextFile.lines(real, PasswordFile.BYTES_MAX) : List.of();
            byte[] text = text(change.of(before));
            Files.write(next, text);
            replaced = replace(real, next);
            if (!replaced) {
                try (FileChannel channel = FileChannel.open(real, StandardOpenOption.WRITE)) {
                    write(channel, text);
                }
            }
        } finally {
            if (!replaced) { // after a replacement, a file with this name belongs to another process
                Files.deleteIfExists(next);
            }
        }
    }

    private static Path directoryOf(Path absolute) {
        return Objects.requireNonNull(absolute.getParent(), "the root directory is not a file");
    }

    private static byte[] text(List<String> lines) {
        return String.join("", lines.stream().map(line -> line + "\n").toList()).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Creates the temporary file, readable only by this user. Returns false if the user may not create files in the
     * directory.
     */
    private static boolean begin(Path next) throws IOException {
        FileAttribute<?>[] rights = IS_POSIX
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
        long limit = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            try {
                Files.createFile(next, rights);
                return true;
            } catch (FileAlreadyExistsException another) {
                if (System.nanoTime() > limit) {
                    throw new FileSystemException(
                            next.toString(),
                            null,
                            "it is locked by another process; if none is running, delete " + next);
                }
                pause();
            } catch (FileSystemException notThere) {
                return false;
            }
        }
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /**
     * Replaces the old file. Returns false if it is a bind mount, or if this user cannot give the new file the old
     * one's owner.
     */
    private static boolean replace(Path file, Path next) throws IOException {
        if (IS_POSIX && !takeRights(file, next)) {
            return false;
        }
        try {
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            return true;
        } catch (FileSystemException isMounted) {
            if (Files.exists(file)) {
                return false;
            }
            throw isMounted;
        }
    }

    /**
     * Copies the old file's owner, group and permissions, so that a running node can still read it. A new file created
     * by root gets the owner of its directory, which is probably the node's user.
     */
    private static boolean takeRights(Path file, Path next) throws IOException {
        boolean exists = Files.exists(file);
        PosixFileAttributes wanted = Files.readAttributes(exists ? file : directoryOf(file), PosixFileAttributes.class);
        PosixFileAttributeView given = Files.getFileAttributeView(next, PosixFileAttributeView.class);
        try {
            if (!given.readAttributes().group().equals(wanted.group())) {
                given.setGroup(wanted.group());
            }
            if (!given.getOwner().equals(wanted.owner())) {
                given.setOwner(wanted.owner());
            }
        } catch (FileSystemException notAllowed) {
            return !exists;
        }
        if (exists) {
            given.setPermissions(wanted.permissions());
        }
        return true;
    }

    private static void changeInPlace(Path file, Change change) throws IOException, PasswordFileException {
        if (!Files.exists(file)) {
            throw new FileSystemException(
                    file.toString(), null, "no permission to create files in " + directoryOf(file));
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            FileLock untilClosed = channel.lock();
            // Reads through the locked channel: closing another channel of the same file would release the lock.
            List<String> before = TextFile.lines(file, Channels.newInputStream(channel), PasswordFile.BYTES_MAX);
            write(channel, text(change.of(before)));
            untilClosed.release();
        }
    }

    /** Overwrites the old text and then truncates, so that the file is never empty. */
    private static void write(FileChannel channel, byte[] text) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(text);
        channel.position(0);
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
        channel.truncate(text.length);
        channel.force(true);
    }
}
