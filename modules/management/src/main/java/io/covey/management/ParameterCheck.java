package io.covey.management;

import io.covey.config.Spelling;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates the query parameters and body fields of every API request against the OpenAPI document, before its handler runs. A parameter
 * that was ignored could make a change match more than was meant, or turn a dry run into a real one.
 */
final class ParameterCheck {
    static final String DRY_RUN = "dryRun";

    private static final String IS_DRY_RUN = "covey.dryRun";
    private static final int NOT_FOUND = 404;
    private static final int CHANGED_LETTERS_MAX = 3;
    private static final String PATH_PARAMETER = "\\{[^}]+}";

    private final List<Operation> operations = new ArrayList<>();

    /**
     * One operation of the OpenAPI document.
     *
     * @param schemas the schemas of the query parameters, by name
     * @param fields the names of the body's fields, or null if the handler validates them
     */
    private record Operation(
            String method,
            Pattern path,
            int literalLength,
            Map<String, JsonObject> schemas,
            @Nullable Set<String> fields) {}

    ParameterCheck(JsonObject document) {
        JsonObject paths = document.getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            for (String method : paths.getJsonObject(path).fieldNames()) {
                operations.add(operation(document, path, method));
            }
        }
        // A path parameter may contain slashes, so /clients/{id}/queue has to be tried before /clients/{id}.
        operations.sort(Comparator.comparingInt(Operation::literalLength).reversed());
    }

    private static Operation operation(JsonObject document, String path, String method) {
        JsonObject described =
                document.getJsonObject("paths").getJsonObject(path).getJsonObject(method);
        Map<String, JsonObject> schemas = new LinkedHashMap<>();
        for (Object each : described.getJsonArray("parameters", new JsonArray())) {
            JsonObject parameter = (JsonObject) each;
            if (parameter.getString("in").equals("query")) {
                schemas.put(parameter.getString("name"), parameter.getJsonObject("schema"));
            }
        }
        // The router accepts a trailing slash.
        Pattern pattern = Pattern.compile("\\Q" + path.replaceAll(PATH_PARAMETER, "\\\\E.+\\\\Q") + "\\E/?");
        return new Operation(
                method, pattern, path.replaceAll(PATH_PARAMETER, "").length(), schemas, fields(document, described));
    }

    private static @Nullable Set<String> fields(JsonObject document, JsonObject described) {
        if (!described.containsKey("requestBody")) {
            return Set.of();
        }
        JsonObject schema = at(described, "/requestBody/content/application~1json/schema");
        if (schema.containsKey("$ref")) {
            schema = at(document, schema.getString("$ref").substring(1));
        }
        return schema.containsKey("properties")
                ? schema.getJsonObject("properties").fieldNames()
                : null;
    }

    private static JsonObject at(JsonObject json, String pointer) {
        return (JsonObject) Objects.requireNonNull(JsonPointer.from(pointer).queryJson(json), pointer);
    }

    /** Returns whether the request was accepted as a dry run, so that it has changed nothing. */
    static boolean isDryRun(RoutingContext context) {
        return context.get(IS_DRY_RUN, false);
    }

    /** Marks a request that never changes anything, although its method is not GET. */
    static void markDryRun(RoutingContext context) {
        context.put(IS_DRY_RUN, true);
    }

    void check(RoutingContext context) {
        String method = context.request().method().name();
        String path = context.normalizedPath();
        boolean changes = !CsrfCheck.isRead(context.request());
        Operation operation = operations.stream()
                .filter(each -> each.method.equalsIgnoreCase(method)
                        && each.path.matcher(path).matches())
                .findFirst()
                .orElse(null);
        if (operation != null) {
            if (changes && operation.fields != null) {
                checkBody(context.body().buffer(), operation.fields);
            }
            check(context, operation.schemas, changes);
        } else if (path.startsWith("/api/")) { // a route that the document lacks must not run unchecked
            throw new ApiException(NOT_FOUND, "no such path");
        }
        context.next();
    }

    /** Rejects what the handler would ignore, such as dryRun or a condition that belongs in the query. */
    private static void checkBody(@Nullable Buffer body, Set<String> fields) {
        String text = body == null ? "" : body.toString().strip();
        if (text.isEmpty() || text.equals("{}")) {
            return;
        }
        if (fields.isEmpty()) {
            throw new ApiException("this request takes no body; put its parameters into the URL");
        }
        for (String name : new JsonObject(text).fieldNames()) {
            if (!fields.contains(name)) {
                throw new ApiException("unknown field '" + name + "' in the body; valid fields: "
                        + String.join(", ", fields) + "; parameters go into the URL");
            }
        }
    }

    private static void check(RoutingContext context, Map<String, JsonObject> schemas, boolean changes) {
        MultiMap given = context.queryParams();
        Parameters parameters = Parameters.of(context);
        for (Map.Entry<String, String> each : given) {
            String name = each.getKey();
            JsonObject schema = schemas.get(name);
            if (schema == null) {
                throw unknown(name, schemas.keySet(), changes);
            }
            if (given.getAll(name).size() > 1) {
                throw new ApiException("the parameter " + name + " is given more than once");
            }
            // Usually an unset shell variable. An empty cursor asks for the first page.
            if (changes && each.getValue().isEmpty() && !name.equals("after")) {
                throw new ApiException("the parameter " + name + " is empty; give a value or omit it");
            }
            checkValue(parameters, name, schema);
        }
        context.put(IS_DRY_RUN, parameters.flag(DRY_RUN));
    }

    private static void checkValue(Parameters parameters, String name, JsonObject schema) {
        JsonArray words = schema.getJsonArray("enum");
        String type = schema.getString("type");
        if (words != null) {
            parameters.oneOf(name, "", words.stream().map(String::valueOf).toList());
        } else if (type.equals("boolean")) {
            parameters.flag(name);
        } else if (type.equals("integer")) {
            parameters.number(name, 0, schema.getLong("minimum", 0L), schema.getLong("maximum", Long.MAX_VALUE));
        }
    }

    private static ApiException unknown(String name, Set<String> known, boolean changes) {
        if (changes && name.equals(DRY_RUN)) {
            return new ApiException("this request has no dry run; nothing was changed");
        }
        String near = Spelling.nearest(name, known, CHANGED_LETTERS_MAX);
        String choices = known.isEmpty() ? "this request takes none" : "valid parameters: " + String.join(", ", known);
        return new ApiException(
                "unknown parameter '" + name + "'; " + (near.isEmpty() ? choices : "did you mean " + near + "?"));
    }
}
