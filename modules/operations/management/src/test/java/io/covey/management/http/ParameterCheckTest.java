package io.covey.management.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.RestApi;
import io.covey.management.NamedOperators;
import io.covey.management.OpenApiRoutes;
import io.covey.management.TestPort;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Walks all operations of the OpenAPI document. */
class ParameterCheckTest {
    private final TestPort port = new TestPort();

    /** The requests that have reached a handler, except those of sessions and drain, which every port has. */
    private final List<String> handled = new CopyOnWriteArrayList<>();

    record Operation(String method, String path, boolean hasDryRun) {}

    private static final JsonObject DOCUMENT = OpenApiRoutes.document().toJsonObject();

    static List<Operation> all() {
        List<Operation> all = new ArrayList<>();
        JsonObject paths = DOCUMENT.getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            paths.getJsonObject(path)
                    .forEach(method -> all.add(new Operation(
                            method.getKey().toUpperCase(Locale.ROOT),
                            path.replaceAll("\\{[^}]+}", "a%2Fb"),
                            ((JsonObject) method.getValue())
                                    .getJsonArray("parameters", new JsonArray())
                                    .encode()
                                    .contains("\"dryRun\""))));
        }
        return all;
    }

    static List<Operation> changes() {
        return all().stream().filter(each -> !each.method.equals("GET")).toList();
    }

    @BeforeEach
    void open() throws Exception {
        port.open(
                new NamedOperators(),
                router -> RestApi.endpoints()
                        .forEach(endpoint -> new ApiRouter(router)
                                .route(endpoint)
                                .handler(context -> {
                                    ParameterCheck.check(context, endpoint);
                                    handled.add(
                                            context.request().uri() + (ParameterCheck.isDryRun(context) ? " dry" : ""));
                                    context.end();
                                })));
    }

    @AfterEach
    void close() throws Exception {
        port.close();
    }

    private List<String> audited() throws Exception {
        return port.get("/api/v1/audit?limit=1000").getJsonArray("changes").stream()
                .map(change -> ((JsonObject) change).getString("request"))
                .toList();
    }

    @Test
    void everyOperationRejectsAnUnknownParameter() throws Exception {
        for (Operation operation : all()) {
            for (String query : List.of("?absentSecond=1", "/?absentSecond=1", "?dryrun=true")) {
                HttpResponse<String> response = port.send(operation.method, operation.path + query, "");
                assertThat(response.statusCode()).as(operation + query).isEqualTo(400);
                assertThat(response.body()).contains("unknown parameter '");
            }
        }
        assertThat(handled).isEmpty();
        assertThat(port.changes).isEmpty();
        assertThat(audited()).hasSize(3 * changes().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"dryRun=true", "dryRun=TRUE", "dryRun", "dryRun=", "dryRun=1", "dryRun=false&dryRun=true"})
    @Tag("slow")
    void noSpellingOfADryRunChangesAnything(String query) throws Exception {
        for (Operation operation : changes()) {
            String uri = operation.path + "?" + query + (operation.path.endsWith("/sessions") ? "&match=*" : "");
            boolean accepted = operation.hasDryRun && query.equalsIgnoreCase("dryRun=true");

            assertThat(port.send(operation.method, uri, "").statusCode() != 400)
                    .as(uri)
                    .isEqualTo(accepted);
            assertThat(audited().contains(operation.method + " " + uri)).as(uri).isEqualTo(!accepted);
        }
        assertThat(handled).allMatch(request -> request.endsWith(" dry"));
        assertThat(port.changes).isEmpty();
    }

    @Test
    void everyChangeIsAudited() throws Exception {
        for (Operation operation : changes()) {
            String uri = operation.path + (operation.path.endsWith("/sessions") ? "?match=*" : "");

            assertThat(port.send(operation.method, uri, "").statusCode())
                    .as(uri)
                    .isNotEqualTo(400);
            assertThat(audited()).first().isEqualTo(operation.method + " " + uri);
        }
        assertThat(port.changes).containsExactly("drain");
    }

    @Test
    void anEmptyConditionOfAChangeDoesNotMatchEverything() throws Exception {
        assertThat(port.send("DELETE", "/api/v1/retained?filter=%23&contains=", "")
                        .body())
                .contains("contains is empty");
        assertThat(port.send("GET", "/api/v1/retained?contains=", "").statusCode())
                .isEqualTo(200);
        assertThat(handled).containsExactly("/api/v1/retained?contains=");
    }

    @Test
    void aDryRunOrAConditionInTheBodyIsRejected() throws Exception {
        for (Operation operation : changes()) {
            // These bodies hold configuration keys, and their handlers reject unknown ones.
            if (!operation.path.matches(".*/(configuration|groups/[^/]+|(bridges|sinks|sources)/[^/]+/test)")) {
                String uri = operation.path + (operation.path.endsWith("/sessions") ? "?match=*" : "");
                assertThat(port.send(operation.method, uri, "{\"dryRun\": true}")
                                .statusCode())
                        .as(uri)
                        .isEqualTo(400);
                assertThat(port.send(
                                        operation.method,
                                        uri,
                                        "match=*&dryRun=true",
                                        "Content-Type",
                                        "application/x-www-form-urlencoded")
                                .statusCode())
                        .as(uri)
                        .isEqualTo(400);
            }
        }
        assertThat(handled).isEmpty();
        assertThat(port.changes).isEmpty();
    }

    @Test
    void aRouteThatTheDocumentLacksIsNotServed() throws Exception {
        assertThat(port.send("POST", "/api/v1/undocumented?dryRun=true", "").statusCode())
                .isEqualTo(404);
        assertThat(port.send("PUT", "/api/v1/retained", "").statusCode()).isEqualTo(404);
        assertThat(handled).isEmpty();
    }
}
