package io.covey.management.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.Range;
import io.covey.management.ManagementServer;
import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.management.access.ManagementAuthenticator;
import io.covey.management.audit.AuditLog;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What all routes have in common: bodies, mistakes, the list of changes. */
class RoutesTest {
    private final TestPort port = new TestPort();

    @AfterEach
    void close() throws Exception {
        port.close();
    }

    record Echo(
            @Range(min = 1, max = 9) @Default("1") int times,
            @Body Map<String, String> body) {}

    private static void echo(Router router) {
        new ApiRouter(router).on(Endpoint.post("/echo").build(Echo.class, JsonObject.class), (echo, reply) -> {
            AuditLog.setWhat(reply.context(), "says it again");
            reply.send(new JsonObject().put("said", echo.body().get("say").repeat(echo.times())));
        });
        router.post("/defect").handler(context -> {
            throw new IllegalStateException("a defect");
        });
    }

    private static String basic(String credentials) {
        return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes());
    }

    @Test
    void aBodyArrivesWithAndWithoutCredentials() throws Exception {
        port.open(new NamedOperators().with("anna:secret", ManagementAuthenticator.Result.OPERATE), RoutesTest::echo);
        String large = "x".repeat(1 << 20);

        HttpResponse<String> unknown = port.send("POST", "/echo", "{\"say\": \"" + large + "\"}");
        HttpResponse<String> known =
                port.send("POST", "/echo?times=2", "{\"say\": \"hello\"}", "Authorization", basic("anna:secret"));

        assertThat(new JsonObject(unknown.body()).getString("said")).isEqualTo(large);
        assertThat(new JsonObject(known.body()).getString("said")).isEqualTo("hellohello");
        JsonObject change = port.get("/api/v1/audit").getJsonArray("changes").getJsonObject(0);
        assertThat(change.getString("who")).isEqualTo("anna");
        assertThat(change.getString("what")).isEqualTo("says it again");
    }

    @Test
    void aRefusedBodyLeavesTheConnectionInOrder() throws Exception {
        port.open(new NamedOperators().with("ben:secret", ManagementAuthenticator.Result.READ), RoutesTest::echo);

        for (int i = 0; i < 3; i++) {
            assertThat(port.send("POST", "/echo", "{\"say\": \"hello\"}", "Authorization", basic("ben:secret"))
                            .statusCode())
                    .isEqualTo(403);
        }
        assertThat(port.get("/api/v1/audit").getJsonArray("changes")).isEmpty();
    }

    @Test
    void mistakesAreToldInWords() throws Exception {
        port.open(new NamedOperators(), RoutesTest::echo);

        assertThat(port.send("GET", "/api/v1/audit?limt=2", "").body())
                .contains("unknown parameter 'limt'; did you mean limit?");
        assertThat(port.send("POST", "/echo?times=x", "{}").body())
                .contains("times must be a number from 1 to 9, not 'x'");
        assertThat(port.send("POST", "/echo", "say").body()).contains("the body is not a JSON object");
        assertThat(port.send("POST", "/defect", "{}").statusCode()).isEqualTo(500);
        assertThat(port.send("GET", "/nowhere", "").body()).contains("no such path");
    }

    /** A client that is refused hears that although it has not sent everything yet. */
    @Test
    @Timeout(30)
    void aBodyThatIsTooLargeIsRefusedAtOnce() throws Exception {
        port.open(new NamedOperators().with("ben:secret", ManagementAuthenticator.Result.READ), RoutesTest::echo);
        String large = "x".repeat(10 * ManagementServer.BODY_BYTES_MAX);

        assertThat(port.send("POST", "/echo", large).body()).contains("the body must be at most");
        assertThat(port.send("POST", "/echo", large, "Authorization", basic("ben:secret"))
                        .statusCode())
                .isEqualTo(403);
    }
}
