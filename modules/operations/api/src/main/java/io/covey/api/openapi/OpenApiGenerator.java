package io.covey.api.openapi;

import com.github.victools.jsonschema.generator.SchemaBuilder;
import com.github.victools.jsonschema.generator.SchemaGenerator;
import io.covey.api.ErrorResponse;
import io.covey.api.RestApi;
import io.covey.api.RestApi.ApiSection;
import io.covey.api.binding.ApiField;
import io.covey.api.binding.ApiJson;
import io.covey.api.binding.Endpoint;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Generates the OpenAPI 3.1 document from the routes in {@link RestApi} and the JSON Schemas of their records. */
public final class OpenApiGenerator {
    private static final String DESCRIPTION = "The REST API of Covey. Any node responds for the whole cluster."
            + " Authenticate with a user name and password (Basic) or a token (Bearer). Requests from the node's own"
            + " host need no credentials while the node has no authentication and no ACL. The read role allows only GET"
            + " requests, which can return message payloads; a backup needs the operate role. The monitor role"
            + " gets the same responses without payloads, the support role can also disconnect and ban clients, and the publish role can only publish. The token may be one of"
            + " the OpenID Connect provider in management.oidc.issuer.";

    /** The errors that every route can return. */
    private static final List<CommonError> ERRORS = List.of(
            new CommonError("400", "BadRequest", "A parameter or the body is invalid"),
            new CommonError("401", "Unauthorized", "The credentials are missing or wrong"),
            new CommonError("403", "Forbidden", "The role or the origin of the request is not allowed"),
            new CommonError(
                    "503", "Unavailable", "The node or a partition is not available; retry, or use another node"),
            new CommonError("default", "OtherError", "Error"));

    private static final int PRECONDITION_FAILED = 412;

    private final ObjectMapper mapper = new ObjectMapper();
    private final SchemaGenerator generator = RecordSchemas.generator(mapper);
    private final SchemaBuilder schemas = generator.buildMultipleSchemaDefinitions();

    private record CommonError(String status, String name, String description) {}

    private OpenApiGenerator() {}

    /** Returns the document as JSON. This takes up to a second, so do not call it on an event loop. */
    public static String generate() {
        return ApiJson.format(new OpenApiGenerator().document()) + "\n";
    }

    private ObjectNode document() {
        ObjectNode document = mapper.createObjectNode().put("openapi", "3.1.0");
        document.putObject("info").put("title", "Covey").put("version", "1").put("description", DESCRIPTION);
        document.putArray("servers").addObject().put("url", "/");
        for (ApiSection section : RestApi.SECTIONS) {
            document.withArrayProperty("tags")
                    .addObject()
                    .put("name", section.name())
                    .put("description", section.description());
            for (Endpoint<?, ?> endpoint : section.endpoints()) {
                document.withObjectProperty("paths")
                        .withObjectProperty(endpoint.path())
                        .set(endpoint.method().toLowerCase(Locale.ROOT), operation(endpoint, section.name()));
            }
        }
        document.putArray("security").addObject(); // local requests need no credentials
        addSecurityScheme(document, "basic", "basic");
        addSecurityScheme(document, "token", "bearer");
        for (CommonError error : ERRORS) {
            document.withObject("/components/responses")
                    .set(error.name(), jsonContent(ErrorResponse.class).put("description", error.description()));
        }
        document.withObject("/components").set("schemas", schemas.collectDefinitions("components/schemas"));
        document.withObject("/components/schemas/OpenApi")
                .put("additionalProperties", true); // the record is an outline
        return document;
    }

    private static void addSecurityScheme(ObjectNode document, String name, String scheme) {
        document.withArrayProperty("security").addObject().putArray(name);
        document.withObject("/components/securitySchemes")
                .putObject(name)
                .put("type", "http")
                .put("scheme", scheme);
    }

    private ObjectNode operation(Endpoint<?, ?> endpoint, String tag) {
        Endpoint.Documentation text = endpoint.documentation();
        ObjectNode operation =
                mapper.createObjectNode().put("operationId", text.id()).put("summary", text.summary());
        if (!text.description().isEmpty()) {
            operation.put("description", text.description());
        }
        if (text.requiresOperateRole()) {
            operation.put("x-role", "operate");
        } else if (text.allowsSupportRole()) {
            operation.put("x-role", "support");
        }
        operation.putArray("tags").add(tag);
        for (ApiField field : endpoint.parameters()) {
            operation.withArrayProperty("parameters").add(parameter(field, endpoint.isInPath(field)));
        }
        Type bodyType = endpoint.bodyType();
        if (bodyType != null) {
            ObjectNode body = jsonContent(bodyType).put("required", true);
            endpoint.bodyField()
                    .ifPresent(field ->
                            RecordSchemas.constrain(body.withObject("/content/application~1json/schema"), field));
            operation.set("requestBody", body);
        }
        ObjectNode responses = operation.putObject("responses");
        new TreeMap<>(text.responses()).forEach((status, meaning) -> {
            ObjectNode response = status == endpoint.status() ? success(endpoint) : jsonContent(ErrorResponse.class);
            responses.set(status.toString(), response.put("description", meaning));
        });
        addEntityTags(operation, endpoint);
        ERRORS.forEach(
                error -> responses.putObject(error.status()).put("$ref", "#/components/responses/" + error.name()));
        return operation;
    }

    private static void addEntityTags(ObjectNode operation, Endpoint<?, ?> endpoint) {
        boolean takesConfirm =
                endpoint.parameters().stream().anyMatch(field -> field.name().equals("confirm"));
        String precondition = endpoint.documentation().responses().get(PRECONDITION_FAILED);
        if (precondition != null && (!takesConfirm || precondition.contains("If-Match"))) {
            addHeader(
                    operation,
                    "If-Match",
                    "an ETag from an earlier read; nothing is changed unless it is still current");
        }
        if (precondition != null && precondition.contains("If-None-Match")) {
            addHeader(operation, "If-None-Match", "*, to create the subject only if it does not exist");
        }
        if (endpoint.documentation().returnsEntityTag()) {
            operation
                    .withObjectProperty("responses")
                    .withObjectProperty(String.valueOf(endpoint.status()))
                    .putObject("headers")
                    .putObject("ETag")
                    .put("description", "the current version, for If-Match")
                    .putObject("schema")
                    .put("type", "string");
        }
    }

    private static void addHeader(ObjectNode operation, String name, String description) {
        operation
                .withArrayProperty("parameters")
                .addObject()
                .put("name", name)
                .put("in", "header")
                .put("required", false)
                .put("description", description)
                .putObject("schema")
                .put("type", "string");
    }

    private ObjectNode parameter(ApiField field, boolean isInPath) {
        ObjectNode schema = generator.generateSchema(field.type());
        RecordSchemas.constrain(schema, field);
        ObjectNode parameter = mapper.createObjectNode()
                .put("name", field.name())
                .put("in", isInPath ? "path" : "query")
                .put("required", field.isRequired());
        if (schema.has("description")) {
            parameter.set("description", schema.remove("description"));
        }
        return parameter.set("schema", schema);
    }

    private ObjectNode success(Endpoint<?, ?> endpoint) {
        if (endpoint.documentation().streams().isEmpty()) {
            return jsonContent(endpoint.responseType());
        }
        ObjectNode response = mapper.createObjectNode();
        new TreeMap<>(endpoint.documentation().streams()).forEach((mediaType, content) -> {
            ObjectNode schema = response.withObjectProperty("content")
                    .putObject(mediaType)
                    .putObject("schema")
                    .put("type", "string")
                    .put("description", content);
            if (endpoint.responseType() == Void.class) {
                schema.put("format", "binary");
            } else {
                schema.set("x-event", schemas.createSchemaReference(endpoint.responseType()));
            }
        });
        return response;
    }

    private ObjectNode jsonContent(Type type) {
        ObjectNode holder = mapper.createObjectNode();
        holder.putObject("content").putObject("application/json").set("schema", schemas.createSchemaReference(type));
        return holder;
    }
}
