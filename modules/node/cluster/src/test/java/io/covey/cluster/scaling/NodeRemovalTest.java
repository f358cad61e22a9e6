package io.covey.cluster.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.cluster.membership.AgreedSize;
import io.covey.storage.Durability;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.log.DiskJournal;
import io.covey.storage.recovery.StorageDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("faults")
class NodeRemovalTest {
    @TempDir
    Path disks;

    private final List<TestMember> started = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        started.forEach(TestMember::close);
    }

    private static String nameOf(ClusterSettings settings) {
        return "n" + settings.address().port();
    }

    private TestMember start(ClusterSettings settings) {
        String name = nameOf(settings);
        StorageDirectory directory =
                StorageDirectory.open(disks.resolve(name), name, settings.clusterName(), TestMember.PARTITIONS);
        var replicas = TestMember.recover(directory);
        DiskJournal journal = directory.begin(StorageSettings.of(Durability.OS), StorageEvents.NONE);
        ClusterStorage storage = new ClusterStorage(directory, journal, replicas, Durability.OS, 0, false);
        try {
            TestMember member = new TestMember(settings.withNodeName(name), storage, journal::close);
            started.add(member);
            return member;
        } catch (IllegalStateException refused) {
            journal.close();
            throw refused;
        }
    }

    /** Returns the new size, or the reason for the rejection. */
    private static String remove(TestMember at, TestMember removed) {
        try {
            return "size " + at.node.removal().remove(nameOf(removed.settings));
        } catch (NodeRemoval.RejectedException rejected) {
            return String.valueOf(rejected.getMessage());
        }
    }

    @Test
    void aDeadNodeIsRemovedOnceAndOnlyWhenTheOthersHaveAllPartitions() {
        List<TestMember> members = new ArrayList<>(TestMember.startAll(TestMember.settings(5, 5, 1), this::start));
        members.forEach(member -> member.await(() -> member.agreedNodes == 5));
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            members.get(0).confirm(partition, TestCluster.append("t", 1)); // an unused bucket is on no disk
        }
        List<TestMember> holders = members.stream()
                .filter(member -> Replicas.isReplica(member, 0, 0) || Replicas.isReplica(member, 0, 1))
                .toList();
        members.removeAll(holders);
        TestMember survivor = members.get(0);
        TestMember dead = holders.get(0);
        assertThat(remove(survivor, dead)).contains("still a member");

        long crashedNanos = System.nanoTime();
        TestMember.crashTogether(holders);
        survivor.await(() -> survivor.view.nodes().size() == 3
                && members.stream().anyMatch(member -> member.node.lostPartitions() > 0));
        survivor.await(() -> remove(survivor, dead).contains("do not have all replicas"));

        members.add(start(holders.get(1).settings));
        survivor.await(() -> remove(survivor, dead).equals("size 4"));

        assertThat(Duration.ofNanos(System.nanoTime() - crashedNanos).toMillis())
                .isGreaterThan(TestMember.TIMING.leaseMillis());
        assertThat(remove(survivor, dead)).contains("not among the nodes that are down: []");
        for (TestMember member : members) {
            member.await(() -> member.agreedNodes == 4
                    && AgreedSize.VersionedSize.of(member.storage.agreed()).nodes() == 4);
        }
    }

    @Test
    void aRemovedNodeIsRefusedWithItsOldDiskAlsoAfterAFullRestart() throws IOException {
        List<ClusterSettings> settings = TestMember.settings(3, 3, 1);
        List<TestMember> members = new ArrayList<>(TestMember.startAll(settings, this::start));
        members.forEach(member -> member.await(() -> member.storage.agreed() != 0));
        TestMember dead = members.remove(2);
        TestMember.crashTogether(List.of(dead));
        members.get(0).await(() -> remove(members.get(0), dead).equals("size 2"));
        members.forEach(member -> member.await(() -> !member.storage.removed().isEmpty()));

        assertRefused(dead.settings);

        TestMember.crashTogether(members);
        TestMember survivor = start(settings.get(0));
        assertRefused(dead.settings);
        start(settings.get(1));
        survivor.await(() -> survivor.node.waitsFor().isEmpty());
        assertRefused(dead.settings);

        Files.move(disks.resolve(nameOf(dead.settings)), disks.resolve("obsolete"));
        TestMember replacement = start(dead.settings);
        replacement.await(() -> replacement.storage.agreed() != 0
                && !replacement.storage.removed().isEmpty());
        TestMember.crashTogether(List.of(replacement));
        TestMember restarted = start(dead.settings);
        restarted.await(() -> restarted.node.waitsFor().isEmpty());
    }

    private void assertRefused(ClusterSettings removed) {
        assertThatThrownBy(() -> start(removed))
                .hasMessageContainingAll("was removed from the cluster", "start it with an empty directory");
    }

    @Test
    void aDrainIsRejectedIfTheRemainingNodesWouldHaveNoQuorum() throws InterruptedException {
        List<TestMember> members = new ArrayList<>(TestMember.startAll(TestMember.settings(5, 5, 1), this::start));
        members.forEach(member -> member.await(() -> member.agreedNodes == 5));
        TestMember survivor = members.get(0);
        for (int running = 4; running >= 3; running--) {
            int expected = running;
            TestMember.crashTogether(List.of(members.remove(running)));
            survivor.await(() -> survivor.view.nodes().size() == expected);
        }

        assertThat(survivor.node.drain().announce(2)).contains("2 running nodes beside 2 that are down");
        assertThat(survivor.node.awaitTurnToLeave())
                .as("a drain that began before the failures")
                .isEqualTo("the quorum needs this node: only 2 of the 4 others are running");
    }

    @Test
    void drainedNodesLeaveTheQuorumOneLeaseApart() throws InterruptedException {
        List<TestMember> members = TestMember.startAll(TestMember.settings(4, 4, 1), this::start);
        members.forEach(member -> member.await(() -> member.agreedNodes == 4));
        long begunNanos = System.nanoTime();

        assertThat(members.get(3).node.awaitTurnToLeave()).isEmpty();
        assertThat(members.get(2).node.awaitTurnToLeave()).isEmpty();

        assertThat(Duration.ofNanos(System.nanoTime() - begunNanos).toMillis())
                .isGreaterThan(TestMember.TIMING.leaseMillis());
    }
}
