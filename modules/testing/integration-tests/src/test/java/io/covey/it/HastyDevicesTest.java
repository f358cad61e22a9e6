package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Devices that wait for no answer, and return to any node while their old connection still stands [per-client ordering]. */
@Timeout(240)
@ExtendWith(HealthyCluster.class)
class HastyDevicesTest {
    private static final int NODES = 3;
    /** Every way from one node to another, several times. */
    private static final int RETURNS = 5 * NODES * NODES;

    private final ClusterProcesses cluster;

    HastyDevicesTest(ClusterProcesses cluster) {
        this.cluster = cluster;
    }

    @Test // [MQTT-3.1.2-8] [MQTT-3.1.4-3]
    void whoReturnsIsOnlineWhateverTheOldConnectionsWillSays() throws Exception {
        for (Mqtt mqtt : new Mqtt[] {Mqtt.V311, Mqtt.V5}) {
            try (Probe probe = cluster.probe(0, mqtt)) {
                Wire follower = probe.accepted(probe.connect("follower").persistent());
                follower.subscribe(probe.topic("+/state"), 1);
                Wire watcher = probe.client("watcher").subscribe(probe.topic("+/state"), 1);
                for (int i = 0; i < RETURNS; i++) {
                    String state = probe.topic(i + "/state");
                    comeBack(i, mqtt, probe.id("d" + i), state);
                    for (Wire each : new Wire[] {follower, watcher}) {
                        each.receive(state, "first");
                        each.receive(state, "offline");
                        each.receive(state, "online");
                    }
                    probe.client("late" + i).subscribe(state, 1).receive(state, "online");
                }
            }
        }
    }

    private void comeBack(int i, Mqtt mqtt, String clientId, String state) throws IOException {
        boolean waits = i % 2 == 0;
        ConnectBytes connect = new ConnectBytes(mqtt, clientId).will(state, "offline", 1, true);
        try (Wire before = cluster.wire(i % NODES, mqtt, clientId);
                Wire back = cluster.wire(i / NODES % NODES, mqtt, clientId)) {
            before.send(connect.bytes()).next(Packet.CONNACK);
            before.retain(state, "first", 1);
            byte[] online = back.make.retained(state, "online", 1, 1);
            if (waits) {
                back.send(connect.bytes()).next(Packet.CONNACK);
                back.send(online);
            } else {
                back.send(connect.bytes(), online).next(Packet.CONNACK);
            }
            back.next(Packet.PUBACK, 1);
            back.disconnect();
        }
    }

    @Test // [MQTT-3.1.4-5]
    void aMessageBehindItsSubscribeComesBackInOneWriteWithConnect() throws Exception {
        for (int i = 0; i < 4 * 3 * NODES; i++) {
            int qos = i % 3;
            Mqtt mqtt = i % 2 == 0 ? Mqtt.V311 : Mqtt.V5;
            try (Probe probe = cluster.probe(i / 3 % NODES, mqtt)) {
                String own = probe.topic("own");
                ConnectBytes connect = probe.connect("c");
                Wire wire = probe.open();
                wire.send(
                        (i % 4 < 2 ? connect : connect.persistent()).bytes(),
                        wire.make.subscribe(1, own, qos),
                        wire.make.subscribe(2, probe.topic("other"), qos),
                        wire.make.unsubscribe(3, probe.topic("other")),
                        wire.make.publish(own, "echo", qos, 4));
                Packet next = wire.next(Packet.CONNACK);
                while (next.type() != Packet.PUBLISH) {
                    next = wire.next();
                }
                assertThat(next.text()).isEqualTo("echo");
                assertThat(next.qos()).isEqualTo(qos);
            }
        }
    }

    @Test // [MQTT-3.3.1-9] [MQTT-3.3.1-11]
    void aRetainedMessagePublishedJustBeforeComesOnceOrNotAtAll() throws Exception {
        try (Probe here = cluster.probe(0, Mqtt.V5);
                Probe there = cluster.probe(1, Mqtt.V5)) {
            Wire writer = here.client("writer");
            there.client("neighbour").subscribe(here.topic("#"), 0);
            for (int i = 0; i < 100; i++) {
                String topic = here.topic("r" + i);
                boolean wants = i % 2 == 0;
                int qos = i / 2 % 2;
                Wire reader = i % 8 < 4
                        ? there.client("r" + i)
                        : there.accepted(there.connect("r" + i).persistent());
                writer.retain(topic, "v", 1);

                reader.subscribe(topic, qos | (wants ? 0 : 0x20));

                if (wants) {
                    reader.receive(topic, "v");
                }
                Probe.elapse(5);
                reader.quiet().disconnect();
            }
        }
    }
}
