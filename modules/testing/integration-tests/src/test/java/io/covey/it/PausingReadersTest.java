package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that do not read for a moment, and more comes for them meanwhile than the network takes: they get all of it. */
@Timeout(180)
@BesideOthers
class PausingReadersTest {
    private static final int RETAINED = 20_000;
    private static final int AT_ONCE = 500;
    private static final int RECEIVE_MAXIMUM = 100;

    private final List<Wire> open = new ArrayList<>();
    private int[] ports;
    private NodeProcess node;

    @BeforeEach
    void startNode() throws Exception {
        ports = LoopbackPorts.free(2);
        node = NodeProcess.start("pausing", ports[0], ports[1], List.of("node.event-loops=2"));
        node.awaitReady();
    }

    @AfterEach
    void stopNode() throws Exception {
        for (Wire wire : open) {
            wire.close();
        }
        node.kill();
    }

    private Wire connect(String id, long expirySeconds) throws IOException {
        Wire wire = new Wire(new InetSocketAddress("127.0.0.1", ports[0]), Mqtt.V5, id, false);
        open.add(wire);
        wire.send(new ConnectBytes(Mqtt.V5, id)
                .resume()
                .with(Prop.sessionExpiry(expirySeconds), Prop.receiveMaximum(RECEIVE_MAXIMUM))
                .bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    @ParameterizedTest
    // More than the kernel holds for a client that does not read; more than loops exchange at a time.
    @CsvSource({"100, 150000", "30000, 100"})
    void aBurstOfQos0ArrivesWhole(int messages, int bytes) throws Exception {
        // On each of the loops there is one that shares the publisher's, and one that does not.
        List<Wire> viewers = List.of(connect("one", 0), connect("two", 0));
        for (Wire viewer : viewers) {
            viewer.subscribe("camera", 0);
        }
        Wire camera = connect("camera", 0);
        String rest = "x".repeat(bytes);
        byte[][] burst = new byte[messages][];
        for (int i = 0; i < messages; i++) {
            burst[i] = camera.make.publish("camera", i + rest, 0, 0);
        }

        camera.send(burst);
        TimeUnit.SECONDS.sleep(1);

        for (Wire viewer : viewers) {
            for (int i = 0; i < messages; i++) {
                assertThat(viewer.next(Packet.PUBLISH).text()).startsWith(i + "x");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "1, 600"})
    void allRetainedMessagesArrive(int qos, long expirySeconds) throws Exception {
        retain(connect("publisher", 0), qos);
        Wire reader = connect("reader", expirySeconds);
        reader.subscribe("r/#", qos);

        TimeUnit.SECONDS.sleep(2);

        Set<String> topics = new HashSet<>();
        while (topics.size() < RETAINED) {
            Packet packet = reader.next();
            if (packet.type() == Packet.PUBLISH) {
                topics.add(packet.topic());
                reader.send(reader.make.acknowledge(qos == 1 ? Packet.PUBACK : Packet.PUBREC, packet.id()));
            } else {
                reader.send(reader.make.acknowledge(Packet.PUBCOMP, packet.id()));
            }
        }
    }

    private static void retain(Wire publisher, int qos) throws IOException {
        for (int i = 0; i < RETAINED; i += AT_ONCE) {
            for (int j = 0; j < AT_ONCE; j++) {
                publisher.send(publisher.make.retained("r/" + (i + j), "value", qos, j + 1));
            }
            int done = 0;
            while (done < AT_ONCE) {
                Packet answer = publisher.next();
                if (answer.type() == Packet.PUBREC) {
                    publisher.send(publisher.make.acknowledge(Packet.PUBREL, answer.id()));
                } else {
                    done++;
                }
            }
        }
    }
}
