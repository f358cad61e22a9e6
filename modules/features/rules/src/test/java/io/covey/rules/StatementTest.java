package io.covey.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.RuleException.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementTest {
    private static final String PAYLOAD =
            "{\"a\":1,\"b\":2,\"on\":true,\"v\":[5,6],\"m\":{\"w\":[{\"k\":1},{\"k\":2}]}}";

    private static List<Row> run(String sql) {
        return Rule.parse(sql).evaluate(Inputs.of(PAYLOAD));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            select qos q, 1 as "a b" from 'x', 't/+';                            | [{"q":1,"a b":1}]
            SELECT 'text', 1 + qos, upper( clientid ), (qos) FROM "#"            | [{"text":"text","1 + qos":2,"upper( clientid )":"C1","qos":1}]
            SELECT payload.a FROM "#" WHERE payload.b = 2                        | [{"payload":{"a":1}}]
            SELECT payload.v[2], payload.v[1] AS head FROM "#"                   | [{"payload":{"v":[6]},"head":5}]
            SELECT payload.v[1], payload.v[2] FROM "#"                           | [{"payload":{"v":[5,6]}}]
            SELECT payload.v[2..2] FROM "#"                                      | [{"payload":{"v":[6]}}]
            SELECT 1 AS t.x, 2 AS t.y.z, t.x + t.y.z AS s FROM "#"               | [{"t":{"x":1,"y":{"z":2}},"s":3}]
            SELECT payload.v AS v, 4 AS v[0], 7 AS v[-0], 0 AS v[2], payload.v AS w FROM "#" | [{"v":[4,0,6,7],"w":[5,6]}]
            SELECT 9 AS payload.a, payload.a + payload.b AS s FROM "#"           | [{"payload":{"a":9},"s":11}]
            SELECT payload AS p, p.a AS a, 0 AS p FROM "#"                       | [{"p":0,"a":1}]
            SELECT qos + 1 AS qos, qos AS again FROM "#" WHERE qos = 2           | [{"qos":2,"again":2}]
            SELECT payload.ts AS timestamp FROM "#" WHERE is_not_null(timestamp) | []
            SELECT qos FROM "#" WHERE payload.on                                 | [{"qos":1}]
            SELECT qos FROM "#" WHERE payload.off                                | []
            FOREACH payload.m AS m, m.w AS e DO e.k AS k, k * 2 AS d FROM "#"    | [{"k":1,"d":2}, {"k":2,"d":4}]
            FOREACH payload.m.w DO item.k INCASE item.k > 1 FROM "#"             | [{"item":{"k":2}}]
            FOREACH payload.v AS v DO v, payload.b AS b FROM "#" WHERE length(v) = 2 | [{"v":5,"b":2}, {"v":6,"b":2}]
            FOREACH payload.v DO item FROM "#" WHERE qos = 0                     | []
            FOREACH payload.a DO item FROM "#"                                   | []
            """)
    void producesRows(String sql, String rows) {
        assertThat(run(sql)).hasToString(rows);
    }

    @Test
    void starSelectsEveryColumnButKeepsAnEarlierAlias() {
        Row passThrough =
                Rule.ofTopics(List.of("#")).evaluate(Inputs.of(PAYLOAD)).get(0);
        assertThat(run("SELECT * FROM \"#\"").get(0).toJson()).isEqualTo(passThrough.toJson());

        Row row = run("SELECT 7 AS qos, *, 3 AS payload.c, * FROM \"#\"").get(0);
        assertThat(row.isPassThrough()).isFalse();
        assertThat(Template.parse("${qos} ${topic} ${payload.a} ${payload.c}").render(row))
                .isEqualTo("7 t/1 1 3");
    }

    @Test
    void forEachWithoutDoAddsTheItemToTheColumns() {
        Template template = Template.parse("${clientid} ${item} ${n} ${payload.a}");

        assertThat(run("FOREACH payload.v FROM \"#\""))
                .map(template::render)
                .containsExactly("c1 5 null 1", "c1 6 null 1");
        assertThat(run("FOREACH payload.v AS n INCASE n > 5 FROM \"#\""))
                .map(template::render)
                .containsExactly("c1 null 6 1");
    }

    @Test
    void skipsCommentsAndListsEachTopicFilterOnce() {
        Rule rule = Rule.parse("SELECT qos -- why\nFROM \"t/#\", \"t/1\", \"t/#\" -- the end");

        assertThat(rule.topicFilters()).containsExactly("t/#", "t/1");
        assertThat(rule.evaluate(Inputs.of(""))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SELECT payload.x * 2 AS y FROM "#"                 | SELECT y: operator *: expected a number, got a missing value
            SELECT qos FROM "#" WHERE clientid > 1             | WHERE: expected a number, got 'c1'
            SELECT qos FROM "#" WHERE qos                      | WHERE: expected true or false, got 1
            FOREACH first([]) FROM "#"                         | FOREACH: first(): there is no element 1 among 0
            FOREACH payload.v INCASE lower(item) = '' FROM "#" | INCASE: lower(): expected a UTF-8 string, got 5
            FOREACH payload.v DO 1 div (item - 6) FROM "#"     | DO 1 div (item - 6): operator div: division by zero
            """)
    void namesTheClauseThatFailed(String sql, String message) {
        assertThatThrownBy(() -> run(sql)).isInstanceOf(RuleException.class).hasMessage(message);
    }

    @Test
    void rulesThatShareAnInputDoNotAffectEachOther() {
        RuleInput input = Inputs.of(PAYLOAD);
        Rule.parse("SELECT *, 0 AS payload.a, 0 AS payload.v[1] FROM \"#\"").evaluate(input);
        assertThat(Rule.parse("SELECT payload.a + payload.v[1] AS s FROM \"#\"").evaluate(input))
                .hasToString("[{\"s\":6}]");

        RuleInput text = Inputs.of("on");
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> Rule.parse("SELECT payload.a FROM \"#\"").evaluate(text))
                    .hasMessage("SELECT payload.a: payload: invalid JSON: Unrecognized token 'on'");
        }
        assertThat(Rule.parse("SELECT payload FROM \"#\"").evaluate(text)).hasToString("[{\"payload\":\"on\"}]");
    }

    @Test
    void timeAndRandomnessComeFromTheInput() {
        String sql = "SELECT uuid_v4() AS u, random() AS r, now_timestamp('millisecond') AS t FROM \"#\"";

        assertThat(run(sql)).isEqualTo(run(sql));
        assertThat(run(sql).get(0).get("t")).isEqualTo(Inputs.NOW);
    }

    @Test
    void reportsABugAsAFailureOfTheRule() {
        IllegalStateException bug = new IllegalStateException("no entropy");
        Message message = Inputs.of("").message();
        RuleInput input = new RuleInput(message, "c1", Identity.NONE, null, "n1", 0, 0, () -> {
            throw bug;
        });

        assertThatThrownBy(() -> Rule.parse("SELECT random() FROM \"#\"").evaluate(input))
                .isInstanceOfSatisfying(
                        RuleException.class, e -> assertThat(e.reason()).isEqualTo(Reason.INTERNAL_ERROR))
                .hasCause(bug);
    }
}
