package io.covey.config;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * File metadata that changes when the file is written or replaced, or when a symlink gets a new target. On Unix it also
 * changes with the owner or permissions, which may make the file readable. All values are 0 for a missing file.
 */
public record FileStamp(long modifiedNanos, long changedNanos, long bytes, @Nullable Object identity) {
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
