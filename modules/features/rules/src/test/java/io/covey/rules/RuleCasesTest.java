package io.covey.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.Budget;
import io.covey.rules.value.JsonReader;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs {@code rule-cases.jsonl}. The cases are model-written, and their results were checked against the evaluator of
 * EMQX 5.8.9, with null where EMQX writes "undefined". {@code error} names the clause that fails.
 */
class RuleCasesTest {
    static List<Map<String, Object>> cases() {
        return Inputs.resource("rule-cases.jsonl").stream()
                .map(line -> Values.map(parse(line.getBytes(UTF_8))))
                .toList();
    }

    private static Object parse(byte[] json) {
        return JsonReader.read(json, new Budget());
    }

    @TestFactory
    Stream<DynamicTest> behavesLikeEmqx() {
        return cases().stream().map(example -> dynamicTest((String) example.get("id"), () -> check(example)));
    }

    private static void check(Map<String, Object> example) {
        Rule rule = Rule.parse((String) example.get("sql"));
        RuleInput input = Inputs.of(
                (String) example.get("topic"), Values.bytes(example.get("payload")), (String) example.get("clientid"));
        if (example.get("error") instanceof String clause) {
            assertThatThrownBy(() -> rule.evaluate(input))
                    .isInstanceOf(RuleException.class)
                    .hasMessageStartingWith(clause.toUpperCase(Locale.ROOT));
        } else {
            assertThat(rule.evaluate(input).stream()
                            .map(row -> parse(row.toJson()))
                            .toList())
                    .isEqualTo(example.get("expect"));
        }
    }
}
