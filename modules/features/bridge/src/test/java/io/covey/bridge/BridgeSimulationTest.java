package io.covey.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.SeedSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Seeded runs of a bridge on a real node against a remote broker that rejects, throttles, closes, forgets its session,
 * restarts empty and filters by ACL, while the link breaks and the node crashes. {@code -Dcovey.bridge.seed=N} and
 * {@code -Dcovey.bridge.seeds=COUNT} choose other seeds.
 */
@Tag("sampled")
@Tag("slow")
class BridgeSimulationTest {
    private static final int STEPS = 300;
    private static final int RETAINED_TOPICS = 6;

    static LongStream seeds() {
        long first = Long.getLong("covey.bridge.seed", 1);
        return LongStream.range(
                first, first + Long.getLong("covey.bridge.seeds", Boolean.getBoolean("covey.sample") ? 20 : 100));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingIsLostOrderIsKeptAndNoRetainedMessageDisappears(long seed) {
        run(seed, null);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingIsLostAtABrokerWithoutQos2(long seed) {
        List<Object> reactions =
                List.of(ModelRemote.CLOSE, ModelRemote.IGNORE, ReasonCode.UNSPECIFIED_ERROR, ReasonCode.GRANTED_QOS_1);
        run(seed, reactions.get(Math.floorMod(seed, reactions.size())));
    }

    /** @param toQos2 the reaction of an MQTT 3.1.1 broker to QoS 2; null if it supports QoS 2 */
    private static void run(long seed, Object toQos2) {
        try (BridgeModel model = new BridgeModel()) {
            Run run = new Run(model, new Random(new SplittableRandom(seed).nextLong()), toQos2);
            try {
                run.play();
                run.verify();
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(
                        "seed " + seed + " " + model.version + "\n" + run.history + model.log(), failure);
            }
        }
    }

    /**
     * A retained message from an earlier SUBSCRIBE is redelivered (twice), a retained message is a dead letter, a resent
     * message has a Packet Identifier of a lost session, and the responses to an overtaking are lost.
     */
    @ParameterizedTest
    @ValueSource(longs = {37916217714L, 134549371579L, 356561041072L, 997002373493L, 70101978L})
    void rareSeedsViolateNoInvariant(long seed) {
        nothingIsLostOrderIsKeptAndNoRetainedMessageDisappears(seed);
    }

    @Tag("search")
    @Test
    void newSeedsViolateNoInvariant() {
        SeedSearch.ONE_THREAD.runNewSeeds(
                Duration.ofSeconds(20),
                SeedSearch.mavenReplay("bridge", "BridgeSimulationTest#nothingIsLost*", "bridge"),
                this::nothingIsLostOrderIsKeptAndNoRetainedMessageDisappears);
    }

    private static final class Run {
        final StringBuilder history = new StringBuilder();
        private final BridgeModel model;
        private final ModelRemote remote;
        private final Random random;

        /** Messages that the remote broker has queued for the bridge and has not lost itself. */
        private final Set<String> owedIn = new LinkedHashSet<>();

        /** The retained messages that nobody has deleted, as far as they must be in this cluster. */
        private final Map<String, String> keptHere = new HashMap<>();

        private final Map<String, String> newestThere = new HashMap<>();
        private final Map<String, Long> rejectedMicros = new HashMap<>();

        /** Messages that were sent before the bridge could know of a rejection on their topic. */
        private final List<Publish> behindRejection = new ArrayList<>();

        private final boolean hasQos2;
        private final boolean forgets;
        private final boolean restricted;
        private final int retainedQos;
        private boolean crashed;
        private boolean faulty = true;
        private long rejectsUntilMillis;
        private int numbers;

        Run(BridgeModel model, Random random, Object toQos2) {
            this.model = model;
            this.random = random;
            remote = model.remote;
            hasQos2 = toQos2 == null;
            model.version = random.nextBoolean() && hasQos2 ? ProtocolVersion.V5 : ProtocolVersion.V3_1_1;
            model.receiveMaximum = random.nextBoolean() ? 1_024 : 1 + random.nextInt(10);
            remote.latencyMicros = 200 + random.nextInt(60_000);
            forgets = random.nextInt(3) == 0;
            restricted = random.nextInt(4) == 0;
            if (random.nextInt(5) == 0) {
                remote.clientIds = any -> "from-certificate";
            }
            remote.onPublish = this::reactAndRecord;
            if (!hasQos2) {
                remote.rejectQos2(toQos2);
            }
            model.device.subscribe("in/#");
            retainedQos = random.nextInt(2);
            model.start("out/# out 2", "in/# in 2", "r/# both " + retainedQos);
            model.time.pass(1);
        }

        private Object reactAndRecord(Publish packet) {
            Object reaction = react(packet);
            long now = model.time.monotonicMicros();
            if (reaction == ReasonCode.QUOTA_EXCEEDED) {
                rejectedMicros.put(packet.topic(), now);
            } else if (rejectedMicros.getOrDefault(packet.topic(), Long.MIN_VALUE) > now - 2 * remote.latencyMicros) {
                behindRejection.add(packet);
            }
            return reaction;
        }

        private Object react(Publish packet) {
            boolean v5 = model.version.isV5();
            if (faulty && ModelRemote.text(packet.payload()).endsWith("poison")) {
                return v5 && packet.packetId() % 2 == 0 ? ReasonCode.NOT_AUTHORIZED : ModelRemote.CLOSE;
            }
            if (faulty && restricted && packet.topic().startsWith("r/")) {
                return v5 ? ReasonCode.NOT_AUTHORIZED : ModelRemote.DISCARD;
            }
            if (model.time.monotonicMillis() < rejectsUntilMillis) {
                // A silently discarded message cannot be distinguished from one that was changed back; see restricted.
                return !v5
                        ? ModelRemote.CLOSE
                        : packet.packetId() == 0 ? ReasonCode.SUCCESS : ReasonCode.QUOTA_EXCEEDED;
            }
            return ReasonCode.SUCCESS;
        }

        void play() {
            for (int step = 0; step < STEPS; step++) {
                int choice = random.nextInt(100);
                if (choice < 35) {
                    IntStream.range(0, 1 + random.nextInt(4)).forEach(i -> publishOut());
                } else if (choice < 65) {
                    IntStream.range(0, 1 + random.nextInt(4)).forEach(i -> publishIn());
                } else if (choice < 88) {
                    changeRetained();
                } else {
                    fault();
                }
                model.time.passMillis(random.nextInt(8) == 0 ? random.nextInt(8_000) : random.nextInt(100));
                Map<String, String> here = step % 5 == 0 ? settledRetained() : keptHere;
                assertThat(here.keySet()).as("retained here").containsAll(keptHere.keySet());
            }
            faulty = false;
            remote.mayRead = (clientId, topic) -> true;
            model.time.pass(hasQos2 ? 120 : 600); // each ignored attempt takes the acknowledgement timeout
            model.whileOffline(() -> {});
            model.time.pass(60);
        }

        private Map<String, String> settledRetained() {
            while (!model.device.isIdle()) {
                model.time.passMillis(1);
            }
            return model.cluster.retained("r/#");
        }

        /** A payload names its stream, which is its topic and QoS, and its place in that stream. */
        private void publishOut() {
            int qos = 1 + random.nextInt(2);
            String topic = "out/" + random.nextInt(2) + "/" + qos;
            model.device.publish(
                    topic, topic + " " + numbers++ + (random.nextInt(80) == 0 ? " poison" : ""), qos, false);
        }

        private void publishIn() {
            int qos = 1 + random.nextInt(2);
            String payload = "in/" + qos + " " + numbers++;
            if (remote.publish("in/" + qos, payload, qos, false)) {
                owedIn.add(payload);
            }
        }

        /** Each topic is changed on one side only, and a deleted topic is not used again. */
        private void changeRetained() {
            boolean local = random.nextBoolean();
            Map<String, String> values = local ? keptHere : newestThere;
            List<String> topics = values.keySet().stream().sorted().toList();
            boolean create = topics.size() < RETAINED_TOPICS;
            String topic =
                    create ? (local ? "r/here/" : "r/there/") + numbers++ : topics.get(random.nextInt(topics.size()));
            String payload = !create && random.nextInt(5) == 0 ? "" : "value " + numbers++;
            values.compute(topic, (key, before) -> payload.isEmpty() ? null : payload);
            note("retain " + topic + "=" + payload);
            if (local) {
                model.device.publish(topic, payload, 1, true);
            } else {
                remote.publish(topic, payload, random.nextInt(2), true);
            }
        }

        private void fault() {
            int choice = random.nextInt(10);
            note("fault " + choice);
            if (choice < 4) {
                remote.cut();
            } else if (choice < 6) {
                rejectsUntilMillis = model.time.monotonicMillis() + random.nextInt(3_000);
            } else if (choice == 6) {
                settledRetained();
                model.crash();
                crashed = true;
            } else if (choice == 7) {
                remote.connAcksToLose = 1;
                remote.cut();
            } else if (choice == 8 && restricted) {
                boolean hidden = random.nextBoolean();
                remote.mayRead = (clientId, topic) -> !hidden || !topic.startsWith("r/");
            } else if (forgets) {
                owedIn.retainAll(model.device.received);
                if (random.nextBoolean()) {
                    remote.forgetSessions();
                } else {
                    note("restart empty");
                    remote.restartEmpty();
                    newestThere.clear();
                }
            }
        }

        private void note(String event) {
            history.append(model.time.monotonicMillis())
                    .append(' ')
                    .append(event)
                    .append('\n');
        }

        void verify() {
            List<String> arrived = remote.payloads().stream()
                    .filter(each -> each.startsWith("out/"))
                    .toList();
            List<String> deadLetters = model.deadLetters();
            Set<String> kept = new HashSet<>(arrived);
            kept.addAll(deadLetters);
            assertThat(kept)
                    .containsAll(model.device.acknowledged.stream()
                            .filter(each -> each.startsWith("out/"))
                            .toList());
            assertThat(model.device.received).containsAll(owedIn);
            assertThat(model.cluster.queue(BridgeModel.SESSION)).isEmpty();
            if (model.version.isV5()) { // before MQTT 5.0, throttling looks like poison
                assertThat(deadLetters)
                        .filteredOn(each -> each.startsWith("out/"))
                        .allMatch(each -> each.endsWith("poison"));
            }
            // The end of a rejection may fall into a full window. That is the one reordering, and it must be logged.
            if (!model.log().contains("overtook")) {
                assertInOrder(remote.accepted.stream()
                        .filter(each -> each.topic().startsWith("out/") && !overtookUnnoticed(each))
                        .map(each -> ModelRemote.text(each.payload()))
                        .toList());
            }
            if (model.reordered + model.possiblyReordered == 0) {
                assertInOrder(arrived);
            }
            assertInOrder(model.device.received);
            // A remote broker that loses its session cannot recognise the messages that were in flight.
            assertThat(forgets || !hasQos2 ? List.<String>of() : arrived)
                    .filteredOn(each -> each.contains("/2 "))
                    .doesNotHaveDuplicates();
            assertThat(hasQos2 ? model.device.received : List.<String>of())
                    .filteredOn(each -> each.contains("/2 "))
                    .doesNotHaveDuplicates();
            assertThat(model.bridge.state().problem().contains("QoS 2")).isEqualTo(!hasQos2);
            verifyRetained();
        }

        /** An overtaking is only reported as possible if the connection breaks before the acknowledgement arrives. */
        private boolean overtookUnnoticed(Publish packet) {
            return behindRejection.contains(packet) && remote.responsesInFlight.containsValue(packet);
        }

        private void verifyRetained() {
            Map<String, String> here = settledRetained();
            assertThat(here.keySet()).containsAll(keptHere.keySet());
            assertThat(remote.retained.keySet()).containsAll(newestThere.keySet());
            // After a crash, an unconfirmed QoS 0 message of the bridge looks like a change at the remote broker.
            if (!restricted && !forgets && !model.log().contains("takeover") && (retainedQos > 0 || !crashed)) {
                assertThat(here).containsAllEntriesOf(keptHere).containsAllEntriesOf(newestThere);
                // A message that was taken for poison waits for the operator's replay.
                Map<String, String> sent = new HashMap<>(keptHere);
                if (!model.version.isV5()) {
                    sent.values().removeAll(model.deadLetters());
                }
                assertThat(remote.retained).containsAllEntriesOf(sent).containsAllEntriesOf(newestThere);
            }
        }

        /** First arrivals ascend within each stream; QoS 1 may repeat earlier ones [MQTT-4.6.0-6]. */
        private static void assertInOrder(List<String> payloads) {
            payloads.stream()
                    .distinct()
                    .filter(each -> !each.endsWith("poison"))
                    .map(each -> each.split(" "))
                    .collect(Collectors.groupingBy(
                            words -> words[0],
                            Collectors.mapping(words -> Integer.valueOf(words[1]), Collectors.toList())))
                    .forEach((stream, order) -> assertThat(order).as(stream).isSorted());
        }
    }
}
