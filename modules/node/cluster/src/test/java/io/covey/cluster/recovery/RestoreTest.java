package io.covey.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.map.IMap;
import io.covey.bucket.Bucket;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.storage.Durability;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.backup.BackupFile;
import io.covey.storage.backup.BackupRestore;
import io.covey.storage.log.DiskJournal;
import io.covey.storage.recovery.StorageCheck;
import io.covey.storage.recovery.StorageDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member never discards a restored backup, or other data that its cluster does not have. */
@Timeout(180)
@Tag("slow")
class RestoreTest {
    @TempDir
    Path disks;

    private List<ClusterSettings> settings = TestMember.settings(3, 3, 1, TestMember.APART);
    private final List<TestMember> members = new ArrayList<>();

    @AfterEach
    void crashAll() {
        TestMember.crashTogether(members);
        members.clear();
    }

    private TestMember start(int index, String directoryName) {
        ClusterSettings each = settings.get(index);
        StorageDirectory directory = StorageDirectory.open(
                disks.resolve(directoryName), "n" + index, each.clusterName(), TestMember.PARTITIONS);
        var copies = TestMember.recover(directory);
        DiskJournal journal = directory.begin(StorageSettings.of(Durability.OS), StorageEvents.NONE);
        try {
            TestMember member = new TestMember(
                    each, new ClusterStorage(directory, journal, copies, Durability.OS, 0, false), journal::close);
            members.add(member);
            return member;
        } catch (IllegalStateException rejected) {
            journal.close();
            throw rejected;
        }
    }

    private void fill(String clientId) {
        members.forEach(TestMember::awaitFormed);
        TestMember.atRest(members);
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            TestCluster.session(members.get(0), partition, clientId, "t");
        }
    }

    private List<Long> digestsInCluster() {
        return IntStream.range(0, TestMember.PARTITIONS)
                .mapToObj(partition -> Replicas.of(members, partition, 0, Bucket::digest))
                .toList();
    }

    private List<Long> digestsOnDisk(String directoryName) {
        return StorageCheck.examine(disks.resolve(directoryName)).copies().stream()
                .map(copy -> copy.bucket().digest())
                .toList();
    }

    private Path backUp() throws IOException {
        Path file = disks.resolve("backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            out.write(BackupFile.head(TestMember.PARTITIONS));
            for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
                out.write(BackupFile.part(partition, members.get(0).node.copy(partition)));
            }
        }
        return file;
    }

    /** Starts and fills two members, restores their backup for the given node, and returns its digests. */
    private List<Long> restoreBackupOfNewCluster(int index) throws IOException {
        start(0, "old0");
        start(1, "old1");
        fill("before");
        BackupRestore.restore(
                backUp(),
                disks.resolve("restored"),
                "n" + index,
                settings.get(index).clusterName());
        return digestsOnDisk("restored");
    }

    @Test
    void aRestoreSurvivesEveryWrongOrderOfSteps() throws Exception {
        List<Long> backedUp = restoreBackupOfNewCluster(2);
        fill("after");

        // The other members still run.
        assertThatThrownBy(() -> start(2, "restored"))
                .hasMessageContaining("was restored from a backup, but the cluster was formed without it");
        assertThat(digestsOnDisk("restored")).isEqualTo(backedUp);

        // They were stopped, but one of them kept its directory.
        crashAll();
        TestMember restored = start(2, "restored");
        start(0, "old0");
        start(1, "new1");
        restored.await(() -> restored.node.waitsFor().contains("but another has different data"));
        assertThat(members).noneMatch(member -> member.formed.isDone());
        crashAll();
        assertThat(digestsOnDisk("restored")).isEqualTo(backedUp);

        // The documented order.
        start(2, "restored");
        start(0, "new0");
        start(1, "new1");
        members.forEach(TestMember::awaitFormed);
        TestMember.atRest(members);
        assertThat(digestsInCluster()).isEqualTo(backedUp);

        // A directory from before the restore has newer versions, but neither side may replace the other.
        members.remove(2).crash();
        List<Long> old = digestsOnDisk("old1");
        assertThatThrownBy(() -> start(1, "old1")).hasMessageContaining("belongs to another formation");
        assertThat(digestsOnDisk("old1")).isEqualTo(old);
    }

    @Test
    void aRestoredNodeKeepsOneCopyOfEachPartitionInMemory() throws Exception {
        settings = TestMember.settings(2, 2, 1, TestMember.APART); // both members hold every partition
        List<Long> backedUp = restoreBackupOfNewCluster(0);
        crashAll();
        TestMember restored = start(0, "restored");
        // The lock holds the formation just before its last step.
        IMap<String, Object> marks = Replicas.hazelcast(restored).getMap(ClusterMaps.CLUSTER);
        String done = "formation/done/" + Replicas.nodeId(restored);
        marks.lock(done);
        start(1, "new1");

        restored.await(() -> restored.storage.copies().stream().allMatch(copy -> copy.bucket() == null));
        assertThat(restored.formed).isNotDone();

        marks.unlock(done);
        members.forEach(TestMember::awaitFormed);
        TestMember.atRest(members);
        assertThat(digestsInCluster()).isEqualTo(backedUp);
    }

    @Test
    void aMemberThatMergesIntoAnotherFormationHalts() {
        for (int index = 0; index < 3; index++) {
            start(index, "data" + index);
        }
        fill("before");
        TestMember stays = members.get(0);
        TestMember isolated = members.get(2);
        Replicas.split(members, List.of(isolated));
        stays.await(
                () -> stays.view.nodes().size() == 2 && isolated.view.nodes().size() == 1);
        // As if the other two had been restored while this member was isolated.
        Replicas.hazelcast(stays).getMap(ClusterMaps.CLUSTER).set("formation/id", "restored");

        isolated.await(() -> {
            Replicas.look(isolated);
            return !isolated.halts.isEmpty();
        });

        assertThat(isolated.halts.peek()).hasMessageContaining("belongs to another formation");
    }
}
