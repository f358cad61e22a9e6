package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.access.AccessControl;
import io.covey.auth.grant.ManagementRole;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedStrategy;
import io.covey.cluster.ClusterSettings;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.config.ManagementKeys;
import io.covey.config.MqttKeys;
import io.covey.connection.settings.ClientIdPatterns;
import io.covey.connection.settings.SessionSettings;
import io.covey.local.SpillSettings;
import io.covey.management.access.ManagementAccess.LocalTrust;
import io.covey.storage.Durability;
import io.covey.storage.StorageSettings;
import io.covey.wire.settings.ClientLimits;
import io.covey.wire.settings.ListenerSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every configuration key reaches the settings of the part that uses it. */
class ServerSettingsTest {
    /** A key with a value other than its default, and the setting that must have this value. */
    private record Mapping(String key, String value, Function<ServerSettings, Object> part, Object expected) {
        @Override
        public String toString() {
            return key;
        }
    }

    private static final List<String> CLUSTER =
            List.of("cluster.enabled=true", "cluster.members=127.0.0.1:5701,127.0.0.1:5711,127.0.0.1:5721");

    static Stream<Mapping> mappings() {
        return Stream.of(
                to("node.name", "n1", ServerSettings::nodeName, "n1"),
                to("node.event-loops", "3", ServerSettings::shards, 3),
                to("listeners.tcp.enabled", "false", s -> tcp(s).name(), "ws"),
                to("listeners.tcp.type", "websocket", s -> tcp(s).type(), ListenerSettings.Type.WEBSOCKET),
                to("listeners.tcp.host", "127.0.0.9", s -> tcp(s).hosts(), List.of("127.0.0.9")),
                to("listeners.tcp.paths", "/a,/b/c", s -> tcp(s).webSocketPaths(), List.of("/a", "/b/c")),
                to(
                        "listeners.tcp.allowed-origins",
                        "https://a.example,null",
                        s -> tcp(s).allowedOrigins(),
                        List.of("https://a.example", "null")),
                to("listeners.tcp.port", "1999", s -> tcp(s).port(), 1999),
                to("cluster.enabled", "true", s -> s.cluster() != null, true),
                to("cluster.name", "other", s -> cluster(s).clusterName(), "other"),
                to("cluster.host", "127.0.0.9", s -> cluster(s).address().host(), "127.0.0.9"),
                to("cluster.port", "5999", s -> cluster(s).address().port(), 5999),
                to("cluster.event-bus-port", "5999", s -> cluster(s).address().eventBusPort(), 5999),
                to("cluster.members", "a:1,b:2", s -> cluster(s).members().addresses(), List.of("a:1", "b:2")),
                to(
                        "cluster.dns",
                        "headless",
                        s -> cluster(s).members().addresses().contains("headless"),
                        true),
                to("cluster.backup-count", "1", s -> cluster(s).buckets().backupCount(), 1),
                to("cluster.minimum-members", "3", s -> cluster(s).members().minimum(), 3),
                to("cluster.partitions", "7", ServerSettings::partitions, 7),
                to("cluster.lease", "4000", s -> s.node().membership().leaseMillis(), 4000),
                to("cluster.lease", "4000", s -> cluster(s).timing().leaseMillis(), 4000),
                to("batch.linger", "700", s -> s.node().batching().lingerMicros(), 700),
                to("batch.turn-interval", "500", ServerSettings::turnIntervalMicros, 500),
                to("batch.lazy-linger", "20000", s -> s.node().batching().lazyLingerMicros(), 20_000),
                to("storage.durability", "os", s -> storage(s).durability(), Durability.OS),
                to("storage.scrub-interval", "30d", s -> storage(s).scrubIntervalMillis(), 2_592_000_000L),
                to("storage.reserve", "5000000", s -> storage(s).reserveBytes(), 5_000_000L),
                to("management.users-file", "/some/file", s -> s.management().usersFile(), Path.of("/some/file")),
                to("management.tokens-file", "/some/file", s -> s.management().tokensFile(), Path.of("/some/file")),
                to("management.trust-local", "false", s -> s.management().localTrust(), LocalTrust.UNTRUSTED),
                to(
                        "management.allow-overrides",
                        "false",
                        s -> s.configuration().get(ManagementKeys.ALLOW_OVERRIDES),
                        false),
                to("management.metrics-open", "false", s -> s.management().metricsOpen(), false),
                to(
                        "management.allowed-hosts",
                        "Box.example",
                        s -> s.management().hosts().contains("box.example"),
                        true),
                to(
                        "mqtt.receive-maximum",
                        "10",
                        s -> s.node().session().inFlight().receiveMaximum(),
                        10),
                to("mqtt.max-inflight", "10", s -> s.node().session().inFlight().toClientOfV3Max(), 10),
                to(
                        "mqtt.max-packet-size",
                        "2000",
                        s -> s.node().session().packets().bytesMax(),
                        2000),
                to("mqtt.max-connect-size", "600", s -> tcp(s).limits().connectBytesMax(), 600),
                to(
                        "mqtt.topic-alias-maximum",
                        "5",
                        s -> s.node().session().topicAliases().fromClientMax(),
                        5),
                to(
                        "mqtt.topic-alias-length",
                        "500",
                        s -> s.node().session().topicAliases().charactersMax(),
                        500),
                to(
                        "mqtt.topic-aliases-out",
                        "5",
                        s -> s.node().session().topicAliases().toClientMax(),
                        5),
                to("mqtt.keep-alive-max", "60", s -> s.node().session().times().keepAliveSecondsMax(), 60),
                to(
                        "mqtt.session.expiry.max",
                        "60",
                        s -> s.node().session().expiry().sessionSecondsMax(),
                        60L),
                to(
                        "mqtt.session.expiry.default-when-absent",
                        "60",
                        s -> s.node().session().expiry().sessionSecondsDefault(),
                        60L),
                to(
                        "mqtt.client-id-length",
                        "23",
                        s -> s.node().session().packets().clientIdBytesMax(),
                        23),
                to("mqtt.topic-levels", "9", s -> s.node().session().packets().topicLevelsMax(), 9),
                to("mqtt.topic-length", "99", s -> s.node().session().packets().topicBytesMax(), 99),
                to("mqtt.user-properties", "9", s -> tcp(s).limits().userPropertiesMax(), 9),
                to(
                        "mqtt.message-expiry.max",
                        "9",
                        s -> s.node().session().expiry().messageSecondsMax(),
                        9L),
                to("mqtt.connections", "9", s -> s.connections().connectionsMax(), 9),
                to("mqtt.connection-rate", "9", s -> s.connections().perSecondMax(), 9),
                to("mqtt.address.connections", "9", s -> s.clients().addressConnectionsMax(), 9),
                to("mqtt.address.connection-rate", "9", s -> s.clients().addressPerSecondMax(), 9),
                to("mqtt.address.failed-log-ins", "9", s -> s.clients().addressFailuresMax(), 9),
                to("mqtt.address.wait", "9", s -> s.clients().addressWaitSecondsMax(), 9),
                to("mqtt.client.message-rate", "9", s -> s.clients().messagesPerSecond(), 9),
                to("mqtt.client.byte-rate", "9", s -> s.clients().bytesPerSecond(), 9),
                to("mqtt.client.too-fast", "refuse", s -> s.clients().tooFast(), ClientLimits.RateLimitAction.REFUSE),
                to("mqtt.half-open-connections", "9", s -> s.connections().halfOpenMax(), 9),
                to("mqtt.large-publish-bytes", "4000000", s -> s.connections().publishBytesMax(), 4_000_000L),
                to(
                        "mqtt.max-packet-size",
                        "20000000",
                        s -> s.node().session().queue().unreadBytesMax(),
                        20L * (16 << 20)),
                to("mqtt.input-bytes", "3000000", s -> s.connections().inputBytesMax(), 3_000_000L),
                to("mqtt.output-bytes", "2000000", s -> s.connections().outputBytesMax(), 2_000_000L),
                to("mqtt.output-bytes", "2000000", s -> s.node().waiting().unreadBytesMax() * s.shards(), 1_000_000L),
                to("mqtt.subscription-bytes", "2000000", s -> s.node().subscriptionBytesMax() * s.shards(), 2_000_000L),
                to("mqtt.send-timeout", "9", s -> s.connections().sendTimeoutSeconds(), 9),
                to(
                        "mqtt.pending-publishes",
                        "9",
                        s -> s.node().session().inFlight().pendingMax(),
                        9),
                to(
                        "mqtt.pending-publish-bytes",
                        "2000",
                        s -> s.node().session().inFlight().pendingBytesMax(),
                        2000L),
                to(
                        "mqtt.queue.transient-messages",
                        "9",
                        s -> s.node().session().queue().messagesMax(),
                        9),
                to(
                        "mqtt.queue.transient-bytes",
                        "9",
                        s -> s.node().session().queue().bytesMax(),
                        9L),
                to(
                        "mqtt.queue.unread-bytes",
                        "9",
                        s -> s.node().session().queue().unreadBytesMax(),
                        9L),
                to("mqtt.waiting-bytes", "2000000", s -> s.node().waiting().shardBytesMax(), 2_000_000L),
                to(
                        "mqtt.auto-subscribe",
                        "+/p2p/%c,news/#",
                        s -> s.node().session().automaticFilters(),
                        List.of("+/p2p/%c", "news/#")),
                to(
                        "mqtt.retain-as-published-clients",
                        "bridge-*,hub",
                        s -> s.node().session().retainAsPublished(),
                        new ClientIdPatterns(List.of("bridge-*", "hub"))),
                to(
                        "mqtt.copy-per-subscription-clients",
                        "*",
                        s -> s.node().session().copyPerSubscription(),
                        new ClientIdPatterns(List.of("*"))),
                to(
                        "mqtt.queue.qos0",
                        "true",
                        s -> s.node().session().extensions().queuesQos0(),
                        true),
                to(
                        "mqtt.sparkplug-aware",
                        "true",
                        s -> s.node().session().extensions().sparkplugAware(),
                        true),
                to(
                        "mqtt.receipt-topics",
                        "a/#",
                        s -> s.node().session().extensions().receiptFilters(),
                        List.of("a/#")),
                to(
                        "mqtt.sender-property-topics",
                        "b/+",
                        s -> s.node().session().extensions().senderFilters(),
                        List.of("b/+")),
                to("mqtt.shared.strategy", "hash_topic", s -> s.node().shared().otherwise(), SharedStrategy.HASH_TOPIC),
                to(
                        "mqtt.shared.groups",
                        "a=b = Sticky, c=hash-client-id",
                        s -> s.node().shared().byName(),
                        Map.of("a=b", SharedStrategy.STICKY, "c", SharedStrategy.HASH_CLIENT_ID)),
                to("mqtt.shared.stall-timeout", "2m", s -> s.node().shared().stallMillis(), 120_000),
                to("mqtt.shared.max-inflight", "9", s -> s.node().shared().inFlightMax(), 9),
                to("mqtt.shared.spread-after", "0", s -> s.node().shared().spreadAfter(), 0),
                to("mqtt.subscriptions-per-client", "9", s -> s.node().session().subscriptionsMax(), 9),
                to(
                        "mqtt.response-information",
                        "r/",
                        s -> s.node().session().information().responseInformation(),
                        "r/"),
                to("mqtt.temporary-errors", "reason-code", ServerSettings::reportsTemporaryErrors, true),
                to(
                        "mqtt.server-reference",
                        "lb:1883",
                        s -> s.node().session().information().serverReference(),
                        "lb:1883"),
                to(
                        "mqtt.check-payload-format",
                        "true",
                        s -> s.node().session().packets().payloadFormatChecked(),
                        true),
                to("mqtt.session.stuck-after", "3", s -> s.node().maintenance().stuckMillis(), 3_000),
                to("mqtt.sys-topics.interval", "0", s -> s.configuration().seconds(MqttKeys.SYS_TOPICS_INTERVAL), 0),
                to("mqtt.connect-timeout", "3", s -> s.node().session().times().connectSecondsMax(), 3),
                to("mqtt.queue.messages", "9", s -> s.buckets().queueMessagesMax(), 9),
                to("mqtt.queue.bytes", "2000", s -> s.buckets().queueBytesMax(), 2000L),
                to("mqtt.queue.messages", "9", s -> s.node().queue().messagesMax(), 9),
                to("mqtt.queue.bytes", "2000", s -> s.node().queue().bytesMax(), 2000L),
                to("storage.spill", "false", s -> spill(s).enabled(), false),
                to("storage.max-size", "20GiB", s -> spill(s).diskBytesMax(), 20L << 30),
                to("storage.copy-delay", "7s", s -> spill(s).copyDelayMillis(), 7_000L),
                to("storage.copy-rate", "1000000", s -> spill(s).copyBytesPerSecond(), 1_000_000L),
                to("mqtt.queue.overflow", "drop-oldest", s -> s.buckets().queueOverflow(), QueueOverflow.DROP_OLDEST),
                to("mqtt.sessions", "100", s -> s.buckets().sessionsMax(), 4),
                to("mqtt.retained.messages", "31", s -> s.buckets().retainedMessagesMax(), 1),
                to("mqtt.retained.bytes", "62", s -> s.buckets().retainedBytesMax(), 2L),
                to("mqtt.memory-limit", "9000000", ServerSettings::bucketMemoryBytes, 9_000_000L),
                to(
                        "mqtt.memory-overflow",
                        "drop-longest-absent",
                        s -> s.sessionMaintenance(lost -> {}).evicts(),
                        true),
                to("mqtt.bucket.bytes", "2000000", s -> s.buckets().bucketBytesMax(), 2_000_000L));
    }

    private static Mapping to(String key, String value, Function<ServerSettings, Object> part, Object expected) {
        return new Mapping(key, value, part, expected);
    }

    private static ListenerSettings tcp(ServerSettings settings) {
        return settings.listeners().get(0);
    }

    private static StorageSettings storage(ServerSettings settings) {
        return Objects.requireNonNull(settings.storage());
    }

    private static ClusterSettings cluster(ServerSettings settings) {
        return Objects.requireNonNull(settings.cluster());
    }

    @ParameterizedTest
    @MethodSource("mappings")
    void aKeyArrives(Mapping mapping) {
        List<String> assignments = new ArrayList<>(CLUSTER);
        assignments.add(mapping.key() + "=" + mapping.value());
        if (mapping.key().equals("listeners.tcp.enabled")) {
            assignments.add("listeners.ws.port=8083"); // otherwise no client could connect, which is refused
        }
        if (mapping.key().equals("auth.allow-anonymous")) {
            assignments.add("auth.password-file=passwords"); // otherwise no client could connect, which is refused
        }

        assertThat(mapping.part().apply(settings(assignments))).isEqualTo(mapping.expected());
        if (!mapping.key().equals("cluster.enabled")) {
            assertThat(mapping.part().apply(settings(CLUSTER))).isNotEqualTo(mapping.expected());
        }
    }

    @Test
    void theBrokerRefusesWhatIsBeyondTheRateOnlyWhereTheOperatorWantsThat() {
        List<String> limits = List.of("mqtt.client.message-rate=9", "mqtt.client.byte-rate=99");
        List<String> refusing = new ArrayList<>(limits);
        refusing.add("mqtt.client.too-fast=refuse");

        assertThat(settings(limits).node().session().publishRateLimit()).isEqualTo(SessionSettings.RateLimit.UNLIMITED);
        assertThat(settings(refusing).node().session().publishRateLimit())
                .isEqualTo(new SessionSettings.RateLimit(9, 99));
    }

    /** BridgeSettingsTest has the keys of bridges. */
    @Test
    void aMistakeInABridgePreventsTheStart() {
        assertThat(settings(List.of("bridges.plant.address=far", "bridges.plant.topics=a"))
                        .bridges())
                .hasSize(1);
        assertThatThrownBy(() -> settings(List.of("bridges.plant.address=far", "bridges.plant.topics=a sideways")))
                .hasMessageContaining("is not allowed; expected out, in or both");
    }

    /** For each value that the table of keys allows, all parts accept their settings, or the operator gets one line about the mistake. */
    @Test
    void bothEndsOfEveryRangeAreTakenOrToldInOneLine() {
        for (String key : ConfigurationLoader.load(null, Map.of(), List.of()).keys()) {
            for (long number : ConfigurationLoader.rangeOf(key)) {
                List<String> assignments = new ArrayList<>(CLUSTER);
                assignments.add(key + "=" + number);
                try {
                    settings(assignments);
                } catch (ConfigurationException told) {
                    assertThat(told.getMessage())
                            .contains(key.substring(0, key.indexOf('.')))
                            .doesNotContain("\n");
                }
            }
        }
    }

    @Test
    void queuesSpillAndHaveNoLimitByDefault() {
        ServerSettings settings = settings(List.of());

        assertThat(spill(settings).enabled()).isTrue();
        assertThat(spill(settings).diskBytesMax()).isZero();
        assertThat(settings.buckets().queueMessagesMax()).isEqualTo(2_000_000_000);
        assertThat(settings.buckets().queueBytesMax()).isEqualTo(1L << 50);
        assertThat(settings.limits()).contains("mqtt.queue.messages=0 mqtt.queue.bytes=0 ", "storage.spill=true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"storage.spill=false", "storage.durability=memory"})
    void queuesInMemoryHaveDefaultLimits(String assignment) {
        ServerSettings settings = settings(List.of(assignment));

        assertThat(spill(settings).enabled()).isFalse();
        assertThat(settings.buckets().queueMessagesMax()).isEqualTo(100_000);
        assertThat(settings.buckets().queueBytesMax()).isEqualTo(64L << 20);
        assertThat(settings.limits())
                .contains("mqtt.queue.messages=100000 mqtt.queue.bytes=67108864 ", "storage.spill=false");
    }

    @Test
    void aTransientQueueDropsMessagesOnlyByAnExplicitPolicy() {
        assertThat(settings(List.of()).node().session().queue()).isEqualTo(SessionSettings.DEFAULT.queue());
        assertThat(settings(List.of("mqtt.queue.overflow=refuse"))
                        .node()
                        .session()
                        .queue())
                .isEqualTo(SessionSettings.DEFAULT.queue());
        assertThat(settings(List.of("mqtt.queue.overflow=drop-newest", "mqtt.max-packet-size=20MiB"))
                        .node()
                        .session()
                        .queue())
                .isEqualTo(
                        new SessionSettings.QueueSettings(10_000, 160L << 20, 320L << 20, QueueOverflow.DROP_NEWEST));
    }

    private static SpillSettings spill(ServerSettings settings) {
        return LimitReader.spill(settings.configuration());
    }

    @Test
    void inMemoryNoDirectoryIsOpened() {
        assertThat(settings(List.of("storage.durability=memory")).storage()).isNull();
    }

    @Test
    void filesAreNotPutWhereverTheProcessWasStarted() {
        assertThatThrownBy(() -> settings(List.of("storage.directory=")))
                .hasMessage("storage.directory: '' (from --set) is not allowed; expected the path of a directory");
        assertThat(settings(List.of("storage.directory=", "storage.durability=memory"))
                        .storage())
                .isNull();
    }

    @Test
    void aPublicListenerMayHaveOnlyStoredUsers() {
        assertThat(settings(List.of("auth.allow-anonymous=false", "listeners.tcp.host=0.0.0.0"))
                        .listeners())
                .hasSize(1);
    }

    @Test
    void aPasswordFileThatCannotBeReadIsNamedWithItsKey() {
        ServerSettings settings = settings(List.of("auth.password-file=/no/such/file"));

        assertThatThrownBy(settings.auth()::check)
                .hasMessage("auth.password-file: '/no/such/file' (from --set) cannot be used: "
                        + "cannot read the password file /no/such/file: no such file");
        assertThatThrownBy(() -> settings.auth().open(AccessControl.OPEN)).isInstanceOf(ConfigurationException.class);
    }

    @Test
    void operatorsAreUsers() {
        assertThat(settings(List.of("management.users-file=u", "management.operators=anna, ben"))
                        .management()
                        .roles())
                .isEqualTo(Map.of("anna", ManagementRole.OPERATE, "ben", ManagementRole.OPERATE));
        assertThatThrownBy(() -> settings(List.of("management.operators=anna")))
                .hasMessageStartingWith(
                        "management.operators: 'anna' (from --set) is not allowed without" + " management.users-file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"billing", "=sticky", "a/b=sticky", "a=random", "a=sticky,a=hash-topic"})
    void anInvalidGroupStrategyStopsTheStart(String groups) {
        assertThatThrownBy(() -> settings(List.of("mqtt.shared.groups=" + groups)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("mqtt.shared.groups", "--set", "NAME=STRATEGY", "hash-client-id");
    }

    private static ServerSettings settings(List<String> assignments) {
        return ServerSettings.of(ConfigurationLoader.load(null, Map.of(), assignments));
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "8, 4, 4", "16, 8, 4", "64, 32, 16"})
    void aLargeClusterNodeHasFewerEventLoops(int cores, int standalone, int clustered) {
        assertThat(ServerSettings.defaultLoops(cores, false)).isEqualTo(standalone);
        assertThat(ServerSettings.defaultLoops(cores, true)).isEqualTo(clustered);
    }
}
