package io.covey.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyntaxErrorTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                          | 1  | unexpected end of the rule; expected SELECT or FOREACH
            SELECT FROM "t"                             | 8  | unexpected FROM; expected an expression
            SELECT a, FROM "t"                          | 11 | unexpected FROM; expected an expression
            SELECT a                                    | 9  | unexpected end of the rule; expected FROM
            SELECT a FORM "t"                           | 15 | unexpected "t"; expected FROM
            SELECT a FROM                               | 14 | unexpected end of the rule; expected a Topic Filter in quotes
            SELECT a FROM t/#                           | 16 | unexpected /; a Topic Filter needs quotes
            SELECT a AS 1 FROM "t"                      | 13 | unexpected 1; expected a name
            SELECT a. , b FROM "t"                      | 11 | unexpected ,; expected a field name
            SELECT (a + 1 FROM "t"                      | 15 | unexpected FROM; expected )
            SELECT a FROM "t" WHERE a == 1              | 28 | unexpected =; expected an expression
            SELECT a FROM "t" WHERE a > 1 b             | 31 | unexpected b; expected the end of the rule
            SELECT a FROM "t" WHERE a LIKE 'x%'         | 27 | unexpected LIKE; use regex_match()
            SELECT a FROM "t" WHERE a IS NULL           | 27 | unexpected IS; use is_null()
            SELECT a FROM "t" WHERE a = 'x              | 29 | the quote is not closed
            SELECT a % 2 FROM "t"                       | 10 | unexpected %
            SELECT CASE WHEN a THEN 1 FROM "t"          | 27 | unexpected FROM; expected END
            SELECT 1, jq('.', payload) FROM "t"         | 11 | the function jq() is not supported
            SELECT lower(a, b) FROM "t"                 | 8  | lower() takes 1 argument, not 2
            SELECT substr(a) FROM "t"                   | 8  | substr() takes 2 to 3 arguments, not 1
            SELECT 1e999 FROM "t"                       | 8  | the number is undefined or out of range
            SELECT a[0..1] FROM "t"                     | 9  | array positions start at 1
            SELECT regex_match(a, '(?=x)') FROM "t"     | 23 | invalid regular expression
            SELECT regex_match(a, payload.re) FROM "t"  | 23 | a regular expression must be a constant
            SELECT regex_match(a, topic()) FROM "t"     | 23 | topic(): the value must not depend on the message
            SELECT regex_match(a, '((a{999}){999}){999}') FROM "t" | 23 | the regular expression is too large
            FOREACH * FROM "t"                          | 9  | FOREACH needs an array
            SELECT a FROM "t", "a/#/b"                  | 20 | "a/#/b" is not a valid Topic Filter
            SELECT a FROM "$share/g/t"                  | 15 | "$share/g/t" is a Shared Subscription
            SELECT * FROM "$events/client_connack"      | 15 | "$events/client_connack" matches no client event; the events are $events/client_connected,
            """)
    void reportsThePositionAndTheProblem(String sql, int column, String problem) {
        assertThatThrownBy(() -> Rule.parse(sql))
                .isInstanceOf(RuleSyntaxException.class)
                .hasMessageStartingWith("line 1, column " + column + ": " + problem);
    }

    @Test
    void countsLinesAndCodePoints() {
        assertThatThrownBy(() -> Rule.parse("SELECT a,\r\n  '😀', nope(1)\nFROM \"t\""))
                .isInstanceOfSatisfying(RuleSyntaxException.class, e -> {
                    assertThat(e.line()).isEqualTo(2);
                    assertThat(e.column()).isEqualTo(8);
                    assertThat(e.problem()).isEqualTo("the function nope() is not supported");
                });
    }
}
