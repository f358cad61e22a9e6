package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Session expiries of 0 and 3,600 select transient and persistent members. */
@ParameterizedClass
@ValueSource(ints = {FormatVersion.OLDEST, FormatVersion.NEWEST})
class SharedStrategyTest {
    private static final int STALL_MILLIS = 5_000;

    private final TestCluster cluster = new TestCluster()
            .with(NodeSettings.SINGLE.with(new SharedPolicies(
                    SharedStrategy.ROUND_ROBIN,
                    Map.of(
                            "topic", SharedStrategy.HASH_TOPIC,
                            "client", SharedStrategy.HASH_CLIENT_ID,
                            "sticky", SharedStrategy.STICKY),
                    STALL_MILLIS)));
    private final TestCluster.TestNode first;
    private final TestCluster.TestNode second;
    private final TestClient publisher;

    SharedStrategyTest(int format) {
        cluster.atFormat(format);
        first = cluster.start(1, 2);
        second = cluster.start(2, 2);
        publisher = first.client().connect("publisher", true, 0);
    }

    private static TestClient join(TestClient client, String clientId, String group, long expiry) {
        client.connect(clientId, false, expiry).subscribe("$share/" + group + "/#", QoS.EXACTLY_ONCE);
        return client;
    }

    private static TestClient stalled(TestClient client) {
        client.acknowledges = false;
        client.receiveMaximum = 4;
        return client;
    }

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed += 100) {
            cluster.time.pass(100);
            cluster.tick();
        }
    }

    /** Publishes the payloads {@code key:number}, each key on its own topic. */
    private void publish(int keys, int from, int to, QoS qos) {
        for (int number = from; number < to; number++) {
            for (int key = 0; key < keys; key++) {
                publisher.publish("t/" + key, key + ":" + number, qos);
            }
            cluster.time.pass(1);
        }
        pass(500);
    }

    private static List<Integer> numbers(TestClient member, int key) {
        return member.payloads().stream()
                .filter(payload -> payload.startsWith(key + ":"))
                .map(payload -> Integer.valueOf(payload.substring(payload.indexOf(':') + 1)))
                .toList();
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void eachTopicGoesToOneMemberInOrder(int qos) {
        List<TestClient> members = List.of(
                join(first.client(1), "a", "topic", 0),
                join(second.client(0), "b", "topic", 3_600),
                join(second.client(0), "c", "topic", 0));
        publish(30, 0, 20, QoS.of(qos));

        for (int key = 0; key < 30; key++) {
            List<List<Integer>> received = new ArrayList<>();
            for (TestClient member : members) {
                received.add(numbers(member, key));
            }
            assertThat(received).containsExactlyInAnyOrder(range(0, 20), List.of(), List.of());
        }
        assertThat(members).allMatch(member -> !member.payloads().isEmpty());
    }

    @Test
    void allTopicsOfAPublisherGoToOneMember() {
        TestClient a = join(first.client(1), "a", "client", 3_600);
        TestClient b = join(second.client(0), "b", "client", 3_600);
        publish(10, 0, 3, QoS.AT_LEAST_ONCE);

        assertThat(List.of(a.payloads().size(), b.payloads().size())).containsExactlyInAnyOrder(30, 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3_600})
    void theNextMemberStartsWithWhatTheLastDidNotAcknowledge(long expiry) {
        TestClient active = join(stalled(second.client(0)), "active", "sticky", expiry);
        TestClient standby = join(first.client(1), "standby", "sticky", expiry);
        publish(1, 0, 3, QoS.AT_LEAST_ONCE);
        publish(1, 3, 10, QoS.AT_LEAST_ONCE);
        assertThat(numbers(active, 0)).startsWith(0);
        assertThat(standby.payloads()).isEmpty();

        active.breakConnection();
        pass(1_000);
        TestClient back = join(second.client(1), "active", "sticky", expiry);
        publish(1, 10, 12, QoS.AT_LEAST_ONCE);

        assertThat(numbers(standby, 0)).isEqualTo(range(0, 12));
        assertThat(back.payloads()).isEmpty();
    }

    @Test
    void laterMessagesWaitForAQos2MessageThatOnlyItsSessionMayComplete() { // [MQTT-4.8.2-4]
        TestClient active = join(stalled(second.client(0)), "active", "sticky", 3_600);
        TestClient standby = join(first.client(1), "standby", "sticky", 3_600);
        publish(1, 0, 1, QoS.EXACTLY_ONCE);
        active.breakConnection();
        publish(1, 1, 3, QoS.EXACTLY_ONCE);
        assertThat(standby.payloads()).isEmpty();

        TestClient back = second.client(1).connect("active", false, 3_600);
        pass(1_000);

        assertThat(numbers(back, 0)).containsExactly(0);
        assertThat(numbers(standby, 0)).containsExactly(1, 2);
    }

    @Test
    void aMemberThatUnsubscribesHandsOverWhenItHasAcknowledged() {
        TestClient active = join(second.client(0), "active", "sticky", 3_600);
        TestClient standby = join(first.client(1), "standby", "sticky", 3_600);
        active.acknowledges = false;
        publish(1, 0, 1, QoS.AT_LEAST_ONCE);
        active.unsubscribe("$share/sticky/#");
        publish(1, 1, 3, QoS.AT_LEAST_ONCE);
        assertThat(standby.payloads()).isEmpty();

        active.acknowledgeAll();
        pass(500);

        assertThat(numbers(standby, 0)).containsExactly(1, 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3_600})
    void aStalledMemberDelaysOnlyItsKeysAndLosesThemAfterTheTimeout(long expiry) {
        TestClient stalled = join(stalled(second.client(0)), "stalled", "topic", expiry);
        TestClient working = join(first.client(1), "working", "topic", expiry);
        publish(20, 0, 10, QoS.AT_LEAST_ONCE);
        assertThat(working.payloads().size()).isBetween(50, 150);

        pass(STALL_MILLIS + 1_000);

        assertThat(stalled.payloads()).hasSizeBetween(1, 4);
        assertThat(working.payloads()).hasSize(200 - stalled.payloads().size());
        range(0, 20).forEach(key -> assertThat(numbers(working, key)).isSorted());
    }

    @Test
    void aStalledMemberOfARoundRobinGroupGivesUpWhatItHasNotBeenSent() {
        TestClient stalled = join(stalled(second.client(0)), "stalled", "any", 0);
        TestClient working = join(first.client(1), "working", "any", 0);
        publish(1, 0, 200, QoS.AT_LEAST_ONCE);
        pass(1_500);
        assertThat(working.payloads()).hasSize(196);

        publish(1, 200, 300, QoS.AT_LEAST_ONCE);

        assertThat(working.payloads()).hasSize(296).doesNotHaveDuplicates();
        assertThat(stalled.payloads()).hasSize(4);
    }

    @Test
    void theOnlyMemberKeepsItsQueueAndItsOrder() {
        TestClient only = join(stalled(second.client(0)), "only", "any", 0);
        publish(1, 0, 50, QoS.AT_LEAST_ONCE);
        pass(2_000);
        publish(1, 50, 100, QoS.AT_LEAST_ONCE);

        only.acknowledgeAll();
        pass(500);

        assertThat(numbers(only, 0)).isEqualTo(range(0, 100));
    }

    @ParameterizedTest
    @ValueSource(strings = {"any 0 0", "any 0 1", "any 3600 1", "topic 0 0", "topic 0 1", "sticky 3600 2"})
    void aMessageThatIsTooLargeForOneMemberGoesToAnother(String setup) { // [MQTT-3.1.2-25]
        String[] words = setup.split(" ", -1);
        List<TestClient> small = List.of(first.client(0), first.client(1), second.client(0));
        for (TestClient each : small) {
            each.packetBytesMax = 200;
            join(each, "small" + small.indexOf(each), words[0], Long.parseLong(words[1]));
        }
        TestClient large = join(second.client(1), "large", words[0], Long.parseLong(words[1]));
        for (int i = 0; i < 20; i++) {
            publisher.publish("t/" + i, "x".repeat(300), QoS.of(Integer.parseInt(words[2])));
        }
        pass(1_000);

        assertThat(large.payloads()).hasSize(20);
    }
}
