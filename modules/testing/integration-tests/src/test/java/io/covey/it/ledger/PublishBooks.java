package io.covey.it.ledger;

import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The PUBLISH packets that nodes have received from clients, and what became of them. */
@NullMarked
public record PublishBooks(long arrived, long accepted, long rejectedOrDropped) {
    private static final String OUTCOMES = "mqtt_publish_outcomes_total";

    /** Reads and adds up the metrics of the nodes. */
    public static PublishBooks of(List<NodeProcess> nodes) {
        NodeMetrics metrics =
                new NodeMetrics(nodes.stream().map(node -> node.get("/metrics")).collect(Collectors.joining("\n")));
        long accepted = (long)
                (metrics.sum(OUTCOMES + "{outcome=\"routed\"") + metrics.sum(OUTCOMES + "{outcome=\"unmatched\""));
        return new PublishBooks(
                (long) metrics.sum("mqtt_publish_packets_total"), accepted, (long) metrics.sum(OUTCOMES) - accepted);
    }

    /** Returns whether every packet has an outcome. */
    public boolean isBalanced() {
        return arrived == accepted + rejectedOrDropped;
    }

    /** Returns these books with further packets that were routed or unmatched. */
    public PublishBooks plusAccepted(long packets) {
        return new PublishBooks(arrived + packets, accepted + packets, rejectedOrDropped);
    }
}
