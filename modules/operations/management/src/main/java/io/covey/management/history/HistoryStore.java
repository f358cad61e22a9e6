package io.covey.management.history;

import io.covey.api.ClusterApi.NodeHistory;
import io.covey.management.history.LoadHistory.Series;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A round-robin database of the load of each node. It has three resolutions, which cover an hour, a day and a week, and
 * takes 156 kB per node. Times are seconds since the Unix epoch. Thread-safe.
 */
final class HistoryStore {
    static final int POINTS = 720;

    /** The number of departed nodes whose history is kept. */
    static final int DEPARTED_MAX = 16;

    static final int SECONDS_MAX = 7 * 86_400;

    /** The seconds per point of each resolution. */
    private static final int[] STEPS = {LoadHistory.SECONDS_PER_POINT, 120, 900};

    private static final int DEPARTED_AFTER_SECONDS = 300;
    private static final Series[] SERIES = Series.values();

    private final Map<String, Ring[]> nodes = new TreeMap<>();

    /** The points of one node at one resolution. A slot is a time divided by the step. */
    private static final class Ring {
        final int step;
        final long[] slots = new long[POINTS];
        final float[] values = new float[POINTS * SERIES.length];

        Ring(int step) {
            this.step = step;
        }

        static int index(long slot) {
            return Math.floorMod(slot, POINTS);
        }

        boolean has(long slot) {
            return slot > 0 && slots[index(slot)] == slot;
        }

        float get(long slot, Series series) {
            return has(slot) ? values[index(slot) * SERIES.length + series.ordinal()] : Float.NaN;
        }

        void put(long slot, float[] point) {
            slots[index(slot)] = slot;
            System.arraycopy(point, 0, values, index(slot) * SERIES.length, SERIES.length);
        }

        /** Returns the first slot of the period that ends at {@code now}. */
        long firstSlot(long now, long seconds) {
            return Math.max((now - seconds) / step, now / step - POINTS) + 1;
        }
    }

    private Ring[] rings(String node) {
        return nodes.computeIfAbsent(
                node, name -> Arrays.stream(STEPS).mapToObj(Ring::new).toArray(Ring[]::new));
    }

    /** Stores a sample, which has one value per {@link Series}, and updates the coarser points that contain it. */
    synchronized void add(String node, long time, float[] sample) {
        Ring[] rings = rings(node);
        Ring finest = rings[0];
        finest.put(time / finest.step, sample);
        for (int i = 1; i < rings.length; i++) {
            long slot = time / rings[i].step;
            int count = rings[i].step / finest.step;
            float[] point = new float[SERIES.length];
            for (Series series : SERIES) {
                point[series.ordinal()] = summarize(finest, slot * count, count, series);
            }
            rings[i].put(slot, point);
        }
    }

    /** Returns the mean of some samples, or for the latency their maximum, since quantiles cannot be averaged. */
    private static float summarize(Ring ring, long first, int count, Series series) {
        double sum = 0;
        float max = 0;
        int measured = 0;
        for (long slot = first; slot < first + count; slot++) {
            float value = ring.get(slot, series);
            if (!Float.isNaN(value)) {
                sum += value;
                max = Math.max(max, value);
                measured++;
            }
        }
        return measured == 0 ? Float.NaN : series == Series.ACKNOWLEDGE ? max : (float) (sum / measured);
    }

    /** Returns the finest resolution that covers a period, in seconds per point. */
    static int stepFor(long seconds) {
        return STEPS[resolutionFor(seconds)];
    }

    private static int resolutionFor(long seconds) {
        int resolution = 0;
        while (resolution < STEPS.length - 1 && (long) STEPS[resolution] * POINTS < seconds) {
            resolution++;
        }
        return resolution;
    }

    synchronized List<String> names() {
        return List.copyOf(nodes.keySet());
    }

    /**
     * Returns a node's series from its first to its last point in the period that ends at {@code now}, with nulls for
     * the gaps. Returns null if the node has no point in the period.
     */
    @SuppressWarnings("NullAway") // javac 17 does not read the nullable elements of the series from another module
    synchronized @Nullable NodeHistory describe(String node, long now, long seconds) {
        Ring[] rings = nodes.get(node);
        if (rings == null) {
            return null;
        }
        Ring ring = rings[resolutionFor(seconds)];
        long first = ring.firstSlot(now, seconds);
        long last = now / ring.step;
        while (first <= last && !ring.has(first)) {
            first++;
        }
        if (first > last) {
            return null;
        }
        while (!ring.has(last)) {
            last--;
        }
        Map<String, List<@Nullable Number>> all = new LinkedHashMap<>();
        for (Series series : SERIES) {
            List<@Nullable Number> values = new ArrayList<>();
            for (long slot = first; slot <= last; slot++) {
                values.add(LoadHistory.number(ring.get(slot, series)));
            }
            all.put(series.field(), values);
        }
        return new NodeHistory(node, Instant.ofEpochSecond(last * ring.step), all);
    }

    /**
     * Encodes the points of the period that ends at {@code now}, for {@link #merge}. The encoding states the number of
     * series and each step, so that a later release can append series and change resolutions.
     */
    synchronized byte[] encode(Predicate<String> wanted, long now, long seconds) {
        Buffer out = Buffer.buffer().appendInt(SERIES.length);
        nodes.forEach((node, rings) -> {
            if (wanted.test(node)) {
                Buffer name = Buffer.buffer(node);
                for (Ring ring : rings) {
                    Buffer points = encode(ring, now, seconds);
                    out.appendInt(name.length()).appendBuffer(name);
                    out.appendInt(ring.step).appendInt(points.length()).appendBuffer(points);
                }
            }
        });
        return out.getBytes();
    }

    private static Buffer encode(Ring ring, long now, long seconds) {
        Buffer out = Buffer.buffer();
        // One more step includes the point that was still incomplete when the period began.
        for (long slot = ring.firstSlot(now, seconds + ring.step); slot <= now / ring.step; slot++) {
            if (ring.has(slot)) {
                out.appendLong(slot);
                for (Series series : SERIES) {
                    out.appendFloat(ring.get(slot, series));
                }
            }
        }
        return out;
    }

    /**
     * Stores encoded points. Those of their author replace stored points; all others only fill gaps, because they may
     * be older copies.
     *
     * @param author the node that has encoded the points, or null
     * @param shiftSeconds is added to their times
     * @throws IndexOutOfBoundsException if the encoding is truncated
     */
    synchronized void merge(byte[] encoded, @Nullable String author, long shiftSeconds) {
        Buffer in = Buffer.buffer(encoded);
        int width = in.getInt(0);
        for (int at = Integer.BYTES; at < in.length(); ) {
            int nameEnd = at + Integer.BYTES + in.getInt(at);
            String node = in.getString(at + Integer.BYTES, nameEnd);
            int resolution = Arrays.binarySearch(STEPS, in.getInt(nameEnd));
            int start = nameEnd + 2 * Integer.BYTES;
            at = start + in.getInt(nameEnd + Integer.BYTES);
            if (resolution >= 0 && at > start) {
                merge(in.slice(start, at), width, rings(node)[resolution], node.equals(author), shiftSeconds);
            }
        }
    }

    private static void merge(Buffer points, int width, Ring ring, boolean replaces, long shiftSeconds) {
        long shift = Math.round(shiftSeconds / (double) ring.step);
        float[] point = new float[SERIES.length];
        for (int at = 0; at < points.length(); at += Long.BYTES + width * Float.BYTES) {
            long slot = points.getLong(at) + shift;
            for (int i = 0; i < point.length; i++) {
                point[i] = i < width ? points.getFloat(at + Long.BYTES + i * Float.BYTES) : Float.NaN;
            }
            if (replaces || ring.slots[Ring.index(slot)] < slot) {
                ring.put(slot, point);
            }
        }
    }

    /** Removes the nodes without a point in the last week, and those that departed before the latest 16. */
    synchronized void evict(long now) {
        Map<String, Long> lastSeen = new TreeMap<>();
        nodes.forEach((node, rings) -> lastSeen.put(node, lastSeen(rings)));
        List<Map.Entry<String, Long>> departed = lastSeen.entrySet().stream()
                .filter(node -> node.getValue() < now - DEPARTED_AFTER_SECONDS)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .toList();
        for (int i = 0; i < departed.size(); i++) {
            if (i >= DEPARTED_MAX || departed.get(i).getValue() < now - SECONDS_MAX) {
                nodes.remove(departed.get(i).getKey());
            }
        }
    }

    private static long lastSeen(Ring[] rings) {
        return Arrays.stream(rings)
                .mapToLong(ring -> Arrays.stream(ring.slots).max().orElse(0) * ring.step)
                .max()
                .orElse(0);
    }
}
