package io.covey.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.cluster.ClusterSettings;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.control.ZoneStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that Hazelcast reaches the partition tables that {@link ZonePolicy} computes. */
@Timeout(180)
@Tag("faults")
class ZonesTest {
    private final List<TestMember> members = new ArrayList<>();

    @AfterEach
    void stopMembers() {
        members.forEach(TestMember::close);
    }

    private TestMember start(ClusterSettings settings, String zone) {
        TestMember member = new TestMember(settings.withZone(zone));
        members.add(member);
        member.awaitFormed();
        TestMember.atRest(members);
        return member;
    }

    private long zonesOf(int partition) {
        return members.stream()
                .filter(member -> Replicas.isReplica(member, partition, 0) || Replicas.isReplica(member, partition, 1))
                .map(member -> member.settings.zone())
                .distinct()
                .count();
    }

    private void assertSeparated() {
        assertThat(IntStream.range(0, TestMember.PARTITIONS)).allMatch(partition -> zonesOf(partition) == 2);
        TestMember any = members.get(0);
        any.await(() -> any.node.zones().zonesRiskingData() == 0);
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            any.confirm(partition, TestCluster.append("t", partition));
        }
    }

    private void assertBalanced() {
        List<Long> held = members.stream()
                .map(member -> IntStream.range(0, TestMember.PARTITIONS)
                        .filter(partition ->
                                Replicas.isReplica(member, partition, 0) || Replicas.isReplica(member, partition, 1))
                        .count())
                .toList();
        long least = 2L * TestMember.PARTITIONS / members.size();
        assertThat(held).allSatisfy(count -> assertThat(count).isBetween(least, least + 1));
    }

    @Test
    void theNodesOfALargeClusterWithoutZonesDifferByOneReplica() {
        List<ClusterSettings> settings = TestMember.settings(7, 5, 1);
        members.addAll(TestMember.startAll(settings.subList(0, 5)));
        start(settings.get(5), "");
        assertBalanced();
        start(settings.get(6), "");
        assertBalanced();

        members.remove(0).crash();
        TestMember.atRest(members);

        assertBalanced();
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            members.get(0).confirm(partition, TestCluster.append("t", partition));
        }
    }

    @Test
    void replicasFollowTheZonesAsNodesJoinAndLeave() throws InterruptedException {
        List<ClusterSettings> settings = TestMember.settings(5, 2, 1);
        members.addAll(TestMember.startAll(
                List.of(settings.get(0).withZone("a"), settings.get(1).withZone("a"))));
        TestMember first = members.get(0);
        ZoneStatus.Zone only = new ZoneStatus.Zone("a", 2, TestMember.PARTITIONS, true);
        first.await(() -> first.node.zones().zones().equals(List.of(only)));

        TestMember withoutZone = start(settings.get(2), "");
        assertSeparated();
        start(settings.get(3), "b");
        assertSeparated();
        start(settings.get(4), "b");
        assertSeparated();
        first.await(() ->
                first.node.zones().nodesWithoutZone() == 1 && first.node.zones().zonesRiskingQuorum() == 0);

        withoutZone.drain();
        members.remove(withoutZone);
        withoutZone.crash();
        TestMember.atRest(members);
        assertSeparated();

        members.remove(first);
        first.crash();
        TestMember.atRest(members);
        assertSeparated();
    }
}
