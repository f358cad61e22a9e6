package io.covey.payload;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Converts the result of {@link ProtobufReader} to Protobuf's canonical JSON mapping. The library's {@code JsonFormat}
 * needs a {@code DynamicMessage}, which no budget can bound.
 */
final class ProtobufJson {
    private static final String WELL_KNOWN = "google.protobuf.";
    private static final Set<String> WRAPPERS = Set.of(
            "DoubleValue",
            "FloatValue",
            "Int64Value",
            "UInt64Value",
            "Int32Value",
            "UInt32Value",
            "BoolValue",
            "StringValue",
            "BytesValue");

    /** The other well-known types that have a form of their own. */
    private static final Set<String> SPECIAL =
            Set.of("Any", "Timestamp", "Duration", "FieldMask", "Struct", "ListValue", "Value");

    private static final long FIRST_SECOND =
            Instant.parse("0001-01-01T00:00:00Z").getEpochSecond();
    private static final long LAST_SECOND =
            Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();
    private static final long DURATION_SECONDS_MAX = 315_576_000_000L;
    private static final long NANOS_MAX = 999_999_999;
    private static final int TIME_STEPS = 40;

    private final Map<String, Descriptor> types;
    private final DecodeBudget budget;

    /** @param types the types that an {@code Any} may have, by their full names */
    ProtobufJson(Map<String, Descriptor> types, DecodeBudget budget) {
        this.types = types;
        this.budget = budget;
    }

    @Nullable
    Object decode(Descriptor type, byte[] payload, int depth) {
        return message(type, ProtobufReader.read(type, payload, budget), depth);
    }

    private static String wellKnownName(Descriptor type) {
        return type.getFullName().startsWith(WELL_KNOWN) ? type.getFullName().substring(WELL_KNOWN.length()) : "";
    }

    private @Nullable Object message(Descriptor type, Map<String, Object> fields, int depth) {
        budget.enter(depth);
        String name = wellKnownName(type);
        if (WRAPPERS.contains(name) || name.equals("Struct") || name.equals("ListValue")) {
            FieldDescriptor only = type.getFields().get(0);
            return field(only, get(fields, only.getName()), depth);
        }
        return switch (name) {
            case "Any" -> any((String) get(fields, "type_url"), get(fields, "value"), depth);
            case "Timestamp" -> timestamp((Long) get(fields, "seconds"), (Long) get(fields, "nanos"));
            case "Duration" -> duration((Long) get(fields, "seconds"), (Long) get(fields, "nanos"));
            case "FieldMask" -> fieldMask(ProtobufReader.list(get(fields, "paths")));
            case "Value" -> dynamicValue(type, fields, depth);
            default -> object(type, fields, depth);
        };
    }

    /** Returns a field of a well-known type, to which the reader has given at least its default. */
    private static Object get(Map<String, Object> fields, String name) {
        return Objects.requireNonNull(fields.get(name), name);
    }

    private Map<String, @Nullable Object> object(Descriptor type, Map<String, Object> fields, int depth) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        for (FieldDescriptor field : type.getFields()) {
            Object value = fields.get(field.getName());
            if (value == null || isUndeclared(field, value) || (!field.hasPresence() && isDefault(field, value))) {
                continue;
            }
            Object converted = field(field, value, depth);
            if (!field.isRepeated() || !isDefault(field, converted)) {
                json.put(field.getJsonName(), converted);
            }
        }
        return json;
    }

    /** Returns whether this is a number that a proto2 enum lacks, which makes it an unknown field. */
    private static boolean isUndeclared(FieldDescriptor field, Object value) {
        return field.getType() == FieldDescriptor.Type.ENUM
                && value instanceof Long
                && field.legacyEnumFieldTreatedAsClosed();
    }

    private static boolean isDefault(FieldDescriptor field, @Nullable Object value) {
        if (field.isRepeated()) {
            return Map.of().equals(value) || List.of().equals(value);
        }
        return value instanceof byte[] bytes
                ? bytes.length == 0
                : ProtobufReader.emptyValue(field).equals(value);
    }

    private @Nullable Object field(FieldDescriptor field, Object value, int depth) {
        if (field.isMapField()) {
            FieldDescriptor ofValue = field.getMessageType().findFieldByNumber(2);
            Map<String, @Nullable Object> entries = new LinkedHashMap<>();
            ProtobufReader.map(value).forEach((key, each) -> {
                if (!isUndeclared(ofValue, each)) {
                    entries.put(key, single(ofValue, each, depth));
                }
            });
            return entries;
        }
        if (!field.isRepeated()) {
            return single(field, value, depth);
        }
        List<@Nullable Object> items = new ArrayList<>();
        for (Object each : ProtobufReader.list(value)) {
            if (!isUndeclared(field, each)) {
                items.add(single(field, each, depth));
            }
        }
        return items;
    }

    private @Nullable Object single(FieldDescriptor field, Object value, int depth) {
        budget.charge(DecodeBudget.STEPS_PER_VALUE);
        if (value instanceof byte[] bytes) {
            budget.chargeBytes(2L * bytes.length);
            return Base64.getEncoder().encodeToString(bytes);
        }
        return switch (field.getJavaType()) {
            case LONG -> value.toString();
            case ENUM -> field.getEnumType().getFullName().equals(WELL_KNOWN + "NullValue") ? null : value;
            case MESSAGE -> message(field.getMessageType(), ProtobufReader.map(value), depth + 1);
            default -> value;
        };
    }

    private @Nullable Object dynamicValue(Descriptor type, Map<String, Object> fields, int depth) {
        if (fields.get("number_value") instanceof String) {
            throw invalid("a Value is NaN or infinite");
        }
        for (FieldDescriptor kind : type.getFields()) {
            Object value = fields.get(kind.getName());
            if (value != null) {
                return single(kind, value, depth);
            }
        }
        return null;
    }

    private Map<String, @Nullable Object> any(String url, Object value, int depth) {
        byte[] content = value instanceof byte[] bytes ? bytes : new byte[0];
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        if (url.isEmpty() && content.length == 0) {
            return json;
        }
        String name = url.substring(url.lastIndexOf('/') + 1);
        Descriptor type = types.get(name);
        if (type == null || !type.getFullName().equals(name) || name.equals(url)) {
            throw invalid("the descriptor file lacks the type of an Any: " + url);
        }
        json.put("@type", url);
        Object converted = decode(type, content, depth + 1);
        if (WRAPPERS.contains(wellKnownName(type)) || SPECIAL.contains(wellKnownName(type))) {
            json.put("value", converted);
        } else {
            json.putAll(ProtobufReader.map(Objects.requireNonNull(converted)));
        }
        return json;
    }

    private String timestamp(long seconds, long nanos) {
        if (seconds < FIRST_SECOND || seconds > LAST_SECOND || nanos < 0 || nanos > NANOS_MAX) {
            throw invalid("a Timestamp is out of range");
        }
        budget.charge(TIME_STEPS);
        return Instant.ofEpochSecond(seconds, nanos).toString();
    }

    private String duration(long seconds, long nanos) {
        if (seconds < -DURATION_SECONDS_MAX
                || seconds > DURATION_SECONDS_MAX
                || Math.abs(nanos) > NANOS_MAX
                || Long.signum(seconds) * Long.signum(nanos) < 0) {
            throw invalid("a Duration is out of range");
        }
        budget.charge(TIME_STEPS);
        String fraction = Long.toString(NANOS_MAX + 1 + Math.abs(nanos)).substring(1);
        while (fraction.endsWith("000")) {
            fraction = fraction.substring(0, fraction.length() - 3);
        }
        return (seconds < 0 || nanos < 0 ? "-" : "") + Math.abs(seconds) + (nanos == 0 ? "" : "." + fraction) + "s";
    }

    private String fieldMask(List<Object> paths) {
        StringJoiner joined = new StringJoiner(",");
        for (Object each : paths) {
            String path = (String) each;
            budget.charge(path.length());
            StringBuilder camelCase = new StringBuilder();
            boolean startsWord = false;
            for (char c : path.toLowerCase(Locale.ROOT).toCharArray()) {
                if (c != '_') {
                    camelCase.append(startsWord ? Character.toUpperCase(c) : c);
                }
                startsWord = c == '_';
            }
            if (!path.isEmpty()) {
                joined.add(camelCase);
            }
        }
        return joined.toString();
    }

    private static PayloadException invalid(String problem) {
        return new PayloadException("no JSON form: " + problem);
    }
}
