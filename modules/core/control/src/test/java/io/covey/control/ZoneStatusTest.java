package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ZoneStatusTest {
    private static final List<List<String>> SEPARATED = List.of(List.of("a", "b"), List.of("b", "a"));

    @Test
    void fiveNodesInThreeZonesTolerateTheLossOfAnyZone() {
        ZoneStatus status = ZoneStatus.of("a", List.of("a", "b", "c", "a", "b"), SEPARATED, 3);

        assertThat(status.zonesRiskingData() + status.zonesRiskingQuorum()).isZero();
        assertThat(status.describe()).isEqualTo("the cluster tolerates the loss of any one zone: a, b, c");
    }

    @Test
    void theLargerOfTwoZonesRisksTheQuorum() {
        ZoneStatus status = ZoneStatus.of("a", List.of("a", "b", "a"), SEPARATED, 2);

        assertThat(status.zonesRiskingQuorum()).isOne();
        assertThat(status.describe()).isEqualTo("losing zone a would leave too few nodes to serve clients");
    }

    @Test
    void aZoneWithAllReplicasOfAPartitionRisksData() {
        List<List<String>> replicas =
                List.of(List.of("a", "a"), List.of("a"), List.of("a", ""), List.of("", ""), List.of());

        ZoneStatus status = ZoneStatus.of("", List.of("a", "a", "b", "", ""), replicas, 3);

        assertThat(status.zonesRiskingData()).isOne();
        assertThat(status.describe())
                .isEqualTo("zone a holds all replicas of 2 partitions; nodes without cluster.zone: 2");
    }

    @Test
    void aClusterWithoutZonesReportsNoRisk() {
        ZoneStatus status = ZoneStatus.of("", List.of("", ""), List.of(List.of("", "")), 2);

        assertThat(status.zones()).isEmpty();
        assertThat(status.describe()).isEqualTo("cluster.zone is not set");
    }
}
