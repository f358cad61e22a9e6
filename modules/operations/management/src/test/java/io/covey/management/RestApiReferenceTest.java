package io.covey.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that docs/reference/rest-api.md matches the OpenAPI document, and regenerates it on request. */
class RestApiReferenceTest {
    private static final Path FILE = Path.of("..", "..", "..", "docs/reference/rest-api.md");
    private static final String HEAD = """
            # REST API

            <!-- Generated from modules/operations/api by RestApiReferenceTest. Do not edit. -->

            Every node serves the REST API on its management port and responds for the whole cluster:

            ```
            curl 'localhost:8080/api/v1/clients?state=connected&limit=10'
            ```

            Other machines need [credentials and a role](../guides/secure/management-access.md); `operate` includes `read`.
            The OpenAPI document at `/api/v1/openapi.json` describes every parameter and response.

            ## Conventions

            - Request bodies are JSON. An unknown, repeated or invalid parameter gets status 400 and changes nothing.
            - A value of the wrong type gets status 400 with the name of the field, unless its meaning is unambiguous:
              `"true"` is read as a boolean, and `"1"` or `1.0` in a body as a whole number. A field that is `null` counts as
              absent, but `null` as the value of a configuration key is rejected.
            - Percent-encode a name in a path. Most HTTP clients remove the names `.` and `..`, so write `-` instead, and put
              the name into the query: `/api/v1/clients/-/queue?pathParameter=..`.
            - If nodes or partitions do not respond, a query returns a partial result, and `missing` names them.
            - A change has status 200 if at least one node applied it, so check `failed` and `missing.nodes`. With
              `"stored": true`, the missing nodes apply it later; otherwise repeat it. `warnings` names its side effects.
            - To avoid overwriting a concurrent change of a user, a role or the overrides, send the `ETag` of your read as
              `If-Match`. Status 412 means that nothing was saved; read again and retry.
            - A slow action, such as moving a long queue, sends a newline every 2 s before its response, and continues if
              the caller disconnects.

            ## Routes

            Required parameters are in bold.

            | Route | Role | Description | Query parameters | Body fields |
            |---|---|---|---|---|
            """;

    private final JsonObject document = OpenApiRoutes.document().toJsonObject();

    @Test
    void theReferenceMatchesTheOpenApiDocument() throws IOException {
        if (Boolean.getBoolean("covey.write.reference")) {
            Files.writeString(FILE, reference());
        }
        assertThat(Files.readString(FILE))
                .as("docs/reference/rest-api.md is stale; regenerate it with: mvn -pl modules/operations/management -am"
                        + " -Dtest=RestApiReferenceTest -Dsurefire.failIfNoSpecifiedTests=false"
                        + " -Dcovey.write.reference=true verify")
                .isEqualTo(reference());
    }

    private String reference() {
        StringBuilder text = new StringBuilder(HEAD);
        JsonObject paths = document.getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            JsonObject operations = paths.getJsonObject(path);
            for (String method : operations.fieldNames()) {
                text.append(row(method.toUpperCase(Locale.ROOT), path, operations.getJsonObject(method)));
            }
        }
        return text.toString();
    }

    private String row(String method, String path, JsonObject operation) {
        String role = operation.getString("x-role", method.equals("GET") ? "read" : "operate");
        return "| `%s %s` | %s | %s | %s | %s |\n"
                .formatted(method, path, role, operation.getString("summary"), query(operation), body(operation));
    }

    private static String query(JsonObject operation) {
        return operation.getJsonArray("parameters", new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .filter(each -> each.getString("in").equals("query"))
                .map(each -> name(each.getString("name"), each.getBoolean("required", false)))
                .collect(Collectors.joining(", "));
    }

    private String body(JsonObject operation) {
        if (!operation.containsKey("requestBody")) {
            return "";
        }
        JsonObject schema = at(operation, "/requestBody/content/application~1json/schema");
        if (schema.containsKey("$ref")) {
            schema = at(document, schema.getString("$ref").substring(1));
        }
        if (!schema.containsKey("properties")) {
            return schema.getString("description");
        }
        JsonArray required = schema.getJsonArray("required", new JsonArray());
        return schema.getJsonObject("properties").fieldNames().stream()
                .map(field -> name(field, required.contains(field)))
                .collect(Collectors.joining(", "));
    }

    private static JsonObject at(JsonObject json, String pointer) {
        return (JsonObject) JsonPointer.from(pointer).queryJson(json);
    }

    private static String name(String name, boolean required) {
        return required ? "**`" + name + "`**" : "`" + name + "`";
    }
}
