package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A session that is left at one node, gets messages through a second and is continued at a third: all of it is there, at once and in order. */
@Timeout(240)
@ExtendWith(HealthyCluster.class)
class AnyNodeSessionTest {
    private static final int NODES = 3;
    private static final int IN_FLIGHT = 4;
    private static final int OFFLINE = 16;
    private static final int QUEUED = 5_000;

    private final ClusterProcesses cluster;

    AnyNodeSessionTest(ClusterProcesses cluster) {
        this.cluster = cluster;
    }

    @ParameterizedTest
    @EnumSource(
            value = Mqtt.class,
            names = {"V311", "V5"})
    @Timed
    void aSessionIsContinuedAtAnyNode(Mqtt mqtt) throws Exception {
        List<Long> firstMicros = new ArrayList<>();
        for (int left = 0; left < NODES; left++) {
            for (int published = 0; published < NODES; published++) {
                for (int continued = 0; continued < NODES; continued++) {
                    try (Probe first = cluster.probe(left, mqtt);
                            Probe second = cluster.probe(published, mqtt);
                            Probe third = cluster.probe(continued, mqtt)) {
                        NodeProcess asked = cluster.node(published);
                        firstMicros.add(leaveAndContinue(first, second, third, asked));
                    }
                }
            }
        }
        Collections.sort(firstMicros);
        long median = firstMicros.get(firstMicros.size() / 2);
        System.out.printf(
                "%s: first message after CONNACK: median %d us, longest %d us%n",
                mqtt, median, firstMicros.get(firstMicros.size() - 1));
        TimeBounds.check("median from CONNACK to the first message", median / 1_000.0, 500);
    }

    private static String payload(int i) {
        return "message " + i;
    }

    /** Microseconds from CONNACK to the first message. */
    private static long leaveAndContinue(Probe left, Probe published, Probe continued, NodeProcess asked)
            throws Exception {
        ConnectBytes connect = new ConnectBytes(left.mqtt, left.id("reader")).persistent();
        Wire before = left.accepted(connect, false).subscribe(left.topic("a/+"), 2);
        Wire writer = published.client("writer");
        List<Integer> ids = new ArrayList<>();
        for (int i = 0; i < IN_FLIGHT; i++) {
            writer.publish(left.topic("a/b"), payload(i), 1 + i % 2);
            ids.add(before.next(Packet.PUBLISH).id());
        }
        before.drop();
        // Until its node has noticed, messages go to the lost connection, and come again as duplicates.
        Waiting.until("the lost connection is noticed", () -> asked.isAway(connect.clientId));
        for (int i = IN_FLIGHT; i < IN_FLIGHT + OFFLINE; i++) {
            writer.publish(left.topic("a/b"), payload(i), 1 + i % 2);
        }

        Wire after = continued.accepted(connect, true);
        long connackNanos = System.nanoTime();
        List<Packet> packets = new ArrayList<>();
        packets.add(after.next(Packet.PUBLISH));
        long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - connackNanos);
        while (packets.size() < IN_FLIGHT + OFFLINE) {
            packets.add(after.next(Packet.PUBLISH));
        }
        after.quiet();
        for (int i = 0; i < packets.size(); i++) {
            Packet packet = packets.get(i);
            assertThat(packet.text()).as("order").isEqualTo(payload(i));
            assertThat(packet.qos()).isEqualTo(1 + i % 2);
            // [MQTT-4.4.0-1] [MQTT-3.3.1-1] What had been sent comes again as what it was, the rest for the first time.
            assertThat(packet.dup()).as("DUP of " + packet).isEqualTo(i < IN_FLIGHT);
            assertThat(packet.id())
                    .as("Packet Identifier of " + packet)
                    .isEqualTo(i < IN_FLIGHT ? ids.get(i) : packets.get(i - 1).id() + 1);
        }
        for (Packet packet : packets) {
            after.accept(packet);
        }
        after.quiet();
        after.disconnect();
        return micros;
    }

    @Test
    void aLongQueueComesWholeAndAsFastAsTheClientTakesIt() throws Exception {
        try (Probe first = cluster.probe(0, Mqtt.V5);
                Probe second = cluster.probe(1, Mqtt.V5);
                Probe third = cluster.probe(2, Mqtt.V5)) {
            ConnectBytes connect = new ConnectBytes(Mqtt.V5, first.id("reader")).persistent();
            first.accepted(connect, false).subscribe(first.topic("q"), 1).disconnect();
            Wire writer = second.client("writer");
            for (int from = 0; from < QUEUED; from += 500) {
                for (int i = from; i < from + 500; i++) {
                    writer.send(writer.make.publish(first.topic("q"), payload(i), 1, 1 + i));
                }
                for (int i = from; i < from + 500; i++) {
                    assertThat(writer.next(Packet.PUBACK, 1 + i).code()).isZero();
                }
            }

            Wire reader = third.accepted(connect, true);
            long start = System.nanoTime();
            for (int i = 0; i < QUEUED; i++) {
                reader.receive(first.topic("q"), payload(i), 1);
            }
            double seconds = (System.nanoTime() - start) / 1e9;
            System.out.printf("%d queued messages in %.2f s: %.0f per second%n", QUEUED, seconds, QUEUED / seconds);
            reader.quiet();
        }
    }
}
