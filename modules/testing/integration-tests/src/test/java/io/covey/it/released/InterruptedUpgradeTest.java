package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.SnapshotHeader;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.storage.Durability;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.NioDisk;
import io.covey.storage.format.SnapshotFile;
import io.covey.storage.log.DiskJournal;
import io.covey.storage.recovery.StorageDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each start of a node on the data of an earlier release writes the snapshots of only a few more partitions. */
class InterruptedUpgradeTest {
    private static final int PARTITIONS = 31;

    static List<Release> releases() throws IOException {
        return Release.with("one-node.tar.xz");
    }

    /** Recovers all buckets, lets the journal continue the first ones, and returns the digests of all. */
    private static List<Long> start(Path data, int format, int continued) {
        StorageDirectory directory = StorageDirectory.open(data, "n0", "", PARTITIONS);
        List<RecoveredReplica> replicas = directory.recover(BucketLimits.DEFAULT);
        assertThat(replicas).allMatch(replica -> replica.isIntact() && replica.format() == format);
        try (DiskJournal journal = directory.begin(StorageSettings.of(Durability.FSYNC), StorageEvents.NONE)) {
            for (RecoveredReplica replica : replicas.subList(0, continued)) {
                journal.adopt(replica);
                assertThat(journal.ensureWritten(replica.partition(), bucketOf(replica)))
                        .isTrue();
            }
        }
        return replicas.stream().map(replica -> bucketOf(replica).digest()).toList();
    }

    private static Bucket bucketOf(RecoveredReplica replica) {
        return Objects.requireNonNull(replica.bucket());
    }

    private static Set<Integer> partitionsWithCurrentSnapshot(Path data) throws IOException {
        Set<Integer> found = new HashSet<>();
        try (NioDisk disk = NioDisk.openForReading(data)) {
            for (String name : disk.list()) {
                SnapshotFile file = SnapshotFile.of(name);
                if (file != null && SnapshotHeader.read(file.read(disk)).layout() == FormatVersion.OLDEST) {
                    found.add(file.partition());
                }
            }
        }
        return found;
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everyStartRecoversTheSameBuckets(Release release, @TempDir Path work) throws Exception {
        Path data = release.unpack("one-node.tar.xz", work);
        String header = Files.readAllLines(data.resolve("covey.node")).getFirst();
        int stored = Integer.parseInt(header.substring("covey-storage ".length()));
        int format = Math.max(stored, FormatVersion.OLDEST);
        List<Long> first = start(data, format, 0);

        for (int continued : new int[] {1, PARTITIONS / 2, PARTITIONS, PARTITIONS}) {
            assertThat(start(data, format, continued)).isEqualTo(first);
        }

        if (stored < FormatVersion.OLDEST) { // newer data needs no upgrade
            assertThat(partitionsWithCurrentSnapshot(data)).hasSize(PARTITIONS);
        }
    }
}
