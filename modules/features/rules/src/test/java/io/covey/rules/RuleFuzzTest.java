package io.covey.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.ByteWriter;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.SqlFunction;
import io.covey.rules.value.Budget;
import io.covey.rules.value.JsonReader;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.RuleException.Reason;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that no rule, template or payload causes anything but a result or a declared exception. */
class RuleFuzzTest {
    private static final long SEED = Long.getLong("covey.fuzz.seed", 1);
    private static final int INPUTS = Integer.getInteger("covey.fuzz.mutants", 5000);

    private static final List<String> RULES = Stream.concat(
                    RuleCasesTest.cases().stream().map(example -> (String) example.get("sql")),
                    ExpressionTest.rules().stream())
            .toList();
    private static final List<String> PAYLOADS = Stream.concat(
                    RuleCasesTest.cases().stream().map(example -> (String) example.get("payload")),
                    Stream.of(ExpressionTest.PAYLOAD))
            .toList();
    private static final List<SqlFunction> FUNCTIONS = List.copyOf(FunctionTable.BUILT_IN.all());
    private static final List<String> OPERATORS =
            List.of("+", "-", "*", "/", "div", "mod", "=", "<", "=~", "AND", "OR");
    private static final List<String> FRAGMENTS = List.of(
            "(",
            ")",
            "[",
            "]",
            "{",
            "}",
            "'",
            "\"",
            "\\",
            ".",
            "..",
            ",",
            ":",
            "-",
            "*",
            "0",
            "1e400",
            "\n",
            "😀",
            "\0",
            "\\ud800",
            "${",
            " AS ",
            " NOT ",
            " CASE ",
            " FROM ",
            "null",
            "99999999999999999999",
            "%",
            "~",
            "{9}",
            "(?i)");
    private static final List<String> OPERANDS = List.of(
            "0",
            "1",
            "-1",
            "2",
            "8",
            "16",
            "64",
            "253",
            "2147483648",
            "9223372036854775807",
            "-9223372036854775808",
            "18446744073709551616",
            "0.5",
            "-0.0",
            "1e308",
            "5e-324",
            "true",
            "nothing",
            "payload.n",
            "payload",
            "payload.v",
            "payload.r",
            "payload.text",
            "[]",
            "['a', [1]]",
            "''",
            "'a'",
            "'a.b'",
            "'é😀'",
            "'12'",
            "'#'",
            "'(a)|.'",
            "'\\1&\\g{'",
            "'~s~.2f'",
            "'second'",
            "'nanosecond'",
            "'local'",
            "'+01:00'",
            "'%Y-%m %N%z'",
            "'2024-03 1+01'",
            "'leading'",
            "'trailing'",
            "'float'",
            "'bits'",
            "'signed'",
            "'little'",
            "hexstr2bin('FF00FE')");

    @Test
    void mutatedRules() {
        fuzz(random -> survives(
                new String(mutate(pick(RULES, random), random), UTF_8), ExpressionTest.PAYLOAD.getBytes(UTF_8)));
    }

    @Test
    void generatedExpressions() {
        fuzz(random ->
                survives("SELECT " + expression(2, random) + " FROM \"#\"", ExpressionTest.PAYLOAD.getBytes(UTF_8)));
    }

    @Test
    void mutatedPayloads() {
        List<String> rules = List.of(
                "SELECT * FROM \"#\"",
                "SELECT json_decode(payload) AS p, payload.v[-1], payload.text.a FROM \"#\"",
                "FOREACH map_to_entries(payload) DO item.key, str(item.value) AS s INCASE item.value > 1 FROM \"#\"",
                "SELECT reverse(upper(payload)), tokens(payload, ':,'), regex_replace(payload, '\\pL*', '<&>') FROM \"#\"");
        fuzz(random -> survives(pick(rules, random), mutate(pick(PAYLOADS, random), random)));
    }

    @Test
    void anyPayloadSurvivesTheStoredForm() {
        List<Rule> rules = List.of(Rule.parse("SELECT 'x', payload FROM \"#\""), Rule.ofTopics(List.of("#")));
        Template template = Template.parse("${payload}");
        fuzz(random -> {
            byte[] payload = mutate(pick(PAYLOADS, random), random);
            Row row = pick(rules, random).evaluate(Inputs.of(payload)).get(0);
            assertThat(template.renderBytes(Row.decode(row.encode()))).isEqualTo(payload);
            return true;
        });
    }

    @Test
    void mutatedTemplates() {
        Row row = Row.ofJson(ExpressionTest.PAYLOAD);
        fuzz(random -> {
            String source =
                    new String(mutate("a ${v[-1]} ${$} ${r.'1'.2} ${text.a} ${.} and some more text", random), UTF_8);
            try {
                return !Template.parse(source).render(row).isEmpty();
            } catch (RuleSyntaxException e) {
                assertThat(e.column()).isBetween(1, source.length() + 1);
                return false;
            }
        });
    }

    /** Runs one input per seed. Enough of them must be valid, or the test would exercise only the error paths. */
    private static void fuzz(Predicate<SplittableRandom> isValid) {
        int valid = 0;
        for (long seed = SEED; seed < SEED + INPUTS; seed++) {
            try {
                valid += isValid.test(new SplittableRandom(seed)) ? 1 : 0;
            } catch (RuntimeException | AssertionError | StackOverflowError e) {
                throw new AssertionError("reproduce with scripts/fuzz " + seed + " 1 RuleFuzzTest", e);
            }
        }
        assertThat(valid).isGreaterThanOrEqualTo(INPUTS / 20);
    }

    private static boolean survives(String sql, byte[] payload) {
        try {
            for (Row row : Rule.parse(sql, ZoneOffset.UTC).evaluate(Inputs.of(payload))) {
                assertReadable(row);
            }
            return true;
        } catch (RuleSyntaxException e) {
            assertThat(e.column()).as(sql).isBetween(1, sql.length() + 1);
            return false;
        } catch (RuleException e) {
            if (e.reason() == Reason.INTERNAL_ERROR) {
                throw new AssertionError(sql, e);
            }
            assertThat(e.getMessage()).as(sql).hasLineCount(1).hasSizeLessThan(400);
            return false;
        }
    }

    private static void assertReadable(Row row) {
        try {
            assertThat(JsonReader.read(Row.decode(row.encode()).toJson(), Budget.unlimited()))
                    .isInstanceOf(Map.class);
        } catch (RuleException e) {
            throw new AssertionError("the output is not JSON: " + row, e);
        }
    }

    private static String expression(int depth, SplittableRandom random) {
        if (depth == 0 || depth == 1 && random.nextInt(4) > 0) {
            return pick(OPERANDS, random);
        }
        if (random.nextInt(5) == 0) {
            return "(" + expression(depth - 1, random) + " " + pick(OPERATORS, random) + " "
                    + expression(depth - 1, random) + ")";
        }
        SqlFunction function = pick(FUNCTIONS, random);
        int count = random.nextInt(function.argumentsMin(), Math.min(function.argumentsMax(), 6) + 1);
        return IntStream.range(0, count)
                .mapToObj(i -> expression(depth - 1, random))
                .collect(Collectors.joining(", ", function.name() + "(", ")"));
    }

    private static byte[] mutate(String text, SplittableRandom random) {
        byte[] bytes = text.getBytes(UTF_8);
        for (int changes = random.nextInt(1, 3); changes > 0; changes--) {
            int from = random.nextInt(bytes.length + 1);
            int to = Math.min(bytes.length, from + random.nextInt(4));
            byte[] insert = switch (random.nextInt(4)) {
                case 0 -> new byte[] {(byte) random.nextInt(256)};
                case 1 -> Arrays.copyOfRange(bytes, random.nextInt(to + 1), to);
                case 2 -> pick(FRAGMENTS, random).getBytes(UTF_8);
                default -> new byte[0];
            };
            bytes = new ByteWriter(64)
                    .raw(bytes, 0, from)
                    .raw(insert)
                    .raw(bytes, to, bytes.length - to)
                    .toByteArray();
        }
        return bytes;
    }

    private static <T> T pick(List<T> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
