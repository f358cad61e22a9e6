package io.covey.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.rules.expression.RegexCheck;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.Budget;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.RuleException.Reason;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LimitsTest {
    private static List<Row> run(String statement, RuleInput input) {
        return Rule.parse(statement + " FROM \"#\"").evaluate(input);
    }

    private static void assertFails(Reason reason, String statement, RuleInput input) {
        assertThatThrownBy(() -> run(statement, input))
                .isInstanceOfSatisfying(
                        RuleException.class,
                        e -> assertThat(e.reason()).as(e.getMessage()).isEqualTo(reason));
    }

    /** Returns a SELECT in which each column is built from the previous one, written as {@code $}. */
    private static String chain(String first, String next, int length) {
        return "SELECT " + first + " AS x" + (", " + next.replace("$", "x") + " AS x").repeat(length);
    }

    private static String readings(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{\"name\":\"probe-" + i + "\",\"value\":" + i + ".5,\"ts\":1709290800250,\"ok\":true}")
                .collect(Collectors.joining(",", "{\"readings\":[", "]}"));
    }

    @Test
    void allowsLargeOrdinaryMessages() {
        String each = "FOREACH payload.readings AS r DO clientid, upper(r.name) AS name, r.value * 1.8 + 32 AS f,"
                + " unix_ts_to_rfc3339(r.ts, 'millisecond') AS at INCASE r.ok = true";
        assertThat(run(each, Inputs.of(readings(10_000)))).hasSize(10_000);
        assertThat(run("SELECT payload.readings[-1].name AS n", Inputs.of(readings(70_000))))
                .hasToString("[{\"n\":\"probe-69999\"}]");
        assertThat(run("SELECT *", Inputs.of("x".repeat(15 << 20)))).hasSize(1);
    }

    @Test
    void aPassThroughRuleHasNoLimit() {
        byte[] payload = new byte[Budget.OUTPUT_BYTES_MAX + 1];

        assertThat(Rule.ofTopics(List.of("#"))
                        .evaluate(Inputs.of(payload))
                        .get(0)
                        .body())
                .hasSize(payload.length);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT [1..9223372036854775807]",
                "SELECT [-9223372036854775808..9223372036854775807]",
                "SELECT pad('', 9999999999, 'both', 'abc')",
                "SELECT replace(payload, 'a', payload)",
                "SELECT regex_replace(payload, 'a*b|a', '')",
                "SELECT regex_replace(payload, '', payload)",
                "SELECT find(payload, payload + 'b')",
                "FOREACH [1..9000] AS i INCASE contains(-1, [1..9000])",
                "FOREACH [1..9000] INCASE sha256(payload) = ''"
            })
    void stopsExpensiveRules(String statement) {
        assertFails(Reason.STEP_LIMIT, statement, Inputs.of("a".repeat(100_000)));
    }

    @Test
    void stopsValuesThatDouble() {
        RuleInput input = Inputs.of("ab");
        assertFails(Reason.STEP_LIMIT, chain("payload", "$ + $", 40), input);
        assertFails(Reason.STEP_LIMIT, chain("1", "[$, $]", 60), input);
        assertFails(Reason.STEP_LIMIT, chain("1", "[$, $]", 60) + ", x = x AS x", input);
        assertFails(Reason.INVALID_VALUE, chain("3", "$ * $", 40), input);
    }

    @Test
    void stopsADecompressionBomb() throws IOException {
        ByteArrayOutputStream bomb = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bomb)) {
            out.write(new byte[20 << 20]);
        }
        assertFails(Reason.STEP_LIMIT, "SELECT bytesize(gunzip(payload))", Inputs.of(bomb.toByteArray()));
    }

    @Test
    void matchesWithoutBacktracking() {
        assertThat(run("SELECT regex_match(payload, '^(a+)+$') AS m", Inputs.of("a".repeat(50_000) + "!")))
                .hasToString("[{\"m\":false}]");
    }

    @Test
    void aRuleGetsTheSameOutcomeWhetherOrNotAnotherParsedThePayload() {
        RuleInput input = Inputs.of("[" + "0,".repeat(300_000) + "0]");
        String expensive = "SELECT payload[1] + length([1..500000])";

        assertFails(Reason.STEP_LIMIT, expensive, input);
        assertThat(run("SELECT payload[1] AS x", input)).hasSize(1);
        assertFails(Reason.STEP_LIMIT, expensive, input);
        assertFails(Reason.STEP_LIMIT, "SELECT payload[1]", Inputs.of("[" + "0,".repeat(600_000) + "0]"));
    }

    @Test
    void limitsTheDepthOfValues() {
        assertThat(run("SELECT is_array(payload[1])", Inputs.of("[".repeat(128) + "]".repeat(128))))
                .hasSize(1);
        assertFails(Reason.DEPTH_LIMIT, "SELECT payload[1]", Inputs.of("[".repeat(129) + "]".repeat(129)));
        assertFails(Reason.DEPTH_LIMIT, chain("1", "[$]", 5000), Inputs.of(""));
        assertFails(Reason.DEPTH_LIMIT, chain("1", "[$]", 5000) + ", x = x AS x", Inputs.of(""));
        assertFails(Reason.DEPTH_LIMIT, "SELECT map_put(payload, 1, map_new())", Inputs.of("a.".repeat(50_000)));
    }

    @Test
    void limitsRowsAndBytes() {
        assertFails(Reason.OUTPUT_LIMIT, "FOREACH [1..10001] DO item", Inputs.of(""));
        assertFails(Reason.OUTPUT_LIMIT, "FOREACH [1..17] DO payload", Inputs.of("x".repeat(1 << 20)));
        assertFails(Reason.OUTPUT_LIMIT, "SELECT payload", Inputs.of("x".repeat(16 << 20)));
    }

    @Test
    void limitsTheLengthAndNestingOfARule() {
        assertThat(run("SELECT " + "abs(".repeat(64) + "1" + ")".repeat(64) + " AS x", Inputs.of("")))
                .hasToString("[{\"x\":1}]");
        assertThat(run("SELECT 0" + " + 1".repeat(15_000) + " AS x", Inputs.of("")))
                .hasToString("[{\"x\":15000}]");
        for (String opening : List.of("(", "[", "abs(", "a[", "- ", "NOT ", "CASE ", "1 IN (")) {
            assertThatThrownBy(() -> Rule.parse("SELECT " + opening.repeat(10_000)))
                    .isInstanceOf(RuleSyntaxException.class)
                    .hasMessageContaining("nested more than 64 levels");
        }
        assertThatThrownBy(() -> Rule.parse("SELECT 1" + " ".repeat(65_536)))
                .hasMessageContaining("at most 65536 characters");
    }

    @Test
    void rejectsPatternsThatRe2jWouldNeverFinishCompiling() {
        for (String pattern : List.of("(?i)\\x{1c80}", "(?si:\u1c88)", "(?i)[a-\\x{ffff}]", "(?i)[\\t-\\温]")) {
            assertThatThrownBy(() -> RegexCheck.size(pattern), pattern).hasMessageContaining("U+1C80");
        }
        assertThat(run(
                        "SELECT regex_match(payload, '(?i)^id-温[а-я\\x{4e00}-\\x{9fa5}]+') AS m",
                        Inputs.of("ID-温Я度\u1c80")))
                .hasToString("[{\"m\":true}]");
    }

    @Test
    void limitsTheSizeOfARegularExpression() {
        assertThat(RegexCheck.size("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[^])]{12}\\{999}"))
                .isLessThan(60);
        assertThat(run("SELECT regex_match('b', '(a?){990}b') AS m", Inputs.of("")))
                .hasToString("[{\"m\":true}]");
        for (String pattern :
                List.of("(a{99}[)]){99}", "(a{99}\\)){99}", "(\\Q)\\Ea{99}){99}", "(".repeat(33), "[".repeat(4001))) {
            assertThatThrownBy(() -> RegexCheck.size(pattern), pattern).hasMessageContaining("too large");
        }
    }
}
