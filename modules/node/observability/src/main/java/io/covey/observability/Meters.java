package io.covey.observability;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;

/**
 * The metric registry, which reads all values on each Prometheus scrape. Thread-safe. Values that are registered with
 * the same metric and labels are exported as their sum.
 */
public final class Meters implements MultiCollector {
    private static final double MICROS = 1_000_000;
    private static final String INFO = "_info";

    private final Map<Metric, List<Series>> values = Collections.synchronizedMap(new EnumMap<>(Metric.class));
    private final Map<Metric, List<Distribution>> distributions =
            Collections.synchronizedMap(new EnumMap<>(Metric.class));
    private final Map<Key, LongAdder> counters = new ConcurrentHashMap<>();

    private record Series(List<String> labels, DoubleSupplier value) {}

    private record Distribution(List<String> labels, Histogram histogram) {}

    private record Key(Metric metric, List<String> labels) {}

    /** Registers a counter or gauge. The supplier is called on every scrape and must not block. */
    void register(Metric metric, DoubleSupplier value, String... labels) {
        if (metric.kind() != Metric.Kind.COUNTER && metric.kind() != Metric.Kind.GAUGE) {
            throw new IllegalArgumentException(metric + " is not a counter or gauge");
        }
        values.computeIfAbsent(metric, first -> new CopyOnWriteArrayList<>())
                .add(new Series(checked(metric, labels), value));
    }

    /** Unregisters all values of the metric with the given labels. */
    void unregister(Metric metric, String... labels) {
        List<String> gone = checked(metric, labels);
        List<Series> present = values.get(metric);
        if (present != null) {
            present.removeIf(each -> each.labels.equals(gone));
        }
    }

    /** Registers a histogram. If the metric's unit is seconds, the histogram must record microseconds. */
    void register(Metric metric, Histogram histogram, String... labels) {
        if (metric.kind() != Metric.Kind.HISTOGRAM) {
            throw new IllegalArgumentException(metric + " is not a histogram");
        }
        distributions
                .computeIfAbsent(metric, first -> new CopyOnWriteArrayList<>())
                .add(new Distribution(checked(metric, labels), histogram));
    }

    /**
     * Returns the counter with the given labels, creating it on first use. Each call is a map lookup, so keep it off
     * the hot path.
     */
    public LongAdder counter(Metric metric, String... labels) {
        Key key = new Key(metric, List.of(labels));
        LongAdder known = counters.get(key);
        return known != null
                ? known
                : counters.computeIfAbsent(key, made -> {
                    LongAdder counter = new LongAdder();
                    register(metric, counter::sum, labels);
                    return counter;
                });
    }

    /** Returns the sum of a metric over all labels. */
    public double sum(Metric metric) {
        return sum(metric, labels -> true);
    }

    /** Returns the sum of the metric's values whose labels match the predicate. */
    public double sum(Metric metric, Predicate<List<String>> labels) {
        double sum = 0;
        for (Series each : values.getOrDefault(metric, List.of())) {
            sum += labels.test(each.labels) ? each.value.getAsDouble() : 0;
        }
        return sum;
    }

    /** Returns the count of each histogram bucket, or an empty array if the histogram is not registered yet. */
    long[] counts(Metric metric) {
        List<Distribution> all = distributions.getOrDefault(metric, List.of());
        if (all.isEmpty()) {
            return new long[0];
        }
        long[] cells = new long[bounds(metric).length + 2];
        all.forEach(each -> each.histogram.addTo(cells));
        return Arrays.copyOf(cells, cells.length - 1); // without the sum of the values
    }

    /** Returns the upper bounds of a histogram's buckets, except the last, which is unbounded. */
    long[] bounds(Metric metric) {
        return distributions.getOrDefault(metric, List.of()).get(0).histogram.bounds();
    }

    private static List<String> checked(Metric metric, String... labels) {
        if (labels.length != metric.labels().size()) {
            throw new IllegalArgumentException(metric + " requires the labels " + metric.labels());
        }
        return List.of(labels);
    }

    @Override
    public MetricSnapshots collect() {
        List<MetricSnapshot> snapshots = new ArrayList<>();
        for (Metric metric : Metric.values()) {
            List<Series> series = values.get(metric);
            List<Distribution> ofMetric = distributions.get(metric);
            if (series != null) {
                snapshots.add(value(metric, series));
            } else if (ofMetric != null) {
                snapshots.add(histogram(metric, ofMetric));
            }
        }
        return new MetricSnapshots(snapshots);
    }

    private static MetricSnapshot value(Metric metric, List<Series> series) {
        if (metric.id().endsWith(INFO)) {
            return info(metric, series);
        }
        return metric.kind() == Metric.Kind.COUNTER ? counter(metric, series) : gauge(metric, series);
    }

    /** Builds an info metric: a gauge with the constant value 1 whose labels carry the information. */
    private static InfoSnapshot info(Metric metric, List<Series> series) {
        String name = metric.id().substring(0, metric.id().length() - INFO.length());
        InfoSnapshot.Builder builder = InfoSnapshot.builder().name(name).help(metric.meaning());
        sums(series)
                .keySet()
                .forEach(labels -> builder.dataPoint(InfoSnapshot.InfoDataPointSnapshot.builder()
                        .labels(labels(metric, labels))
                        .build()));
        return builder.build();
    }

    private static Map<List<String>, Double> sums(List<Series> series) {
        Map<List<String>, Double> sums = new LinkedHashMap<>();
        series.forEach(each -> sums.merge(each.labels, each.value.getAsDouble(), Double::sum));
        return sums;
    }

    private static CounterSnapshot counter(Metric metric, List<Series> series) {
        String name = metric.id().substring(0, metric.id().length() - "_total".length());
        CounterSnapshot.Builder builder = CounterSnapshot.builder().name(name).help(metric.meaning());
        sums(series)
                .forEach((labels, value) -> builder.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                        .labels(labels(metric, labels))
                        .value(value)
                        .build()));
        return builder.build();
    }

    private static GaugeSnapshot gauge(Metric metric, List<Series> series) {
        GaugeSnapshot.Builder builder =
                GaugeSnapshot.builder().name(metric.id()).help(metric.meaning());
        sums(series)
                .forEach((labels, value) -> builder.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                        .labels(labels(metric, labels))
                        .value(value)
                        .build()));
        return builder.build();
    }

    private static HistogramSnapshot histogram(Metric metric, List<Distribution> distributions) {
        HistogramSnapshot.Builder builder =
                HistogramSnapshot.builder().name(metric.id()).help(metric.meaning());
        Map<List<String>, long[]> sums = new LinkedHashMap<>();
        long[] bounds = distributions.get(0).histogram.bounds();
        for (Distribution each : distributions) {
            each.histogram.addTo(sums.computeIfAbsent(each.labels, first -> new long[bounds.length + 2]));
        }
        double unit = metric.unit().equals("seconds") ? MICROS : 1;
        sums.forEach((labels, cells) -> builder.dataPoint(HistogramSnapshot.HistogramDataPointSnapshot.builder()
                .labels(labels(metric, labels))
                .classicHistogramBuckets(
                        ClassicHistogramBuckets.of(upperBounds(bounds, unit), Arrays.copyOf(cells, bounds.length + 1)))
                .sum(cells[bounds.length + 1] / unit)
                .build()));
        return builder.build();
    }

    private static double[] upperBounds(long[] bounds, double unit) {
        double[] upper = new double[bounds.length + 1];
        for (int i = 0; i < bounds.length; i++) {
            upper[i] = bounds[i] / unit;
        }
        upper[bounds.length] = Double.POSITIVE_INFINITY;
        return upper;
    }

    private static Labels labels(Metric metric, List<String> values) {
        return Labels.of(metric.labels(), values);
    }
}
