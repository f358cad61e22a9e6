package io.covey.management.integration;

import io.covey.api.SinksApi;
import io.covey.api.SinksApi.RuleOutcome;
import io.covey.api.SinksApi.RuleTrial;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.ParameterCheck;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.messages.MessageViews;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.packet.Publish;
import io.covey.rules.Row;
import io.covey.rules.Rule;
import io.covey.rules.RuleSyntaxException;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import io.vertx.ext.web.Router;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** The rule tester, which evaluates a SQL rule on one message without publishing it. */
public final class RuleRoutes implements Routes {

    private final String nodeName;
    private final Supplier<FunctionTable> functions;

    public RuleRoutes(String nodeName, Supplier<FunctionTable> functions) {
        this.functions = functions;
        this.nodeName = nodeName;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(SinksApi.TEST_RULE, this::test);
    }

    private void test(RuleTrial trial, Reply<RuleOutcome> reply) {
        ParameterCheck.markDryRun(reply.context());
        RuleInput input = input(trial);
        // A rule that uses all its steps would delay the health checks.
        reply.context()
                .vertx()
                .executeBlocking(() -> evaluate(trial.sql(), input))
                .onSuccess(reply::send)
                .onFailure(reply::fail);
    }

    private RuleInput input(RuleTrial trial) {
        Publish publish = MessageViews.read(trial.message(), 0);
        long now = System.currentTimeMillis();
        Message message = new Message(
                publish.topic(),
                publish.payload(),
                publish.qos(),
                publish.retain(),
                publish.properties(),
                now,
                Message.NEVER);
        SplittableRandom random = new SplittableRandom();
        return new RuleInput(
                message,
                trial.clientId(),
                new Identity(trial.user(), trial.user(), trial.attributes(), ""),
                "127.0.0.1:50000",
                nodeName,
                now,
                random.nextLong(),
                random::nextLong);
    }

    private RuleOutcome evaluate(String sql, RuleInput input) {
        List<String> rows = new ArrayList<>();
        try {
            Rule rule = Rule.parse(sql, functions.get());
            for (Row row : rule.evaluate(input)) {
                rows.add(
                        new String(row.toJson(), StandardCharsets.UTF_8)); // as text, so that no client rounds a number
            }
            String empty = rule.matches(input.message().topic()) ? "no_output" : "topic_mismatch";
            return new RuleOutcome(rows.isEmpty() ? empty : "output", rows, null, null, null, null);
        } catch (RuleSyntaxException e) {
            return new RuleOutcome("invalid", List.of(), e.getMessage(), null, e.line(), e.column());
        } catch (RuleException e) {
            return new RuleOutcome(
                    "failed", List.of(), e.getMessage(), e.reason().label(), null, null);
        }
    }
}
