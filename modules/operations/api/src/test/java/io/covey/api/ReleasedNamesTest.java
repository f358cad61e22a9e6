package io.covey.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.openapi.OpenApiGenerator;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Clients depend on the routes, parameters and fields of every release, so renaming a record component breaks
 * them.
 */
class ReleasedNamesTest {
    private final JsonObject document = new JsonObject(OpenApiGenerator.generate());
    private final Set<String> names = new HashSet<>();

    @Test
    void everyReleasedNameIsInTheOpenApiDocument() throws IOException {
        document.getJsonObject("paths").forEach(path -> ((JsonObject) path.getValue())
                .forEach(method ->
                        addOperation(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), (JsonObject)
                                method.getValue())));

        List<String> released = Files.readAllLines(Path.of("src/test/resources/names-0.1.0.txt"));
        assertThat(released)
                .hasSize(1_253)
                .filteredOn(name -> !names.contains(name))
                .isEmpty();
    }

    private void addOperation(String route, JsonObject operation) {
        names.add(route);
        operation
                .getJsonArray("parameters", new JsonArray())
                .forEach(parameter -> names.add(route + " ?" + ((JsonObject) parameter).getString("name")));
        Map.of("/requestBody", " request", "/responses/200", " response", "/responses/202", " response")
                .forEach((place, label) -> {
                    if (JsonPointer.from(place + "/content/application~1json/schema")
                                    .queryJson(operation)
                            instanceof JsonObject schema) {
                        addFields(route + label, schema);
                    }
                });
    }

    private void addFields(String prefix, JsonObject schema) {
        if (schema.containsKey("$ref")) {
            addFields(prefix, (JsonObject)
                    JsonPointer.from(schema.getString("$ref").substring(1)).queryJson(document));
        }
        schema.getJsonArray("anyOf", new JsonArray()).forEach(option -> addFields(prefix, (JsonObject) option));
        schema.getJsonArray("enum", new JsonArray()).forEach(value -> names.add(prefix + "=" + value));
        if (schema.containsKey("items")) {
            addFields(prefix + "[]", schema.getJsonObject("items"));
        }
        schema.getJsonObject("properties", new JsonObject()).forEach(field -> {
            names.add(prefix + "." + field.getKey());
            addFields(prefix + "." + field.getKey(), (JsonObject) field.getValue());
        });
    }
}
