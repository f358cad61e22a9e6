package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.rules.Template;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LineProtocolTemplateTest {
    private static String render(String template, String json) {
        return new String(new LineProtocolTemplate(Template.parse(template)).render(TestSink.record(1, json)), UTF_8);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    ${a},${a}=${a} ${a}=${a}       | {'a':'x, =y'}         | x\\,\\ =y,x\\,\\ \\=y=x\\,\\ \\=y x\\,\\ \\=y="x, =y"
                    m v="<${a}>"                   | {'a':'\\'\\\\'}       | m v="<\\"\\\\>"
                    m a=${a},b=${b},c=${a}i ${a}00 | {'a':2,'b':true}      | m a=2,b=true,c=2i 200
                    m,s=${s},t=${t} a=${a},b=${b}  | {'s':'','b':1.5}      | m b=1.5
                    m v=${a}i                      | {'a':3.0}             | m v=3i
                    m v=${a}                       | {'a':{'x':1}}         | m v="{\\"x\\":1}"
                    m\\ 1,t=a\\,b v="x y",w=${a}   | {'a':'1,admin=true'}  | m\\ 1,t=a\\,b v="x y",w="1,admin=true"
                    """)
    void escapesEachElement(String template, String json, String expected) {
        assertThat(render(template, json)).isEqualTo(expected);
    }

    @Test
    void omitsALineWithoutFields() {
        assertThat(render("a v=${a}\nb v=${b}\nc v=${c}\n", "{'a':1,'c':3}")).isEqualTo("a v=1\nc v=3");
        assertThat(render("a v=${a}\nb v=${b}", "{'b':2}")).isEqualTo("b v=2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    m,t=${a} v=1 | {'a':'x\\nm v=2'} | line break
                    m v=${a}     | {'a':'x\\nm v=2'} | line break
                    m,t=${a} v=1 | {'a':'x\\\\'}     | backslash
                    m,t=${a} v=1 | {'a':'x\\\\,y'}   | backslash
                    m ${a}=1     | {'a':'\\'x'}      | quote
                    ${a} v=1     | {'a':'#x'}        | comment
                    ${a} v=1     | {}                | measurement is missing
                    m v=${a}     | {}                | no field
                    m v=${a}i    | {'a':1.5}         | not a 64-bit integer
                    m v=1 ${a}   | {'a':'1 x'}       | not a 64-bit integer
                    m v=1 ${a}   | {}                | timestamp is missing
                    """)
    void rejectsWhatTheProtocolCannotExpress(String template, String json, String reason) {
        assertThatThrownBy(() -> render(template, json))
                .isInstanceOf(UnwritableRecordException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "m", "${payload}", "m,t v=1", "m v=\"x", "m v=1${a}", "m v=1 2 3", "m,t=\\${a} v=1"})
    void rejectsAnInvalidTemplate(String template) {
        assertThatThrownBy(() -> new LineProtocolTemplate(Template.parse(template)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("MEASUREMENT");
    }
}
