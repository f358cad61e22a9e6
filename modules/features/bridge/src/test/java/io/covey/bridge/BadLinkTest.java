package io.covey.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.runtime.BridgeEvents;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.testkit.SeedSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A bridge on a slow link with a long delay, which is reset at any byte or drops packets silently, to a remote broker
 * that may restart empty. {@code -Dcovey.link.seed=N} and {@code -Dcovey.link.seeds=COUNT} choose other seeds.
 */
@Tag("sampled")
@Tag("slow")
class BadLinkTest {
    private final BridgeModel model = new BridgeModel();
    private final ModelRemote remote = model.remote;

    @AfterEach
    void close() {
        model.close();
    }

    static LongStream seeds() {
        long first = Long.getLong("covey.link.seed", 1);
        return LongStream.range(
                first, first + Long.getLong("covey.link.seeds", Boolean.getBoolean("covey.sample") ? 8 : 100));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyMessageArrivesInOrderOnceTheLinkIsUsable(long seed) {
        try (BridgeModel own = new BridgeModel()) {
            try {
                new Run(own, new Random(new SplittableRandom(seed).nextLong())).play();
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage() + "\n" + own.log(), failure);
            }
        }
    }

    @Tag("search")
    @Test
    void newSeedsViolateNoInvariant() {
        SeedSearch.ONE_THREAD.runNewSeeds(
                Duration.ofSeconds(20),
                SeedSearch.mavenReplay("bridge", "BadLinkTest#everyMessage*", "link"),
                this::everyMessageArrivesInOrderOnceTheLinkIsUsable);
    }

    @Tag("search")
    @ParameterizedTest
    @CsvSource({"8000, true, 1", "8000, false, 2", "1000, true, 3", "1000, false, 3"})
    void aLargeMessageCrossesASlowLinkOutwards(int bytesPerSecond, boolean partialCounts, int connectionsMax) {
        remote.bytesPerSecond = bytesPerSecond;
        remote.countsPartialPackets = partialCounts;
        model.start("out/# out 1");
        model.device.publish("out/a", "picture " + "x".repeat(900_000), 1, false);
        model.device.publish("out/a", "alarm", 1, false);
        model.time.pass(3 * 900_000 / bytesPerSecond);

        assertThat(names(remote.payloads())).containsExactly("picture", "alarm");
        assertThat(remote.connectMillis).hasSizeLessThanOrEqualTo(connectionsMax);
    }

    @Test
    void aLargeMessageCrossesASlowLinkInwardsAndIsCompared() {
        remote.bytesPerSecond = 8_000;
        remote.retained.put("in/picture", "picture " + "x".repeat(900_000));
        model.device.subscribe("in/#");
        model.start("in/# in 1").time.pass(1);
        remote.publish("in/a", "alarm", 1, false);
        model.time.pass(300);

        assertThat(names(model.device.received)).containsExactly("picture", "alarm");
        assertThat(model.log()).doesNotContain("WARN");
    }

    @Test // [MQTT-3.1.2-20]
    void aSilentLinkIsStillNoticedAfterTheKeepAlive() {
        model.start("out/# out 1").time.pass(1);
        remote.silence();
        model.device.publish("out/a", "alarm", 1, false);
        model.time.pass(93);

        assertThat(remote.payloads()).containsExactly("alarm");
    }

    @Tag("search")
    @ParameterizedTest
    @CsvSource({"0, 50000", "8000, 50000", "8000, 190000"})
    void aLinkThatAlwaysBreaksWithinAMessageIsNotTakenForARejection(int bytesPerSecond, long resetAtByte) {
        remote.bytesPerSecond = bytesPerSecond;
        remote.bytesUntilReset = () -> resetAtByte;
        model.start("out/# out 1");
        model.device.publish("out/a", "picture " + "x".repeat(200_000), 1, false);
        Set<String> problems = new HashSet<>();
        for (int second = 0; second < 3_600; second++) {
            model.time.pass(1);
            problems.add(model.bridge.state().problem());
        }
        assertThat(model.log()).contains("WARN bridge lost its connection again while resending a message");
        assertThat(problems).anyMatch(problem -> problem.contains("keep closing while it sends 200008 bytes to out/a"));
        remote.bytesUntilReset = () -> Long.MAX_VALUE;
        model.time.pass(600);

        assertThat(model.deadLetters()).isEmpty();
        assertThat(names(remote.payloads())).containsExactly("picture");
        assertThat(model.bridge.state().problem()).isEmpty();
    }

    @ParameterizedTest // [MQTT-4.3.3-7]
    @CsvSource({"1, 1, false", "2, 1, false", "2, 2, true"})
    void anExpiredMessageIsResentOnlyAtQos2(int qos, int remoteQosMax, boolean resent) {
        Properties expiry =
                Properties.builder().add(Property.MESSAGE_EXPIRY_INTERVAL, 10).build();
        model.limits = new BridgeSettings.Limits(0, QoS.of(remoteQosMax), 0, 0, 30);
        model.start("out/# out 2").time.pass(1);
        remote.silence();
        model.device.publish("out/a", "stale", qos, false, expiry);
        model.device.publish("out/a", "alarm", qos, false);
        model.time.pass(200);

        assertThat(remote.payloads()).isEqualTo(resent ? List.of("stale", "alarm") : List.of("alarm"));
        assertThat(model.dropped.getOrDefault(BridgeEvents.Drop.EXPIRED, 0)).isEqualTo(resent ? 0 : 1);
        assertThat(model.cluster.queue(BridgeModel.SESSION)).isEmpty();
    }

    @Test
    void aResetThatArrivesLateDoesNotStallTheNextAttempts() {
        model.start("out/# out 1").time.pass(1);
        remote.onPublish = packet -> ModelRemote.CLOSE;
        model.device.publish("out/a", "alarm", 1, false);
        model.time.passMillis(100);
        remote.onPublish = packet -> {
            remote.silence();
            remote.onPublish = again -> ReasonCode.SUCCESS;
            return ModelRemote.IGNORE;
        };
        model.time.pass(85);
        remote.resetSilent();
        model.time.pass(200);

        assertThat(remote.payloads()).containsExactly("alarm");
        assertThat(model.cluster.queue(BridgeModel.SESSION)).isEmpty();
    }

    @Tag("search")
    @ParameterizedTest
    @CsvSource({"true, 2000", "false, 2000", "true, 600000", "false, 600000"})
    void aLargePoisonMessageIsStillFoundOnASlowLink(boolean forItsSize, long latencyMicros) {
        model.version = ProtocolVersion.V3_1_1;
        remote.bytesPerSecond = 8_000;
        remote.latencyMicros = latencyMicros;
        remote.packetBytesMax = forItsSize ? 100_000 : Integer.MAX_VALUE;
        remote.onPublish = packet -> packet.payload().length > 100_000 ? ModelRemote.CLOSE : ReasonCode.SUCCESS;
        model.start("out/# out 1");
        model.device.publish("out/a", "picture " + "x".repeat(900_000), 1, false);
        model.device.publish("out/a", "alarm", 1, false);
        model.time.pass(900);

        assertThat(names(model.deadLetters())).containsExactly("picture");
        assertThat(remote.payloads()).containsExactly("alarm");
    }

    @ParameterizedTest
    @EnumSource(names = {"V5", "V3_1_1"})
    void reconnectsDoNotDownloadManyRetainedMessagesAgain(ProtocolVersion version) {
        model.version = version;
        IntStream.range(0, 500).forEach(i -> remote.retained.put("in/" + i, "x".repeat(200)));
        model.start("in/# in 1").time.pass(30);
        long before = remote.carriedBytes;
        for (int i = 0; i < 10; i++) {
            String value = "value " + i;
            model.whileOffline(() -> remote.publish("in/0", value, 1, true));
            assertThat(model.cluster.retained("in/0")).containsEntry("in/0", value);
        }
        model.whileOffline(() -> remote.publish("in/1", "not queued", 0, true));
        assertThat(remote.carriedBytes - before).isLessThan(5_000);

        model.time.pass(3_600);
        assertThat(model.cluster.retained("in/1")).containsEntry("in/1", "not queued");

        int subscribes = remote.packets(Subscribe.class).size();
        model.whileOffline(() -> {
            remote.forgetSessions();
            remote.publish("in/2", "without a session", 1, true);
        });
        assertThat(remote.packets(Subscribe.class)).hasSizeGreaterThan(subscribes);
        assertThat(model.cluster.retained("in/2")).containsEntry("in/2", "without a session");
    }

    /** The first transmission of a new session's first message is lost, and its identifier is that of an old one. */
    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "1, true"})
    void anIdentifierOfALostSessionHidesNoMessage(int lostConnAcks, boolean crashes) { // [MQTT-4.4.0-1]
        model.device.subscribe("in/#");
        model.start("in/# in 2").time.pass(10);
        remote.publish("in/a", "old", 2, false);
        model.time.passMillis(3); // received here, and not released yet
        remote.restartEmpty();
        remote.connAcksToLose = lostConnAcks;
        while (remote.connAcksToLose > 0) {
            model.time.passMillis(1);
        }
        if (crashes) {
            model.crash();
        }
        model.time.pass(15);
        assertThat(remote.publish("in/a", "new", 2, false)).isTrue();
        remote.cut();
        if (crashes) {
            model.crash();
        }
        model.time.pass(15);

        assertThat(model.device.received).containsExactly("old", "new");
    }

    /** Returns the first word of each payload. */
    private static List<String> names(List<String> payloads) {
        return payloads.stream().map(each -> each.split(" ", 2)[0]).toList();
    }

    private static final class Run {
        private final BridgeModel model;
        private final ModelRemote remote;
        private final Random random;
        private final List<String> sentOut = new ArrayList<>();
        private final List<String> sentIn = new ArrayList<>();

        /** Incoming messages that the remote broker has queued for the bridge and has not lost itself. */
        private final Set<String> owedIn = new HashSet<>();

        private final int qos;
        private boolean restarted;
        private long bytes;

        Run(BridgeModel model, Random random) {
            this.model = model;
            this.random = random;
            remote = model.remote;
            qos = 1 + random.nextInt(2);
            model.version = random.nextBoolean() ? ProtocolVersion.V5 : ProtocolVersion.V3_1_1;
            remote.latencyMicros = logUniform(5_000, 1_500_000);
            remote.bytesPerSecond = logUniform(1_000, 200_000);
            remote.countsPartialPackets = random.nextBoolean();
            long meanBytes = logUniform(500, 2_000_000);
            remote.bytesUntilReset = () -> (long) (-meanBytes * Math.log(1 - random.nextDouble()));
        }

        private long logUniform(long min, long max) {
            return (long) (min * Math.pow((double) max / min, random.nextDouble()));
        }

        void play() {
            model.device.subscribe("in/#");
            model.start("out/# out 2", "in/# in 2");
            int pauseMillis = (int) logUniform(500, 60_000);
            for (int step = 0; step < 120; step++) {
                step(random.nextInt(100));
                model.time.passMillis(random.nextInt(pauseMillis));
            }
            remote.reachable = true;
            remote.connAcksToLose = 0;
            remote.bytesUntilReset = () -> Long.MAX_VALUE;
            // The link's current connection may still fail once. A trial or a longer Keep Alive costs a few transfers.
            model.time.pass(1_800 + 6 * bytes / remote.bytesPerSecond);
            publishIn("last");
            assertThat(owedIn).as("the bridge is subscribed").contains("last");
            model.time.pass(600);
            verify();
        }

        private void step(int choice) {
            if (choice < 35) {
                String name = "out" + sentOut.size();
                sentOut.add(name);
                model.device.publish("out/a", payload(name), qos, false);
            } else if (choice < 70) {
                publishIn("in" + sentIn.size());
            } else if (choice < 86) {
                remote.cut();
            } else if (choice < 88) {
                remote.resetSilent();
            } else if (choice < 91) {
                remote.silence();
            } else if (choice < 95) {
                remote.reachable = random.nextInt(3) > 0;
            } else if (choice < 98) {
                remote.connAcksToLose = 1;
            } else {
                owedIn.retainAll(new HashSet<>(names(model.device.received)));
                remote.restartEmpty();
                restarted = true;
            }
        }

        private void publishIn(String name) {
            sentIn.add(name);
            if (remote.publish("in/a", name.equals("last") ? name : payload(name), qos, false)) {
                owedIn.add(name);
            }
        }

        private String payload(String name) {
            int size = (int) (random.nextInt(12) == 0 ? logUniform(5_000, 900_000) : logUniform(1, 2_000));
            bytes += size;
            return name + " " + "x".repeat(size);
        }

        private void verify() {
            assertThat(names(model.deadLetters())).as("dead letters").isEmpty();
            assertThat(model.dropped).isEmpty();
            assertThat(model.bridge.state().problem()).isEmpty();
            assertThat(remote.packets(Publish.class)).allMatch(packet -> packet.qos() == QoS.of(qos));
            assertThat(remote.packets(Subscribe.class))
                    .flatMap(Subscribe::subscriptions)
                    .filteredOn(request -> request.qos() != QoS.AT_MOST_ONCE) // that of the retained messages
                    .allMatch(request -> request.qos() == QoS.EXACTLY_ONCE);
            List<String> arrivedOut = names(remote.payloads());
            List<String> arrivedIn = names(model.device.received);
            assertThat(arrivedOut.stream().distinct()).containsExactlyElementsOf(sentOut);
            assertThat(arrivedIn).containsAll(owedIn);
            assertThat(sentIn).containsSubsequence(arrivedIn.stream().distinct().toList());
            if (qos == 2) {
                assertThat(arrivedIn).doesNotHaveDuplicates();
                // A remote broker that has lost its session cannot recognize the messages that were in flight.
                assertThat(restarted ? List.<String>of() : arrivedOut).doesNotHaveDuplicates();
            }
        }
    }
}
