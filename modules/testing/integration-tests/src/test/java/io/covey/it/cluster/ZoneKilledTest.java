package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedTraffic;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kills a whole zone under load. With one backup, two dead nodes would otherwise take some partitions with them. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Timed
@Tag("faults")
class ZoneKilledTest {
    private static final List<String> ZONES = List.of("a", "a", "b", "b", "c");

    /** Enough client ids to have a session in every one of the 31 partitions. */
    private static final int SESSIONS = 150;

    /** Promised in docs/concepts/guarantees.md. */
    private static final long GAP_MILLIS_MAX = 5_000;

    private static String zones(NodeProcess node) {
        return Objects.requireNonNull(node.conditions().get("zones")).detail();
    }

    @Test
    void killingTheZoneWithTwoOfFiveNodesLosesNothingAndLeavesAllPartitionsAvailable() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.start(5, node -> List.of("cluster.zone=" + ZONES.get(node)));
                NumberedTraffic traffic = new NumberedTraffic();
                Probe probe = cluster.probe(4, Mqtt.V5)) {
            NodeProcess survivor = cluster.node(4);
            Waiting.until("the zones are separated", () -> zones(survivor).endsWith("any one zone: a, b, c"));
            for (int i = 0; i < SESSIONS; i++) {
                probe.accepted(probe.connect("s" + i).persistent()).disconnect();
            }
            traffic.begin(cluster);
            traffic.awaitProgress(50);

            traffic.mark();
            cluster.node(0).signalKill();
            cluster.node(1).kill();
            cluster.node(0).kill();
            traffic.awaitProgress(50);
            TimeBounds.check("gap, zone killed", traffic.longestGapMillis(), GAP_MILLIS_MAX);

            traffic.finishAndVerify(100);
            for (int i = 0; i < SESSIONS; i++) {
                probe.accepted(probe.connect("s" + i).persistent(), true).disconnect();
            }
            Waiting.until(
                    "the new risk is reported",
                    () -> zones(survivor)
                            .equals("losing zone b would leave too few nodes to serve clients;"
                                    + " losing zone c would leave too few nodes to serve clients"));
            assertThat(survivor.get("/metrics"))
                    .contains("covey_zone_loss_risk{risk=\"data\"} 0.0", "covey_zone_loss_risk{risk=\"quorum\"} 2.0");
            assertThat(survivor.get("/api/v1/nodes").replaceAll("\\s", ""))
                    .contains(
                            "\"zone\":\"c\"",
                            "{\"name\":\"b\",\"nodes\":2,\"partitionsAtRisk\":0,\"quorumAtRisk\":true}");
            for (int node = 2; node < ZONES.size(); node++) {
                assertThat(cluster.node(node).log()).doesNotContain("partitions are unavailable");
            }
        }
    }
}
