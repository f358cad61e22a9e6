package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Authority;
import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.ProbeTarget;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the shared groups that a node of 0.1.0 had when it was killed. The round-robin group of {@code worker} has 12,000
 * messages on disk, and the hashed group of {@code hashed-worker} has 300. Both had messages in flight.
 */
@NullMarked
@Timeout(120)
@BesideOthers
class ReleasedGroupsTest {
    private static final String ARCHIVE = "src/test/resources/released/49386ac8/features.tar.gz";
    private static final int ADDED = 40;

    /** The data also has a stored sink, which must not call its target. */
    private static final List<String> SETTINGS = List.of(
            "mqtt.shared.groups=hashed=hash-topic",
            "auth.allow-anonymous=true",
            "sinks.hook.type=http",
            "sinks.hook.url=http://127.0.0.1:24990",
            "sinks.hook.sql=SELECT * FROM \"unused\"",
            "sinks.hook.paused=true");

    @TempDir
    Path directory;

    @Test
    void newMessagesFollowTheStoredBacklogInOrder() throws Exception {
        Authority.run(List.of("tar", "-xzf", ARCHIVE, "--no-same-owner", "-C", directory.toString()));
        NodeProcess upgraded = start();
        try (Probe probe = probe(upgraded)) {
            publish(probe, "long/1", 12_000);
            publish(probe, "short/1", 300);
        } finally {
            upgraded.kill();
        }

        NodeProcess restarted = start();
        try (Probe probe = probe(restarted)) {
            consume(probe, "worker", "long/1", 12_000 + ADDED, 10);
            consume(probe, "hashed-worker", "short/1", 300 + ADDED, 0);
            assertThat(restarted.log()).doesNotContain("dropped acknowledged messages", "sink cannot deliver");
        } finally {
            restarted.kill();
        }
    }

    private NodeProcess start() throws IOException {
        int[] ports = LoopbackPorts.free(2);
        return NodeProcess.start("n0", ports[0], ports[1], directory.resolve("data"), SETTINGS);
    }

    private static Probe probe(NodeProcess node) throws IOException, InterruptedException {
        node.awaitReady();
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort());
        return new Probe(new ProbeTarget(address, address, false), Mqtt.V5);
    }

    private static void publish(Probe probe, String topic, int first) throws IOException {
        Wire publisher = probe.accepted(new ConnectBytes(Mqtt.V5, "publisher"));
        for (int n = first; n < first + ADDED; n++) {
            publisher.publish(topic, "{\"n\": " + n + "}", 1);
        }
        publisher.disconnect();
    }

    /** Receives the backlog, and more messages that are published halfway. The session itself holds the first {@code inFlight}. */
    private static void consume(Probe probe, String clientId, String topic, int backlog, int inFlight)
            throws IOException {
        Wire member = probe.accepted(new ConnectBytes(Mqtt.V5, clientId).persistent(), true);
        for (int n = 0; n < backlog + ADDED; n++) {
            Packet message = member.next(Packet.PUBLISH);
            assertThat(new JsonObject(message.text()).getInteger("n"))
                    .as(clientId)
                    .isEqualTo(n);
            if (n < inFlight) {
                assertThat(message.dup()).as("DUP of %s", message).isTrue();
                assertThat(message.id()).as("the original Packet Identifier").isEqualTo(n + 2);
            }
            if (n == backlog / 2) {
                publish(probe, topic, backlog);
            }
            member.accept(message);
        }
        member.quiet().disconnect();
    }
}
