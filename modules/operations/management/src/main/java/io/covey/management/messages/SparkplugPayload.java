package io.covey.management.messages;

import io.covey.api.MessagesApi.SparkplugDataSet;
import io.covey.api.MessagesApi.SparkplugMetric;
import io.covey.api.MessagesApi.SparkplugTemplate;
import io.covey.api.MessagesApi.SparkplugView;
import io.covey.payload.PayloadException;
import io.covey.payload.SparkplugFormat;
import io.covey.protocol.topic.SparkplugMetrics;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts a Sparkplug B payload to the records of the REST API. */
final class SparkplugPayload {
    /** JavaScript rounds larger integers, so they are shown as strings. */
    private static final double EXACT_MAX = 0x1p53;

    private SparkplugPayload() {}

    /** Decodes a payload without its birth. */
    static @Nullable SparkplugView decode(byte[] bytes) {
        return decode(bytes, SparkplugMetrics.NONE);
    }

    /** Returns null if the bytes are not a Sparkplug payload; the caller then shows them as they are. */
    static @Nullable SparkplugView decode(byte[] bytes, SparkplugMetrics declared) {
        try {
            Map<String, Object> payload = new SparkplugFormat(declared).decode(bytes, new DisplayBudget(bytes));
            String timestamp = time(payload.get("timestamp"));
            List<SparkplugMetric> metrics = metrics(payload);
            return timestamp == null && metrics.isEmpty()
                    ? null
                    : new SparkplugView(timestamp, integer(payload.get("seq")), metrics);
        } catch (PayloadException malformed) {
            return null;
        }
    }

    private static List<SparkplugMetric> metrics(Object parent) {
        List<SparkplugMetric> metrics = new ArrayList<>();
        for (Map<String, Object> metric : SparkplugFormat.children(parent, "metrics")) {
            String type = SparkplugFormat.typeName(metric.get("datatype"));
            metrics.add(new SparkplugMetric(
                    (String) metric.get("name"),
                    integer(metric.get("alias")),
                    time(metric.get("timestamp")),
                    type,
                    value(metric, type)));
        }
        return metrics;
    }

    private static @Nullable Object value(Map<String, Object> holder, String type) {
        if (holder.get("bytes_value") instanceof byte[] raw) {
            return Base64.getEncoder().encodeToString(raw);
        }
        if (holder.get("dataset_value") instanceof Map<?, ?> table) {
            return dataSet(table);
        }
        if (holder.get("template_value") instanceof Map<?, ?> template) {
            return new SparkplugTemplate(metrics(template));
        }
        Object value = holder.get("value");
        if (!(value instanceof Number number) || value instanceof Double) {
            return value;
        }
        return type.equals("DateTime")
                ? time(value)
                : Math.abs(number.doubleValue()) < EXACT_MAX ? value : value.toString();
    }

    @SuppressWarnings("NullAway") // javac 17 does not read the nullable cells of the rows from another module
    private static SparkplugDataSet dataSet(Object table) {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (Object row : SparkplugFormat.repeated(table, "rows")) {
            Iterator<Object> types = SparkplugFormat.repeated(table, "types").iterator();
            List<@Nullable Object> cells = new ArrayList<>();
            for (Map<String, Object> cell : SparkplugFormat.children(row, "elements")) {
                cells.add(value(cell, SparkplugFormat.typeName(types.hasNext() ? types.next() : null)));
            }
            rows.add(cells);
        }
        return new SparkplugDataSet(
                SparkplugFormat.repeated(table, "columns").stream()
                        .map(String::valueOf)
                        .toList(),
                rows);
    }

    private static @Nullable String time(@Nullable Object millis) {
        return millis instanceof Number number
                ? Instant.ofEpochMilli(number.longValue()).toString()
                : null;
    }

    private static @Nullable Long integer(@Nullable Object value) {
        return value instanceof Number number ? number.longValue() : null;
    }
}
