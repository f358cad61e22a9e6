package io.covey.it;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Validates responses against a node's OpenAPI document. A field that the document lacks is a violation too. */
public final class OpenApiDocument {
    private static final String PATH_PARAMETER = "\\{[^}]+}";

    private final JsonObject document;

    public OpenApiDocument(String json) {
        document = new JsonObject(json);
    }

    /** Returns the path templates whose GET responds with JSON. */
    List<String> jsonQueries() {
        JsonObject paths = document.getJsonObject("paths");
        return paths.fieldNames().stream()
                .filter(path -> JsonPointer.from("/get/responses/200/content/application~1json")
                                .queryJson(paths.getJsonObject(path))
                        != null)
                .toList();
    }

    /** Returns how a JSON response to a request for this path, without its query, violates the document. */
    public List<String> violations(String method, String path, int status, String body) {
        JsonObject paths = document.getJsonObject("paths");
        String key = method.toLowerCase(Locale.ROOT);
        String template = paths.fieldNames().stream()
                .filter(each -> paths.getJsonObject(each).containsKey(key))
                .filter(each -> path.matches(each.replaceAll(PATH_PARAMETER, ".+")))
                .max(Comparator.comparingInt(
                        each -> each.replaceAll(PATH_PARAMETER, "").length()))
                .orElseThrow(() -> new AssertionError("the document lacks " + method + " " + path));
        String place = method + " " + template + " " + status;
        JsonObject response = paths.getJsonObject(template)
                .getJsonObject(key)
                .getJsonObject("responses")
                .getJsonObject("" + status);
        if (response == null) {
            return List.of(place + " is not documented");
        }
        JsonObject schema = resolved(response)
                .getJsonObject("content")
                .getJsonObject("application/json")
                .getJsonObject("schema");
        List<String> violations = new ArrayList<>();
        check(schema, new JsonObject(body), place, violations);
        return violations;
    }

    private JsonObject resolved(JsonObject json) {
        String reference = json.getString("$ref");
        return reference == null
                ? json
                : (JsonObject) JsonPointer.from(reference.substring(1)).queryJson(document);
    }

    private void check(JsonObject given, @Nullable Object value, String place, List<String> violations) {
        JsonArray nullOrObject = given.getJsonArray("anyOf");
        JsonObject schema = resolved(nullOrObject == null ? given : nullOrObject.getJsonObject(value == null ? 0 : 1));
        JsonArray types =
                schema.getValue("type") instanceof JsonArray several ? several : JsonArray.of(schema.getValue("type"));
        if (!types.contains(typeOf(value)) && !(types.contains("number") && value instanceof Number)) {
            violations.add(place + " is " + value + ", not of type " + types);
        } else if (schema.containsKey("enum") && !schema.getJsonArray("enum").contains(value)) {
            violations.add(place + " is " + value + ", not one of " + schema.getJsonArray("enum"));
        } else if (value instanceof JsonObject object) {
            checkFields(schema, object, place, violations);
        } else if (value instanceof JsonArray array) {
            array.forEach(item -> check(schema.getJsonObject("items"), item, place + "[]", violations));
        }
    }

    private void checkFields(JsonObject schema, JsonObject object, String place, List<String> violations) {
        for (Object name : schema.getJsonArray("required", new JsonArray())) {
            if (!object.containsKey((String) name)) {
                violations.add(place + " lacks " + name);
            }
        }
        for (String name : object.fieldNames()) {
            Object field = schema.getJsonObject("properties", new JsonObject())
                    .getValue(name, schema.getValue("additionalProperties"));
            if (field instanceof JsonObject described) {
                check(described, object.getValue(name), place + "." + name, violations);
            } else if (!Boolean.TRUE.equals(field)) {
                violations.add(place + "." + name + " is not documented");
            }
        }
    }

    private static String typeOf(@Nullable Object value) {
        if (value instanceof Number) {
            return value instanceof Integer || value instanceof Long ? "integer" : "number";
        }
        if (value instanceof JsonObject || value instanceof JsonArray) {
            return value instanceof JsonObject ? "object" : "array";
        }
        return value == null ? "null" : value instanceof Boolean ? "boolean" : "string";
    }
}
