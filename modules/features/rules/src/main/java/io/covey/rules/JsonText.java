package io.covey.rules;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An array or object of a {@link Row}, as compact JSON. */
public record JsonText(String json) {
    @Override
    public String toString() {
        return json;
    }

    /** Returns the elements of an array, with the types of {@link Template.Placeholder#value}. */
    public List<@Nullable Object> elements() {
        List<@Nullable Object> elements = new ArrayList<>();
        for (Object item : Values.list(JsonReader.read(json.getBytes(StandardCharsets.UTF_8), Budget.unlimited()))) {
            elements.add(Row.export(item));
        }
        return elements;
    }

    public boolean isArray() {
        return json.startsWith("[");
    }
}
