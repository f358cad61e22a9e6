package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.storage.disk.NioDisk;
import io.covey.storage.format.NodeIdentity;
import io.covey.testkit.LoopbackPorts;
import io.covey.testkit.Timed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wall clocks that are wrong, and are set while nodes run: clients, sessions and messages go on, and expire when it is time. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@BesideOthers
@Tag("faults")
class WallClocksTest {
    private static final long HOUR = 3_600;
    private static final long DECADES = 50L * 365 * 24 * HOUR;
    private static final int KEEP_ALIVE_SECONDS = 2;
    private static final int MESSAGE_SECONDS = 500;

    private final List<Wire> open = new ArrayList<>();
    private NodeProcess node;
    private int[] ports = {};
    private Path data;
    private List<String> settings = List.of();

    private void start(ShiftedClock clock) throws Exception {
        if (ports.length == 0) {
            ports = LoopbackPorts.free(2);
            data = NodeProcess.newData("clocks");
        }
        node = NodeProcess.startBy(clock.program(), "clocks", ports[0], ports[1], data, settings);
        node.awaitReady();
    }

    @AfterEach
    void end() throws Exception {
        for (Wire wire : open) {
            wire.close();
        }
        if (node != null) {
            node.kill();
        }
    }

    private Wire connect(ConnectBytes connect, boolean present) throws IOException {
        Wire wire = new Wire(new InetSocketAddress("127.0.0.1", ports[0]), Mqtt.V5, "", false);
        open.add(wire);
        wire.send(connect.bytes());
        Packet connack = wire.next(Packet.CONNACK);
        assertThat(connack.code()).isZero();
        assertThat(connack.sessionPresent()).isEqualTo(present);
        return wire;
    }

    private static ConnectBytes client(String id, long expirySeconds) {
        return new ConnectBytes(Mqtt.V5, id).resume().with(Prop.sessionExpiry(expirySeconds));
    }

    private void subscribeAndLeave(String id, long expirySeconds) throws IOException {
        connect(client(id, expirySeconds), false).subscribe("kept/" + id, 1).disconnect();
    }

    @Test // [MQTT-3.1.2-23] [MQTT-3.3.2-5] [MQTT-3.3.2-6]
    void aNodeWhoseClockIsSetServesOnAndExpiresWhatIsDue() throws Exception {
        ShiftedClock clock = ShiftedClock.of(0);
        start(clock);
        subscribeAndLeave("lasting", 600);
        Wire live = connect(client("live", 0).keepAlive(KEEP_ALIVE_SECONDS), false);
        live.subscribe("live", 1);
        live.publish("kept/lasting", "first", 1, Prop.messageExpiry(MESSAGE_SECONDS));
        long publishedNanos = System.nanoTime();

        int set = 0;
        for (long shift : new long[] {-HOUR, HOUR, DECADES, -DECADES, 0}) {
            subscribeAndLeave("short" + set, 2);
            clock.set(shift);
            // Longer than the time after which a client that says nothing is given up.
            for (int i = 0; i < 4; i++) {
                live.publish("live", "still " + i, 1);
                live.receive("live", "still " + i, 1);
                connect(client("new", 0), false).disconnect();
                TimeUnit.SECONDS.sleep(1);
            }
            connect(client("short" + set, 0), false).disconnect();
            assertThat(node.conditions().get("clock").detail())
                    .contains(shift == 0 ? "in sync" : shift < 0 ? "behind" : "ahead");
            assertThat(node.isReady()).isTrue();
            set++;
        }

        Wire back = connect(client("lasting", 600), true);
        Packet kept = back.next(Packet.PUBLISH);
        long goneSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - publishedNanos);
        assertThat(kept.text()).isEqualTo("first");
        assertThat(kept.number(Prop.MESSAGE_EXPIRY, 0))
                .isBetween(MESSAGE_SECONDS - goneSeconds - 2, MESSAGE_SECONDS - goneSeconds + 1);
    }

    @Test
    void aMachineWithoutAClockThatIsPutRightLaterLosesNoSessionAlsoWithTheNextStart() throws Exception {
        ShiftedClock clock = ShiftedClock.of(-8 * HOUR); // as it was at the last shutdown
        start(clock);
        subscribeAndLeave("lasting", 600);
        clock.set(0);
        Waiting.untilDone(
                "the disk knows how far the clock was put forward",
                () -> assertThat(Files.readString(data.resolve("covey.node"))).contains("clock-ahead=2"));
        connect(client("writer", 0), false)
                .publish("kept/lasting", "while it ran", 1)
                .disconnect();

        node.kill();
        start(clock);
        connect(client("lasting", 600), true).receive("kept/lasting", "while it ran", 1);

        node.kill();
        clock.set(-DECADES); // it begins in another decade once more
        start(clock);
        connect(client("lasting", 600), true).disconnect();
        clock.set(0);
        node.kill();
        start(clock);
        connect(client("lasting", 600), true).disconnect();
    }

    @Test
    void aRestartWithAClockInTheFutureCountsOnlyTheRealDowntime() throws Exception {
        ShiftedClock clock = ShiftedClock.of(0);
        start(clock);
        Waiting.untilDone(
                "the boot time is stored",
                () -> assertThat(Files.readString(data.resolve("covey.node"))).contains("boot-time="));
        subscribeAndLeave("lasting", 600);
        subscribeAndLeave("short", 3);
        connect(client("writer", 0), false)
                .publish("kept/lasting", "kept", 1, Prop.messageExpiry(MESSAGE_SECONDS))
                .disconnect();
        node.kill();
        TimeUnit.SECONDS.sleep(4);

        clock.set(10 * 24 * HOUR);
        start(clock);

        connect(client("short", 0), false);
        connect(client("lasting", 600), true).receive("kept/lasting", "kept", 1);
    }

    @Test
    void afterARebootOfAllNodesTheOthersOutvoteAClockInTheFuture() throws Exception {
        ShiftedClock ahead = ShiftedClock.of(10 * 24 * HOUR);
        try (ClusterProcesses cluster = ClusterProcesses.start(3)) {
            ports = new int[] {cluster.node(1).mqttPort()};
            subscribeAndLeave("lasting", 600);
            cluster.killAll();
            try (NioDisk disk = NioDisk.open(cluster.data(0))) {
                NodeIdentity.read(disk).withBootTime("").write(disk); // as after a reboot
            }

            cluster.startBy(index -> index == 0 ? ahead.program() : List.of());
            cluster.launch(0);
            Waiting.untilDone(
                    "the first node waits for others",
                    () -> assertThat(cluster.node(0).conditions().get("storage").detail())
                            .contains("nodes required for a quorum have joined"));
            cluster.restartAll(new int[] {1, 2}, 0);

            connect(client("lasting", 600), true);
        }
    }

    @Test
    void timesThatLeaveTheBrokerAreThoseOfTheSystemClock() throws Exception {
        long daysOff = 40 * 24 * HOUR;
        ShiftedClock clock = ShiftedClock.of(-daysOff - 6 * HOUR);
        settings = List.of(
                "mqtt.sender-property-topics=meter/#",
                "sinks.copy.type=republish",
                "sinks.copy.topic=row",
                "sinks.copy.payload=${timestamp} ${publish_received_at} ${now}",
                "sinks.copy.sql=SELECT timestamp, publish_received_at, now_timestamp('millisecond') AS now FROM \"meter/#\"");
        start(clock);
        assertTimes(-daysOff - 6 * HOUR);
        clock.set(-daysOff); // NTP
        assertTimes(-daysOff);
        connect(client("writer", 0), false).retain("status", "on", 1).disconnect();
        Waiting.untilDone(
                "the correction is stored",
                () -> assertThat(Files.readString(data.resolve("covey.node"))).contains("clock-ahead=2"));
        node.kill();

        clock.set(0);
        start(clock);
        assertTimes(0);
        assertThat(node.get("/api/v1/retained?filter=status"))
                .containsAnyOf(minute(-daysOff), minute(-daysOff - 60), minute(-daysOff - 120));
    }

    private static String minute(long shiftSeconds) {
        return Instant.now().plusSeconds(shiftSeconds).toString().substring(0, "2000-01-01T00:00".length());
    }

    /** Checks a client event, the sender properties and a rule's columns. */
    private void assertTimes(long shiftSeconds) throws IOException {
        Wire watcher = connect(client("watcher", 0), false).subscribe("$events/client_connected", 1);
        Wire reader = connect(client("reader", 0), false).subscribe("meter/#", 1);
        Wire rows = connect(client("rows", 0), false).subscribe("row", 1);
        reader.publish("meter/1", "x", 1);
        String times = watcher.next(Packet.PUBLISH).text() + " "
                + reader.next(Packet.PUBLISH).all(Prop.USER_PROPERTY) + " "
                + rows.next(Packet.PUBLISH).text();
        long expected = System.currentTimeMillis() + 1_000 * shiftSeconds;
        assertThat(Pattern.compile("\\b\\d{13}\\b").matcher(times).results().map(each -> Long.parseLong(each.group())))
                .as(times)
                .hasSize(6)
                .allMatch(millis -> Math.abs(millis - expected) < 60_000);
        for (Wire wire : List.of(watcher, reader, rows)) {
            wire.drop();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {15, HOUR})
    @Timed
    void nodesWhoseOldestIsBehindServeAllClients(long seconds) throws Exception {
        ShiftedClock behind = ShiftedClock.of(-seconds);
        try (ClusterProcesses cluster =
                ClusterProcesses.prepare(3, index -> index == 0 ? behind.program() : List.of())) {
            // The first two nodes could otherwise form the cluster, and of two clocks it takes the earlier one.
            cluster.configure(_ -> List.of("cluster.minimum-members=3"));
            cluster.launch(0);
            Waiting.untilDone(
                    "the first node waits for others",
                    () -> assertThat(cluster.node(0).conditions().get("storage").detail())
                            .contains("nodes required for a quorum have joined"));
            cluster.launch(1);
            cluster.launch(2);
            for (int index = 0; index < cluster.size(); index++) {
                cluster.node(index).awaitReady();
            }
            NewClients.areServed(cluster.size(), index -> cluster.probe(index, Mqtt.V5));
            Waiting.untilDone("the cluster uses the median of the clocks", () -> {
                assertThat(cluster.node(0).conditions().get("clock").detail()).contains("behind");
                assertThat(cluster.node(1).conditions().get("clock").detail()).contains("in sync");
            });

            behind.set(2 * HOUR);
            NewClients.areServed(cluster.size(), index -> cluster.probe(index, Mqtt.V5));
            cluster.awaitReady();
        }
    }
}
