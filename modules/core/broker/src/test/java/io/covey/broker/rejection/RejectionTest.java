package io.covey.broker.rejection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.rejection.Row.Retain;
import io.covey.broker.rejection.Row.Tenancy;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.protocol.QoS;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Crosses every kind of publisher with the reasons for rejection, RETAIN and tenancy, and checks what clients and
 * operators see. The table is the resource {@code expectations.txt}.
 */
@NullMarked
@Tag("slow")
class RejectionTest {
    private static final String DELETED = DropReport.Cause.RETAINED_DELETED.reason();
    private static final Set<Obstacle> OF_RETAINED_SIZE = Set.of(
            Obstacle.BUCKET, Obstacle.NODE, Obstacle.RETAINED_BYTES, Obstacle.RETAINED_EVICT, Obstacle.TENANT_RETAINED);
    private static final Map<String, String> GROUPS = Map.of(
            "QOS0", "V3_QOS0 V5_QOS0",
            "V3", "V3_QOS1 V3_QOS2",
            "V5", "V5_QOS1 V5_QOS2",
            "API", "REST PLUGIN",
            "RETAINED_SIZE", "RETAINED_BYTES RETAINED_EVICT");

    /** What becomes of the messages that an obstacle affects. */
    enum Fate {
        /** The obstacle does not apply. */
        PASSES,
        /** The publisher learns of the rejection, and gives the messages up. */
        REJECTED,
        /** The publisher sends them again, and the order holds. */
        RETRIED,
        /** The publisher sends them again, but messages that were in flight may overtake them. */
        RESENT,
        /** The broker keeps them until the obstacle is gone, and the order holds. */
        WAITS,

        /** They become dead letters. */
        KEPT,
        /** They are lost, and the publisher is not notified. */
        DROPPED,
        /** The subscriber gets them, but the retained store or a sink does not. */
        NOT_STORED;

        boolean isFinal() {
            return this == REJECTED || this == DROPPED || this == KEPT;
        }
    }

    /** A row and what the table says about it. */
    record Case(Row row, List<String> hits, Fate fate, String counted, String logged) {
        @Override
        public String toString() {
            return row + ": " + fate;
        }
    }

    static List<Case> table() throws IOException {
        List<Case> cases = new ArrayList<>();
        try (InputStream in = Objects.requireNonNull(RejectionTest.class.getResourceAsStream("expectations.txt"))) {
            new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(line -> cases.addAll(casesOf(line)));
        }
        assertThat(cases).map(Case::row).doesNotHaveDuplicates();
        return cases;
    }

    private static List<Case> casesOf(String line) {
        List<String> columns =
                Stream.of((line + "||").split("\\|", -1)).map(String::strip).toList();
        Set<String> obstacles = names(columns.get(0));
        Set<String> senders = names(columns.get(1));
        List<Case> cases = possibleRows()
                .filter(row -> obstacles.contains(row.obstacle().name())
                        && (senders.contains("*")
                                || senders.contains(row.sender().name()))
                        && columns.get(2).contains(row.retain().name().substring(0, 1))
                        && columns.get(3).contains(row.tenancy().name().substring(0, 1)))
                .map(row -> new Case(
                        row,
                        row.labels().stream().filter(columns.get(4)::contains).toList(),
                        Fate.valueOf(columns.get(5)),
                        columns.get(6),
                        columns.get(7)))
                .toList();
        assertThat(cases).as(line).isNotEmpty();
        return cases;
    }

    private static Set<String> names(String column) {
        return Stream.of(column.split(" "))
                .flatMap(name -> Stream.of(GROUPS.getOrDefault(name, name).split(" ")))
                .collect(Collectors.toSet());
    }

    private static Stream<Row> possibleRows() {
        List<Row> rows = new ArrayList<>();
        for (Sender sender : Sender.values()) {
            for (Obstacle obstacle : Obstacle.values()) {
                for (Retain retain : Retain.values()) {
                    for (Tenancy tenancy : Tenancy.values()) {
                        rows.add(new Row(sender, obstacle, retain, tenancy));
                    }
                }
            }
        }
        return rows.stream().filter(Row::isPossible);
    }

    @Test
    void theTableHasEveryPossibleRow() throws IOException {
        Set<Row> listed = table().stream().map(Case::row).collect(Collectors.toSet());

        assertThat(possibleRows().filter(row -> !listed.contains(row))).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("table")
    void everyMessageHasTheFateInTheTable(Case expected) {
        Observed seen = Observed.of(expected.row);
        String context = expected + "\n" + seen + "\n";

        checkDelivery(expected, seen, context);
        checkPublisher(expected, seen, context);
        assertThat(seen.retained()).as(context + "retained value").isIn(retainedValues(expected));
        checkMetrics(expected, seen, context);
        checkDeletions(expected, seen, context);
        assertThat(without(seen.logged(), DELETED))
                .as(context + "log")
                .isEqualTo(expected.logged.isEmpty() ? Map.of() : Map.of(expected.logged, (long) expected.hits.size()));

        boolean deniedWhenDue = expected.row.sender() == Sender.DELAYED && expected.row.obstacle() == Obstacle.DENIED;
        assertThat(seen.receipts().chars().filter(mark -> mark == '!'))
                .as(context + "receipts of dropped messages")
                .hasSize(deniedWhenDue ? expected.hits.size() : 0);
        assertThat(seen.receipts().replace("!", "")) // [one outcome]
                .as(context + "receipts")
                .isEqualTo(isTracked(expected.row) ? seen.delivered() : "");
    }

    private static void checkDelivery(Case expected, Observed seen, String context) {
        List<String> delivered = new ArrayList<>(expected.row.labels());
        delivered.removeIf(label -> expected.fate.isFinal() && expected.hits.contains(label));
        List<String> actual =
                seen.delivered().chars().mapToObj(Character::toString).toList();
        if (expected.fate == Fate.RESENT && expected.row.sender().qos == QoS.AT_LEAST_ONCE) {
            assertThat(actual)
                    .as(context + "delivery")
                    .hasSameElementsAs(delivered)
                    .endsWith(delivered.get(3));
        } else if (expected.fate == Fate.RESENT) { // [exactly once]
            assertThat(actual).as(context + "delivery").containsExactlyInAnyOrderElementsOf(delivered);
        } else {
            assertThat(actual).as(context + "order").isEqualTo(delivered); // [MQTT-4.6.0-5]
        }
        if (expected.fate.isFinal() || expected.fate == Fate.PASSES || expected.fate == Fate.NOT_STORED) {
            assertThat(seen.early()).as(context + "no delay").isEqualTo(seen.delivered());
        } else if (expected.row.retain() != Retain.DELETE) { // a deletion may free the space
            assertThat(seen.early()).as(context + "delay").doesNotContain(expected.hits);
        }
    }

    private static void checkPublisher(Case expected, Observed seen, String context) {
        assertThat(seen.done()).as(context + "responses").isTrue();
        assertThat(seen.rejected())
                .as(context + "rejections")
                .isEqualTo(expected.fate == Fate.REJECTED ? String.join("", expected.hits) : "");
        assertThat(seen.retries() > 0)
                .as(context + "retries")
                .isEqualTo(expected.fate == Fate.RETRIED || expected.fate == Fate.RESENT);
    }

    /** Returns the values that the topic may have in the end. */
    private static List<String> retainedValues(Case expected) {
        Row row = expected.row;
        String last = row.labels().get(3);
        if (row.retain() == Retain.OFF) {
            return List.of(Row.DELETION);
        }
        // These obstacles follow the retained store, which takes a deletion even on a full node.
        boolean stored = row.obstacle() == Obstacle.QUEUE
                || row.obstacle() == Obstacle.SINK
                || row.obstacle() == Obstacle.RECEIPTS
                || (row.obstacle() == Obstacle.NODE && last.equals(Row.DELETION));
        if (stored || !expected.hits.contains(last) || !(expected.fate.isFinal() || expected.fate == Fate.NOT_STORED)) {
            return List.of(last); // [MQTT-3.3.1-5]
        }
        String old = row.obstacle() == Obstacle.RETAINED_COUNT ? Row.DELETION : Observed.OLD;
        String previous = expected.hits.contains("3") ? old : "3";
        if (expected.fate == Fate.REJECTED) {
            return List.of(previous);
        }
        return deletesOldValue(expected) ? List.of(Row.DELETION) : List.of(previous, Row.DELETION);
    }

    /** Returns whether the retained store rejects an update without the publisher's knowledge. */
    private static boolean deletesOldValue(Case expected) {
        return expected.row.retain() != Retain.OFF
                && OF_RETAINED_SIZE.contains(expected.row.obstacle())
                && (expected.fate == Fate.DROPPED || expected.fate == Fate.NOT_STORED);
    }

    private static void checkDeletions(Case expected, Observed seen, String context) {
        int counted = seen.dropped().getOrDefault(DropReason.RETAINED_DELETED, 0);
        assertThat(counted > 0).as(context + "deleted old values").isEqualTo(deletesOldValue(expected));
        assertThat(seen.logged().getOrDefault(DELETED, 0L))
                .as(context + "logged deletions")
                .isEqualTo(counted);
    }

    private static <K, V> Map<K, V> without(Map<K, V> counts, K reason) {
        Map<K, V> rest = new HashMap<>(counts);
        rest.remove(reason);
        return rest;
    }

    private static void checkMetrics(Case expected, Observed seen, String context) {
        Row row = expected.row;
        Sender sender = row.sender();
        assertThat(without(seen.dropped(), DropReason.RETAINED_DELETED))
                .as(context + "dropped messages")
                .isEqualTo(
                        expected.counted.isEmpty()
                                ? Map.of()
                                : Map.of(DropReason.valueOf(expected.counted), expected.hits.size()));
        boolean sendsPackets = sender.source != MessageSource.KAFKA && sender.source != MessageSource.REPUBLISH;
        boolean notified =
                sendsPackets && Set.of(Fate.REJECTED, Fate.RETRIED, Fate.RESENT).contains(expected.fate);
        assertThat(seen.quotas())
                .as(context + "rejected publishes")
                .isEqualTo(notified && row.obstacle().quota != null ? Set.of(row.obstacle().quota) : Set.of());
        assertThat(seen.pendingPackets())
                .as(context + "packets without an outcome")
                .isZero();
        if (sender.source == MessageSource.CLIENT && expected.fate.isFinal() && row.obstacle() != Obstacle.LOOP) {
            assertThat(seen.rejectedPackets()).as(context + "rejected packets").isEqualTo(expected.hits.size());
        }
    }

    private static boolean isTracked(Row row) {
        return row.sender().qos != QoS.AT_MOST_ONCE
                && row.sender() != Sender.EVENT
                && row.sender() != Sender.CERTIFICATE;
    }
}
