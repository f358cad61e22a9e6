package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whoever does too much of something does not slow the others down: the 99th percentile of their round trips stays within twice its usual value. Each round without
 * abuse is followed by one with it, and medians of the rounds are compared, since other processes take processor time at any moment.
 */
@Timeout(180)
@Timed
@Tag("timing")
class AbuseTest {
    private static final int ROUNDS = 7;
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(800);
    private static final int OTHERS = 4;
    private static final long PACE_MILLIS = 4;

    private static final double RATIO_MAX = 2;

    /** The abuser, the others and the node share the processors. Below a few time slices the scheduler decides who waits, and not the node. */
    private static final double FLOOR_MILLIS = 5;

    private static final String ABUSER = "127.0.0.66";

    /** The node lets some abusers wait for their answer. They begin anew instead. */
    private static final int ABUSER_PATIENCE_MILLIS = 250;

    @TempDir
    static Path directory;

    private static NodeProcess node;
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();
    private static final List<Wire> WIRES = new ArrayList<>();

    /** What an abuser does again and again. */
    private interface Abuse {
        void once() throws IOException;
    }

    @BeforeAll
    static void start() throws Exception {
        String users = directory.resolve("users").toString();
        ExternalTools.require("mosquitto_passwd");
        Authority.run(List.of("mosquitto_passwd", "-c", "-b", users, "anna", "secret"));
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.start(
                "abused",
                ports[0],
                ports[1],
                List.of(
                        "auth.password-file=" + users,
                        "auth.allow-anonymous=true",
                        "mqtt.address.connection-rate=20",
                        "mqtt.address.failed-log-ins=3",
                        "mqtt.client.message-rate=1000",
                        "mqtt.client.too-fast=refuse",
                        "mqtt.takeover-rate=5"));
        node.awaitReady();
        for (int i = 0; i < OTHERS; i++) {
            WIRES.add(connected(Mqtt.V5, "other-" + i));
        }
        round();
        round();
    }

    @AfterAll
    static void end() throws InterruptedException {
        THREADS.shutdownNow();
        if (node != null) {
            node.kill();
        }
    }

    private static Wire connected(Mqtt version, String clientId) throws IOException {
        Wire wire = new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), version, clientId, false);
        wire.send(new ConnectBytes(version, clientId).bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    /** The 99th percentile of the round trips of all others, in milliseconds. */
    private static double round() throws Exception {
        List<Future<List<Long>>> measured = new ArrayList<>();
        long end = System.nanoTime() + ROUND_NANOS;
        for (Wire wire : WIRES) {
            measured.add(THREADS.submit(() -> roundTrips(wire, end)));
        }
        List<Long> all = new ArrayList<>();
        for (Future<List<Long>> each : measured) {
            all.addAll(each.get());
        }
        long[] sorted = all.stream().mapToLong(Long::longValue).sorted().toArray();
        return sorted[sorted.length * 99 / 100] / 1e6;
    }

    private static List<Long> roundTrips(Wire wire, long end) throws Exception {
        List<Long> nanos = new ArrayList<>();
        byte[] message = wire.make.publish("calm/" + wire.clientId, "x", 1, 1);
        while (System.nanoTime() < end) {
            long begin = System.nanoTime();
            wire.send(message).next(Packet.PUBACK);
            nanos.add(System.nanoTime() - begin);
            TimeUnit.MILLISECONDS.sleep(PACE_MILLIS);
        }
        return nanos;
    }

    private static void othersKeepTheirPace(String abuser, Abuse abuse) throws Exception {
        double[] usual = new double[ROUNDS];
        double[] abused = new double[ROUNDS];
        AtomicLong times = new AtomicLong();
        roundWith(abuse, times); // the node compiles what it needs for it
        times.set(0);
        for (int i = 0; i < ROUNDS; i++) {
            usual[i] = round();
            abused[i] = roundWith(abuse, times);
        }
        double before = median(usual);
        double under = median(abused);
        System.out.printf(
                "%s, %d times a second: the others' p99 is %.2f ms, and %.2f ms without%n",
                abuser, times.get() * 1_000_000_000L / ROUNDS / ROUND_NANOS, under, before);
        TimeBounds.check("p99 beside " + abuser, under, Math.max(FLOOR_MILLIS, RATIO_MAX * before));
    }

    private static double roundWith(Abuse abuse, AtomicLong times) throws Exception {
        AtomicBoolean enough = new AtomicBoolean();
        Future<?> flood = THREADS.submit(() -> {
            while (!enough.get()) {
                abuse.once();
                times.incrementAndGet();
            }
            return null;
        });
        try {
            return round();
        } finally {
            enough.set(true);
            flood.get();
        }
    }

    private static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }

    private static Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.setOption(StandardSocketOptions.SO_LINGER, 0); // else the ports of the abuser run out
        socket.bind(new InetSocketAddress(ABUSER, 0));
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()));
        socket.setSoTimeout(ABUSER_PATIENCE_MILLIS);
        return socket;
    }

    /** Sends a CONNECT of MQTT 3.1.1 and waits for whatever comes. */
    private static void logIn(Socket socket, String clientId, String password) throws IOException {
        byte[] connect = new ConnectBytes(Mqtt.V311, clientId)
                .userName(Bytes.utf8("anna"))
                .password(Bytes.utf8(password))
                .bytes();
        try {
            socket.getOutputStream().write(connect);
            var unused = socket.getInputStream().read(new byte[4]);
        } catch (IOException refused) {
            // The node closes connections beyond a limit.
        }
    }

    /** The node refuses messages of the one, and reads the other more slowly. */
    @ParameterizedTest
    @EnumSource(names = {"V5", "V311"})
    void aClientThatPublishesTooFast(Mqtt version) throws Exception {
        try (Wire wire = connected(version, "flood")) {
            wire.sendBufferBytes(8_192);
            byte[][] row = new byte[100][];
            Arrays.fill(row, wire.make.publish("flood", "x".repeat(64), 0, 0));
            byte[] all = Bytes.join(row);
            othersKeepTheirPace("a client of MQTT " + version.label + " that publishes too fast", () -> wire.send(all));
        }
    }

    @Test
    void anAddressThatConnectsTooFast() throws Exception {
        othersKeepTheirPace("an address that connects too fast", () -> {
            try (Socket socket = connect()) {
                var unused = socket.getInputStream().read();
            } catch (IOException refused) {
                // The node closes connections beyond a limit.
            }
        });
    }

    @Test
    void anAddressThatFailsToLogIn() throws Exception {
        othersKeepTheirPace("an address that fails to log in", () -> {
            try (Socket socket = connect()) {
                logIn(socket, "guess", "wrong");
            }
        });
    }

    @Test
    void clientsThatFightOverAClientId() throws Exception {
        othersKeepTheirPace("clients that fight over a client id", () -> {
            try (Socket one = connect();
                    Socket two = connect()) {
                logIn(one, "twin", "secret");
                logIn(two, "twin", "secret");
            }
        });
    }
}
