package io.covey.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the document describes every operation completely. ManagementApiTest compares it with responses. */
class OpenApiDocumentTest {
    private static final JsonObject document = OpenApiRoutes.document().toJsonObject();

    private Map<String, JsonObject> operations() {
        Map<String, JsonObject> operations = new TreeMap<>();
        document.getJsonObject("paths")
                .forEach(path -> ((JsonObject) path.getValue())
                        .forEach(method ->
                                operations.put(method.getKey() + " " + path.getKey(), (JsonObject) method.getValue())));
        assertThat(operations).hasSizeGreaterThan(50);
        return operations;
    }

    private JsonObject resolved(JsonObject json) {
        String reference = json.getString("$ref");
        if (reference == null) {
            return json;
        }
        Object target = JsonPointer.from(reference.substring(1)).queryJson(document);
        assertThat(target).as(reference).isNotNull();
        return (JsonObject) target;
    }

    @Test
    void everyOperationHasADeclaredTagAndAUniqueId() {
        List<Object> tags = document.getJsonArray("tags").stream()
                .map(tag -> ((JsonObject) tag).getValue("name"))
                .toList();

        operations()
                .forEach((name, operation) -> assertThat(operation.getJsonArray("tags"))
                        .as(name)
                        .hasSize(1)
                        .isSubsetOf(tags));
        assertThat(operations().values())
                .extracting(operation -> operation.getString("operationId"))
                .doesNotContainNull()
                .doesNotHaveDuplicates();
    }

    @Test
    void everyOperationHasASuccessAndErrorResponses() {
        operations().forEach((name, operation) -> {
            assertThat(operation.getJsonObject("responses").fieldNames())
                    .as(name)
                    .contains("400", "401", "403", "503")
                    .containsAnyOf("200", "202");
        });
    }

    @Test
    void everyBodyHasAFullSchema() {
        List<String> incomplete = new ArrayList<>();
        operations().forEach((name, operation) -> {
            JsonObject bodies = operation.getJsonObject("responses").copy();
            if (operation.containsKey("requestBody")) {
                bodies.put("request", operation.getJsonObject("requestBody"));
            }
            for (String status : bodies.fieldNames()) {
                JsonObject content = resolved(bodies.getJsonObject(status)).getJsonObject("content");
                assertThat(content).as(name + " " + status).isNotEmpty();
                for (String type : content.fieldNames()) {
                    check(
                            resolved(content.getJsonObject(type).getJsonObject("schema")),
                            name + " " + status,
                            incomplete);
                }
            }
        });
        document.getJsonObject("components")
                .getJsonObject("schemas")
                .forEach(schema -> check((JsonObject) schema.getValue(), schema.getKey(), incomplete));

        assertThat(incomplete).isEmpty();
    }

    private void check(JsonObject schema, String place, List<String> incomplete) {
        if (schema.containsKey("$ref")) {
            resolved(schema);
            return; // the component exists, and is checked on its own
        }
        if (schema.containsKey("anyOf")) {
            schema.getJsonArray("anyOf").forEach(option -> check((JsonObject) option, place, incomplete));
            return;
        }
        String type = String.valueOf(schema.getValue("type"));
        JsonObject properties = schema.getJsonObject("properties", new JsonObject());
        if (Stream.of("string", "number", "boolean", "object", "array").allMatch(type::contains)
                && schema.containsKey("items")
                && schema.containsKey("additionalProperties")) {
            return; // a payload, whose elements have no particular type
        }
        if (!schema.containsKey("type")) {
            incomplete.add(place + " has no type");
        } else if (type.contains("object") && properties.isEmpty() && !schema.containsKey("additionalProperties")) {
            incomplete.add(place + " has no properties");
        } else if (type.contains("array") && !schema.containsKey("items")) {
            incomplete.add(place + " has no items");
        } else if (!schema.getJsonArray("required", new JsonArray()).stream()
                .allMatch(properties.fieldNames()::contains)) {
            incomplete.add(place + " requires a property that it does not describe");
        }
        properties.forEach(
                property -> check((JsonObject) property.getValue(), place + "." + property.getKey(), incomplete));
        Stream.of("items", "additionalProperties")
                .filter(keyword -> schema.getValue(keyword) instanceof JsonObject)
                .forEach(keyword -> check(schema.getJsonObject(keyword), place + "[]", incomplete));
    }
}
