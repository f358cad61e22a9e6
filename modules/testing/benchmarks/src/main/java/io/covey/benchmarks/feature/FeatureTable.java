package io.covey.benchmarks.feature;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats timings with one line per feature and interface: its cost at both sizes, its growth, and a comparison. */
final class FeatureTable {
    /** Smaller ratios are within the noise of a single run. */
    private static final double NOTABLE_RATIO = 3;

    private static final String LINE = "%-58s %8s %10s %8s %10s %7s %10s %8s %8s  %s%n";

    private final List<Timing> timings;

    FeatureTable(List<Timing> timings) {
        this.timings = timings;
    }

    String format() {
        StringBuilder table = new StringBuilder(String.format(
                LINE, "", "small", "CPU, us", "large", "CPU, us", "growth", "wall, us", "wait, ms", "ratio", "to"));
        timings.stream()
                .filter(each -> !each.isPeer())
                .collect(Collectors.groupingBy(Timing::key, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(sizes -> table.append(line(sizes.get(0), sizes.get(sizes.size() - 1))));
        return table.toString();
    }

    private String line(Timing small, Timing large) {
        boolean varies = small.size() != large.size();
        double growth = large.cpuMicros() / small.cpuMicros();
        Optional<Timing> other =
                find(large.key(), true, large.size()).or(() -> find(large.baseline(), false, large.size()));
        return String.format(
                LINE,
                large.key(),
                varies ? small.size() : "",
                varies ? number(small.cpuMicros()) : "",
                large.size(),
                number(large.cpuMicros()),
                varies ? number(growth) + (growth >= NOTABLE_RATIO ? "!" : "") : "",
                number(large.wallMicros()),
                number(large.otherWaitMillis()),
                other.map(each -> number(large.cpuMicros() / each.cpuMicros())).orElse(""),
                other.map(each -> each.isPeer() ? "Mosquitto" : each.key()).orElse(""));
    }

    /** Returns a timing of this size, or else the first one. */
    private Optional<Timing> find(String key, boolean isPeer, int size) {
        return timings.stream()
                .filter(each -> each.isPeer() == isPeer && each.key().equals(key))
                .min(Comparator.comparing(each -> each.size() != size));
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value >= 100 ? "%.0f" : value >= 10 ? "%.1f" : "%.2f", value);
    }
}
