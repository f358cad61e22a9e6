package io.covey.sink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.rules.Row;
import io.covey.rules.Template;
import io.covey.targets.PayloadTemplate;
import io.covey.targets.SinkRecord;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The values of a message cannot change the structure of the topic or payload that a republish sink builds. */
class RepublishTemplatesTest {
    private static final List<String> PIECES = List.of(
            "a",
            "7",
            "/",
            "+",
            "#",
            "$",
            "$tenants/",
            "\"",
            "\\",
            ",",
            ":",
            "}",
            "]",
            "\n",
            "é",
            "${v}",
            "\"open\":true");

    private static Stream<String> values() {
        Random random = new Random(1);
        return Stream.generate(() -> random.ints(random.nextInt(5), 0, PIECES.size())
                        .mapToObj(PIECES::get)
                        .collect(Collectors.joining()))
                .limit(2_000);
    }

    private static SinkRecord record(String from, String value) {
        return new SinkRecord(0, Row.ofJson(JsonObject.of("v", value).encode()), from, value, 0, Properties.EMPTY);
    }

    private static String topic(String template, String from, String value) {
        return new Republisher(
                        Template.parseTopic(template), new PayloadTemplate(Template.parse("")), QoS.AT_MOST_ONCE, false)
                .topicOf(record(from, value));
    }

    private static String payload(String template, String value) {
        return new String(new PayloadTemplate(Template.parse(template)).render(record("in", value)::value), UTF_8);
    }

    @Test
    void aValueIsOneTopicLevelOrTheRowFails() {
        values().forEach(value -> {
            if (value.matches("[^/+#]*")) {
                assertThat(topic("devices/${v}/state", "in", value).split("/", -1))
                        .containsExactly("devices", value, "state");
            } else {
                assertThatIllegalArgumentException()
                        .as(value)
                        .isThrownBy(() -> topic("devices/${v}/state", "in", value));
            }
        });
    }

    @Test
    void aValueIsOneJsonValue() {
        values().forEach(value -> {
            assertThat(new JsonObject(payload(" {\"a\": ${v},\n\"b\": \"<${v}>\"}", value)))
                    .isEqualTo(JsonObject.of("a", value, "b", "<" + value + ">"));
            assertThat(new JsonArray(payload("[${v}]", value))).isEqualTo(JsonArray.of(value));
        });
    }

    @ParameterizedTest
    @CsvSource({
        "copy/${topic}, a/b, x, copy/a/b",
        "copy/${topic}, $tenants/acme/a/b, x, $tenants/acme/copy/a/b",
        "copy/${v/#}, in, a/b, copy/a/b",
        "${clientid/#}, in, a/b, a/b",
        "$tenants/${v}/in, in, acme, $tenants/acme/in"
    })
    void buildsTheTopic(String template, String from, String value, String expected) {
        assertThat(topic(template, from, value)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "devices/${clientid}, pump/commands, write ${clientid/#}",
        "$tenants/${v}/in, acme/commands, write ${v/#}",
        "$tenants/${v}/in, '', a tenant's name",
        "$tenants/acme/${v}, $SYS, does not start with $",
        "${v/#}, $tenants/acme/in, does not start with $",
        "a/${v/#}, b/#, without +"
    })
    void saysWhyARowFails(String template, String value, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> topic(template, "in", value))
                .withMessageContaining(reason);
    }

    @Test
    void aValueAddsNoFieldToATemplateThatOnlyResemblesJson() {
        assertThat(payload("{\"t\":${v}000}", "17")).isEqualTo("{\"t\":17000}");
        assertThat(payload("{\"t\":${v}000}", "1,\"x\":1")).isEqualTo("{\"t\":1,\\\"x\\\":1000}");
    }

    @Test
    void textThatIsNotJsonIsNotEscaped() {
        assertThat(payload("${v}", "\"")).isEqualTo("\"");
        assertThat(payload("[${v}] ${v}", "\"")).isEqualTo("[\"] \"");
    }

    @Test
    void rejectsLevelsOutsideATopic() {
        String sink = "topics=a;type=republish;topic=b;payload=";

        assertThatThrownBy(() -> SinkSettingsTest.read("s", sink + "${topic/#}"))
                .hasMessageContaining("expected }");
    }
}
