package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whatever a client takes localhost for, it finds the node there; and nodes find each other by addresses of IPv6. */
@Timeout(180)
@BesideOthers
class AddressesTest {
    private final int[] ports = LoopbackPorts.free(8);
    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void endAll() throws InterruptedException {
        for (NodeProcess node : nodes) {
            node.kill();
        }
    }

    /** Containers often have none: there is nothing to serve then. */
    private static void assumeIpv6() throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null, "no IPv6 here");
    }

    private NodeProcess start(List<String> assignments, List<String> javaOptions) throws Exception {
        int first = 2 * nodes.size();
        NodeProcess node = NodeProcess.start(
                "addresses" + nodes.size(),
                ports[first],
                ports[first + 1],
                NodeProcess.newData("addresses"),
                assignments,
                javaOptions);
        nodes.add(node);
        return node;
    }

    private static Wire connect(String host, NodeProcess node, String clientId) throws IOException {
        Wire wire = new Wire(new InetSocketAddress(host, node.mqttPort()), Mqtt.V311, clientId, false)
                .send(new ConnectBytes(Mqtt.V311, clientId).bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    private HttpResponse<String> ask(String host, int port, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + host + ":" + port + path))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void localhostIsServedOverBothFamilies() throws Exception {
        assumeIpv6();
        NodeProcess node = start(List.of("listeners.web.type=websocket", "listeners.web.port=" + ports[7]), List.of());
        node.awaitReady();

        for (String host : List.of("127.0.0.1", "[::1]")) {
            connect(host, node, "lamp").disconnect();
            assertThat(ask(host, node.managementPort(), "/health/ready").statusCode())
                    .isEqualTo(200);
            assertThat(ask(host, ports[7], "/mqtt").statusCode()).isEqualTo(426);
        }
    }

    @Test
    void withoutIpv6TheNodeStartsWithoutAComplaint() throws Exception {
        NodeProcess node = start(List.of(), List.of("-Djava.net.preferIPv4Stack=true"));
        node.awaitReady();

        connect("127.0.0.1", node, "lamp").disconnect();
        assertThat(node.log())
                .contains(" tcp=127.0.0.1:" + node.mqttPort() + " management=127.0.0.1:" + node.managementPort())
                .doesNotContain("WARN", "ERROR", "::1");
    }

    @Test
    void aWrongPathOfAWebSocketIsToldToBothSides() throws Exception {
        NodeProcess node = start(
                List.of(
                        "listeners.web.type=websocket",
                        "listeners.web.port=" + ports[7],
                        "listeners.web.paths=/broker/mqtt"),
                List.of());
        node.awaitReady();

        HttpResponse<String> answer = ask("127.0.0.1", ports[7], "/mqtt");

        assertThat(answer.statusCode()).isEqualTo(404);
        assertThat(answer.body()).isEqualTo("MQTT over WebSocket is served at /broker/mqtt\n");
        assertThat(node.log())
                .containsPattern(
                        "refused a connection: unknown WebSocket path '/mqtt'; address=127\\.0\\.0\\.1:\\d+"
                                + " listener=web\\. MQTT over WebSocket is served at /broker/mqtt \\(listeners\\.web\\.paths\\)");
    }

    @Test
    void nodesFormAClusterOfIpv6Addresses() throws Exception {
        assumeIpv6();
        for (int i = 0; i < 2; i++) {
            start(
                    List.of(
                            "cluster.enabled=true",
                            "cluster.name=ipv6-" + ports[4],
                            "cluster.host=::1",
                            "cluster.port=" + ports[4 + i],
                            "cluster.event-bus-port=" + ports[6 + i],
                            "cluster.members=[::1]:" + ports[4] + ",[::1]:" + ports[5]),
                    List.of());
        }
        for (NodeProcess node : nodes) {
            node.awaitReady();
        }

        try (Wire reader = connect("::1", nodes.get(0), "reader").subscribe("lamp", 1);
                Wire writer = connect("::1", nodes.get(1), "writer")) {
            writer.publish("lamp", "on", 1);
            reader.receive("lamp", "on");
        }
    }
}
