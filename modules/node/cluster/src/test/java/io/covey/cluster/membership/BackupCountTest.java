package io.covey.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.model.BucketLimits;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.storage.Durability;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.log.DiskJournal;
import io.covey.storage.recovery.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
@Tag("faults")
class BackupCountTest {
    @TempDir
    Path disks;

    private final List<ClusterSettings> ofOneBackup = TestMember.settings(3, 2, 1);
    private final List<TestMember> members = new ArrayList<>();

    @AfterEach
    void close() {
        members.forEach(TestMember::close);
    }

    private static ClusterSettings automatic(ClusterSettings of) {
        return new ClusterSettings(
                of.clusterName(),
                of.address(),
                of.members(),
                new ClusterSettings.Buckets(
                        TestMember.PARTITIONS, BackupCount.OF_NEW_CLUSTER, true, BucketLimits.DEFAULT),
                of.timing());
    }

    private StorageDirectory directory(ClusterSettings of) {
        String name = "n" + of.address().port();
        return StorageDirectory.open(disks.resolve(name), name, of.clusterName(), TestMember.PARTITIONS);
    }

    private TestMember start(ClusterSettings settings) {
        StorageDirectory directory = directory(settings);
        List<RecoveredReplica> copies = TestMember.recover(directory);
        DiskJournal journal = directory.begin(StorageSettings.of(Durability.OS), StorageEvents.NONE);
        return new TestMember(
                settings, new ClusterStorage(directory, journal, copies, Durability.OS, 0, false), journal::close);
    }

    private void assertThirdNodeMakes(int replicas) {
        TestMember added = start(automatic(ofOneBackup.get(2)));
        members.add(added);
        added.await(() -> added.owned.length > 0);
        TestMember.atRest(members);

        added.confirm(0, TestCluster.open(added, "device"));
        assertThat(members)
                .filteredOn(member -> Replicas.at(member, 0, holder -> holder != null))
                .hasSize(replicas);
        assertThat(added.storage.backupCount()).hasValue(replicas - 1);
    }

    @Test
    void aNewClusterHasThreeReplicasOnceItHasThreeNodes() {
        members.addAll(TestMember.startAll(ofOneBackup.subList(0, 2), each -> start(automatic(each))));

        assertThirdNodeMakes(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExistingClusterKeepsItsCountThroughARestartAndAJoin(boolean isOfRelease05) {
        TestMember.crashTogether(TestMember.startAll(ofOneBackup.subList(0, 2), this::start));
        for (ClusterSettings each : isOfRelease05 ? ofOneBackup.subList(0, 2) : List.<ClusterSettings>of()) {
            StorageDirectory directory = directory(each);
            directory.recordBackupCount(-1);
            directory.close();
        }

        members.addAll(TestMember.startAll(ofOneBackup.subList(0, 2), each -> start(automatic(each))));

        assertThirdNodeMakes(2);
    }

    @Test
    void anEmptyDiskThatStartsFirstDoesNotChangeTheCount() {
        TestMember.crashTogether(TestMember.startAll(ofOneBackup.subList(0, 2), this::start));
        try (TestMember first = start(automatic(ofOneBackup.get(2)))) {
            ofOneBackup.subList(0, 2).forEach(each -> members.add(start(automatic(each))));
            first.await(() -> !first.halts.isEmpty());
            assertThat(first.halts.element()).hasMessageContaining("cluster.backup-count is 1 on node");
        }
        members.forEach(TestMember::awaitFormed);
        assertThirdNodeMakes(2);
    }

    @Test
    void aConfiguredCountRaisesItInAFullRestart() {
        TestMember.crashTogether(TestMember.startAll(ofOneBackup.subList(0, 2), this::start));

        members.addAll(TestMember.startAll(ofOneBackup.subList(0, 2), each -> start(each.withBackupCount(2))));

        assertThirdNodeMakes(3);
    }

    @Test
    void aConfiguredCountMustMatchTheRunningCluster() {
        members.addAll(TestMember.startAll(ofOneBackup.subList(0, 2), each -> start(automatic(each))));

        assertThatThrownBy(() -> members.add(new TestMember(ofOneBackup.get(2))))
                .hasMessageContaining("cluster.backup-count is 1 here and 2 on node");
    }
}
