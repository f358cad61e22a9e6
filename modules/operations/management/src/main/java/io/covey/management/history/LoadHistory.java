package io.covey.management.history;

import com.sun.management.OperatingSystemMXBean;
import io.covey.api.ClusterApi.Evictions;
import io.covey.api.ClusterApi.NodeLoad;
import io.covey.broker.memory.MemoryKind;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.QuotaReason;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.LatencyWindow;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Samples this node's load, and keeps the latest sample. Confined to the management event loop. */
public final class LoadHistory {
    static final int SECONDS_PER_POINT = 5;

    private static final int POINTS_PER_MINUTE = 60 / SECONDS_PER_POINT;
    private static final double P99 = 0.99;

    private final BrokerMetrics metrics;
    private final Meters meters;
    private final LatencyWindow acknowledgements;
    private final OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final float[] latest = new float[Series.values().length];

    /** The totals of each drop reason at the samples of the last minute, oldest first. The node started with none. */
    private final Deque<Map<String, Long>> dropTotals = new ArrayDeque<>(List.of(Map.of()));

    /** Like {@link #dropTotals}, for the publishes that were rejected for lack of space. */
    private final Deque<Map<String, Long>> rejectionTotals = new ArrayDeque<>(List.of(Map.of()));

    private Runnable afterSample = () -> {};
    private long sampledNanos = System.nanoTime();
    private double received;
    private double sent;
    private double dropped;
    private long evicted;
    private long evictedAtNanos;

    /** The recorded time series, each with its JSON field name. Their order is stored, so only append. */
    enum Series {
        CONNECTIONS("connections"),
        RECEIVED("receivedPerSecond"),
        SENT("sentPerSecond"),
        DROPPED("droppedPerSecond"),
        QUEUED("queueMessages"),
        ACKNOWLEDGE("acknowledgeMillisP99"),
        PROCESSOR("processorLoad"),
        HEAP("heapBytes"),
        MEMORY_SESSIONS("memory.sessions"),
        MEMORY_SUBSCRIPTIONS("memory.subscriptions"),
        MEMORY_RETAINED("memory.retained"),
        MEMORY_DELAYED("memory.delayed"),
        MEMORY_CONNECTIONS("memory.connections"),
        MEMORY_QUEUES("memory.queues"),
        MEMORY_BUFFERS("memory.buffers"),
        MEMORY_INCOMING("memory.incoming");

        private final String field;

        Series(String field) {
            this.field = field;
        }

        String field() {
            return field;
        }
    }

    public LoadHistory(BrokerMetrics metrics) {
        this.metrics = metrics;
        this.meters = metrics.meters();
        this.acknowledgements = new LatencyWindow(meters, Metric.PUBLISH_ACKNOWLEDGE_SECONDS);
        Arrays.fill(latest, Float.NaN);
    }

    /** Takes a sample, and returns one value per {@link Series}, or NaN where nothing was measured. */
    float[] sample() {
        long nanos = System.nanoTime();
        double seconds = Math.max(1e-3, (nanos - sampledNanos) / (double) TimeUnit.SECONDS.toNanos(1));
        sampledNanos = nanos;
        double receivedBefore = received;
        double sentBefore = sent;
        double droppedBefore = dropped;
        received = meters.sum(Metric.MESSAGES_RECEIVED);
        sent = meters.sum(Metric.MESSAGES_SENT);
        dropped = meters.sum(Metric.MESSAGES_DROPPED);
        sampleDrops();
        sampleEvictions();
        set(Series.CONNECTIONS, meters.sum(Metric.CONNECTIONS));
        set(Series.RECEIVED, (received - receivedBefore) / seconds);
        set(Series.SENT, (sent - sentBefore) / seconds);
        set(Series.DROPPED, (dropped - droppedBefore) / seconds);
        set(Series.QUEUED, meters.sum(Metric.QUEUE_MESSAGES));
        set(Series.ACKNOWLEDGE, acknowledgements.next(P99));
        set(Series.PROCESSOR, machine.getProcessCpuLoad());
        set(Series.HEAP, heapBytes());
        for (MemoryKind kind : MemoryKind.values()) {
            set(
                    Series.valueOf("MEMORY_" + kind.name()),
                    meters.sum(Metric.MEMORY_BYTES, labels -> labels.contains(kind.label())));
        }
        afterSample.run();
        return latest.clone();
    }

    /** Sets an action that runs every few seconds. */
    public void afterEachSample(Runnable action) {
        afterSample = action;
    }

    private void sampleDrops() {
        rejectionTotals.addLast(rejectionTotals());
        dropTotals.addLast(dropTotals());
        if (dropTotals.size() > POINTS_PER_MINUTE + 1) {
            dropTotals.removeFirst();
            rejectionTotals.removeFirst();
        }
    }

    private void sampleEvictions() {
        long total = metrics.dropped(DropReason.ABSENT_SESSION);
        if (total != evicted) {
            evicted = total;
            evictedAtNanos = System.nanoTime();
        }
    }

    private @Nullable Evictions evictions() {
        sampleEvictions();
        long ageSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - evictedAtNanos);
        return evicted == 0 ? null : new Evictions(evicted, ageSeconds);
    }

    private Map<String, Long> dropTotals() {
        Map<String, Long> totals = new TreeMap<>();
        for (DropReason reason : DropReason.values()) {
            String label = reason.name().toLowerCase(Locale.ROOT);
            totals.put(label, (long)
                    meters.sum(Metric.MESSAGES_DROPPED, labels -> labels.get(0).equals(label)));
        }
        return totals;
    }

    /** Returns the number of messages that this node has dropped in about the last minute, by reason. */
    public Map<String, Long> recentDrops() {
        return since(dropTotals.getFirst(), dropTotals());
    }

    /** Like {@link #recentDrops}, for the publishes that were rejected for lack of space. */
    public Map<String, Long> recentRejections() {
        return since(rejectionTotals.getFirst(), rejectionTotals());
    }

    private Map<String, Long> rejectionTotals() {
        Map<String, Long> totals = new TreeMap<>();
        for (QuotaReason reason :
                EnumSet.complementOf(EnumSet.of(QuotaReason.TENANT, QuotaReason.RETIRED, QuotaReason.RECEIPTS))) {
            String label = reason.name().toLowerCase(Locale.ROOT) + "_full";
            totals.put(label, (long) meters.sum(Metric.PUBLISHES_REFUSED, labels -> labels.contains(label)));
        }
        return totals;
    }

    private static Map<String, Long> since(Map<String, Long> before, Map<String, Long> totals) {
        totals.replaceAll((reason, total) -> total - before.getOrDefault(reason, 0L));
        totals.values().removeIf(count -> count == 0);
        return totals;
    }

    public static long heapBytes() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    private void set(Series series, double value) {
        latest[series.ordinal()] = value < 0 ? Float.NaN : (float) value;
    }

    /** Returns the latest sample, with null for what has not been measured. */
    public NodeLoad newest() {
        return new NodeLoad(
                latest(Series.PROCESSOR),
                latest(Series.RECEIVED),
                latest(Series.SENT),
                latest(Series.DROPPED),
                recentDrops().isEmpty() ? null : recentDrops(),
                evictions(),
                latest(Series.ACKNOWLEDGE));
    }

    private @Nullable Number latest(Series series) {
        return number(latest[series.ordinal()]);
    }

    /**
     * Converts a sample to JSON. JSON has no infinity, so a latency above the largest histogram bound is reported as
     * that bound.
     */
    static @Nullable Number number(float value) {
        return Float.isNaN(value) ? null : Float.isInfinite(value) ? 10_000 : round(value);
    }

    private static Number round(float value) {
        return value == Math.rint(value) ? (Number) (long) value : (Number) (Math.round(value * 1_000) / 1_000.0);
    }
}
