package io.covey.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.ConfigurationApi;
import io.covey.api.MessagesApi;
import io.covey.api.RestApi;
import io.covey.api.binding.ApiField;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.OnlyWith;
import io.covey.broker.memory.NodeAccount;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.BodyCost;
import io.covey.management.http.RequestBodies;
import io.covey.management.http.Responses;
import io.covey.observability.Meters;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import io.vertx.ext.web.Router;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends values of every JSON type to every parameter and body field that the OpenAPI document describes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestTypesTest {
    private final JsonObject document = OpenApiRoutes.document().toJsonObject();
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private int port;

    /** A valid request with all its fields. */
    private record Sample(Endpoint<?, ?> endpoint, JsonObject query, JsonObject body) {}

    /** One value in a sample, which {@code set} replaces. */
    private record Slot(String name, JsonObject schema, Object valid, Consumer<Object> set) {}

    @BeforeAll
    void open() {
        Router router = Router.router(vertx);
        router.route()
                .handler(new RequestBodies(
                        path -> new BodyCost(ManagementServer.BODY_BYTES_MAX, 0, 0),
                        NodeAccount::unlimited,
                        new Meters()))
                .failureHandler(ManagementServer::failed);
        endpoints().forEach(endpoint -> echo(new ApiRouter(router), endpoint));
        port = vertx.createHttpServer()
                .requestHandler(router)
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
    }

    /** Responds with the request as the command line would send its record. */
    private static <Q, R> void echo(ApiRouter router, Endpoint<Q, R> endpoint) {
        router.on(
                endpoint,
                (request, reply) -> Responses.json(
                        reply.context(), JsonObject.of("uri", endpoint.uri(request), "body", endpoint.body(request))));
    }

    @AfterAll
    void close() {
        vertx.close().await();
    }

    static Stream<Endpoint<?, ?>> endpoints() {
        return RestApi.endpoints().stream().filter(endpoint -> endpoint.requestType() != Void.class);
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    @Tag("slow")
    void aValueOfTheWrongTypeIsConvertedOrRejected(Endpoint<?, ?> endpoint) throws Exception {
        JsonObject operation = document.getJsonObject("paths")
                .getJsonObject(endpoint.path())
                .getJsonObject(endpoint.method().toLowerCase(Locale.ROOT));
        List<Slot> parameters = new ArrayList<>();
        JsonObject query = new JsonObject();
        for (Object each : operation.getJsonArray("parameters", new JsonArray())) {
            JsonObject parameter = (JsonObject) each;
            String name = parameter.getString("name");
            if (parameter.getString("in").equals("query")) {
                fill(name, parameter.getJsonObject("schema"), value -> query.put(name, value), parameters);
            }
        }
        List<Slot> fields = new ArrayList<>();
        JsonObject schema = at(operation, "/requestBody/content/application~1json/schema");
        Sample sample =
                new Sample(endpoint, query, schema == null ? new JsonObject() : object("", resolved(schema), fields));

        dropInapplicable(
                ApiField.allOf(endpoint.bodyType() == null ? Void.class : endpoint.bodyType()), sample.body(), fields);
        JsonObject received = send(sample, 200);
        assertThat(received.getJsonObject("body")).isEqualTo(schema == null ? null : sample.body());
        query.forEach(each -> assertThat(received.getString("uri").replace("%3A", ":"))
                .contains(each.getKey() + "=" + each.getValue()));
        for (Slot slot : parameters) {
            check(sample, slot, false, received);
        }
        for (Slot slot : fields) {
            check(sample, slot, true, received);
        }
    }

    private static void dropInapplicable(List<ApiField> declared, JsonObject values, List<Slot> slots) {
        for (ApiField field : declared) {
            if (!field.appliesIn(values)) {
                values.remove(field.name());
                slots.removeIf(slot -> slot.name().equals(field.name()));
            }
        }
    }

    /** Crosses every field of every route with every value of the field on which it depends, and with its absence. */
    @ParameterizedTest
    @MethodSource("endpoints")
    void aFieldThatDoesNotApplyIsRejected(Endpoint<?, ?> endpoint) throws Exception {
        JsonObject operation = document.getJsonObject("paths")
                .getJsonObject(endpoint.path())
                .getJsonObject(endpoint.method().toLowerCase(Locale.ROOT));
        JsonObject query = new JsonObject();
        for (Object each : operation.getJsonArray("parameters", new JsonArray())) {
            JsonObject parameter = (JsonObject) each;
            if (parameter.getString("in").equals("query")) {
                fill(
                        "",
                        parameter.getJsonObject("schema"),
                        value -> query.put(parameter.getString("name"), value),
                        new ArrayList<>());
            }
        }
        JsonObject schema = at(operation, "/requestBody/content/application~1json/schema");
        JsonObject body = schema == null ? new JsonObject() : object("", resolved(schema), new ArrayList<>());
        List<ApiField> fields = ApiField.allOf(endpoint.bodyType() == null ? Void.class : endpoint.bodyType());
        JsonObject validBody = body.copy();
        dropInapplicable(fields, validBody, new ArrayList<>());

        cross(endpoint.parameters(), query, values -> new Sample(endpoint, values, validBody));
        cross(fields, body, values -> new Sample(endpoint, query, values));
        assertThat(send(new Sample(endpoint, query.copy().put("other", 1), validBody), 400)
                        .getString("error"))
                .contains("'other'");
    }

    private void cross(List<ApiField> fields, JsonObject all, Function<JsonObject, Sample> sample) throws Exception {
        for (ApiField field : fields) {
            OnlyWith condition = field.annotation(OnlyWith.class).orElse(null);
            if (condition == null) {
                continue;
            }
            ApiField other = fields.stream()
                    .filter(each -> each.name().equals(condition.field()))
                    .findFirst()
                    .orElseThrow();
            List<String> values = new ArrayList<>(
                    List.of(other.annotation(OneOf.class).map(OneOf::value).orElse(new String[] {"text"})));
            if (!other.isRequired()) {
                values.add(null);
            }
            for (String value : values) {
                JsonObject given = all.copy().put(other.name(), value);
                if (value == null) {
                    given.remove(other.name());
                }
                dropInapplicable(fields, given, new ArrayList<>());
                boolean applies = value != null
                        && (condition.values().length == 0
                                || List.of(condition.values()).contains(value));
                JsonObject response =
                        send(sample.apply(given.put(field.name(), all.getValue(field.name()))), applies ? 200 : 400);
                assertThat(response.getString("error", ""))
                        .startsWith(applies ? "" : field.name() + " applies only with");
            }
        }
    }

    /** A new argument of an action must declare its actions, or the other actions would ignore it. */
    @Test
    void everyArgumentOfAnActionNamesItsActions() {
        List<ApiField> arguments = endpoints()
                .flatMap(endpoint -> Stream.ofNullable(endpoint.bodyType()))
                .map(ApiField::allOf)
                .filter(fields -> fields.stream().anyMatch(field -> field.name().equals("action")))
                .flatMap(List::stream)
                .filter(field -> !field.name().equals("action"))
                .toList();

        assertThat(arguments).isNotEmpty().allMatch(field -> field.has(OnlyWith.class));
    }

    private void check(Sample sample, Slot slot, boolean isInBody, JsonObject expected) throws Exception {
        for (Object value : invalidValues(slot, isInBody)) {
            slot.set().accept(value);
            assertThat(send(sample, 400).getString("error"))
                    .startsWith(slot.name() + " must be ")
                    .contains(", not ");
        }
        for (Object value : equivalentValues(slot, isInBody)) {
            slot.set().accept(value);
            assertThat(send(sample, 200)).as(slot.name() + "=" + value).isEqualTo(expected);
        }
        slot.set().accept(slot.valid());
    }

    private static List<Object> invalidValues(Slot slot, boolean isInBody) {
        JsonObject schema = slot.schema();
        if (new JsonObject().equals(schema.getValue("items"))) {
            return List.of(); // a payload takes any JSON value; see JsonPayloadTest
        }
        List<Object> values = new ArrayList<>();
        if (isInBody) {
            Stream.of(JsonArray.of(1), JsonObject.of("a", 1))
                    .filter(value -> value.getClass() != slot.valid().getClass())
                    .forEach(values::add);
        }
        boolean isText = slot.valid().equals("text");
        boolean isSetting = slot.name().endsWith("key");
        if (!isText) {
            values.add("maybe");
        }
        if (!isText || (isInBody && !isSetting)) {
            values.addAll(List.of(1.5, slot.valid() instanceof Boolean ? 1 : true));
        }
        if (slot.valid() instanceof Long) {
            values.addAll(List.of(schema.getLong("minimum") - 1, 1e30));
        }
        if (schema.containsKey("maximum")) {
            values.add(schema.getLong("maximum") + 1);
        }
        if (schema.containsKey("maxLength")) {
            values.add("x".repeat(schema.getInteger("maxLength") + 1));
        }
        return values;
    }

    private static List<Object> equivalentValues(Slot slot, boolean isInBody) {
        String text = slot.valid().toString();
        if (slot.valid() instanceof Long number && isInBody) {
            return List.of(text, number.doubleValue());
        }
        return slot.valid() instanceof Boolean || slot.schema().containsKey("enum")
                ? List.of(text, text.toUpperCase(Locale.ROOT))
                : List.of();
    }

    /** Sets a valid value that differs from the default, and collects its slot and those inside it. */
    private void fill(String name, JsonObject given, Consumer<Object> set, List<Slot> slots) {
        JsonObject schema = resolved(given);
        Object valid = switch (schema.getValue("type").toString()) {
            case "object" -> object(name + ".", schema, slots);
            case "array" -> {
                JsonArray list = new JsonArray().addNull();
                fill(name + "[0]", schema.getJsonObject("items"), value -> list.set(0, value), slots);
                yield list;
            }
            case "boolean" -> true;
            case "integer" -> Math.min(schema.getLong("minimum") + 2, schema.getLong("maximum", Long.MAX_VALUE));
            default -> {
                JsonArray words = schema.getJsonArray("enum", JsonArray.of("text"));
                yield schema.containsKey("format") ? "2030-01-31T12:00:00Z" : words.getString(words.size() - 1);
            }
        };
        set.accept(valid);
        slots.add(new Slot(name, schema, valid, set));
    }

    private JsonObject object(String prefix, JsonObject schema, List<Slot> slots) {
        JsonObject object = new JsonObject();
        JsonObject properties =
                schema.getJsonObject("properties", JsonObject.of("key", schema.getValue("additionalProperties")));
        for (String name : properties.fieldNames()) {
            fill(prefix + name, properties.getJsonObject(name), value -> object.put(name, value), slots);
        }
        return object;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    {"topic": "a", "retain": "yes"}           | retain must be true or false, not 'yes'
                    {"topic": "a", "qos": 1.5}                | qos must be a number from 0 to 2, not the fraction 1.5
                    {"topic": {"on": true}}                   | topic must be a string, not an object
                    {"topic": "a", "properties": {"type": 1}} | unknown field 'properties.type' in the body; valid
                    {"topic": null}                           | the field topic is missing; expected a string
                    {"topik": "a"}                            | unknown field 'topik'
                    [1]                                       | the body is not a JSON object
                    null                                      | the body is not a JSON object
                    {                                         | the body is not a JSON object: invalid syntax at line 1, column 2
                    {"topic": "a"} {"topic": "b"}             | the body is not a JSON object
                    """)
    void anErrorSaysWhatIsAllowed(String body, String error) throws Exception {
        assertThat(send("POST", MessagesApi.PUBLISH.path(), body, 400).getString("error"))
                .startsWith(error);
    }

    @Test
    void aSettingMayBeANumberOrABoolean() throws Exception {
        assertThat(send("PATCH", ConfigurationApi.OVERRIDE.path(), "{\"a\": 5, \"b\": true}", 200)
                        .getJsonObject("body"))
                .isEqualTo(JsonObject.of("a", "5", "b", "true"));
    }

    private JsonObject resolved(JsonObject schema) {
        return schema.containsKey("$ref")
                ? at(document, schema.getString("$ref").substring(1))
                : schema;
    }

    private static JsonObject at(JsonObject json, String pointer) {
        return (JsonObject) JsonPointer.from(pointer).queryJson(json);
    }

    private JsonObject send(Sample sample, int status) throws Exception {
        String query = sample.query().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining("&", "?", ""));
        return send(
                sample.endpoint().method(),
                sample.endpoint().path().replaceAll("[{}]", "") + query,
                sample.body().encode(),
                status);
    }

    private JsonObject send(String method, String uri, String body, int status) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + uri))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s %s: %s", uri, body, response.body())
                .isEqualTo(status);
        return new JsonObject(response.body());
    }
}
