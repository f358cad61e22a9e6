package io.covey.bucket.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.SpilledQueues;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DormantSessionsTest {
    private static final int FLEET = 300;

    private final TestBucket bucket = new TestBucket();

    private void prepare(String clientId, String... filters) {
        bucket.runQuietly(new Command.PrepareSession(
                clientId,
                1_000,
                Command.OpenSession.ANONYMOUS,
                Stream.of(filters)
                        .distinct()
                        .map(filter -> TestBucket.subscription(filter, QoS.AT_LEAST_ONCE))
                        .toList()));
    }

    private void prepareFleet() {
        IntStream.range(0, FLEET).forEach(i -> prepare("d" + i, "all", "devices/" + i + "/#"));
    }

    @Test
    void deletedSessionsDoNotStayAmongTheDecodedOnes() {
        bucket.owner.keepDecoded(10);
        prepare("kept", "all");

        for (int i = 0; i < FLEET; i++) {
            prepare("d" + i, "all");
            bucket.batch(new MaintenanceCommand.DeleteSessions(new SessionSelection("d*", true, 0)));
        }

        assertThat(bucket.owner.savedBytes())
                .as("bytes saved by dormant sessions")
                .isZero();
        assertThat(bucket.publish("all", "m0").matched()).isOne();
    }

    @Test
    void broadcastsListingsAndPeriodicScansWakeNoSession() {
        bucket.owner.keepDecoded(0);
        prepareFleet();
        bucket.publish("all", "m0");
        bucket.publish("devices/7/command", "m1");
        bucket.spillAll(1 << 16);
        long saved = bucket.owner.savedBytes();
        assertThat(saved).isGreaterThan(bucket.owner.statistics().bytes());
        bucket.owner.keepDecoded(Integer.MAX_VALUE); // a session that wakes stays decoded

        assertThat(bucket.publish("all", "m2").matched()).isEqualTo(FLEET);
        bucket.batch(
                new Command.Tick(),
                new Command.ReadRoutes(),
                new MaintenanceCommand.FindSubscriptions("devices/7/a", 10),
                new MaintenanceCommand.FindSubscriptions("all", 10));
        bucket.batch(new MaintenanceCommand.DeleteSessions(new SessionSelection("*", true, 60_000)));
        assertThat(bucket.describe("d7").subscriptions()).hasSize(2);
        assertThat(bucket.owner.oldestQueuedAtMillis()).isEqualTo(TestBucket.START_MILLIS);
        assertThat(bucket.owner.exceedsLimits(null, 1_000)).isFalse();
        assertThat(bucket.owner.exceedsLimits(null, 999)).isTrue();
        assertThat(bucket.owner.spilled().summaries(0))
                .anyMatch(summary -> summary.queue().name().equals("d7"));
        assertThat(bucket.loadAll()).isZero();

        assertThat(bucket.owner.savedBytes()).isEqualTo(saved);
        assertThat(new SpilledQueues(bucket).drain("d7")).isEqualTo(SpilledQueues.names(0, 3));
    }

    @Test
    void aFleetBecomesDormantAfterAnUpgradeAndStaysSoAfterARestart() {
        bucket.format = ReplayedFormat.DORMANT_SESSIONS - 1;
        prepareFleet();
        long decoded = bucket.owner.statistics().bytes();
        assertThat(bucket.owner.savedBytes()).isZero();

        bucket.format = ReplayedFormat.DORMANT_SESSIONS;
        bucket.tick();
        assertThat(bucket.owner.statistics().bytes()).isLessThan(decoded / 2);
        bucket.restart();
        assertThat(bucket.owner.statistics().bytes()).isLessThan(decoded / 2);

        bucket.advanceSeconds(1_000);
        bucket.tick();
        assertThat(bucket.owner.statistics().bytes()).isZero();
    }

    /** The filters have more wildcard patterns, and more sessions each, than are hashed. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("slow")
    void dormantFiltersMatchAndRouteLikeAPlainList(long seed) {
        Random random = new Random(seed);
        Map<String, List<String>> filters = new HashMap<>();
        Set<String> routes = new HashSet<>();
        for (int step = 0; step < 1_500; step++) {
            bucket.owner.keepDecoded(random.nextInt(8));
            String clientId = "d" + random.nextInt(100);
            if (filters.remove(clientId) == null) {
                filters.put(clientId, List.of(filter(random), filter(random)));
                prepare(clientId, filters.get(clientId).toArray(String[]::new));
            } else {
                bucket.runQuietly(new MaintenanceCommand.DeleteSessions(new SessionSelection(clientId, false, 0)));
            }
            routes.addAll(bucket.lastResult.routes().added());
            bucket.lastResult.routes().removed().forEach(routes::remove);
            assertThat(routes)
                    .isEqualTo(filters.values().stream().flatMap(List::stream).collect(Collectors.toSet()));

            String topic = levels(random, "a", "é", "$s");
            long receivers = filters.values().stream()
                    .filter(own -> own.stream().anyMatch(filter -> TopicFilters.matches(filter, topic)))
                    .count();
            assertThat(bucket.publishQuietly(topic, "v").matched()).as(topic).isEqualTo(receivers);
            if (step % 20 == 0) {
                bucket.spillAll(1 << 16);
            }
        }
        assertThat(bucket.<Result.RouteList>run(new Command.ReadRoutes()).filters())
                .containsExactlyInAnyOrderElementsOf(routes);
    }

    private static String filter(Random random) {
        return levels(random, "a", "é", "+") + (random.nextBoolean() ? "/#" : "");
    }

    private static String levels(Random random, String... names) {
        return random.ints(random.nextInt(1, 5), 0, names.length)
                .mapToObj(i -> names[i])
                .collect(Collectors.joining("/"));
    }

    @Test
    void aRestartKeepsSharedLargeAndOwnMessagesOfDormantSessions() {
        IntStream.range(0, FLEET)
                .forEach(i -> prepare("d" + i, "all", "devices/" + i + "/#", "pair/" + i % (FLEET / 2)));
        String large = "x".repeat(Message.LARGE_PAYLOAD_BYTES);
        bucket.publish("all", "m0");
        bucket.publish("devices/100", "m1");
        bucket.publish("devices/101", "own");
        bucket.publish("pair/100", "m2");
        bucket.publish("devices/250", large);
        bucket.restart();
        bucket.publish("all", "m3");

        SpilledQueues queues = new SpilledQueues(bucket);
        assertThat(queues.drain("d100")).containsExactly("m0", "m1", "m2", "m3");
        assertThat(queues.drain("d101")).containsExactly("m0", "own", "m3");
        assertThat(queues.drain("d250")).containsExactly("m0", "m2", large, "m3");
    }

    @Test
    void encodedRetainedMessagesSortAndExpireLikeDecodedOnes() {
        Random random = new Random(1);
        bucket.owner.keepDecoded(Integer.MAX_VALUE);
        for (int step = 0; step < 1_000; step++) {
            bucket.advanceSeconds(1);
            Message message = bucket.message(
                    levels(random, "a", "a-", "aé", "\uFFFD", "\uD83D\uDE00"),
                    "v".repeat(random.nextInt(4) * 400),
                    QoS.AT_LEAST_ONCE,
                    true,
                    bucket.nowMillis + 1_000L * random.nextInt(200));
            bucket.batch(new Command.StoreRetained(message, null), new Command.Tick()); // compares the replicas
        }
        assertThat(bucket.owner.savedBytes()).isZero();
        assertThat(bucket.backup.savedBytes()).isPositive();
    }
}
