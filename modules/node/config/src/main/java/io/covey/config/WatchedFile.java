package io.covey.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A text file with hot reload. {@link #refresh} parses the file again when it has changed. If the new version is
 * invalid, the error is logged once and the previous content stays active. Thread-safe.
 *
 * @param <T> the parsed content, which must be immutable
 */
public final class WatchedFile<T> {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedFile.class);

    private final Path path;
    private final String kind;
    private final int bytesMax;
    private final Parser<T> parser;
    private volatile T content;
    private final AtomicInteger revision = new AtomicInteger();
    private List<FileStamp> loadedStamps;
    private List<FileStamp> previousStamps;
    private volatile String error = "";

    /** The digest of the bytes that were last read, or null if the file was unreadable. */
    private byte @Nullable [] digest;

    /** Parses and validates the lines of a file. */
    @FunctionalInterface
    public interface Parser<T> {
        /** @param file the file name, for error messages */
        T parse(List<String> lines, String file) throws UnusableFileException;

        /**
         * Returns the other files that the latest parse has read or tried to read, each with its stamp from before that.
         * A change of one of them also causes a reload.
         */
        default Map<Path, FileStamp> references() {
            return Map.of();
        }
    }

    private WatchedFile(Path path, String kind, int bytesMax, Parser<T> parser) throws UnusableFileException {
        this.path = path;
        this.kind = kind;
        this.bytesMax = bytesMax;
        this.parser = parser;
        FileStamp own = FileStamp.of(path);
        byte[] bytes = bytes();
        digest = digest(bytes);
        content = parse(bytes);
        loadedStamps = withReferences(own);
        previousStamps = loadedStamps;
    }

    /**
     * Loads the file for the first time.
     *
     * @param kind a description for log messages, such as "password file"
     * @param bytesMax the maximum file size
     * @throws UnusableFileException if the file is unreadable or invalid
     */
    public static <T> WatchedFile<T> open(Path path, String kind, int bytesMax, Parser<T> parser)
            throws UnusableFileException {
        WatchedFile<T> opened = new WatchedFile<>(path, kind, bytesMax, parser);
        LOG.info("loaded {} {}; {}", kind, path, opened.content);
        return opened;
    }

    /** Returns the active content. */
    public T content() {
        return content;
    }

    /** Returns why the latest version of the file is not the active one, or the empty string. */
    public String error() {
        return error;
    }

    private List<FileStamp> stamps() {
        return Stream.concat(Stream.of(path), parser.references().keySet().stream())
                .map(FileStamp::of)
                .toList();
    }

    private List<FileStamp> withReferences(FileStamp own) {
        return Stream.concat(Stream.of(own), parser.references().values().stream())
                .toList();
    }

    /** Returns how often the content has changed. */
    public int revision() {
        return revision.get();
    }

    /**
     * Reloads the file if it has changed and has been stable since the previous call. A partly written file could have
     * a different meaning than the complete one.
     */
    public boolean refreshWhenStable() {
        return refreshWhenStable(() -> {});
    }

    /** Like {@link #refreshWhenStable()}, and runs {@code apply} with new content active, before it logs the reload. */
    public synchronized boolean refreshWhenStable(Runnable apply) {
        List<FileStamp> now = stamps();
        boolean stable = now.equals(previousStamps);
        previousStamps = now;
        return stable && refresh(apply);
    }

    /** Reloads the file if it has changed. Returns whether the active content was replaced. */
    public boolean refresh() {
        return refresh(() -> {});
    }

    private synchronized boolean refresh(Runnable apply) {
        List<FileStamp> now = stamps();
        if (now.equals(loadedStamps)) {
            return false;
        }
        loadedStamps = now;
        if (FileStamp.isStaleBindMount(path)) {
            LOG.warn(
                    "{} {} was replaced on the host, but its single-file bind mount keeps the old version"
                            + " until the node restarts; mount the directory instead",
                    kind,
                    path);
            return false;
        }
        byte[] before = digest;
        digest = null;
        try {
            byte[] bytes = bytes();
            digest = digest(bytes);
            if (Arrays.equals(digest, before) && parser.references().isEmpty()) {
                return false; // Kubernetes resets the owner of mounted secrets about once a minute
            }
            content = parse(bytes);
            loadedStamps = withReferences(now.get(0));
            error = "";
            revision.incrementAndGet();
            apply.run();
            LOG.info("reloaded {} {}; {}", kind, path, content);
            return true;
        } catch (UnusableFileException unusable) {
            loadedStamps = withReferences(now.get(0));
            error = String.valueOf(unusable.getMessage());
            LOG.warn("{}; keeping the previous version", error);
            return false;
        }
    }

    /**
     * Reads a file once, without watching it. See {@link #open} for the parameters.
     *
     * @throws UnusableFileException if the file is unreadable or invalid
     */
    public static <T> T read(Path path, String kind, int bytesMax, Parser<T> parser) throws UnusableFileException {
        try {
            return parser.parse(TextFile.lines(path, bytesMax), path.toString());
        } catch (IOException unreadable) {
            throw unusable(path, kind, unreadable);
        }
    }

    private byte[] bytes() throws UnusableFileException {
        try (InputStream file = Files.newInputStream(path)) {
            return file.readNBytes(bytesMax + 1);
        } catch (IOException unreadable) {
            throw unusable(path, kind, unreadable);
        }
    }

    private T parse(byte[] bytes) throws UnusableFileException {
        try {
            return parser.parse(TextFile.lines(path, new ByteArrayInputStream(bytes), bytesMax), path.toString());
        } catch (IOException noText) {
            throw unusable(path, kind, noText);
        }
    }

    private static UnusableFileException unusable(Path path, String kind, IOException cause) {
        return new UnusableFileException("cannot read the " + kind + " " + path + ": " + TextFile.reason(cause));
    }

    /** Returns a hash for detecting whether the content has changed. */
    private static byte[] digest(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support SHA-256", e);
        }
    }

    /**
     * File metadata that changes when the file is written or replaced, or when a symlink gets a new target. On Unix it also
     * changes with the owner or permissions, which may make the file readable. All values are 0 for a missing file.
     */
    public record FileStamp(
            long modifiedNanos,
            long changedNanos,
            long bytes,
            @Nullable Object identity) {
        private static final FileStamp MISSING = new FileStamp(0, 0, 0, null);
        private static final boolean IS_UNIX =
                FileSystems.getDefault().supportedFileAttributeViews().contains("unix");

        /**
         * Returns whether the file is a single-file bind mount that has since been replaced on the host. The container then
         * still sees the old file.
         */
        public static boolean isStaleBindMount(Path file) {
            try {
                return IS_UNIX && Files.getAttribute(file, "unix:nlink").equals(0);
            } catch (IOException unreadable) {
                return false;
            }
        }

        /** Returns the current stamp of a file. */
        public static FileStamp of(Path file) {
            try {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                FileTime modified = attributes.lastModifiedTime();
                FileTime changed = IS_UNIX ? (FileTime) Files.getAttribute(file, "unix:ctime") : modified;
                return new FileStamp(
                        modified.to(TimeUnit.NANOSECONDS),
                        changed.to(TimeUnit.NANOSECONDS),
                        attributes.size(),
                        attributes.fileKey());
            } catch (IOException unreadable) {
                return MISSING; // reading the file will fail and report the cause
            }
        }
    }
}
