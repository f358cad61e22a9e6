package io.covey.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.covey.rules.expression.FunctionTable;
import io.covey.rules.value.RuleException;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Runs the examples of operators and functions in {@code expressions.txt}. */
class ExpressionTest {
    static final String PAYLOAD =
            "{\"v\":[11,22,33],\"s\":\"x\",\"n\":null,\"end\":5,\"r\":{\"1\":{\"2\":\"deep\"}},\"text\":\"{\\\"a\\\":1}\"}";

    private static final List<String> EXAMPLES = Inputs.resource("expressions.txt");

    static List<String> rules() {
        return EXAMPLES.stream().map(ExpressionTest::ruleOf).toList();
    }

    private static String ruleOf(String example) {
        return "SELECT " + example.split(" => ")[0] + " AS x FROM \"t/#\"";
    }

    @TestFactory
    Stream<DynamicTest> evaluates() {
        return EXAMPLES.stream().map(example -> dynamicTest(example, () -> check(example)));
    }

    private static void check(String example) {
        Rule rule = Rule.parse(ruleOf(example), ZoneId.of("Europe/Berlin"));
        String expected = example.split(" => ")[1];
        if (expected.startsWith("error: ")) {
            assertThatThrownBy(() -> rule.evaluate(Inputs.of(PAYLOAD)), example)
                    .isInstanceOf(RuleException.class)
                    .hasMessageStartingWith("SELECT x: ")
                    .hasMessageContaining(expected.substring("error: ".length()));
        } else {
            assertThat(rule.evaluate(Inputs.of(PAYLOAD))).as(example).hasToString("[{\"x\":" + expected + "}]");
        }
    }

    @Test
    void everyFunctionHasAnExample() {
        assertThat(FunctionTable.BUILT_IN.all())
                .allSatisfy(function ->
                        assertThat(String.join("\n", rules())).containsPattern("\\b" + function.name() + "\\("));
    }
}
