package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.Probe;
import io.covey.it.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Captures the traffic between two nodes before and after they switch to encryption. */
@BesideOthers
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("faults")
class EncryptedClusterTest {
    private static final String SECRET = "cluster.secret=a secret that is long enough for encryption";

    /** Is retained, so it crosses Hazelcast's port. */
    private static final String RETAINED = "confidential retained payload;";

    /** Is sent at QoS 0 to a client of the other node, so it crosses the event bus. */
    private static final String LIVE = "confidential live payload;";

    private static final int REPEATS = 20_000;

    /** The empty string stands for the default. */
    private final String[] modes = {"disabled", "disabled"};

    @TempDir
    Path directory;

    @Test
    void payloadsAreVisibleBetweenNodesOnlyIfEncryptionIsDisabled() throws Exception {
        ExternalTools.require("tcpdump");
        try (ClusterProcesses cluster = ClusterProcesses.start(
                        2,
                        node -> modes[node].isEmpty()
                                ? List.of(SECRET)
                                : List.of(SECRET, "cluster.encryption=" + modes[node]));
                PacketCapture plain = new PacketCapture(cluster.clusterPorts(), directory)) {
            List<Integer> ports = cluster.clusterPorts();
            exchangePayloads(cluster);
            plain.flush();
            assertThat(plain.portsCarrying(RETAINED)).containsAnyOf(ports.get(0), ports.get(2));
            assertThat(plain.portsCarrying(LIVE)).containsAnyOf(ports.get(1), ports.get(3));

            cluster.terminateAll();
            modes[0] = "";
            modes[1] = "";
            try (PacketCapture encrypted = new PacketCapture(ports, directory)) {
                cluster.restartAll(new int[] {0, 1}, 0); // recovery migrates the bucket with the retained payload
                exchangePayloads(cluster);
                assertNoPayload(encrypted);
            }

            assertThat(cluster.node(0).terminate()).isZero();
            modes[0] = "permissive";
            try (PacketCapture mixed = new PacketCapture(ports, directory)) {
                cluster.restart(0);
                cluster.awaitReady();
                exchangePayloads(cluster);
                assertNoPayload(mixed);
            }
        }
    }

    private static void assertNoPayload(PacketCapture capture) throws IOException, InterruptedException {
        capture.flush();
        assertThat(capture.bytes()).isGreaterThan((long) REPEATS * (RETAINED.length() + LIVE.length()));
        for (String text : Set.of(RETAINED, LIVE, "reader", "covey.")) {
            assertThat(capture.portsCarrying(text)).as(text).isEmpty();
        }
    }

    private static void exchangePayloads(ClusterProcesses cluster) throws IOException {
        try (Probe first = cluster.probe(0, Mqtt.V5);
                Probe second = cluster.probe(1, Mqtt.V5)) {
            String topic = first.topic("t");
            Wire writer = first.client("writer");
            writer.retain(topic, RETAINED.repeat(REPEATS), 1);
            Wire reader = second.client("reader").subscribe(topic, 1);
            reader.receive(topic, RETAINED.repeat(REPEATS));
            writer.publish(topic, LIVE.repeat(REPEATS), 0);
            reader.receive(topic, LIVE.repeat(REPEATS));
        }
    }
}
