package io.covey.api.binding;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.v3.VertxModule;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.util.ByteArrayBuilder;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** Converts between records and JSON. Thread-safe. */
public final class ApiJson {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .addModule(new VertxModule())
            // A method such as isEmpty() is not a field.
            .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
            .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    private static final JsonMapper WITHOUT_PAYLOADS = MAPPER.rebuild()
            .addModule(new SimpleModule().setSerializerModifier(new PayloadFilter()))
            .build();

    private ApiJson() {}

    /** Converts a record to a JSON object. */
    public static JsonObject toJson(Object record) {
        return new JsonObject(MAPPER.<Map<String, Object>>convertValue(record, MAPPER.constructType(Map.class)));
    }

    /** Returns the indented JSON text of a record or a JSON object. */
    public static String format(Object value) {
        return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(value);
    }

    /**
     * Returns the indented JSON and a line end in UTF-8, without building the text first.
     *
     * @param hidesPayloads whether to omit the content of the fields that have {@link PayloadData}
     */
    public static byte[] encode(Object value, boolean hidesPayloads) {
        ByteArrayBuilder bytes = new ByteArrayBuilder();
        (hidesPayloads ? WITHOUT_PAYLOADS : MAPPER)
                .writerWithDefaultPrettyPrinter()
                .writeValue(bytes, value);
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
        return bind(complete(json, type), type);
    }

    static <T> T bind(@Nullable Object json, Class<T> type) {
        try {
            return MAPPER.convertValue(json, type);
        } catch (JacksonException mismatch) { // its message has Java's type names
            String field = mismatch.getPath().stream()
                    .map(JacksonException.Reference::getPropertyName)
                    .filter(Objects::nonNull)
                    .collect(Collectors.joining("."));
            throw new IllegalArgumentException("the field " + field + " has an unexpected type", mismatch);
        }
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
