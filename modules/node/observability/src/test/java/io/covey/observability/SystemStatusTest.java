package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.covey.bucket.BucketStatistics;
import io.covey.bucket.model.DropReason;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SystemStatusTest {
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final SystemStatus status = new SystemStatus(metrics);

    private Map<String, String> told(List<long[]> members, long uptimeMillis) {
        Map<String, String> told = new TreeMap<>();
        for (Message message : status.messages(members, uptimeMillis, 1_000)) {
            String before = told.put(message.topic(), new String(message.payload(), StandardCharsets.UTF_8));
            assertThat(before).as("told twice: " + message.topic()).isNull();
            assertThat(message.retain()).isTrue();
        }
        return told;
    }

    @Test
    void aBridgeIsConnectedWhereverInTheClusterItRuns() {
        metrics.nameBridges(List.of("hub", "attic"));
        metrics.bridge("attic").connected(true);
        long[] own = status.statistics();
        long[] other = new SystemStatus(new BrokerMetrics()).statistics();

        Map<String, String> told = told(List.of(other, own), 0);
        assertThat(told.get("$SYS/broker/connection/attic/state")).isEqualTo("1");
        assertThat(told.get("$SYS/broker/connection/hub/state")).isEqualTo("0");
    }

    @Test
    void theTopicsAreMosquittos() {
        // The topics of Mosquitto 2.0.11, except clients/expired and shared_subscriptions/count, which Covey does not
        // count.
        Set<String> expected = new TreeSet<>();
        for (String name : List.of(
                "version",
                "uptime",
                "heap/current",
                "heap/maximum",
                "clients/connected",
                "clients/active",
                "clients/disconnected",
                "clients/inactive",
                "clients/total",
                "clients/maximum",
                "subscriptions/count",
                "retained messages/count",
                "store/messages/count",
                "store/messages/bytes",
                "messages/stored",
                "messages/received",
                "messages/sent",
                "bytes/received",
                "bytes/sent",
                "publish/messages/received",
                "publish/messages/sent",
                "publish/messages/dropped",
                "clients/expired",
                "shared_subscriptions/count",
                "publish/bytes/received",
                "publish/bytes/sent")) {
            expected.add("$SYS/broker/" + name);
        }
        for (String load : List.of(
                "messages/received",
                "messages/sent",
                "bytes/received",
                "bytes/sent",
                "publish/received",
                "publish/sent",
                "publish/dropped",
                "connections",
                "sockets")) {
            for (String minutes : List.of("1min", "5min", "15min")) {
                expected.add("$SYS/broker/load/" + load + "/" + minutes);
            }
        }

        Map<String, String> told = told(List.of(status.statistics()), 61_500);

        assertThat(told.keySet().stream().filter(topic -> topic.startsWith("$SYS/broker/")))
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(told)
                .containsEntry("$SYS/broker/uptime", "61 seconds")
                .containsEntry(
                        "$SYS/broker/version",
                        "covey version " + BuildInfo.running().version());
    }

    @Test
    void valuesAreThoseOfTheMetricsAndOfAllMembersTogether() {
        BucketStatistics figures = new BucketStatistics(
                new BucketStatistics.SessionCounts(9, 4, 0),
                new BucketStatistics.SubscriptionCounts(30, 6),
                new BucketStatistics.QueueTotals(100, 1_000),
                new BucketStatistics.RetainedTotals(5, 50),
                BucketStatistics.NONE.losses(),
                0,
                0);
        metrics.addBuckets(() -> figures, () -> 0, () -> 0, 1);
        metrics.ofShard(0).subscriptions(2, 1);
        metrics.countExpiredSessions(8);
        metrics.ofShard(1)
                .publishReceived(
                        "sensor",
                        new Message("t", new byte[12], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER));
        metrics.ofShard(1).publishSent(QoS.AT_MOST_ONCE, 7);
        metrics.addTraffic(() -> 20, () -> 21, () -> 22, () -> 23);
        metrics.countDropped(DropReason.QUEUE_FULL, 3);
        metrics.connection("tcp", "a", ConnectionEvent.CONNECTED, ReasonCode.SUCCESS);
        long[] own = status.statistics();
        long[] other = own.clone();

        Map<String, String> told = told(List.of(own, other), 10_000);

        assertThat(told)
                .containsEntry("$SYS/broker/clients/connected", "1")
                .containsEntry("$SYS/broker/clients/total", "9")
                .containsEntry("$SYS/broker/clients/disconnected", "5")
                .containsEntry("$SYS/broker/clients/maximum", "1")
                .containsEntry("$SYS/broker/subscriptions/count", "32")
                .containsEntry("$SYS/broker/shared_subscriptions/count", "7")
                .containsEntry("$SYS/broker/clients/expired", "8")
                .containsEntry("$SYS/cluster/clients/expired", "16")
                .containsEntry("$SYS/broker/retained messages/count", "5")
                .containsEntry("$SYS/broker/store/messages/count", "105")
                .containsEntry("$SYS/broker/store/messages/bytes", "1050")
                .containsEntry("$SYS/broker/messages/received", "20")
                .containsEntry("$SYS/broker/bytes/sent", "23")
                .containsEntry("$SYS/broker/publish/messages/received", "1")
                .containsEntry("$SYS/broker/publish/bytes/received", "12")
                .containsEntry("$SYS/broker/publish/messages/sent", "1")
                .containsEntry("$SYS/broker/publish/messages/dropped", "3")
                .containsEntry("$SYS/cluster/nodes", "2")
                .containsEntry("$SYS/cluster/clients/total", "18")
                .containsEntry("$SYS/cluster/clients/maximum", "2")
                .containsEntry("$SYS/cluster/messages/received", "40");
    }

    @Test
    void anotherReleaseMayCountMoreOrLess() {
        long[] fewer = {5};
        long[] more = new long[ClusterStatistic.values().length + 3];

        assertThat(told(List.of(status.statistics(), fewer, more), 1_000))
                .containsEntry("$SYS/cluster/clients/connected", "5")
                .containsEntry("$SYS/cluster/nodes", "3");
    }

    @Test
    void loadIsPerMinuteAndFadesWithTime() {
        LoadAverage load = new LoadAverage(100);
        load.next(200, 60_000);
        assertThat(load.perMinute(0)).isCloseTo(100 * (1 - Math.exp(-1)), within(0.001));
        assertThat(load.perMinute(2)).isCloseTo(100 * (1 - Math.exp(-1 / 15.0)), within(0.001));
        for (int i = 0; i < 100; i++) {
            load.next(200 + i, 60_000);
        }
        assertThat(load.perMinute(0)).isCloseTo(1, within(0.001));

        load.next(0, 60_000);
        assertThat(load.perMinute(0)).as("a node has left").isPositive().isLessThan(1);
        load.next(5, 60_000);
        assertThat(load.perMinute(0)).as("and counting goes on from there").isPositive();
        load.next(6, 0);
        assertThat(load.perMinute(0)).isFinite();
    }
}
