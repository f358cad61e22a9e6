package io.covey.management.messages;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.covey.api.MessagesApi.SparkplugDataSet;
import io.covey.api.MessagesApi.SparkplugMetric;
import io.covey.api.MessagesApi.SparkplugTemplate;
import io.covey.api.MessagesApi.SparkplugView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes a Sparkplug B payload to JSON for display. The field numbers are those of the specification's schema. */
final class SparkplugPayload {
    /** The data types by number. */
    private static final List<String> TYPES = List.of(
            "Unknown",
            "Int8",
            "Int16",
            "Int32",
            "Int64",
            "UInt8",
            "UInt16",
            "UInt32",
            "UInt64",
            "Float",
            "Double",
            "Boolean",
            "String",
            "DateTime",
            "Text",
            "UUID",
            "DataSet",
            "Bytes",
            "File",
            "Template",
            "PropertySet",
            "PropertySetList",
            "Int8Array",
            "Int16Array",
            "Int32Array",
            "Int64Array",
            "UInt8Array",
            "UInt16Array",
            "UInt32Array",
            "UInt64Array",
            "FloatArray",
            "DoubleArray",
            "BooleanArray",
            "StringArray",
            "DateTimeArray");

    /** JavaScript rounds larger integers, so they are shown as strings. */
    private static final long EXACT_MAX = 1L << 53;

    private static final int TEMPLATE_DEPTH_MAX = 16;

    // The fields of Payload, Template and DataSet.
    private static final int TIMESTAMP = 1;
    private static final int METRICS = 2;
    private static final int SEQ = 3;
    private static final int COLUMNS = 2;
    private static final int COLUMN_TYPES = 3;
    private static final int ROWS = 4;
    private static final int ELEMENTS = 1;

    // The fields of Metric.
    private static final int NAME = 1;
    private static final int ALIAS = 2;
    private static final int METRIC_TIMESTAMP = 3;
    private static final int TYPE = 4;
    private static final int FIRST_SCALAR = 10;
    private static final int BYTES = 16;
    private static final int DATA_SET = 17;
    private static final int TEMPLATE = 18;

    private SparkplugPayload() {}

    /** Returns null if the bytes are not a Sparkplug payload; the caller then shows them as they are. */
    static @Nullable SparkplugView decode(byte[] bytes) {
        try {
            UnknownFieldSet payload = UnknownFieldSet.parseFrom(bytes);
            Long timestamp = varint(payload, TIMESTAMP);
            List<SparkplugMetric> metrics = metrics(payload, 0);
            return timestamp == null && metrics.isEmpty()
                    ? null
                    : new SparkplugView(time(timestamp), varint(payload, SEQ), metrics);
        } catch (InvalidProtocolBufferException malformed) {
            return null;
        }
    }

    private static List<SparkplugMetric> metrics(UnknownFieldSet parent, int depth)
            throws InvalidProtocolBufferException {
        if (depth > TEMPLATE_DEPTH_MAX) {
            throw new InvalidProtocolBufferException("templates are nested too deeply");
        }
        List<SparkplugMetric> metrics = new ArrayList<>();
        for (ByteString each : parent.getField(METRICS).getLengthDelimitedList()) {
            UnknownFieldSet metric = UnknownFieldSet.parseFrom(each);
            ByteString name = bytes(metric, NAME);
            String type = type(varint(metric, TYPE));
            metrics.add(new SparkplugMetric(
                    name == null ? null : name.toStringUtf8(),
                    varint(metric, ALIAS),
                    time(varint(metric, METRIC_TIMESTAMP)),
                    type,
                    value(metric, type, depth)));
        }
        return metrics;
    }

    private static @Nullable Object value(UnknownFieldSet metric, String type, int depth)
            throws InvalidProtocolBufferException {
        ByteString raw = bytes(metric, BYTES);
        ByteString table = bytes(metric, DATA_SET);
        ByteString template = bytes(metric, TEMPLATE);
        if (raw != null) {
            return Base64.getEncoder().encodeToString(raw.toByteArray());
        }
        if (table != null) {
            return dataSet(UnknownFieldSet.parseFrom(table));
        }
        return template != null
                ? new SparkplugTemplate(metrics(UnknownFieldSet.parseFrom(template), depth + 1))
                : scalar(metric, FIRST_SCALAR, type);
    }

    @SuppressWarnings("NullAway") // javac 17 does not read the nullable cells of the rows from another module
    private static SparkplugDataSet dataSet(UnknownFieldSet table) throws InvalidProtocolBufferException {
        List<Long> types = table.getField(COLUMN_TYPES).getVarintList();
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (ByteString row : table.getField(ROWS).getLengthDelimitedList()) {
            List<@Nullable Object> cells = new ArrayList<>();
            for (ByteString cell :
                    UnknownFieldSet.parseFrom(row).getField(ELEMENTS).getLengthDelimitedList()) {
                String type = type(cells.size() < types.size() ? types.get(cells.size()) : null);
                cells.add(scalar(UnknownFieldSet.parseFrom(cell), 1, type));
            }
            rows.add(cells);
        }
        List<String> columns = table.getField(COLUMNS).getLengthDelimitedList().stream()
                .map(ByteString::toStringUtf8)
                .toList();
        return new SparkplugDataSet(columns, rows);
    }

    /** Reads the value from six consecutive fields: int, long, float, double, boolean and string. */
    private static @Nullable Object scalar(UnknownFieldSet fields, int first, String type) {
        Long integer = varint(fields, first) == null ? varint(fields, first + 1) : varint(fields, first);
        Integer single = last(fields.getField(first + 2).getFixed32List());
        Long twice = last(fields.getField(first + 3).getFixed64List());
        Long bool = varint(fields, first + 4);
        ByteString text = bytes(fields, first + 5);
        if (integer != null) {
            return integer(integer, type);
        }
        if (single != null) {
            return real(Double.parseDouble(Float.toString(Float.intBitsToFloat(single)))); // the shortest decimal
        }
        if (twice != null) {
            return real(Double.longBitsToDouble(twice));
        }
        if (bool != null) {
            return bool != 0;
        }
        return text == null ? null : text.toStringUtf8();
    }

    private static Object real(double value) {
        return Double.isFinite(value) ? value : Double.toString(value);
    }

    /** Signed values are sent as their two's complement in an unsigned field. */
    private static @Nullable Object integer(long bits, String type) {
        return switch (type) {
            case "Int8" -> (int) (byte) bits;
            case "Int16" -> (int) (short) bits;
            case "Int32" -> (int) bits;
            case "DateTime" -> time(bits);
            case "Int64" -> bits > -EXACT_MAX && bits < EXACT_MAX ? bits : Long.toString(bits);
            default -> bits >= 0 && bits < EXACT_MAX ? bits : Long.toUnsignedString(bits);
        };
    }

    private static String type(@Nullable Long number) {
        return TYPES.get(number == null || number < 0 || number >= TYPES.size() ? 0 : number.intValue());
    }

    private static @Nullable String time(@Nullable Long millis) {
        return millis == null ? null : Instant.ofEpochMilli(millis).toString();
    }

    private static @Nullable Long varint(UnknownFieldSet fields, int number) {
        return last(fields.getField(number).getVarintList());
    }

    private static @Nullable ByteString bytes(UnknownFieldSet fields, int number) {
        return last(fields.getField(number).getLengthDelimitedList());
    }

    private static <T> @Nullable T last(List<T> values) {
        return values.isEmpty() ? null : values.get(values.size() - 1);
    }
}
