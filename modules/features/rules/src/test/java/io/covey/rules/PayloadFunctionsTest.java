package io.covey.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.payload.NamedSchema;
import io.covey.payload.PayloadException;
import io.covey.payload.ProtobufFormat;
import io.covey.protocol.topic.SparkplugMetrics;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Decodes the payloads in {@code payloads.txt}, which other implementations have encoded. */
class PayloadFunctionsTest {
    private static final FunctionTable FUNCTIONS = FunctionTable.builtIn(
            List.of(new NamedSchema("plant", ProtobufFormat.parse(sample("descriptors")), List.of())));
    private static final String READING = "schema_decode('plant', payload, 'Reading')";
    private static final String SPARKPLUG = "spb_decode(payload)";
    private static final String CBOR = "cbor_decode(payload)";

    private static byte[] sample(String name) {
        return Inputs.resource("payloads.txt").stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> hex(line.substring(name.length() + 1)))
                .findAny()
                .orElseThrow();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    private static Rule rule(String expression) {
        return Rule.parse("SELECT " + expression + " AS x FROM \"t/#\"", FUNCTIONS);
    }

    private static String decode(String expression, byte[] payload) {
        return String.valueOf(
                        rule(expression).evaluate(Inputs.of(payload)).get(0).get("x"))
                .replace('"', '\'');
    }

    @Test
    void readsProtobufWithDefaultsUnknownFieldsAndMerges() {
        assertThat(decode(READING, sample("reading")))
                .isEqualTo("{'device':'pump-7','temp':21.1,'offset':-7,'counter':18446744073709551615,"
                        + "'state':'RUNNING','samples':[1,-2],'limits':{'oil':80.5},'line':'车间'}");
        assertThat(decode(READING, hex("7801")))
                .isEqualTo("{'device':'','temp':0.0,'offset':0,'counter':0,'state':'IDLE','samples':[],'limits':{}}");
        assertThat(decode(READING, hex("420178" + "4a023001" + "4a023002" + "2807")))
                .contains("'samples':[1,2]", "'state':7")
                .doesNotContain("line");
        assertThat(decode("schema_check('plant', payload, 'plant.Reading')", sample("reading")))
                .isEqualTo("true");
        assertThat(decode("schema_check('plant', payload, 'Reading')", sample("data")))
                .isEqualTo("false");
    }

    @Test
    void readsCborAndGbk() {
        assertThat(decode(CBOR, sample("cbor")))
                .isEqualTo("{'temp':21.5,'-1':[true,null,'NaN'],'big':-18446744073709551617,'at':1700000000,"
                        + "'raw':'/w==','raw_encoding':'base64'}");
        assertThat(decode("json_decode(charset_decode(payload, 'gbk'))", sample("gbk")))
                .isEqualTo("{'车间':'一号'}");
    }

    @Test
    void resolvesAliasesAlsoInADeadLetter() {
        assertThat(decode(SPARKPLUG, sample("birth")))
                .contains("'keys':['unit']", "'value':-3", "'template_ref':'Motor'");
        Rule metrics = Rule.parse(
                "FOREACH spb_decode(payload) AS p, p.metrics AS m DO m.name AS n, m.value AS v FROM \"t/#\"");
        SparkplugMetrics birth = SparkplugMetrics.ofBirth(sample("birth"));
        RuleInput input = Inputs.of(sample("data")).declaring(birth);
        assertThat(metrics.evaluate(input))
                .isEqualTo(metrics.evaluate(Row.ofMessage(input).input(() -> 0)))
                .hasToString("[{\"n\":\"oil/temp\",\"v\":21.1}, {\"n\":\"offset\",\"v\":-7}, {\"n\":null,\"v\":true}]");
        assertThat(metrics.evaluate(Inputs.of(hex("1206100250f9ff03")).declaring(birth)))
                .as("without a datatype")
                .hasToString("[{\"n\":\"offset\",\"v\":-7}]");
        assertThat(SparkplugMetrics.ofBirth(hex("12050a01611001" + "12050a01621001"))
                        .find(null, 1L))
                .as("an alias of two metrics")
                .isNull();
    }

    @Test
    void rejectsUnknownNamesWhenTheRuleIsLoaded() {
        Map.of(
                        "schema_decode('plnt', payload)",
                        "unknown schema",
                        "schema_decode('plant', payload)",
                        "name the message type",
                        "schema_check('plant', payload, 'X')",
                        "unknown message type",
                        "charset_decode(payload, 'GKB')",
                        "unknown character set")
                .forEach((call, error) -> assertThatThrownBy(() -> rule(call))
                        .isInstanceOf(RuleSyntaxException.class)
                        .hasMessageContaining(error));
        assertThatThrownBy(() -> ProtobufFormat.parse(
                        String.join("\n", Inputs.resource("plant.proto")).getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("protoc --include_imports");
    }

    @Test
    void stopsAtTheLimits() {
        Map.of(
                        "4a00",
                        READING,
                        "1200",
                        SPARKPLUG,
                        "7b",
                        READING,
                        "81",
                        CBOR,
                        "c1",
                        CBOR,
                        "c482",
                        CBOR,
                        "7f",
                        CBOR,
                        "5a7fffffff",
                        CBOR)
                .forEach((unit, call) -> assertThatThrownBy(() -> decode(call, hex(unit.repeat(400_000))), "%s", unit)
                        .isInstanceOf(RuleException.class)
                        .hasMessageNotContaining("internal error"));
    }

    @Test
    @Tag("slow")
    void aCorruptPayloadOrDescriptorIsNeverAnInternalError() {
        Random random = new Random(1);
        for (String name : List.of("reading", "birth", "cbor", "descriptors")) {
            Rule rule = rule(name.equals("birth") ? SPARKPLUG : name.equals("cbor") ? CBOR : READING);
            byte[] valid = sample(name);
            for (int i = 0; i < 5_000; i++) {
                byte[] corrupt = Arrays.copyOf(valid, valid.length - (i % 4 == 0 ? random.nextInt(valid.length) : 0));
                random.ints(1 + i % 3, 0, corrupt.length).forEach(at -> corrupt[at] = (byte) random.nextInt());
                try {
                    if (name.equals("descriptors")) {
                        ProtobufFormat.parse(corrupt);
                    }
                    rule.evaluate(Inputs.of(corrupt).declaring(SparkplugMetrics.ofBirth(corrupt)));
                } catch (RuleException | PayloadException e) {
                    assertThat(e).as(HexFormat.of().formatHex(corrupt)).hasMessageNotContaining("internal error");
                }
            }
        }
    }
}
