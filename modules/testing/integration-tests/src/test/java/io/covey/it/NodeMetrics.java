package io.covey.it;

import org.jspecify.annotations.NullMarked;

/** One scrape of a node's metrics. */
@NullMarked
public record NodeMetrics(String text) {
    public static NodeMetrics of(NodeProcess node) {
        return new NodeMetrics(node.get("/metrics"));
    }

    /** Returns the sum of a metric's series, or NaN if there is none. The name may be followed by its first labels. */
    public double sum(String name) {
        return text.lines()
                .filter(line -> line.startsWith(name) && " {,}".indexOf(line.charAt(name.length())) >= 0)
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum)
                .orElse(Double.NaN);
    }

    /** Returns the fraction of {@code storage.max-size} that is in use. */
    public double diskLimitUse() {
        return sum("covey_spill_bytes") / sum("covey_spill_limit_bytes");
    }
}
