package io.covey.bridge.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bridge.settings.TopicRule.Direction;
import io.covey.bucket.model.QueueLimits;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BridgeSettingsTest {
    private static final String RULES = "sensors/# both 1 local/ remote/";

    @TempDir
    Path directory;

    private static List<BridgeSettings> bridges(String... assignments) {
        return BridgeSettings.all(ConfigurationLoader.load(null, Map.of(), List.of(assignments)), "");
    }

    /** A bridge named plant with an address and a rule, and some further keys as {@code key=value}. */
    private static BridgeSettings plant(String... further) {
        return bridges(Stream.concat(
                                Stream.of("bridges.plant.address=far:1999", "bridges.plant.topics=" + RULES),
                                Stream.of(further).map(assignment -> "bridges.plant." + assignment))
                        .toArray(String[]::new))
                .get(0);
    }

    private BridgeSettings fromFile(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("covey.yaml"), text);
        return BridgeSettings.all(ConfigurationLoader.load(file, Map.of(), List.of()), "")
                .get(0);
    }

    private static void assertMistake(String assignment, String... told) {
        assertThatThrownBy(() -> plant(assignment))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("bridges.plant.")
                .hasMessageContainingAll(told)
                .message()
                .doesNotContain("\n");
    }

    @Test
    void withoutAnyKeyThereIsNoBridge() {
        assertThat(bridges()).isEmpty();
        assertThat(bridges("bridges.plant.enabled=false", "bridges.plant.protocol=5"))
                .isEmpty();
    }

    @Test
    void everythingButAddressAndTopicsHasADefault() {
        BridgeSettings bridge = plant();

        assertThat(bridge.name()).isEqualTo("plant");
        assertThat(bridge.remote().addresses()).hasToString("[far:1999]");
        assertThat(bridge.remote().roundRobin()).isFalse();
        assertThat(bridge.remote().version()).isNull();
        assertThat(bridge.remote().retrySecondsMin()).isEqualTo(1);
        assertThat(bridge.remote().retrySecondsMax()).isEqualTo(30);
        assertThat(bridge.session().userName()).isEmpty();
        assertThat(bridge.session().password().get()).isNull();
        assertThat(bridge.session().keepAliveSeconds()).isEqualTo(60);
        assertThat(bridge.session().cleanStart()).isFalse();
        assertThat(bridge.session().expirySeconds()).isEqualTo(0xFFFFFFFFL);
        assertThat(bridge.session().receiveMaximum()).isEqualTo(1024);
        assertThat(bridge.session().unackedMax()).isEqualTo(20);
        assertThat(bridge.limits()).isEqualTo(new BridgeSettings.Limits(0, QoS.EXACTLY_ONCE, 0, 0, 30));
        assertThat(bridge.topics())
                .containsExactly(new TopicRule("sensors/#", Direction.BOTH, QoS.AT_LEAST_ONCE, "local/", "remote/"));
    }

    @Test
    void everyKeyReachesItsSetting() {
        BridgeSettings bridge = plant(
                "address-order=Round_Robin",
                "protocol=mqttv311",
                "user-name=ann",
                "password=hidden",
                "client-id=c1",
                "keep-alive=5",
                "clean-start=yes",
                "session-expiry=7",
                "receive-maximum=8",
                "max-inflight=9",
                "max-packet-size=10",
                "max-qos=1",
                "message-rate=11",
                "ack-timeout=12",
                "retry-min=2",
                "retry-max=3");

        assertThat(bridge.remote().roundRobin()).isTrue();
        assertThat(bridge.remote().version()).isEqualTo(ProtocolVersion.V3_1_1);
        assertThat(bridge.remote().retrySecondsMin()).isEqualTo(2);
        assertThat(bridge.remote().retrySecondsMax()).isEqualTo(3);
        assertThat(bridge.session().userName()).isEqualTo("ann");
        assertThat(bridge.session().password().get())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("hidden");
        assertThat(bridge.session().clientId()).isEqualTo("c1");
        assertThat(bridge.session().keepAliveSeconds()).isEqualTo(5);
        assertThat(bridge.session().cleanStart()).isTrue();
        assertThat(bridge.session().expirySeconds()).isEqualTo(7);
        assertThat(bridge.session().receiveMaximum()).isEqualTo(8);
        assertThat(bridge.session().unackedMax()).isEqualTo(9);
        assertThat(bridge.limits()).isEqualTo(new BridgeSettings.Limits(10, QoS.AT_LEAST_ONCE, 11, 0, 12));
        assertThat(plant("protocol=5.0").remote().version()).isEqualTo(ProtocolVersion.V5);
        assertThat(plant("protocol=3.1").remote().version()).isEqualTo(ProtocolVersion.V3_1);
        assertThat(bridge.toString()).doesNotContain("hidden");
    }

    @ParameterizedTest
    @CsvSource({
        "a, a:1883",
        "a:1, a:1",
        "mqtt://a, a:1883",
        "TCP://a:2/, a:2",
        "mqtt-tcp://10.0.0.1:1883, 10.0.0.1:1883",
        "mqtts://a, a:8883+tls",
        "ssl://a, a:8883+tls",
        "tls://a:1, a:1+tls",
        "tls+mqtt-tcp://a:1, a:1+tls",
        "[::1]:1883, [::1]:1883",
        "'a:1, b:2', 'a:1 b:2'",
        "'a b:2', 'a:1883 b:2'",
        "'a, mqtts://b', 'a:1883 b:8883+tls'"
    })
    void anAddressIsTakenAsOtherBrokersWriteIt(String written, String expected) {
        assertThat(plant("address=" + written).remote().addresses().stream()
                        .map(address -> address + (address.tls() == null ? "" : "+tls"))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @Test
    void tlsIsForAddressesWithoutAScheme() {
        assertThat(plant("address=a", "tls=true").remote().addresses().get(0).port())
                .isEqualTo(8883);
        assertThat(plant("address=a,mqtts://b", "tls=true", "verify-host=false")
                        .remote()
                        .addresses())
                .allSatisfy(address -> {
                    assertThat(address.tls()).isNotNull();
                    assertThat(address.tls().hostVerified()).isFalse();
                });
        assertThatThrownBy(() -> plant("address=mqtt://a", "tls=true"))
                .hasMessage(
                        "bridges.plant.address: 'mqtt://a' (from --set) is not allowed; expected mqtts:// or no scheme"
                                + " while bridges.plant.tls is true (from --set)");
    }

    @ParameterizedTest
    @CsvSource({
        "a:0, a:0",
        "a:70000, ports from 1 to 65535",
        "::1, [address]:port",
        "http://a, http://a",
        "mqtt-quic://a:14567, mqtt-quic",
        "a:b, a:b",
        "mqtt://a/x, host:port"
    })
    void anAddressThatIsNoneIsToldWithWhatIsAllowed(String written, String told) {
        String shown = written.replace("/x", "/****");
        assertMistake("address=" + written, "address: '" + shown + "' (from --set) is not allowed; expected", told);
    }

    @Test
    void aPasswordInAnAddressIsNotShown() {
        for (String address : List.of("mqtt://ann:hidden@a", "ann:hidden@a:1883")) {
            assertThatThrownBy(() -> plant("address=" + address))
                    .hasMessageContaining("bridges.plant.user-name")
                    .message()
                    .doesNotContain("hidden");
        }
    }

    @Test
    void addressAndTopicsAreNeeded() throws Exception {
        Path file = Files.writeString(directory.resolve("covey.yaml"), "bridges:\n  plant:\n    topics: a\n");
        Configuration withoutAddress = ConfigurationLoader.load(file, Map.of(), List.of());

        assertThatThrownBy(() -> BridgeSettings.all(withoutAddress, ""))
                .hasMessageStartingWith("bridges.plant.address: missing (bridges.plant.topics is from " + file
                        + " line 3); expected host:port");
        assertThatThrownBy(() -> bridges("bridges.plant.address=a"))
                .hasMessageStartingWith(
                        "bridges.plant.topics: missing (bridges.plant.address is from --set); expected pattern");
    }

    @Test
    void whatExcludesEachOtherIsToldOf() {
        assertMistake("retry-min=60", "bridges.plant.retry-max: '30'", "60 seconds of bridges.plant.retry-min");
        assertMistake("password=hidden", "bridges.plant.password", "bridges.plant.user-name"); // [MQTT311-3.1.2-22]
        assertThat(plant("password=token", "protocol=5").session().userName()).isEmpty();
        assertMistake("ca-file=/ca.pem", "ca-file: '/ca.pem' (from --set)", "set bridges.plant.tls to true");
        assertThatThrownBy(() -> plant("tls=true", "key-file=/k.pem"))
                .hasMessageContaining("without bridges.plant.certificate-file");
        assertThatThrownBy(() -> plant("tls=true", "ca-file=/none.pem"))
                .hasMessage("bridges.plant.ca-file: '/none.pem' (from --set) cannot be used: no such file");
        assertThatThrownBy(() -> plant("tls=true", "certificate-file=/none.pem"))
                .hasMessage("bridges.plant.certificate-file: '/none.pem' (from --set) cannot be used: no such file");
    }

    @Test
    void bridgesToTheSameBrokerHaveClientIdsOfTheirOwn() {
        String[] same = {
            "bridges.a.address=far", "bridges.a.topics=a", "bridges.a.client-id=x",
            "bridges.b.address=far", "bridges.b.topics=b", "bridges.b.client-id=x"
        };

        assertThatThrownBy(() -> bridges(same))
                .hasMessage(
                        "bridges.b.client-id: 'x' (from --set) is not allowed; expected a client id other than that of bridges.a, which connects to the same broker");
        assertThat(bridges(
                        "bridges.a.address=far", "bridges.a.topics=a", "bridges.b.address=far", "bridges.b.topics=b"))
                .extracting(bridge -> bridge.session().clientId())
                .doesNotHaveDuplicates()
                .allSatisfy(id -> assertThat(id).endsWith("-" + id.charAt(id.length() - 1)));
    }

    /** Two sites with the same configuration must not throw each other out at their common broker. */
    @Test
    void theClientIdIsTheSameOnAllNodesOfAClusterAndNowhereElse() {
        assertThat(clientId("9f86d081-884c-4d65", "node.name=n1"))
                .isEqualTo(clientId("9f86d081-884c-4d65", "node.name=n2"))
                .isEqualTo("covey-plant-9f86d081")
                .isNotEqualTo(clientId("2c26b46b-68ff-4c68"));
        assertThat(clientId("", "cluster.enabled=true", "cluster.name=north")).isEqualTo("north-plant");
        assertThat(clientId("")).endsWith("-plant");
        assertThat(clientId("9f86d081-884c-4d65", "bridges.plant.client-id=c1")).isEqualTo("c1");
    }

    private static String clientId(String formation, String... further) {
        List<String> assignments = new ArrayList<>(List.of("bridges.plant.address=far", "bridges.plant.topics=#"));
        assignments.addAll(List.of(further));
        return BridgeSettings.all(ConfigurationLoader.load(null, Map.of(), assignments), formation)
                .get(0)
                .session()
                .clientId();
    }

    @Test
    void settingsFromTheSameConfigurationAreEqual() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "one\n");
        Map<String, String> variables = Map.of("COVEY_BRIDGES__PLANT__PASSWORD_FILE", secret.toString());
        List<String> assignments =
                List.of("bridges.plant.address=mqtts://a", "bridges.plant.topics=#", "bridges.plant.user-name=ann");
        BridgeSettings first = BridgeSettings.all(ConfigurationLoader.load(null, variables, assignments), "")
                .get(0);

        Files.writeString(secret, "two\r\n");
        BridgeSettings second = BridgeSettings.all(ConfigurationLoader.load(null, variables, assignments), "")
                .get(0);

        assertThat(first).isEqualTo(second).hasSameHashCodeAs(second);
        assertThat(first.session().password().get())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("one");
        first.refresh();
        assertThat(first.session().password().get())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("two");
        Files.delete(secret);
        first.refresh();
        assertThat(first.session().password().get())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("two");
        assertThat(plant("user-name=ann", "password=one")).isNotEqualTo(plant("user-name=ann", "password=two"));
    }

    @Test
    void changesTellWhichBridgesHaveToBeginAnew() {
        List<BridgeSettings> before = bridges(
                "bridges.a.address=far", "bridges.a.topics=a",
                "bridges.b.address=mqtts://far", "bridges.b.topics=b",
                "bridges.c.address=far", "bridges.c.topics=c");
        String[] after = {
            "bridges.b.address=mqtts://far", "bridges.b.topics=b",
            "bridges.c.address=far", "bridges.c.topics=c out 1",
            "bridges.d.address=far", "bridges.d.topics=d"
        };

        BridgeChanges changes = BridgeChanges.between(before, bridges(after));

        assertThat(changes).hasToString("added=[d] changed=[c] removed=[a]");
        assertThat(changes.all()).isEqualTo(bridges(after)).element(0).isSameAs(before.get(1));
        assertThat(BridgeChanges.between(before, before).isEmpty()).isTrue();
    }

    /** The same bridge as its operator's editor may save it. */
    @ParameterizedTest
    @CsvSource({"plain", "marked", "crlf", "capitals", "keys", "text"})
    void aFileIsUnderstoodAsEditorsSaveIt(String form) throws Exception {
        String plain =
                "bridges:\n  plant:\n    address: far:1999\n    topics:\n      - sensors/# both 1 local/ remote/\n";
        String keys = "bridges:\n  plant:\n    address:\n      - far:1999\n    topics:\n      - pattern: sensors/#\n"
                + "        direction: both\n        qos: 1\n        local-prefix: local/\n        remote-prefix: remote/\n";
        String text = switch (form) {
            case "marked" -> "\uFEFF" + plain;
            case "crlf" -> plain.replace("\n", "\r\n");
            case "capitals" -> plain.replace("both", "Both");
            case "keys" -> keys;
            case "text" -> plain.replace("\n      - sensors", " sensors");
            default -> plain;
        };

        assertThat(fromFile(text)).isEqualTo(plant());
    }

    @Test
    void theExamplesInTheDocumentationAreRight() throws Exception {
        String page = Files.readString(Path.of("..", "..", "..", "docs/guides/integrate/bridges.md"));
        int begin = page.indexOf("```yaml\n") + "```yaml\n".length();

        assertThat(fromFile(page.substring(begin, page.indexOf("```", begin))).topics())
                .hasSize(2);

        List<MatchResult> rows = Pattern.compile("(?m)^\\| `(.+)` \\| `(.+)` \\| `(.+)` \\|$")
                .matcher(page)
                .results()
                .toList();
        assertThat(rows).hasSize(4).allSatisfy(row -> {
            TopicRule rule = bridges("bridges.plant.address=far", "bridges.plant.topics=" + row.group(1))
                    .get(0)
                    .topics()
                    .get(0);
            assertThat(rule.toRemote(row.group(2))).isEqualTo(row.group(3));
            assertThat(rule.toLocal(row.group(3))).isEqualTo(row.group(2));
        });
    }

    @Test
    void aQueueHasTheLimitsOfEverySessionOrItsOwn() {
        assertThat(plant().queue()).isEqualTo(QueueLimits.BUCKET_DEFAULTS);
        assertThat(plant("queue-messages=1_000_000", "queue-bytes=20000000", "queue-expiry=86400")
                        .queue())
                .isEqualTo(new QueueLimits(1_000_000, 20_000_000, 86_400));
        assertThat(plant("queue-bytes=100000000").queue().bytesMax()).isEqualTo(100_000_000);
    }

    @Test
    void aQueueInMemoryMustFitIntoItsPartition() {
        assertThatThrownBy(() -> bridges(
                        "storage.spill=false",
                        "bridges.plant.address=far:1999",
                        "bridges.plant.topics=" + RULES,
                        "mqtt.memory-limit=256MiB",
                        "bridges.plant.queue-bytes=100000000"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(
                        "bridges.plant.queue-bytes", "at most the 67108864 bytes of mqtt.bucket.bytes");
    }
}
