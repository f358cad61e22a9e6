package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Three containers under one steady load at QoS 1 and 2: a node is killed, paused, and cut off from the others, and in the end all are cut off from
 * each other. Who is in the minority acknowledges nothing and lets nobody in, the others go on, everything heals by itself, nothing acknowledged
 * is missing, nothing at QoS 2 comes twice, order is kept, no client id has two owners [durable before ack, single session owner, exactly once, message ordering, lease required to serve].
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timed
@Tag("packaging")
class ContainerFaultsTest {
    private static final int HEAL_SECONDS_MAX = 30;
    private static final int START_SECONDS_MAX = 90;
    /** Mostly one or two seconds; up to four on a machine with much else to do, where the nodes have only just started. */
    private static final long KILLED_GAP_MILLIS_MAX = 6_000;

    /** While a node's process stands still, the others wait for it. */
    private static final long PAUSED_GAP_MILLIS_MAX = 20_000;

    /** Where no packet of a node arrives, the others go on when its lease is over. */
    private static final long CUT_GAP_MILLIS_MAX = 12_000;

    /** After so long no node that was cut off holds its lease, which is for five seconds. */
    private static final long LEASE_MILLIS = 6_000;

    /** A member that is not heard of is given up after twelve seconds. */
    private static final long GIVEN_UP_MILLIS = 16_000;

    private ContainerCluster cluster;
    private NumberedTraffic traffic;

    /** Publishers that keep to the last node, whatever becomes of it. */
    private final List<NumberedPublisher> faithful = new ArrayList<>();

    @BeforeAll
    void start() throws Exception {
        cluster = ContainerCluster.start(3);
        traffic = new NumberedTraffic();
        for (int node = 0; node < 3; node++) {
            traffic.subscribe("reader-" + node, cluster.portsFrom(node));
        }
        for (int node = 0; node < 3; node++) {
            for (int qos = 1; qos <= 2; qos++) {
                traffic.publish("writer-" + node + "-qos" + qos, qos, cluster.portsFrom(node));
            }
        }
        for (int qos = 1; qos <= 2; qos++) {
            NumberedPublisher publisher = traffic.publish("faithful-qos" + qos, qos, cluster.portsFrom(2));
            publisher.stay();
            faithful.add(publisher);
        }
        traffic.awaitProgress(100);
    }

    @AfterAll
    void close() throws Exception {
        if (traffic != null) {
            traffic.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void aKilledNodeLosesNothing() throws Exception {
        traffic.mark();
        cluster.node(0).signalKill();
        traffic.awaitProgress(100);
        long gapMillis = traffic.longestGapMillis();

        cluster.node(0).startAgain();
        // That is a start: how long it takes is a matter of the machine.
        long startMillis = cluster.awaitReady(START_SECONDS_MAX);

        System.out.printf("killed: ready %d ms after its start%n", startMillis);
        verify("killed", gapMillis, KILLED_GAP_MILLIS_MAX, 0);
    }

    @Test
    @Order(2)
    void aNodeThatPausesBelongsAgainByItself() throws Exception {
        traffic.mark();
        cluster.node(1).pause();
        TimeUnit.SECONDS.sleep(5);
        cluster.node(1).unpause();
        long healMillis = cluster.awaitReady(2 * HEAL_SECONDS_MAX);
        traffic.awaitProgress(50);

        verify("paused for 5 s", traffic.longestGapMillis(), PAUSED_GAP_MILLIS_MAX, healMillis);
    }

    @Test
    @Order(3)
    void aNodeThatPausesForTooLongIsGivenUpAndComesBack() throws Exception {
        traffic.mark();
        cluster.node(1).pause();
        TimeUnit.MILLISECONDS.sleep(GIVEN_UP_MILLIS);
        traffic.awaitProgress(50, publisher -> publisher.port() != cluster.mqttPort(1));
        long gapMillis = traffic.longestGapMillis();
        cluster.node(1).unpause();
        long healMillis = awaitAllAndProgress();

        verify("paused until given up", gapMillis, PAUSED_GAP_MILLIS_MAX, healMillis);
    }

    @Test
    @Order(4)
    void aNodeThatIsCutOffRefusesWhileTheOthersGoOn() throws Exception {
        try (Probe here = cluster.probe(2, Mqtt.V5);
                Probe there = cluster.probe(0, Mqtt.V5)) {
            ConnectBytes owned = new ConnectBytes(Mqtt.V5, here.id("owned")).persistent();
            Wire before = here.accepted(owned, false).subscribe(here.topic("owned"), 1);
            Wire subscriber = there.client("subscriber");

            traffic.mark();
            cluster.cut(2);
            long cutNanos = System.nanoTime();
            Future<Wire> subscribed = FailoverRequests.subscribe(subscriber, there.topic("new"), CUT_GAP_MILLIS_MAX);
            TimeUnit.MILLISECONDS.sleep(LEASE_MILLIS);
            List<Integer> counts = acknowledged(faithful);
            refuses(2);
            Wire after = FailoverRequests.takeOver(there, owned, CUT_GAP_MILLIS_MAX);
            subscribed.get();
            ends(before);
            pauseUntil(cutNanos, GIVEN_UP_MILLIS);
            traffic.awaitProgress(50, publisher -> !faithful.contains(publisher));
            long gapMillis = traffic.longestGapMillis(publisher -> !faithful.contains(publisher));
            refuses(2);
            assertThat(acknowledged(faithful))
                    .as("acknowledged by the minority")
                    .isEqualTo(counts);

            cluster.mend(2);
            long healMillis = awaitAllAndProgress();
            there.client("p").publish(here.topic("owned"), "later", 1);
            after.receive(here.topic("owned"), "later", 1);

            verify("one cut off", gapMillis, CUT_GAP_MILLIS_MAX, healMillis);
        }
    }

    @Test
    @Order(5)
    void nodesThatAreAllCutOffRefuseUntilTheyFindEachOther() throws Exception {
        for (int node = 0; node < 3; node++) {
            cluster.cut(node);
        }
        long cutNanos = System.nanoTime();
        TimeUnit.MILLISECONDS.sleep(LEASE_MILLIS);
        List<Integer> counts = acknowledged(traffic.publishers());
        pauseUntil(cutNanos, GIVEN_UP_MILLIS);
        for (int node = 0; node < 3; node++) {
            refuses(node);
        }
        assertThat(acknowledged(traffic.publishers()))
                .as("acknowledged without a majority")
                .isEqualTo(counts);

        for (int node = 0; node < 3; node++) {
            cluster.mend(node);
        }
        long healMillis = awaitAllAndProgress();

        verify("all cut off", 0, CUT_GAP_MILLIS_MAX, healMillis);
        traffic.finishAndVerify(350);
    }

    /** Waits until all nodes serve and every publisher has got on; how long the nodes took. */
    private long awaitAllAndProgress() throws InterruptedException {
        long healMillis = cluster.awaitReady(2 * HEAL_SECONDS_MAX);
        traffic.awaitProgress(20);
        return healMillis;
    }

    private void verify(String fault, long gapMillis, long gapMillisMax, long healMillis)
            throws IOException, InterruptedException {
        NewClients.areServed(cluster.size(), node -> cluster.probe(node, Mqtt.V5));
        NumberedTraffic.Tally tally = traffic.settle();
        System.out.printf("%s: gap %d ms, healed after %d ms; %s%n", fault, gapMillis, healMillis, tally);
        assertThat(tally.faults()).as("lost, twice, out of order, or not MQTT").isEmpty();
        assertThat(tally.isKept()).as("promises kept: %s", tally).isTrue();
        TimeBounds.check(fault + ": gap " + traffic.gaps(), gapMillis, gapMillisMax);
        TimeBounds.check(fault + ": recovery", healMillis, TimeUnit.SECONDS.toMillis(HEAL_SECONDS_MAX));
    }

    private static List<Integer> acknowledged(List<NumberedPublisher> publishers) {
        return publishers.stream().map(NumberedPublisher::acknowledgedCount).toList();
    }

    private static void pauseUntil(long sinceNanos, long millis) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(sinceNanos + TimeUnit.MILLISECONDS.toNanos(millis) - System.nanoTime());
    }

    /** A node that does not belong says 0x88, or does not even listen. */
    private void refuses(int node) throws IOException {
        try (Probe probe = cluster.probe(node, Mqtt.V5)) {
            Wire wire = probe.send(probe.connect("stranger"));
            Packet connack = wire.nextOrEnd();
            if (connack != null) {
                assertThat(connack.code())
                        .as("CONNACK of the minority: %s", connack)
                        .isEqualTo(0x88);
            }
        } catch (Wire.BrokenOff | IOException notListening) {
            assertThat(cluster.isReady(node)).isFalse();
        }
        assertThat(cluster.isReady(node)).as("ready without a majority").isFalse();
    }

    /** The connection of before has ended, with or without a word why. */
    private static void ends(Wire wire) throws Exception {
        for (Packet packet = wire.nextOrEnd(); packet != null; packet = wire.nextOrEnd()) {
            assertThat(packet.type()).as("last words: %s", packet).isEqualTo(Packet.DISCONNECT);
        }
    }
}
