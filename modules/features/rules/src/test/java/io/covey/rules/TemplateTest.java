package io.covey.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.rules.Template.Literal;
import io.covey.rules.Template.Placeholder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TemplateTest {
    private static final Row ROW = Row.ofJson("{\"s\":\"a\\\"b\",\"f\":1.5e10,\"m\":{\"x-y\":[1,2],\"a.b\":true}}");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ${s}/${f}          | a"b/15000000000.0
            ${.s}              | a"b
            ${m.x-y}           | [1,2]
            ${m.'x-y'[-1]}     | 2
            ${m."a.b"}         | true
            ${nothing.here}    | null
            ${$}{s} costs $5   | ${s} costs $5
            ${.}               | {"s":"a\\"b","f":15000000000.0,"m":{"x-y":[1,2],"a.b":true}}
            """)
    void renders(String template, String expected) {
        assertThat(Template.parse(template).render(ROW)).isEqualTo(expected);
    }

    @Test
    void exposesItsPartsForEscaping() {
        Template template = Template.parse("a${$}b${s}");

        assertThat(template.parts()).hasSize(2).first().isEqualTo(new Literal("a$b"));
        assertThat(((Placeholder) template.parts().get(1)).json(ROW)).isEqualTo("\"a\\\"b\"");
        assertThat(template.render(ROW, value -> value.replace('"', '_'))).isEqualTo("a$ba_b");
        assertThat(template.isConstant()).isFalse();
        assertThat(Template.parse("a${$}").isConstant()).isTrue();
    }

    @Test
    void keepsBinaryDataInBytesAndEncodesItInText() {
        Row row =
                Rule.ofTopics(List.of("#")).evaluate(Inputs.of(new byte[] {-1})).get(0);

        assertThat(Template.parse("<${payload}").renderBytes(row)).containsExactly('<', -1);
        assertThat(Template.parse("<${payload}").render(row)).isEqualTo("</w==");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ab${s     | line 1, column 6: expected }
            ${}       | line 1, column 3: expected a field name
            ${a..b}   | line 1, column 5: expected a field name
            ${a[0]}   | line 1, column 5: expected an array position
            ${a.'b}   | line 1, column 5: the quote is not closed
            ${upper(a)} | line 1, column 8: expected }
            """)
    void reportsErrorsWithTheirPosition(String template, String message) {
        assertThatThrownBy(() -> Template.parse(template))
                .isInstanceOf(RuleSyntaxException.class)
                .hasMessageStartingWith(message);
    }
}
