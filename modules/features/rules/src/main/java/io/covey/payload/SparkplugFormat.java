package io.covey.payload;

import io.covey.protocol.topic.SparkplugCompression;
import io.covey.protocol.topic.SparkplugMetrics;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sparkplug B, with the field names of its Protobuf schema. Each metric and member also gets the {@code name} and
 * {@code datatype} that its birth has declared, and a scalar or array gets a {@code value} of that type. A compressed
 * payload is decoded as its content.
 */
public record SparkplugFormat(SparkplugMetrics declared) implements PayloadFormat {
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

    private static final List<String> VALUES = List.of(
            "int_value", "long_value", "float_value", "double_value", "boolean_value", "string_value", "bytes_value");

    /** Returns the name of a decoded {@code datatype}, such as {@code Int8}. */
    public static String typeName(@Nullable Object datatype) {
        return TYPES.get(datatype instanceof Long number && number < TYPES.size() ? number.intValue() : 0);
    }

    /** Returns the elements of a decoded message's repeated field. */
    public static List<Map<String, Object>> children(Object parent, String field) {
        return repeated(parent, field).stream().map(ProtobufReader::map).toList();
    }

    /** Like {@link #children}, for a field of scalars. */
    public static List<Object> repeated(Object parent, String field) {
        return ProtobufReader.list(ProtobufReader.map(parent).getOrDefault(field, List.of()));
    }

    @Override
    public Map<String, Object> decode(byte[] bytes, DecodeBudget budget) {
        Map<String, Object> payload = SparkplugSchema.PAYLOAD.decode(decompressed(bytes, budget), budget);
        if (SparkplugCompression.UUID.equals(payload.get("uuid"))) {
            throw new PayloadException("invalid Sparkplug: the payload is compressed twice");
        }
        completeMetrics(payload, declared, budget);
        return payload;
    }

    private static byte[] decompressed(byte[] bytes, DecodeBudget budget) {
        try {
            return SparkplugCompression.unwrap(bytes, budget::chargeBytes);
        } catch (IllegalArgumentException malformed) {
            throw new PayloadException("invalid Sparkplug: " + malformed.getMessage());
        }
    }

    /** Completes the metrics of a payload, or the members of a Template. */
    private static void completeMetrics(Object parent, SparkplugMetrics declared, DecodeBudget budget) {
        for (Map<String, Object> metric : children(parent, "metrics")) {
            SparkplugMetrics.Metric known = declared.find(
                    (String) metric.get("name"),
                    metric.get("alias") instanceof Number alias ? alias.longValue() : null);
            if (known != null) {
                budget.chargeBytes(known.name().length());
                metric.put("name", known.name());
                if (metric.getOrDefault("datatype", 0L).equals(0L)) {
                    metric.put("datatype", Integer.toUnsignedLong(known.datatype()));
                }
            }
            addValues(metric, metric.get("datatype"), budget);
            completeProperties(metric.get("properties"), budget);
            if (metric.get("template_value") instanceof Map<?, ?> template) {
                completeMetrics(template, known == null ? SparkplugMetrics.NONE : known.members(), budget);
                children(template, "parameters").forEach(parameter -> addValueOfOwnType(parameter, budget));
            }
        }
    }

    private static void completeProperties(@Nullable Object set, DecodeBudget budget) {
        if (set == null) {
            return;
        }
        for (Map<String, Object> property : children(set, "values")) {
            addValueOfOwnType(property, budget);
            completeProperties(property.get("propertyset_value"), budget);
            if (property.get("propertysets_value") instanceof Map<?, ?> sets) {
                children(sets, "propertyset").forEach(each -> completeProperties(each, budget));
            }
        }
    }

    /** Adds the value of a parameter or property. Without its type, the sign of an integer is unknown. */
    private static void addValueOfOwnType(Map<String, Object> holder, DecodeBudget budget) {
        if (holder.containsKey("type")) {
            addValues(holder, holder.get("type"), budget);
        }
    }

    private static void addValues(Map<String, Object> holder, @Nullable Object datatype, DecodeBudget budget) {
        budget.charge(DecodeBudget.STEPS_PER_VALUE);
        for (String field : VALUES) {
            Object raw = holder.get(field);
            if (raw != null && !Objects.equals(holder.get("is_null"), true)) {
                holder.put("value", typed(raw, typeName(datatype), budget));
            }
        }
        if (holder.get("dataset_value") instanceof Map<?, ?> table) {
            List<Object> types = repeated(table, "types");
            for (Map<String, Object> row : children(table, "rows")) {
                Iterator<Object> column = types.iterator();
                children(row, "elements")
                        .forEach(cell -> addValues(cell, column.hasNext() ? column.next() : null, budget));
            }
        }
    }

    /** Signed values are sent as their two's complement in an unsigned field. */
    private static Object typed(Object raw, String type, DecodeBudget budget) {
        if (raw instanceof byte[] bytes && type.endsWith("Array")) {
            return array(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN), type, budget);
        }
        if (!(raw instanceof Number bits) || raw instanceof Double) {
            return raw;
        }
        return switch (type) {
            case "Int8" -> (long) bits.byteValue();
            case "Int16" -> (long) bits.shortValue();
            case "Int32" -> (long) bits.intValue();
            case "Int64", "DateTime" -> bits.longValue();
            default -> raw;
        };
    }

    private static List<Object> array(ByteBuffer in, String type, DecodeBudget budget) {
        List<Object> items = new ArrayList<>();
        try {
            boolean packed = type.equals("BooleanArray");
            long count = packed ? Integer.toUnsignedLong(in.getInt()) : 0;
            for (int i = 0; packed ? i < count : in.hasRemaining(); i++) {
                budget.charge(DecodeBudget.STEPS_PER_VALUE);
                items.add(
                        packed
                                ? (Object) ((in.get(Integer.BYTES + i / 8) & (0x80 >> (i % 8))) != 0)
                                : element(in, type));
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException truncated) {
            throw new PayloadException("invalid Sparkplug: a value of the type " + type + " is truncated");
        }
        return items;
    }

    private static Object element(ByteBuffer in, String type) {
        return switch (type) {
            case "Int8Array" -> (long) in.get();
            case "Int16Array" -> (long) in.getShort();
            case "Int32Array" -> (long) in.getInt();
            case "UInt8Array" -> Byte.toUnsignedLong(in.get());
            case "UInt16Array" -> Short.toUnsignedLong(in.getShort());
            case "UInt32Array" -> Integer.toUnsignedLong(in.getInt());
            case "UInt64Array" -> Scalars.unsigned(in.getLong());
            case "FloatArray" -> Scalars.ofFloat(in.getFloat());
            case "DoubleArray" -> Scalars.ofDouble(in.getDouble());
            case "StringArray" -> {
                ByteArrayOutputStream text = new ByteArrayOutputStream();
                for (byte next = in.get(); next != 0; next = in.get()) {
                    text.write(next);
                }
                yield text.toString(StandardCharsets.UTF_8);
            }
            default -> in.getLong();
        };
    }
}
