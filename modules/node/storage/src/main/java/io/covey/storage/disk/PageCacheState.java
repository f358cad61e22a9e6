package io.covey.storage.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records whether the OS page cache has survived since a directory was last written. If it has, recovery sees
 * everything that a crashed process wrote, synced or not, and can distinguish a torn tail from corruption.
 *
 * <p>A small file holds the boot id under which the directory was written, or a marker after a failed fsync, since the
 * page cache may then have lost data. The file itself needs no fsync, because its content is irrelevant after a power
 * loss.
 */
public enum PageCacheState {
    /** The machine has not rebooted, so the files are exactly as the last process wrote them. */
    SAME,
    /** The machine has rebooted, or its boot id is unknown. */
    OTHER,
    /** An fsync has failed. The files may be missing data, and readable data may not be on the device. */
    DISTRUSTED;

    static final String FILE = "covey.boot";

    /** Written in place of the boot id after a failed fsync. */
    private static final String SYNC_FAILED = "sync failed";

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.PageCacheState");

    public static PageCacheState read(Disk disk) throws IOException {
        String noted = disk.list().contains(FILE) ? new String(disk.read(FILE), StandardCharsets.UTF_8) : "";
        if (noted.equals(SYNC_FAILED)) {
            return DISTRUSTED;
        }
        return !noted.isEmpty() && noted.equals(disk.bootId()) ? SAME : OTHER;
    }

    /** Writes the current boot id. */
    public static void write(Disk disk) throws IOException {
        write(disk, disk.bootId());
    }

    /** Records that an fsync has failed. */
    public static void markSyncFailed(Disk disk) {
        try {
            write(disk, SYNC_FAILED);
        } catch (IOException failure) {
            LOG.warn("cannot record the failed fsync for the next startup; cause={}", failure.toString());
        }
    }

    private static void write(Disk disk, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try (Disk.Output out = disk.create(FILE)) {
            out.write(bytes, 0, bytes.length);
        }
    }
}
