package io.covey.storage.log;

import io.covey.storage.Durability;
import io.covey.storage.LogFormat;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.DiskReserve;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preallocates the active segment by writing padding ahead of its records. A record then overwrites blocks that are
 * already on the device, so its sync needs no commit of the file system's journal (ADR 0007).
 *
 * <p>Padding writes each block twice, so it is used only for the frequent small syncs of {@link Durability#FSYNC}.
 * Guarded by the lock of the {@link SegmentLog}.
 */
public final class LogPadding {
    /** One sync writes this much padding, and its waiters wait for that. */
    private static final int STEP_BYTES_MAX = 256 << 10;

    /** Above this average size of a sync, the padding costs more than the journal commit that it saves. */
    private static final int SYNC_BYTES_MAX = 32 << 10;

    /** Linux caches a larger write as one large folio, which every later record would mark as dirty. */
    private static final int PAGE_BYTES = 4 << 10;

    private static final int AVERAGED_SYNCS = 8;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.LogPadding");

    private final StorageSettings settings;
    private final DiskReserve reserve;
    private final BooleanSupplier formatAllows;
    private final int stepBytes;
    private final byte[] page = new byte[PAGE_BYTES];

    /** The position at which the padding of the active segment ends, or 0. */
    private long end;

    private long highestEnd;
    private long lastSyncPosition;
    private long averageSyncBytes;

    /**
     * @param formatAllows whether the directory's format version keeps out the releases that cannot read padding. A node
     *     that its cluster rejects must leave the directory readable for them
     */
    public LogPadding(StorageSettings settings, DiskReserve reserve, BooleanSupplier formatAllows) {
        this.settings = settings;
        this.reserve = reserve;
        this.formatAllows = formatAllows;
        this.stepBytes = Math.min(STEP_BYTES_MAX, settings.segmentBytes() / 4);
        Arrays.fill(page, LogFormat.PADDING);
    }

    /** Extends the padding if little of it is left. It ends where the segment rolls, so a full segment has none. */
    void beforeSync(Disk.Output segment, long base, long written) {
        averageSyncBytes += (written - Math.max(base, lastSyncPosition) - averageSyncBytes) / AVERAGED_SYNCS;
        lastSyncPosition = written;
        long from = Math.max(end, written);
        long to = Math.min(from + stepBytes, base + settings.segmentBytes());
        if (settings.durability() != Durability.FSYNC
                || !formatAllows.getAsBoolean()
                || averageSyncBytes > SYNC_BYTES_MAX
                || from - written > stepBytes / 4
                || from >= to) {
            return;
        }
        try {
            if (hasSpace()) {
                highestEnd = Math.max(highestEnd, to);
                write(segment, base, from, to);
            }
        } catch (IOException failure) {
            // The records are appended instead, and their own write reports a disk that is full or has failed.
            LOG.debug("cannot preallocate the log; cause={}", failure.toString());
        }
    }

    /** Padding must neither fill the disk, nor take the space that the reserve has released. */
    private boolean hasSpace() throws IOException {
        return !reserve.isDepleted()
                && reserve.spareBytes(reserve.usableBytes()) - settings.reserveBytes() > 2L * stepBytes;
    }

    private void write(Disk.Output segment, long base, long from, long to) throws IOException {
        for (long at = from; at < to; at = end) {
            int length = (int) Math.min(to - at, PAGE_BYTES - (at - base) % PAGE_BYTES);
            segment.writeAhead(at - base, page, length);
            end = at + length;
        }
    }

    /** Records that the active segment was truncated or replaced, and has no padding. */
    void clear() {
        end = 0;
    }

    /** Returns a position that no padding has ever exceeded. */
    long highestEnd() {
        return highestEnd;
    }
}
