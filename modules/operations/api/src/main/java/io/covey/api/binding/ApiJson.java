package io.covey.api.binding;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.VertxModule;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts between records and JSON. Thread-safe. */
public final class ApiJson {
    private static final ObjectMapper MAPPER = new ObjectMapper()
            .registerModule(new VertxModule())
            .setVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE) // a method such as isEmpty() is not a field
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private static final ObjectMapper WITHOUT_PAYLOADS =
            MAPPER.copy().registerModule(new SimpleModule().setSerializerModifier(new PayloadFilter()));

    private ApiJson() {}

    /** Converts a record to a JSON object. */
    public static JsonObject toJson(Object record) {
        return new JsonObject(MAPPER.<Map<String, Object>>convertValue(record, MAPPER.constructType(Map.class)));
    }

    /** Returns the indented JSON text of a record or a JSON object. */
    public static String format(Object value) {
        try {
            return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(value);
        } catch (JsonProcessingException unsupportedType) {
            throw new IllegalArgumentException(unsupportedType);
        }
    }

    /**
     * Returns the indented JSON and a line end in UTF-8, without building the text first.
     *
     * @param hidesPayloads whether to omit the content of the fields that have {@link PayloadData}
     */
    public static byte[] encode(Object value, boolean hidesPayloads) {
        ByteArrayBuilder bytes = new ByteArrayBuilder();
        try {
            (hidesPayloads ? WITHOUT_PAYLOADS : MAPPER)
                    .writerWithDefaultPrettyPrinter()
                    .with(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                    .writeValue(bytes, value);
        } catch (IOException unsupportedType) {
            throw new IllegalArgumentException(unsupportedType);
        }
        bytes.append('\n');
        return bytes.toByteArray();
    }

    /**
     * Reads a response, which may come from another release. Unknown fields are ignored. A missing field is null if it
     * is nullable, and otherwise empty, zero or false.
     *
     * @throws IllegalArgumentException if a field has the wrong type
     */
    public static <T> T read(JsonObject json, Class<T> type) {
        try {
            return bind(complete(json, type), type);
        } catch (IllegalArgumentException mismatch) {
            if (mismatch.getCause() instanceof JsonMappingException cause) { // its message has Java's type names
                String field = cause.getPath().stream()
                        .map(JsonMappingException.Reference::getFieldName)
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining("."));
                throw new IllegalArgumentException("the field " + field + " has an unexpected type", mismatch);
            }
            throw mismatch;
        }
    }

    static <T> T bind(@Nullable Object json, Class<T> type) {
        return MAPPER.convertValue(json, type);
    }

    private static @Nullable Object complete(@Nullable Object value, Type type) {
        Class<?> raw = ApiField.rawType(type);
        if (value instanceof JsonArray list && raw == List.class) {
            JsonArray completed = new JsonArray();
            list.forEach(element -> completed.add(complete(element, ApiField.elementType(type))));
            return completed;
        }
        if (value instanceof JsonObject object && raw.isRecord()) {
            JsonObject completed = new JsonObject();
            for (ApiField field : ApiField.allOf(raw)) {
                Object given = object.getValue(field.name());
                boolean isMissing = given == null && !field.isNullable();
                completed.put(
                        field.name(),
                        complete(isMissing ? empty(field.component().getType()) : given, field.type()));
            }
            return completed;
        }
        return value;
    }

    /** Returns null for a primitive type, which Jackson reads as zero or false. */
    private static @Nullable Object empty(Class<?> type) {
        if (type.isRecord() || type == Map.class) {
            return new JsonObject();
        }
        return Map.of(String.class, "", List.class, new JsonArray(), Instant.class, Instant.EPOCH)
                .get(type);
    }
}
