package io.covey.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No value is changed or becomes null unnoticed, whatever devices send and however a rule is edited. */
class UntidyInputTest {
    private static Row row(String select, String payload) {
        return Rule.parse(select + " FROM \"#\"").evaluate(Inputs.of(payload)).get(0);
    }

    private static Template.Placeholder placeholder(String path) {
        return (Template.Placeholder) Template.parse("${" + path + "}").parts().get(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{\"t\":21.0}\0\0", "\uFEFF{\"t\":21.0}\r\n\0", "{\"t\":21.}", "{\"t\":+21.0}", "{\"t\":.21e2}"})
    void unambiguousDeviationsAreAccepted(String payload) {
        assertThat(row("SELECT payload.t AS t", payload)).hasToString("{\"t\":21.0}");
        assertThat(Row.ofMessage(Inputs.of(payload)).get("payload.t")).isEqualTo(21.0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"t\":NaN}",
                "{\"t\":021}",
                "{\"t\":21,5}",
                "{\"t\":.}",
                "{\"t\":1}\0{\"t\":2}",
                "{\"t\":2",
                "\0",
                ""
            })
    void anythingElseFailsHoweverItIsRead(String payload) {
        assertThatThrownBy(() -> row("SELECT payload AS p, p.t AS t", payload)).hasMessageContaining("invalid JSON");
        assertThatThrownBy(() -> row("SELECT *", payload).get("payload.t")).hasMessageContaining("invalid JSON");
        assertThatThrownBy(() -> Row.ofMessage(Inputs.of(payload)).get("payload.t"))
                .hasMessageContaining("invalid JSON");
    }

    @Test
    void aDecimalKeepsAllItsDigits() {
        assertThat(row(
                        "SELECT payload.t AS t, -t AS n, floor(t) AS f, is_float(t) AS b, t * 0 AS z",
                        "{\"t\":0.99999999999999999999}"))
                .hasToString(
                        "{\"t\":0.99999999999999999999,\"n\":-0.99999999999999999999,\"f\":0,\"b\":true,\"z\":0.0}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            SELECT payload.t AS t                ; t.x[1]    ; payload.t
            SELECT payload.a.b                   ; payload.a ; payload.c
            SELECT *                             ; payload.t ; t
            SELECT temp AS t, true AS b          ; b         ; t
            FOREACH payload.a AS e               ; e.x       ; item
            FOREACH payload.a AS e DO e.x AS x   ; old|x     ; e|null
            """)
    void aRuleKnowsWhichPlaceholdersItCanSupply(String select, String supplied, String never) {
        Rule rule = Rule.parse(select + " FROM \"#\"");
        assertThat(rule.canSupply(placeholder(supplied))).isTrue();
        assertThat(rule.canSupply(placeholder(never))).isFalse();
    }

    @Test
    void aRowOfAnEarlierRuleNeedsAnExplicitFallback() {
        Rule renamed = Rule.parse("SELECT payload.t AS celsius FROM \"#\"");
        Row earlier = row("SELECT payload.t AS temp", "{\"t\":21}");
        assertThatThrownBy(() -> renamed.require(placeholder("celsius")).value(earlier))
                .hasMessageContaining("without the column celsius");
        assertThat(renamed.require(placeholder("celsius|temp")).value(earlier)).isEqualTo(21L);
        assertThat(renamed.require(placeholder("celsius|null")).value(earlier)).isNull();
        assertThat(renamed.require(placeholder("celsius")).value(row("SELECT payload.t AS celsius", "{}")))
                .isNull();
    }
}
