package io.covey.management.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.rules.expression.FunctionTable;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RuleRoutesTest {
    private static final String HOT = "SELECT clientid, payload.temp AS temp FROM \"plant/+\" WHERE temp > 80";

    private final TestPort port = new TestPort();

    @BeforeEach
    void open() throws Exception {
        port.open(new NamedOperators(), new RuleRoutes("a", () -> FunctionTable.BUILT_IN));
    }

    @AfterEach
    void close() throws Exception {
        port.close();
    }

    private JsonObject test(int status, String sql, String topic, String payload) throws Exception {
        JsonObject body = new JsonObject()
                .put("sql", sql)
                .put("topic", topic)
                .put("payload", payload)
                .put("clientId", "pump");
        HttpResponse<String> response = port.send("POST", "/api/v1/rules/test", body.encode());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return new JsonObject(response.body());
    }

    @Test
    void returnsTheRowsWithoutAnAuditEntry() throws Exception {
        assertThat(test(200, HOT, "plant/7", "{\"temp\": 93}").getJsonArray("rows"))
                .containsExactly("{\"clientid\":\"pump\",\"temp\":93}");
        assertThat(port.get("/api/v1/audit").getJsonArray("changes")).isEmpty();
    }

    @Test
    void explainsWhyThereIsNoOutput() throws Exception {
        assertThat(test(200, HOT, "plant/7", "{\"temp\": 20}").getString("result"))
                .isEqualTo("no_output");
        assertThat(test(200, HOT, "other", "{\"temp\": 93}").getString("result"))
                .isEqualTo("topic_mismatch");
        assertThat(test(200, HOT, "plant/7", "text").getMap())
                .containsEntry("result", "failed")
                .containsEntry("reason", "invalid_json");
        assertThat(test(200, "SELECT\nnope(1) AS x FROM \"a\"", "a", "").getMap())
                .containsEntry("result", "invalid")
                .containsEntry("line", 2);
    }

    @Test
    void rejectsAnInvalidRequest() throws Exception {
        assertThat(test(400, HOT, "plant/+", "").getString("error")).contains("topic must be");
        assertThat(test(400, HOT, "a".repeat(65_536), "").getString("error"))
                .isEqualTo("topic must be at most 65535 bytes long, not 65536");
        assertThat(port.send("POST", "/api/v1/rules/test", "").statusCode()).isEqualTo(400);
    }
}
