package io.covey.storage.log;

import io.covey.storage.disk.Disk;
import io.covey.storage.disk.DiskReserve;
import io.covey.storage.format.FileManifest;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link FileManifest} up to date. Used by the {@link Compactor}'s thread, and before and after it runs. */
final class ManifestWriter {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.ManifestWriter");

    private final Disk disk;
    private final DiskReserve reserve;
    private final SegmentLog log;
    private final PartitionFiles[] filesOf;
    private FileManifest written = FileManifest.NONE;

    ManifestWriter(Disk disk, DiskReserve reserve, SegmentLog log, PartitionFiles[] filesOf) {
        this.disk = disk;
        this.reserve = reserve;
        this.log = log;
        this.filesOf = filesOf;
    }

    void continueFrom(FileManifest atStart) {
        written = atStart;
    }

    /** Records new files, and the first sync of a new segment. After a failure, the next call tries again. */
    void update() {
        FileManifest next = current(0);
        boolean newestSynced = written.synced() <= next.newestSegment() && next.synced() > next.newestSegment();
        if (newestSynced || !next.listsSameFiles(written)) {
            tryWrite(next);
        }
    }

    /** Records the final position of the log. */
    void finish() {
        tryWrite(current(0));
    }

    /** Durably removes the dropped partitions and this many of the oldest segments, so that they can be deleted. */
    void prepareDeletion(int segments) throws IOException {
        if (!tryWrite(current(segments))) {
            disk.delete(FileManifest.FILE); // deleting must work without any free space
        }
        disk.forceDirectory();
    }

    private FileManifest current(int skippedSegments) {
        List<Long> bases = log.bases();
        List<Integer> snapshots = IntStream.range(0, filesOf.length)
                .filter(partition -> filesOf[partition].expectsSnapshot())
                .boxed()
                .toList();
        return new FileManifest(
                bases.get(skippedSegments),
                bases.get(bases.size() - 1),
                Math.max(written.synced(), log.synced()),
                written.lostBefore(),
                snapshots);
    }

    private boolean tryWrite(FileManifest next) {
        try {
            next.write(disk, reserve);
            written = next;
            return true;
        } catch (IOException failure) {
            LOG.debug("cannot update the file manifest; cause={}", failure.toString());
            return false;
        }
    }
}
