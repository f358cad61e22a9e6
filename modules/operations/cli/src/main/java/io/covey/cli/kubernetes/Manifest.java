package io.covey.cli.kubernetes;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A Kubernetes object or a part of one. A missing field reads as empty, 0 or false, as in the API. */
record Manifest(@Nullable Object value) {
    Manifest at(String... path) {
        Object current = value;
        for (String key : path) {
            current = current instanceof JsonObject object ? object.getValue(key) : null;
        }
        return new Manifest(current);
    }

    boolean exists() {
        return value instanceof JsonObject object ? !object.isEmpty() : value != null;
    }

    String text(String... path) {
        Manifest field = at(path);
        return field.exists() ? String.valueOf(field.value) : "";
    }

    int number(String... path) {
        return at(path).value instanceof Number number ? number.intValue() : 0;
    }

    boolean isTrue(String... path) {
        return text(path).equalsIgnoreCase("true");
    }

    List<Manifest> list(String... path) {
        return at(path).value instanceof JsonArray array
                ? array.stream().map(Manifest::new).toList()
                : List.of();
    }

    /** Returns the fields of this object, sorted by name. */
    Map<String, Object> fields() {
        return value instanceof JsonObject object ? new TreeMap<>(object.getMap()) : Map.of();
    }

    /** Returns the last item of this list in which a field has this value. */
    Manifest item(String field, String wanted) {
        return list().stream()
                .filter(item -> item.text(field).equals(wanted))
                .reduce(new Manifest(null), (first, later) -> later);
    }

    String name() {
        return text("metadata", "name");
    }
}
