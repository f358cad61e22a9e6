package io.covey.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.broker.publish.SinkInput;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.payload.NamedSchema;
import io.covey.payload.TextFormat;
import io.covey.protocol.Message;
import io.covey.rules.expression.FunctionTable;
import io.covey.source.log.Checkpoint;
import io.covey.source.log.SourceRecord;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceSettingsTest {

    private static final List<String> VALID = List.of("servers=kafka", "topics=commands", "topic=devices/${key}");
    private static final long NOW = 1_000_000;

    private static List<SourceSettings> read(List<String> assignments) {
        return SourceSettings.all(ConfigurationLoader.load(null, Map.of(), assignments), FunctionTable.BUILT_IN);
    }

    private static List<String> section(String name, String... changes) {
        Map<String, String> keys = new LinkedHashMap<>();
        Stream.concat(VALID.stream(), Stream.of(changes)).forEach(each -> keys.put(each.split("=", 2)[0], each));
        return keys.values().stream()
                .map(each -> "sources." + name + "." + each)
                .toList();
    }

    private static SourceRecord record(String value, String... headers) {
        List<SourceRecord.Header> pairs = IntStream.range(0, headers.length / 2)
                .mapToObj(i -> new SourceRecord.Header(headers[2 * i], headers[2 * i + 1].getBytes(UTF_8)))
                .toList();
        return new SourceRecord("commands", 2, 5, NOW - 10_000, "pump".getBytes(UTF_8), value.getBytes(UTF_8), pairs);
    }

    /** Returns the steps of a record as text, or the reason for skipping it. The cluster time is 0. */
    private static List<String> convert(SourceRecord record, String... changes) {
        List<Step> steps = new ArrayList<>();
        SkipReason skipped = read(section("a", changes))
                .get(0)
                .converter
                .convert(record, record.offset(), new RecordConverter.Context("node1", 0, NOW, () -> 0), steps);
        return skipped != null
                ? List.of(skipped.label())
                : steps.stream().map(SourceSettingsTest::describe).toList();
    }

    private static String describe(Step step) {
        SinkInput input = step.input();
        if (input == null) {
            return step.failure();
        }
        Message message = input.message();
        return message.topic() + " " + new String(message.payload(), UTF_8)
                + (message.expiresAtMillis() == Message.NEVER ? "" : " until " + message.expiresAtMillis());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
                    servers=                       | sources.a.servers: missing (sources.a.type is kafka
                    topics=                        | either topics with Kafka topics, or sql
                    sql=SELECT * FROM "commands"   | either topics with Kafka topics, or sql
                    topics=commands/#              | sources.a.topics: 'commands/#' (from --set) is not allowed
                    topic=                         | expected an MQTT Topic Name
                    topic=$tenants/acme/a          | the key tenant selects a tenant
                    topic=a/${clientid}            | instead of ${clientid}
                    topic=a/${key                  | a valid template
                    tenant=a/b                     | sources.a.tenant: 'a/b'
                    user-name=covey                | sources.a.password: missing
                    properties=group.id=other      | the name of a consumer property, except deserializers, group.id
                    properties=max.poll.records=no | valid consumer properties
                    """)
    void anInvalidSourceNamesTheKeyAndWhatIsAllowed(String change, String message) {
        assertThatThrownBy(() -> read(section("a", change)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void twoSourcesCannotShareAGroup() {
        List<String> both = new ArrayList<>(section("a"));
        both.addAll(section("b", "group=covey-source-a"));

        assertThatThrownBy(() -> read(both)).hasMessageContaining("another consumer group than that of the source a");
    }

    @Test
    void theGroupProtocolOfKafka4IsAccepted() {
        assertThat(read(section("a", "properties=group.protocol=consumer"))).hasSize(1);
    }

    @Test
    void aRuleSeesTheColumnsOfTheRecord() {
        assertThat(convert(record("{}", "h", "v"), "topics=", "sql=SELECT * FROM \"commands\""))
                .containsExactly("devices/pump {\"topic\":\"commands\",\"partition\":2,\"offset\":5,\"key\":\"pump\","
                        + "\"payload\":\"{}\",\"headers\":{\"h\":\"v\"},\"timestamp\":990000,\"node\":\"node1\"}");
        assertThat(convert(
                        record("1", "h", "v"),
                        "topics=",
                        "sql=SELECT payload AS n FROM \"commands\" WHERE headers.h = 'w'"))
                .containsExactly("filtered");
    }

    @Test
    void aRecordWithOneInvalidRowPublishesNone() {
        String[] rule = {
            "topics=", "sql=FOREACH payload.to AS device DO device FROM \"commands\"", "topic=${device}", "payload=on"
        };

        assertThat(convert(record("{\"to\":[\"a\",\"b\"]}"), rule)).containsExactly("a on", "b on");
        assertThat(convert(record("{\"to\":[\"a\",\"$SYS\"]}"), rule))
                .singleElement()
                .asString()
                .startsWith("cannot publish to '$SYS'");
    }

    @Test
    void aValueAddsNoTopicLevelOrJsonField() {
        SourceRecord record = record("{\"to\":\"a/b\",\"text\":\"1,\\\"open\\\":2\"}");

        assertThat(convert(record, "topic=devices/${payload.to}"))
                .singleElement()
                .asString()
                .contains("would add a topic level", "write ${payload.to/#}");
        assertThat(convert(record, "topic=devices/${payload.to/#}", "payload={\"v\":${payload.text}}"))
                .containsExactly("devices/a/b {\"v\":\"1,\\\"open\\\":2\"}");
        assertThat(fingerprint("topic=devices/${key/#}")).isEqualTo(fingerprint());
    }

    @Test
    void theShorterOfExpiryAndHeaderCountsFromTheTimestamp() {
        String header = "mqtt.message-expiry-interval";

        assertThat(convert(record("x", header, "60"), "expiry=30s")).containsExactly("devices/pump x until 20000");
        assertThat(convert(record("x", header, "15"), "expiry=30s")).containsExactly("devices/pump x until 5000");
        assertThat(convert(record("x", header, "10"))).containsExactly("expired");
        assertThat(convert(record("x", header, "soon")))
                .singleElement()
                .asString()
                .contains("not a decimal number");
    }

    @Test
    void aRecordPassesEachSourceOnceAndAtMostSixteen() {
        assertThat(convert(record("x", "mqtt.via", "$source/b/other"))).containsExactly("devices/pump x");
        assertThat(convert(record("x", "mqtt.via", "$source/b/other,$source/a/commands")))
                .containsExactly("loop");
        assertThat(convert(record("x", "mqtt.via", "$source/b/other,".repeat(20))))
                .containsExactly("loop");
    }

    @Test
    void aDeadLetterKeepsTheWholeRecord() {
        Step step = new Step(0, record("x", "h", "v"), 3, null, "reason");

        assertThat(SourceLetters.decode(SourceLetters.encode(step)))
                .usingRecursiveComparison()
                .isEqualTo(step);
    }

    @Test
    void onlyAnUnchangedCommitKeepsItsGeneration() {
        Checkpoint stored = new Checkpoint(10, "id", -7);

        assertThat(Checkpoint.resume(10, stored.metadata(""), "id", () -> 1)).isEqualTo(stored);
        assertThat(Checkpoint.resume(10, "", "id", () -> 1)).isEqualTo(new Checkpoint(10, "id", 1));
        assertThat(Checkpoint.resume(4, stored.metadata(""), "id", () -> 1)).isEqualTo(new Checkpoint(4, "id", 1));
        assertThat(Checkpoint.resume(10, stored.metadata(""), "new", () -> 1)).isEqualTo(new Checkpoint(10, "new", 1));
        assertThat(Checkpoint.parse(stored.metadata(" cluster 7"))).isEqualTo(stored);
    }

    @Test
    void onlyAnotherRecordedRuleStartsANewGeneration() {
        String rule = fingerprint();
        String other = fingerprint("topic=other");
        Checkpoint stored = new Checkpoint(10, "id", -7).forRule(rule, () -> 1);

        assertThat(stored).isEqualTo(new Checkpoint(10, "id", -7, rule));
        assertThat(stored.forRule(rule, () -> 1)).isEqualTo(stored);
        assertThat(stored.forRule(other, () -> 1)).isEqualTo(new Checkpoint(10, "id", 1, other));
        assertThat(Checkpoint.parse(stored.metadata(""))).isEqualTo(stored);
        assertThat(Checkpoint.parse(stored.metadata(" cluster 7"))).isEqualTo(stored);
        assertThat(Checkpoint.clusterOf(stored.metadata(" cluster 7"))).isEqualTo("cluster");
        assertThat(stored.metadata(" cluster 7"))
                .as("what 0.4.0 parses")
                .matches("covey1 (\\d{1,18}) (\\S+) (\\p{XDigit}{16})(?: (\\S+) \\d+)?");
    }

    private static String fingerprint(String... changes) {
        return read(section("a", changes)).get(0).ruleFingerprint;
    }

    @Test
    void theFingerprintChangesOnlyWithTheRowsOrTheirReceivers() {
        assertThat(fingerprint("payload=on", "qos=2", "paused=true", "topics=commands,more"))
                .isEqualTo(fingerprint())
                .isEqualTo("8e5d9c368adbc37f");
        assertThat(List.of(
                        fingerprint(),
                        fingerprint("topic=other"),
                        fingerprint("tenant=acme"),
                        fingerprint("topics=", "sql=SELECT * FROM \"commands\"")))
                .doesNotHaveDuplicates();
    }

    @Test
    void theFingerprintChangesWithTheSchemasOnlyIfTheRuleDecodes() {
        List<String> decoding =
                section("a", "topics=", "sql=SELECT schema_decode('s', payload) AS v FROM \"commands\"");

        assertThat(withCharset(decoding, "UTF-8")).isNotEqualTo(withCharset(decoding, "UTF-16"));
        assertThat(withCharset(section("a"), "UTF-8")).isEqualTo(fingerprint());
    }

    @Test
    void theFingerprintIgnoresSchemasThatTheRuleCannotName() {
        String other = "schemas.other.type=text";
        String literal = "sql=SELECT schema_decode( 's', payload) AS v FROM \"commands\"";
        String computed = "sql=SELECT schema_decode('' + key, payload) AS v FROM \"commands\"";

        assertThat(withCharset(section("a", "topics=", literal), "UTF-8", other))
                .isEqualTo(withCharset(section("a", "topics=", literal), "UTF-8"));
        assertThat(withCharset(section("a", "topics=", computed), "UTF-8", other))
                .isNotEqualTo(withCharset(section("a", "topics=", computed), "UTF-8"));
    }

    private static String withCharset(List<String> source, String charset, String... more) {
        List<String> keys = new ArrayList<>(source);
        keys.addAll(List.of("schemas.s.type=text", "schemas.s.charset=" + charset));
        keys.addAll(List.of(more));
        FunctionTable functions =
                FunctionTable.builtIn(List.of(new NamedSchema("s", TextFormat.named(charset), List.of())));
        return SourceSettings.all(ConfigurationLoader.load(null, Map.of(), keys), functions)
                .get(0)
                .ruleFingerprint;
    }

    @Test
    void jsonAfterASchemaRegistryPrefixIsReadable() {
        String framed = "\0\0\0\0\7{\"to\":\"fan\"}";
        String avro = "\0\0\0\0\7{x";

        assertThat(convert(record(framed), "topics=", "sql=SELECT payload.to AS d FROM \"commands\""))
                .containsExactly("devices/pump {\"d\":\"fan\"}");
        assertThat(convert(record(framed), "topic=${payload.to}")).containsExactly("fan " + framed);
        assertThat(convert(record(framed), "payload=${payload}")).containsExactly("devices/pump {\"to\":\"fan\"}");
        assertThat(convert(record(avro), "payload=${payload}")).containsExactly("devices/pump " + avro);
    }

    @ParameterizedTest
    @CsvSource({"'', an empty value", "fffe, is binary", "0102, is binary", "0000002a, is binary"})
    void aKeyThatGivesAnUnusableTopicFails(String hex, String reason) {
        SourceRecord record =
                new SourceRecord("commands", 0, 0, NOW, HexFormat.of().parseHex(hex), new byte[0], List.of());

        assertThat(convert(record)).singleElement().asString().contains(reason);
        assertThat(convert(record, "topics=", "sql=SELECT bin2hexstr(key) AS id FROM \"commands\"", "topic=d${id}"))
                .singleElement()
                .asString()
                .startsWithIgnoringCase("d" + hex + " ");
    }
}
