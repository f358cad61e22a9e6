package io.covey.broker.rejection;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.rejection.Row.Retain;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.PublishOutcome;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.EventKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * What clients and operators see of one {@link Row}. Messages appear as their labels.
 *
 * @param early what a persistent subscriber has received while the obstacle was in effect
 * @param delivered what it has received in the end
 * @param rejected what the broker has finally rejected, as the publisher knows
 * @param retries how often the publisher had to send messages again
 * @param done whether the publisher has got a final response for every message
 * @param retained what a new subscriber receives in the end, or {@link Row#DELETION} for nothing
 * @param quotas the quotas in the metric of rejected publishes
 * @param rejectedPackets the metric of the PUBLISH packets of network clients that were rejected
 * @param pendingPackets the PUBLISH packets that the metrics count without an outcome
 * @param dropped the metric of dropped messages
 * @param logged the number of dropped messages in the log, by reason
 * @param receipts the messages whose receipts say that the subscriber has acknowledged them, and ! for each dropped one
 */
@NullMarked
record Observed(
        String early,
        String delivered,
        String rejected,
        int retries,
        boolean done,
        String retained,
        Set<QuotaReason> quotas,
        int rejectedPackets,
        int pendingPackets,
        Map<DropReason, Integer> dropped,
        Map<String, Long> logged,
        String receipts) {
    /** The label of the value that the topic has before the row. */
    static final String OLD = "0";

    static Observed of(Row row) {
        Bench bench = new Bench(row);
        fill(bench);
        TestClient receipts = bench.observer("receipts");
        receipts.subscribe(bench.ofSubscriber(EventKind.ACKED.topic()), QoS.EXACTLY_ONCE);
        receipts.subscribe(bench.ofSubscriber(EventKind.DELIVERY_DROPPED.topic()), QoS.EXACTLY_ONCE);
        receipts.subscribe(bench.scoped(EventKind.DELIVERY_DROPPED.topic()), QoS.EXACTLY_ONCE); // without a receiver
        TestClient subscriber = bench.second.client().connect(Bench.SUBSCRIBER, false, 3_600);
        subscriber.subscribe(bench.topic(), QoS.EXACTLY_ONCE, 2);
        bench.cluster.time.pass(100);
        subscriber.got.clear();
        subscriber.deliveries.clear();

        Publishing publishing = new Publishing(bench);
        publishing.prepare();
        bench.obstruct(row.obstacle());
        bench.pass(row.obstacle().needsTenant() ? 3 : 0); // until the tenant's usage is measured
        publishing.publish();
        run(bench, publishing, row.sender() == Sender.DEFERRED ? 5 : 2);
        String early = labels(row, subscriber);
        bench.obstruct(Obstacle.NONE);
        run(bench, publishing, row.tenancy() == Row.Tenancy.NONE ? 2 : 5);
        return collect(bench, publishing, early, labels(row, subscriber), receipts(receipts, subscriber));
    }

    private static Observed collect(
            Bench bench, Publishing publishing, String early, String delivered, String receipts) {
        Row row = bench.row;
        TestClient late = bench.observer("late");
        late.subscribe(bench.scopedTopic(), QoS.AT_MOST_ONCE);
        bench.cluster.time.pass(100);
        Set<QuotaReason> quotas = new TreeSet<>();
        Map<DropReason, Integer> dropped = new TreeMap<>();
        Map<String, Long> logged = new TreeMap<>();
        for (TestCluster.TestNode node : bench.cluster.nodes.values()) {
            quotas.addAll(node.events.shortages);
            node.events.dropped.forEach((reason, count) -> dropped.merge(reason, count, Integer::sum));
            node.events.lost.forEach(drop -> logged.merge(drop.cause().reason(), drop.count(), Long::sum));
        }
        for (int partition = 0; partition < TestCluster.PARTITIONS; partition++) {
            bench.cluster
                    .buckets
                    .owner(partition)
                    .takeDrops()
                    .forEach(drop -> logged.merge(drop.cause().reason(), drop.count(), Long::sum));
        }
        TestCluster.Events counts = bench.first.events;
        return new Observed(
                early,
                delivered,
                String.join("", publishing.rejected),
                publishing.retries,
                publishing.isDone(),
                row.sender() == Sender.EVENT || late.payloads().isEmpty() ? Row.DELETION : labels(row, late),
                quotas,
                counts.outcomes.getOrDefault(PublishOutcome.REJECTED, 0),
                counts.arrived
                        - counts.outcomes.values().stream()
                                .mapToInt(Integer::intValue)
                                .sum(),
                dropped,
                logged,
                receipts);
    }

    /** Gives the topic its old value, and the tenant something to exceed its quotas with. */
    private static void fill(Bench bench) {
        Row row = bench.row;
        TestClient filler = bench.observer("filler");
        if (row.retain() != Retain.OFF && row.obstacle() != Obstacle.RETAINED_COUNT) {
            boolean birth = row.sender() == Sender.CERTIFICATE;
            filler.publish(birth ? bench.scoped(Bench.BIRTH) : bench.scopedTopic(), OLD, QoS.AT_MOST_ONCE, !birth);
        }
        if (row.obstacle().needsTenant() || row.sender() == Sender.DEFERRED) {
            TestClient offline = bench.second.client().connect("offline", false, 3_600);
            offline.subscribe(bench.scoped("filler"), QoS.AT_LEAST_ONCE);
            offline.disconnect();
            filler.publish(bench.scoped("filler"), "filler", QoS.AT_LEAST_ONCE, true);
        }
        bench.cluster.time.pass(50);
    }

    private static void run(Bench bench, Publishing publishing, int seconds) {
        for (int i = 0; i < seconds; i++) {
            bench.pass(1);
            publishing.collectResponses();
            publishing.retry();
        }
    }

    private static String labels(Row row, TestClient client) {
        return client.payloads().stream()
                .map(payload -> Row.labelOf(row.sender() == Sender.EVENT ? field(payload, "topic") : payload))
                .collect(Collectors.joining());
    }

    /** Returns a label for each receipt, ! for a drop, or ? if it contradicts what has arrived. */
    private static String receipts(TestClient reader, TestClient subscriber) {
        List<String> ids = new ArrayList<>();
        subscriber.deliveries.forEach(
                each -> ids.add(Message.idOf(each.message().properties())));
        StringBuilder labels = new StringBuilder();
        for (String json : reader.payloads()) {
            if (field(json, "id").equals(Bench.BACKLOG_ID)) {
                continue;
            }
            int index = ids.indexOf(field(json, "id"));
            boolean acknowledged = index >= 0 && field(json, "outcome").equals("acknowledged");
            labels.append(
                    acknowledged
                            ? Row.labelOf(subscriber.payloads().get(index))
                            : index < 0 && field(json, "outcome").equals("dropped") ? "!" : "?");
        }
        return labels.toString();
    }

    private static String field(String json, String name) {
        Matcher value = Pattern.compile("\"" + name + "\":\"([^\"]*)").matcher(json);
        return value.find() ? value.group(1) : "";
    }
}
