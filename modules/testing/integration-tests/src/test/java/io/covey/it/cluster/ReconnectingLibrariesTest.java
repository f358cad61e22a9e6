package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.sun.net.httpserver.HttpServer;
import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.ExternalTools;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Client libraries with their own reconnect logic come back after a restart, an overload and a loss of quorum. */
@Timeout(240)
@Tag("faults")
@BesideOthers
class ReconnectingLibrariesTest {
    private static final List<String> CLIENT_IDS =
            List.of("mqttjs4", "mqttjs5", "mosquitto5", "mosquitto311", "paho", "hivemq");

    private static final String MQTT_JS = """
            for (const protocolVersion of [4, 5]) {
              require('mqtt')
                .connect(process.argv[1], { clientId: `mqttjs${protocolVersion}`, protocolVersion, username: 'u', password: 'p' })
                .on('error', () => {});
            }
            """;

    private final List<Process> programs = new ArrayList<>();
    private final AtomicBoolean over = new AtomicBoolean();

    private volatile boolean overloaded;
    private HttpServer authentication;

    /** While it is overloaded, the service responds to nobody, so the node has to refuse its clients. */
    @BeforeEach
    void startAuthenticationService() throws IOException {
        authentication = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        authentication.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            if (!overloaded) {
                exchange.sendResponseHeaders(204, -1);
                exchange.close();
            }
        });
        authentication.start();
    }

    @AfterEach
    void stopClients() {
        authentication.stop(0);
        over.set(true);
        programs.forEach(Process::destroyForcibly);
    }

    @Test
    void allReconnectByThemselves() throws Exception {
        ExternalTools.requireMosquittoClients();
        Path mqttJs = ExternalTools.mqttJs();
        List<String> settings = List.of(
                "cluster.partitions=7",
                "auth.http.url=http://127.0.0.1:" + authentication.getAddress().getPort(),
                "auth.http.cache=0");
        try (ClusterProcesses cluster = ClusterProcesses.start(3, settings)) {
            int port = cluster.node(0).mqttPort();
            run(mqttJs, "node", "-e", MQTT_JS, "mqtt://127.0.0.1:" + port);
            for (String version : List.of("5", "311")) {
                run(
                        mqttJs,
                        "mosquitto_sub",
                        "-h",
                        "127.0.0.1",
                        "-p",
                        "" + port,
                        "-V",
                        version,
                        "-t",
                        "t",
                        "-u",
                        "u",
                        "-P",
                        "p",
                        "-i",
                        "mosquitto" + version);
            }
            connectHiveMq(port);
            MqttClient paho = connectPaho(port);
            try {
                awaitAll(cluster.node(0));

                overloaded = true;
                cluster.node(0).terminate();
                cluster.restart(0);
                awaitRefusalOfAll(cluster.node(0));
                overloaded = false;
                awaitAll(cluster.node(0));

                cluster.node(1).kill();
                cluster.node(2).kill();
                Waiting.until(
                        "the node has lost its quorum", () -> !cluster.node(0).isReady());
                cluster.launch(1);
                cluster.launch(2);
                cluster.awaitReady();
                awaitAll(cluster.node(0));
            } finally {
                paho.disconnectForcibly(0, 0, false);
                paho.close(true);
            }
        }
    }

    private void run(Path directory, String... command) throws IOException {
        programs.add(new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start());
    }

    private void connectHiveMq(int port) {
        Mqtt5AsyncClient client = Mqtt5Client.builder()
                .identifier("hivemq")
                .serverHost("127.0.0.1")
                .serverPort(port)
                .simpleAuth()
                .username("u")
                .password(new byte[] {'p'})
                .applySimpleAuth()
                .automaticReconnect()
                .maxDelay(2, TimeUnit.SECONDS)
                .applyAutomaticReconnect()
                .addDisconnectedListener(context -> context.getReconnector().reconnect(!over.get()))
                .buildAsync();
        client.connect().join();
    }

    private static MqttClient connectPaho(int port) throws MqttException {
        MqttClient client = new MqttClient("tcp://127.0.0.1:" + port, "paho", new MemoryPersistence());
        MqttConnectionOptions options = new MqttConnectionOptions();
        options.setUserName("u");
        options.setPassword(new byte[] {'p'});
        options.setAutomaticReconnect(true);
        options.setMaxReconnectDelay(2_000);
        client.connect(options);
        return client;
    }

    private static void awaitRefusalOfAll(NodeProcess node) {
        Waiting.atMost(Duration.ofSeconds(Waiting.PATIENCE_SECONDS))
                .untilAsserted(() -> assertThat(node.get("/api/v1/refusals")).contains(CLIENT_IDS));
    }

    private static void awaitAll(NodeProcess node) {
        Waiting.atMost(Duration.ofSeconds(Waiting.PATIENCE_SECONDS))
                .untilAsserted(() -> assertThat(node.get("/api/v1/clients")).contains(CLIENT_IDS));
    }
}
