package io.covey.management.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ResponsesTest {
    private static final JsonObject RESULT = new JsonObject().put("done", 1);

    private final TestPort port = new TestPort();

    @AfterEach
    void close() throws Exception {
        port.close();
    }

    @Test
    void aSlowResponseSendsNewlinesAndIsStillJson() throws Exception {
        port.open(new NamedOperators(), router -> router.get("/api/v1/nodes").handler(this::respondAfterANewline));

        HttpResponse<String> response = port.send("GET", "/api/v1/nodes", "");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type")).contains("application/json");
        assertThat(response.body()).startsWith("\n");
        assertThat(new JsonObject(response.body())).isEqualTo(RESULT);
    }

    private void respondAfterANewline(RoutingContext context) {
        Responses.keepAlive(context, 5);
        port.vertx.setPeriodic(5, timer -> {
            if (context.response().headWritten()) {
                port.vertx.cancelTimer(timer);
                Responses.json(context, RESULT);
            }
        });
    }
}
