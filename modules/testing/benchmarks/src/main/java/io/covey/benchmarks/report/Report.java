package io.covey.benchmarks.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.core.io.JsonStringEncoder;

/** The result of a run: named values in insertion order, and the faults found. */
public final class Report {

    private final Map<String, String> values = new LinkedHashMap<>();
    private final List<String> faults = new ArrayList<>();

    public Report put(String name, String value) {
        values.put(name, quoted(value));
        return this;
    }

    public Report put(String name, long value) {
        values.put(name, Long.toString(value));
        return this;
    }

    public Report put(String name, boolean value) {
        values.put(name, Boolean.toString(value));
        return this;
    }

    /** Adds a value with three decimals. NaN and infinity become null. */
    public Report put(String name, double value) {
        values.put(name, Double.isFinite(value) ? String.format(Locale.ROOT, "%.3f", value) : "null");
        return this;
    }

    public Report put(String name, List<? extends Number> list) {
        values.put(name, list.toString().replace(" ", ""));
        return this;
    }

    /** Adds percentiles in milliseconds, named {@code name} + P50, P90, P99 and Max. */
    public Report put(String name, LatencyHistogram histogram) {
        return put(name + "P50Millis", histogram.quantileNanos(0.5) / 1e6)
                .put(name + "P90Millis", histogram.quantileNanos(0.9) / 1e6)
                .put(name + "P99Millis", histogram.quantileNanos(0.99) / 1e6)
                .put(name + "MaxMillis", histogram.maximumNanos() / 1e6);
    }

    /** Records a fault if {@code count} is not 0. */
    public Report requireNone(long count, String what) {
        if (count != 0) {
            faults.add(count + " " + what);
        }
        return this;
    }

    public boolean isGood() {
        return faults.isEmpty();
    }

    public String json() {
        StringBuilder json = new StringBuilder("{");
        values.forEach((name, value) ->
                json.append(quoted(name)).append(':').append(value).append(','));
        json.append("\"ok\":").append(isGood()).append(",\"faults\":[");
        for (int i = 0; i < faults.size(); i++) {
            json.append(i == 0 ? "" : ",").append(quoted(faults.get(i)));
        }
        return json.append("]}").toString();
    }

    /** Returns one human-readable line: {@code name value, name value, ...; ok}. */
    public String sentence() {
        StringBuilder line = new StringBuilder();
        values.forEach((name, value) ->
                line.append(line.isEmpty() ? "" : ", ").append(name).append(' ').append(value.replace("\"", "")));
        return line.append(isGood() ? "; ok" : "; WRONG: " + String.join(", ", faults))
                .toString();
    }

    private static String quoted(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsCharArray(text)) + '"';
    }
}
