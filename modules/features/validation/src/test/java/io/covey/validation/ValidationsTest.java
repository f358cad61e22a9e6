package io.covey.validation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.covey.broker.publish.MessageValidator;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.publish.Violation;
import io.covey.broker.spi.Tracer;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.rules.expression.FunctionTable;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@Timeout(60)
class ValidationsTest {
    private static final String VALID = "valid";
    private final Meters meters = new Meters();

    private static Configuration configuration(String... keys) {
        return ConfigurationLoader.load(
                null,
                Map.of("COVEY_VALIDATIONS__V__TOPICS", "t/#,t/+"),
                Stream.of(keys).map(key -> "validations." + key).toList());
    }

    private Validations open(Configuration configuration) {
        return new Validations(configuration, FunctionTable.BUILT_IN, "node", meters, millis -> millis);
    }

    private static String result(MessageValidator validator, byte[] payload) {
        Message message = new Message("t/1", payload, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        assertThat(validator.matches(message.topic())).isTrue();
        Violation violation = validator.validate(
                new SinkInput(message, "pump", new Identity("ann", "ann", Map.of(), "jwt"), "", List.of()), null);
        return violation == null ? VALID : violation.detail();
    }

    private static String result(Validations validations, String payload) {
        return result(validations.newValidator(), json(payload).getBytes(UTF_8));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private double failures(String... labels) {
        return meters.sum(Metric.VALIDATION_FAILURES, List.of(labels)::equals);
    }

    private void assertOutcome(String key, String payload, String reason) {
        String result = result(open(configuration(key)), payload);
        assertThat(result.equals(VALID)).as(result).isEqualTo(reason.equals(VALID));
        assertThat(failures("v", "enforce", reason)).as(result).isEqualTo(reason.equals(VALID) ? 0 : 1);
        assertThat(meters.sum(Metric.VALIDATION_CHECKS)).isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true | {'a':[1,null,'ü']} | valid
            true | `` | invalid_json
            true | {} {} | invalid_json
            true | {}x | invalid_json
            true | {'a':[1 | invalid_json
            true | {'a':1,'a':2} | invalid_json
            true | NaN | invalid_json
            true | 1e400 | valid
            true | 1e401 | number_limit
            true | 1e-999999999 | number_limit
            true | 1e99999999999 | number_limit
            false | 1 | schema
            {'type':'integer'} | 1.0 | valid
            {'type':'integer'} | '1' | schema
            {'type':'integer','maximum':5} | 1e64 | schema
            {'multipleOf':0.1} | 21.3 | valid
            {'multipleOf':2} | 9007199254740993 | schema
            {'multipleOf':2} | 1e400 | valid
            {'enum':[{'a':1}]} | {'a':1.0} | valid
            {'uniqueItems':true} | [1,1.0] | schema
            {'uniqueItems':true} | {'a':1,'b':1} | valid
            {'pattern':'^[\\\\u4e00-\\\\u9fa5]+\\\\d$'} | '温度1' | valid
            {'patternProperties':{'^a':true},'additionalProperties':false} | {'b':1} | schema
            {'allOf':[{'properties':{'a':true}}],'unevaluatedProperties':false} | {'a':1} | valid
            {'allOf':[{'properties':{'a':true}}],'unevaluatedProperties':false} | {'b':1} | schema
            {'anyOf':[{'type':'string'},{'type':'null'}]} | null | valid
            {'anyOf':[{'type':'string'},{'type':'null'}]} | 1 | schema
            {'if':{'minimum':5},'then':{'const':7}} | 1 | valid
            {'if':{'minimum':5},'then':{'const':7}} | 6 | schema
            {'format':'date-time'} | '2024-02-29T10:00:00Z' | valid
            {'format':'date-time'} | '2023-02-29T10:00:00Z' | schema
            {'format':'email'} | 'ann@example.org' | valid
            {'format':'email'} | 'ann' | schema
            {'format':'regex'} | '(' | valid
            {'$id':'reading.json','$ref':'#/$defs/a','$defs':{'a':{'const':1}}} | 2 | schema
            {'$id':'/schemas/reading','$ref':'#/$defs/a','$defs':{'a':{'const':1}}} | 1 | valid
            {'$schema':'http://json-schema.org/schema#','items':[{'const':1}]} | [2] | schema
            {'$schema':'http://json-schema.org/schema#','minimum':1,'exclusiveMinimum':true} | 1 | schema
            {'$schema':'https://json-schema.org/draft-07/schema','type':'string'} | 1 | schema
            {'$ref':'#/$defs/0402','$defs':{'0402':{'const':1},'402':false}} | 1 | valid
            {'$ref':'#/$defs/0402/$defs/00','$defs':{'0402':{'$defs':{'00':{'const':1}}}}} | 2 | schema
            {'$ref':'#/$defs/12345678901','$defs':{'12345678901':{'const':1}}} | 1 | valid
            {'$ref':'#/$defs/a/anyOf/0','$defs':{'a':{'anyOf':[{'const':1}]}}} | 2 | schema
            {'id':'reading','properties':{'id':{'id':'x','type':'string'}}} | {'id':1} | schema
            {'$schema':'http://json-schema.org/draft-04/schema#','id':'reading','type':'string'} | 'a' | valid
            {'pattern':'^\\\\s+$'} | '\\u00a0\\ufeff\\u2003\\u000b' | valid
            {'pattern':'^[a\\\\s]$'} | '\\u3000' | valid
            {'pattern':'^\\\\S$'} | '\\u00a0' | schema
            {'pattern':'^[^\\\\S]$'} | 'a' | schema
            {'pattern':'^\\\\p{Letter}+$'} | 'ü温' | valid
            {'pattern':'^[\\\\P{Letter}]+$'} | 'ü' | schema
            {'pattern':'^\\\\p{Script=Greek}\\\\p{gc=Nd}$'} | 'π1' | valid
            {'pattern':'^\\\\p{Alphabetic}$'} | '1' | schema
            {'pattern':'^\\\\u{1F600}\\\\ud83d\\\\ude00\\\\cI$'} | '😀😀\\t' | valid
            {'$id':'urn:a','$defs':{'n':{'$id':'urn:b','type':'number'}},'$ref':'urn:b'} | [] | schema
            {'$dynamicAnchor':'a','type':'array','items':{'$dynamicRef':'#a'}} | [[1]] | schema
            {'$schema':'http://json-schema.org/draft-04/schema#','maximum':1,'exclusiveMaximum':true} | 1 | schema
            {'$schema':'http://json-schema.org/draft-06/schema#','contains':{'const':1}} | [1] | valid
            {'$schema':'https://json-schema.org/draft-07/schema','items':[{'type':'null'}]} | [1] | schema
            {'$schema':'https://json-schema.org/draft/2019-09/schema','$ref':'#'} | 1 | depth_limit
            """)
    void aSchemaDecides(String schema, String payload, String reason) {
        assertOutcome("v.schema=" + json(schema), payload, reason);
    }

    private static String array(int items, IntFunction<String> item) {
        return IntStream.range(0, items).mapToObj(item).collect(Collectors.joining(",", "[", "]"));
    }

    private static String nested(int depth, String value) {
        return "[".repeat(depth) + value + "]".repeat(depth);
    }

    static Stream<Arguments> costlyMessages() {
        String twice = "[{'type':'array','items':{'$ref':'#'}},{'type':'array','items':{'$ref':'#'}}]";
        return Stream.of(
                arguments("size_limit", "true", " ".repeat(1 << 20) + 1),
                arguments("number_limit", "true", "1".repeat(StrictJson.NUMBER_LENGTH_MAX + 1)),
                arguments(VALID, "{'anyOf':" + twice + "}", nested(StrictJson.DEPTH_MAX, "")),
                arguments("depth_limit", "true", nested(StrictJson.DEPTH_MAX + 1, "")),
                arguments("step_limit", "true", array(100_000, i -> "1e400")),
                arguments("step_limit", "{'anyOf':" + twice + "}", nested(100, "1")),
                arguments("step_limit", "{'allOf':" + twice + "}", nested(100, "")),
                arguments("step_limit", "{'anyOf':" + twice + ",'unevaluatedItems':false}", nested(100, "")),
                arguments(VALID, "{'uniqueItems':true}", array(50_000, Integer::toString)),
                // All these numbers have the same hash code.
                arguments("step_limit", "{'uniqueItems':true}", array(50_000, i -> Long.toString(i * 0x1_0000_0001L))),
                arguments("step_limit", "{'items':{'multipleOf':0.1}}", array(2_000, i -> "1e400")),
                arguments("step_limit", "{'contains':{'format':'date'}}", array(100_000, i -> "'x'")),
                arguments(
                        "step_limit",
                        "{'contains':{'propertyNames':{'enum':" + array(5_000, Integer::toString) + "}}}",
                        array(20_000, i -> "{'a':1}")),
                arguments("schema", "{'format':'hostname'}", "'" + "a.".repeat(100_000) + "a'"),
                arguments("schema", "{'pattern':'^(a+)+$'}", "'" + "a".repeat(10_000) + "b'"),
                arguments("step_limit", "{'pattern':'a{900}b'}", "'" + "a".repeat(900_000) + "'"),
                arguments("step_limit", "{'patternProperties':{'a{900}b':true}}", "{'" + "a".repeat(900_000) + "':1}"),
                arguments(
                        VALID,
                        "{'items':{'required':['t'],'properties':{'t':{'type':'number','maximum':99}}}}",
                        array(25_000, i -> "{'ts':1709290800250,'t':21.5,'id':'a1'}")));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("costlyMessages")
    void workIsBounded(String reason, String schema, String payload) {
        assertOutcome("v.schema=" + json(schema), payload, reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            payload.id = clientid AND username = 'ann' | {'id':'pump'} | valid
            payload.t < 5 | {'t':5} | condition
            payload.t < 5 | {} | condition
            payload.t < 5 | on | invalid_json
            payload IN ('on', 'off') | on | valid
            1 / payload.t > 0 | {'t':0} | condition_error
            """)
    void aConditionDecides(String condition, String payload, String reason) {
        assertOutcome("v.condition=" + condition, payload, reason);
    }

    @Test
    void theReasonIsShortAndSendableAndOtherEncodingsAreRejected() {
        Validations validations = open(configuration("v.schema={\"additionalProperties\":false}"));
        assertThat(result(validations, "{'\\u0000\\u0085\\uffff\\n" + "a".repeat(70_000) + "':1}"))
                .contains("'????aaa")
                .hasSizeLessThan(300);
        assertThat(result(validations, "secret"))
                .contains("invalid JSON at line 1")
                .doesNotContain("secret");
        assertThat(result(validations.newValidator(), new byte[] {'"', (byte) 0xC0, (byte) 0x80, '"'}))
                .endsWith("not UTF-8");
        assertThat(result(validations.newValidator(), "{}".getBytes(StandardCharsets.UTF_16LE)))
                .contains("invalid JSON");
    }

    @Test
    void allValidationsOfATopicApplyInTheirModesAndFollowAReload() {
        Validations validations = open(configuration(
                "a.topics=#",
                "a.schema=false",
                "a.mode=report",
                "b.topics=#",
                "b.schema=false",
                "b.mode=disabled",
                "v.schema=true",
                "v.condition=payload = '1'"));
        MessageValidator validator = validations.newValidator();
        assertThat(result(validator, new byte[] {'1'})).isEqualTo(VALID);
        assertThat(result(validator, new byte[] {'2'})).isEqualTo("validation v: the condition is not met");
        assertThat(failures("a", "report", "schema")).isEqualTo(2);
        assertThat(validator.matches("$SYS/broker/uptime")).isFalse();

        validations
                .prepare(configuration("v.schema=true"), FunctionTable.BUILT_IN)
                .run();
        assertThat(result(validator, new byte[] {'2'})).isEqualTo(VALID);
        assertThat(validator.matches("other")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            schema | {type: nummer} | /type: does not have a value in the enumeration
            schema | '{"type": }' | line 1, column 10
            schema | '{"type": "number",}' | without comments or trailing commas
            schema | {type: number, type: string} | duplicate key
            schema | {pattern: '(?=a)'} | no lookaround
            schema | {pattern: '(a{999}){999}'} | too large
            schema | {$ref: '#/$defs/missing'} | cannot be resolved
            schema | {$ref: '#missing'} | missing
            schema | {$ref: other.json} | only references within the schema
            schema | {unevaluatedItems: {$ref: 'classpath:draft-07/schema'}} | only references within the schema
            schema | {$schema: 'urn:mine'} | unknown $schema
            schema-file | missing.json | no such file
            condition | payload.t > | line 1, column 12
            condition | t > 1 | unknown column t
            condition | nothing(payload) | nothing
            condition | SELECT * WHERE qos = 1 | only the expression after WHERE
            """)
    void anErrorNamesFileLineAndKey(String key, String value, String problem, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(
                directory.resolve("covey.yaml"), "validations.v:\n  topics: t\n  " + key + ": " + value);
        assertThatThrownBy(() -> open(ConfigurationLoader.load(file, Map.of(), List.of())))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("validations.v." + key, file + " line 3", problem);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a/#/b", "$SYS/#", "$delayed/1/t", "$share/g/t"})
    void aFilterThatCannotMatchIsAnError(String filter) {
        assertThatThrownBy(() -> open(configuration("v.topics=" + filter, "v.schema=true")))
                .hasMessageContainingAll("validations.v.topics", "Topic Filter");
    }

    @ParameterizedTest
    @ValueSource(strings = {"enforce", "report"})
    void aFailureIsTraced(String mode) {
        List<Object> traced = new ArrayList<>();
        Tracer tracer = (Tracer) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Tracer.class},
                (proxy, method, values) -> traced.addAll(List.of(values)));
        MessageValidator validator =
                open(configuration("v.condition=qos = 2", "v.mode=" + mode)).newValidator();
        Message message = new Message("t/1", new byte[0], QoS.AT_MOST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        assertThat(validator.matches(message.topic())).isTrue();
        validator.validate(new SinkInput(message, "pump", Identity.NONE, "host:1", List.of()), tracer);
        assertThat(traced)
                .containsExactly(
                        "pump", "host:1", message, "validation v: the condition is not met", mode.equals("enforce"));
    }

    @Test
    void noReferenceIsFetched(@TempDir Path directory) throws IOException {
        Path other = Files.writeString(directory.resolve("other.json"), "{}");
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.configureBlocking(false);
            for (String uri : List.of(
                    other.toUri().toString(),
                    "http://127.0.0.1:" + server.socket().getLocalPort())) {
                for (String keyword : List.of("$ref", "$dynamicRef", "$schema")) {
                    assertThatThrownBy(() ->
                                    open(configuration(json("v.schema={'items':{'" + keyword + "':'" + uri + "'}}"))))
                            .isInstanceOf(ConfigurationException.class);
                }
            }
            assertThat(server.accept()).isNull();
        }
    }

    @Test
    void aSchemaMayBeNestedYamlAsHelmWritesIt(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("covey.yaml"), """
                validations:
                  v:
                    topics: [t/1]
                    schema:
                      additionalProperties: false
                      properties:
                        a.b: {maximum: 1e+06}
                        c: {enum: ["1", on, null, 'a"\\b']}
                        d: {maxLength: 1e+06}
                """);
        Validations validations = open(ConfigurationLoader.load(file, Map.of(), List.of()));
        assertThat(result(validations, "{'a.b':1000000,'c':'on'}")).isEqualTo(VALID);
        assertThat(result(validations, "{'a.b':1000001}"))
                .isEqualTo("validation v: /a.b: must have a maximum value of 1000000");
        assertThat(result(validations, "{'c':1}")).contains("/c");
    }

    @Test
    void aSchemaFileIsReloadedUnlessItIsInvalid(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("schema.json"), "\uFEFF{\r\n\u00A0\"const\": \"ü\"\r\n}");
        Validations validations = open(configuration("v.schema-file=" + file));
        assertThat(result(validations, "'ü'")).isEqualTo(VALID);
        for (String content : List.of("false", "{")) {
            Files.writeString(file, content);
            validations.poll();
            validations.poll();
            assertThat(result(validations, "'ü'")).isNotEqualTo(VALID);
        }
    }
}
