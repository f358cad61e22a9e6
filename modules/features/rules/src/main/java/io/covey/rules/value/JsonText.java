package io.covey.rules.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An array or object of a row, as compact JSON. */
public record JsonText(String json) {
    @Override
    public String toString() {
        return json;
    }

    /** Returns the elements of an array, with the types of {@link #export}. */
    public List<@Nullable Object> elements() {
        List<@Nullable Object> elements = new ArrayList<>();
        for (Object item : Values.list(JsonReader.read(json.getBytes(StandardCharsets.UTF_8), Budget.unlimited()))) {
            elements.add(export(item));
        }
        return elements;
    }

    public boolean isArray() {
        return json.startsWith("[");
    }

    /** Converts a value of rules to the Java type that templates and plugins get. */
    public static @Nullable Object export(Object value) {
        if (value instanceof Binary binary) {
            return binary.bytes();
        }
        if (value instanceof byte[] bytes) {
            return Utf8.isWellFormed(bytes) ? new String(bytes, UTF_8) : bytes;
        }
        if (value instanceof String || value instanceof Number || value instanceof Boolean) {
            return value;
        }
        return value instanceof Nil
                ? null
                : new JsonText(new String(JsonWriter.toBytes(value, Budget.unlimited()), UTF_8));
    }
}
