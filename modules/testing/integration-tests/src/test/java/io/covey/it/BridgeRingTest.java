package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three brokers whose bridges form a ring for all topics. */
@Timeout(120)
@BesideOthers
class BridgeRingTest {
    private static final int BROKERS = 3;

    /** A message that went round for ever would come hundreds of times in so long. */
    private static final int SETTLED_MILLIS = 2_000;

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final int[] ports = LoopbackPorts.free(2 * BROKERS);

    @AfterEach
    void end() throws Exception {
        for (NodeProcess node : nodes) {
            node.kill();
        }
    }

    private void start(String direction) throws Exception {
        for (int i = 0; i < BROKERS; i++) {
            nodes.add(NodeProcess.start(
                    "ring" + i,
                    ports[i],
                    ports[BROKERS + i],
                    List.of(
                            "bridges.next.address=127.0.0.1:" + ports[(i + 1) % BROKERS],
                            "bridges.next.topics=# " + direction + " 1")));
        }
        for (NodeProcess node : nodes) {
            node.awaitReady();
            Waiting.until(
                    "the bridge is connected",
                    () -> node.get("/metrics").contains("covey_bridge_connected{bridge=\"next\"} 1.0"));
        }
    }

    /** A message that has two ways to a broker may arrive by both. */
    @Tag("integrations")
    @ParameterizedTest
    @CsvSource({"out, 1", "in, 2", "both, 3"})
    void aMessageArrivesEverywhereAndGoesRoundOnce(String direction, int copiesMax) throws Exception {
        start(direction);
        List<MqttClient> clients = new ArrayList<>();
        Map<String, Integer> copies = new ConcurrentHashMap<>();
        for (int i = 0; i < BROKERS; i++) {
            String broker = "broker " + i;
            MqttClient client = new MqttClient("tcp://127.0.0.1:" + ports[i], "subscriber", new MemoryPersistence());
            clients.add(client);
            client.connect();
            client.subscribe("t/#", 1, (topic, message) -> copies.merge(broker + " " + topic, 1, Integer::sum));
        }
        for (int i = 0; i < BROKERS; i++) {
            clients.get(i).publish("t/" + i, new byte[] {1}, 1, false);
        }
        Waiting.until("each message has arrived at each broker", () -> copies.size() == BROKERS * BROKERS);
        Thread.sleep(SETTLED_MILLIS);
        assertThat(copies.values()).allSatisfy(count -> assertThat(count).isBetween(1, copiesMax));
        for (MqttClient client : clients) {
            client.disconnectForcibly(0, 100);
            client.close();
        }
    }
}
