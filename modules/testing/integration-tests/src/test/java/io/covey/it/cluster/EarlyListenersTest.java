package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedBacklog;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node serves clients while its replicas are still being copied, but is not ready before they are complete. */
@Timeout(300)
@BesideOthers
@Tag("faults")
class EarlyListenersTest {
    private static final int QUEUES = 6;
    private static final int MEGABYTES = 8;
    private static final int JOINING = 2;

    /** With this many, the joining node almost always ranks first for one. */
    private static final int BRIDGES = 12;

    /** At this rate, copying one queue takes two minutes. */
    private static final List<String> SETTINGS = List.of("mqtt.memory-limit=8MB", "storage.copy-rate=65536");

    @Test
    void aJoiningNodeServesAndStopsGracefullyBeforeItIsReady() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.startFirst(JOINING, JOINING + 1, withBridges(), List.of())) {
            NodeProcess first = cluster.node(0);
            NumberedBacklog[] queues = new NumberedBacklog[QUEUES];
            for (int i = 0; i < QUEUES; i++) {
                queues[i] = NumberedBacklog.create(first, "device-" + i);
                queues[i].publish(first, MEGABYTES);
            }

            cluster.launch(JOINING);
            NodeProcess joining = cluster.node(JOINING);
            Waiting.until("the listener is open", joining::acceptsConnections);
            queues[0].consumeAll(joining);

            assertThat(joining.conditions().get("replicas").met()).isFalse();
            assertThat(joining.isReady()).isFalse();
            assertThat(joining.conditions().get("bridges").detail().split("; "))
                    .hasSize(BRIDGES)
                    .allMatch(bridge -> bridge.endsWith("does not run on this node"));
            assertThat(first.get("/api/v1/nodes")).containsPattern("\"safeToStop\"\\s*:\\s*false");
            assertThat(joining.terminate()).as("exit status").isZero();
            assertThat(joining.log()).contains("leaving: disconnecting clients").doesNotContain("covey ready");
            for (int i = 1; i < QUEUES; i++) {
                queues[i].consumeAll(first);
            }
        }
    }

    /** The bridges keep their sessions in this cluster although their remote broker is down. */
    private static List<String> withBridges() {
        List<String> settings = new ArrayList<>(SETTINGS);
        int unusedPort = LoopbackPorts.free(1)[0];
        for (int i = 0; i < BRIDGES; i++) {
            settings.add("bridges.hub" + i + ".address=127.0.0.1:" + unusedPort);
            settings.add("bridges.hub" + i + ".topics=site" + i + "/# out 1");
        }
        return settings;
    }
}
