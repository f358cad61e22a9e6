package io.covey.management;

import io.covey.protocol.Message;
import io.covey.protocol.Publish;
import io.covey.rules.Row;
import io.covey.rules.Rule;
import io.covey.rules.RuleException;
import io.covey.rules.RuleInput;
import io.covey.rules.RuleSyntaxException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;

/** The rule tester, which evaluates a SQL rule on one message without publishing it. */
public final class RuleRoutes implements Routes {
    private static final String RESULT = "result";
    private static final String ROWS = "rows";

    private final String nodeName;

    public RuleRoutes(String nodeName) {
        this.nodeName = nodeName;
    }

    @Override
    public void mount(Router router) {
        router.post("/api/v1/rules/test").handler(this::test);
    }

    private void test(RoutingContext context) {
        ParameterCheck.markDryRun(context);
        JsonObject body = context.body().asJsonObject();
        if (body == null || !body.containsKey("sql")) {
            throw new ApiException("the body must be a JSON object with sql and topic");
        }
        String sql = MessageJson.text(body, "sql", "");
        RuleInput input = input(body);
        // A rule that uses all its steps would delay the health checks.
        context.vertx()
                .executeBlocking(() -> evaluate(sql, input))
                .onSuccess(result -> Responses.json(context, result))
                .onFailure(context::fail);
    }

    private RuleInput input(JsonObject body) {
        Publish publish = MessageJson.read(body);
        long now = System.currentTimeMillis();
        Message message = new Message(
                publish.topic(),
                publish.payload(),
                publish.qos(),
                publish.retain(),
                publish.properties(),
                now,
                Message.NEVER);
        String user = MessageJson.text(body, "user", "");
        SplittableRandom random = new SplittableRandom();
        return new RuleInput(
                message,
                MessageJson.text(body, "clientId", "test"),
                user.isEmpty() ? null : user,
                "127.0.0.1:50000",
                nodeName,
                now,
                random.nextLong(),
                random::nextLong);
    }

    private static JsonObject evaluate(String sql, RuleInput input) {
        JsonArray rows = new JsonArray();
        try {
            Rule rule = Rule.parse(sql);
            for (Row row : rule.evaluate(input)) {
                rows.add(
                        new String(row.toJson(), StandardCharsets.UTF_8)); // as text, so that no client rounds a number
            }
            String empty = rule.matches(input.message().topic()) ? "no_output" : "topic_mismatch";
            return new JsonObject()
                    .put(RESULT, rows.isEmpty() ? empty : "output")
                    .put(ROWS, rows);
        } catch (RuleSyntaxException e) {
            return error("invalid", e).put("line", e.line()).put("column", e.column());
        } catch (RuleException e) {
            return error("failed", e).put("reason", e.reason().label());
        }
    }

    private static JsonObject error(String result, RuntimeException cause) {
        return new JsonObject().put(RESULT, result).put(ROWS, new JsonArray()).put("message", cause.getMessage());
    }
}
