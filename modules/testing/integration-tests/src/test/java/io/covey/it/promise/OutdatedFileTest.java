package io.covey.it.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes whose files lack a sink, or keep a group's messages for less time, lose no message. */
@Tag("faults")
@Timeout(300)
class OutdatedFileTest {
    private static final String GROUP = "/api/v1/groups/jobs";
    private static final List<String> FULL = List.of(
            "groups.jobs.filter=jobs",
            "groups.jobs.history=7d",
            "sinks.copy.type=republish",
            "sinks.copy.sql=SELECT payload.n AS n FROM \"in\"",
            "sinks.copy.topic=out",
            "sinks.copy.payload=${n}",
            "sinks.copy.qos=1");
    private static final List<String> REDUCED =
            List.of("groups.jobs.filter=jobs", "groups.jobs.history=1s", "groups.jobs.max-age=1s");

    private static void restart(ClusterProcesses cluster, int node) throws IOException, InterruptedException {
        cluster.node(node).terminate();
        cluster.restart(node);
    }

    private static void publish(ClusterProcesses cluster, int node, String topic, String payload) throws IOException {
        try (Probe probe = cluster.probe(node, Mqtt.V5)) {
            probe.client("device").publish(topic, payload, 1);
        }
    }

    private static void assertRetention(NodeProcess node, int historySeconds, int maxAgeSeconds) {
        assertThat(node.get(GROUP))
                .containsPattern("\"historySeconds\" : " + historySeconds + "\\b")
                .containsPattern("\"maxAgeSeconds\" : " + maxAgeSeconds + "\\b");
    }

    @Test
    void aSinkAndARetentionApplyUntilNoNodeHasThem() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.start(3, node -> node == 0 ? FULL : REDUCED)) {
            try (Probe probe = cluster.probe(0, Mqtt.V5)) {
                Wire reader = probe.client("reader").subscribe("out", 1);
                publish(cluster, 0, "jobs", "job");
                restart(cluster, 1);
                publish(cluster, 1, "in", "{\"n\": 1}");
                publish(cluster, 1, "in", "not JSON");
                assertRetention(cluster.node(1), 604_800, 0);
                reader.receive("out", "1");
                assertThat(cluster.node(1).get("/api/v1/dead-letters")).doesNotContain("\"error\"");
                probe.accepted(new ConnectBytes(Mqtt.V5, "offline").persistent())
                        .subscribe("out", 1)
                        .disconnect();
            }

            // The only node with the sink is down.
            cluster.node(0).terminate();
            publish(cluster, 2, "in", "{\"n\": 2}");
            cluster.restart(0);
            try (Probe probe = cluster.probe(2, Mqtt.V5)) {
                probe.accepted(new ConnectBytes(Mqtt.V5, "offline").persistent(), true)
                        .receive("out", "2");
                probe.client("worker").subscribe("$share/jobs/jobs", 1).receive("jobs", "job");
            }

            cluster.configure(node -> REDUCED);
            restart(cluster, 0);
            assertRetention(cluster.node(1), 604_800, 0);
            CoveyCommand.run(
                    0,
                    "",
                    List.of(
                            "configuration",
                            "--reset",
                            "groups.jobs",
                            "--yes",
                            "--management",
                            "127.0.0.1:" + cluster.node(1).managementPort()));
            Waiting.untilDone("the shorter retention applies", () -> assertRetention(cluster.node(1), 1, 1));
            Waiting.untilDone(
                    "no node queues rows",
                    () -> assertThat(cluster.node(1).get("/metrics"))
                            .contains("covey_sink_orphaned_rows{sink=\"copy\"} 1.0"));
        }
    }
}
