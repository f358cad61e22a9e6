package io.covey.bucket.seen;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Estimates when a departed node failed. A running cluster reports a failure within seconds. If the cluster itself was
 * down, the node's connections ended soon after the bucket's last batch, and even an idle bucket has one each minute.
 */
final class Outages {
    /** A shorter gap between two batches is no outage, since the time of the report is then accurate enough. */
    private static final long GAP_MILLIS_MIN = 30_000;
    /** A node that a running bucket has not seen depart within this time has survived the gap. */
    private static final long SURVIVED_MILLIS = 60_000;
    /** The ticks of an idle bucket are a little more than a minute apart. This keeps the error below a minute. */
    private static final long AFTER_LAST_BATCH_MILLIS = 2_000;

    private record Outage(long startMillis, long survivedAtMillis) {}

    private final Map<Long, Outage> byNode = new TreeMap<>();

    boolean isEmpty() {
        return byNode.isEmpty();
    }

    /** Records that a new owner or a recovery continues the bucket, in which these nodes have connections. */
    void resumed(LongStream nodes, long lastBatchMillis, long nowMillis) {
        long gap = nowMillis - lastBatchMillis;
        byNode.replaceAll((node, earlier) -> new Outage(earlier.startMillis, earlier.survivedAtMillis + gap));
        if (gap >= GAP_MILLIS_MIN) {
            Outage outage = new Outage(lastBatchMillis + AFTER_LAST_BATCH_MILLIS, nowMillis + SURVIVED_MILLIS);
            nodes.forEach(node -> byNode.putIfAbsent(node, outage));
        }
    }

    /** Records a batch, which proves that its sender is alive. */
    void batchFrom(long node, long nowMillis) {
        if (!byNode.isEmpty()) {
            byNode.remove(node);
            byNode.values().removeIf(outage -> outage.survivedAtMillis < nowMillis);
        }
    }

    /** Returns when a departed node failed, and keeps that time for the next slice of its connections. */
    long failedAtMillis(long node, long nowMillis) {
        Outage outage = byNode.computeIfPresent(
                node, (same, known) -> new Outage(known.startMillis, nowMillis + SURVIVED_MILLIS));
        return outage == null ? nowMillis : outage.startMillis;
    }

    void write(ByteWriter out) {
        out.varInt(byNode.size());
        byNode.forEach(
                (node, outage) -> out.i64(node).varLong(outage.startMillis).varLong(outage.survivedAtMillis));
    }

    void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            byNode.put(in.i64(), new Outage(in.varLong(), in.varLong()));
        }
    }
}
