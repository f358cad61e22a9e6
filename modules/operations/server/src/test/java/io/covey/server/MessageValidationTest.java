package io.covey.server;

import static io.covey.protocol.ProtocolVersion.V3_1_1;
import static io.covey.protocol.ProtocolVersion.V5;
import static io.covey.protocol.ReasonCode.PAYLOAD_FORMAT_INVALID;
import static io.covey.protocol.ReasonCode.SUCCESS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.covey.plugin.AuthResult;
import io.covey.plugin.Plugin;
import io.covey.plugin.PluginContext;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.codec.ServerPacketDecoder;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Validations as clients and operators see them. */
@NullMarked
@Timeout(120)
@Tag("slow")
class MessageValidationTest {
    private static final String REASON = "validation small: must have a maximum value of 9";
    private static final Properties EXPLAINED =
            Properties.builder().add(Property.REASON_STRING, REASON).build();
    private static ManagedNode node;

    @BeforeAll
    static void start(@TempDir Path data, @TempDir Path plugin) throws Exception {
        writePlugin(plugin);
        node = new ManagedNode(
                data,
                "plugins.lab.directory=" + plugin,
                "auth.plugins=lab",
                "mqtt.temporary-errors=reason-code",
                "validations.boss.topics=boss",
                "validations.boss.condition=username = 'boss'",
                "validations.slow.topics=slow",
                "validations.slow.condition=hang()",
                "validations.poison.topics=poison",
                "validations.poison.condition=hang_on_poison(payload)",
                "validations.small.topics=small/#",
                "validations.small.schema={\"maximum\":9}",
                "validations.kept.topics=kept",
                "validations.kept.condition=payload = 'valid'",
                "validations.strict.topics=strict",
                "validations.strict.schema=true",
                "validations.strict.mqtt3-action=disconnect",
                "validations.trial.topics=trial",
                "validations.trial.condition=payload = username",
                "validations.trial.mode=report");
    }

    /** Authenticates a client as its id, except for two, and provides functions that time out. */
    public static final class Lab implements Plugin {
        @Override
        public void configure(PluginContext context) {
            context.registerAuthenticator(request -> AuthResult.allow(
                    switch (request.clientId()) {
                        case "boss" -> "device";
                        case "deputy" -> "boss";
                        default -> request.clientId();
                    }));
            context.registerFunction("hang", 0, 0, arguments -> new CountDownLatch(1).await(1, TimeUnit.MINUTES));
            context.registerFunction(
                    "hang_on_poison",
                    1,
                    1,
                    arguments ->
                            !arguments.string(0).equals("poison") || new CountDownLatch(1).await(1, TimeUnit.MINUTES));
        }
    }

    private static void writePlugin(Path directory) throws IOException {
        String file = Lab.class.getName().replace('.', '/') + ".class";
        try (var jar = new JarOutputStream(Files.newOutputStream(directory.resolve("lab.jar")));
                var code = Lab.class.getResourceAsStream("/" + file)) {
            jar.putNextEntry(new JarEntry(file));
            code.transferTo(jar);
            jar.putNextEntry(new JarEntry("META-INF/services/" + Plugin.class.getName()));
            jar.write(Lab.class.getName().getBytes(UTF_8));
        }
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    private static Publish publish(int qos, int packetId, String topic, String payload) {
        return new Publish(
                false, QoS.of(qos), true, topic, qos == 0 ? 0 : packetId, Properties.EMPTY, payload.getBytes(UTF_8));
    }

    private static Connect.Will will(String topic, String payload) {
        return new Connect.Will(topic, payload.getBytes(UTF_8), QoS.AT_LEAST_ONCE, true, Properties.EMPTY);
    }

    private static JsonObject message(String topic, String payload, int qos) {
        return JsonObject.of("topic", topic, "payload", payload, "qos", qos, "retain", true);
    }

    @Test
    void rejectionsKeepTheirOrderAndAnEmptyRetainedMessageStillDeletes() throws Exception {
        try (Client client = new Client(V5, "order")) {
            client.send(
                    publish(1, 1, "small/order/good", "1"),
                    publish(0, 0, "small/order/bad", "10"),
                    publish(2, 2, "small/order/bad", "10"),
                    publish(1, 3, "$delayed/1/small/order/bad", "10"));
            assertThat(((PubAck) client.receive()).reason().isError()).isFalse();
            assertThat(client.receive()).isEqualTo(new PubRec(2, PAYLOAD_FORMAT_INVALID, EXPLAINED));
            assertThat(client.receive()).isEqualTo(new PubAck(3, PAYLOAD_FORMAT_INVALID, EXPLAINED));
            assertThat(node.await("/api/v1/retained", "order/good")).doesNotContain("order/bad");

            client.exchange(publish(1, 1, "small/order/good", ""));
            assertThat(node.await("/api/v1/retained", "{")).doesNotContain("order/good");
        }
    }

    // [MQTT-3.1.2-29] [MQTT-3.2.2-19] [MQTT-3.4.2-2] [MQTT-3.5.2-2]
    @ParameterizedTest
    @CsvSource({"REQUEST_PROBLEM_INFORMATION, 0", "MAXIMUM_PACKET_SIZE, 40"})
    void theReasonStringRespectsTheClient(Property property, int value) throws Exception {
        Properties properties = Properties.builder().add(property, value).build();
        try (Client client = new Client(V5, "terse", properties, null);
                Client refused = new Client(V5, "terse", properties, will("small", "10"))) {
            assertThat(refused.connAck).isEqualTo(new ConnAck(false, PAYLOAD_FORMAT_INVALID, Properties.EMPTY));
            assertThat(client.exchange(publish(1, 1, "small", "10")))
                    .isEqualTo(new PubAck(1, PAYLOAD_FORMAT_INVALID, Properties.EMPTY));
            assertThat(client.exchange(publish(2, 1, "small", "10")))
                    .isEqualTo(new PubRec(1, PAYLOAD_FORMAT_INVALID, Properties.EMPTY));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anMqtt3ClientIsAcknowledgedOrDisconnected(int qos) throws Exception {
        try (Client client = new Client(V3_1_1, "old" + qos)) {
            client.send(publish(qos, 1, "small/old", "10"));
            if (qos == 1) {
                assertThat(client.receive()).isInstanceOf(PubAck.class);
            } else if (qos == 2) {
                assertThat(client.receive()).isInstanceOf(PubRec.class);
                assertThat(client.exchange(new PubRel(1, SUCCESS, Properties.EMPTY)))
                        .isInstanceOf(PubComp.class);
            }
            assertThat(client.exchange(publish(1, 1, "small/next", "1"))).isInstanceOf(PubAck.class);
            assertThat(client.exchange(publish(qos, 2, "strict", "{"))).isNull();
            assertThat(node.await("/api/v1/retained", "small/next")).doesNotContain("small/old", "strict");
        }
    }

    @Test
    void anAcknowledgedInvalidMessageIsKeptAndReachesItsSubscriberOnceWhenValidationsChange() throws Exception {
        String letters = "dead-letters/invalid.messages";
        node.api("DELETE", letters, "");
        try (Client subscriber = new Client(V5, "kept-reader")) {
            subscriber.exchange(new Subscribe(
                    1, Properties.EMPTY, List.of(new SubscriptionRequest("kept", QoS.AT_MOST_ONCE, false, true, 0))));
            try (Client first = new Client(V3_1_1, "keeper")) {
                first.send(publish(0, 0, "kept", "zero"));
                assertThat(first.exchange(publish(1, 1, "kept", "one"))).isInstanceOf(PubAck.class);
                assertThat(first.exchange(publish(2, 2, "kept", "two"))).isInstanceOf(PubRec.class);
                assertThat(first.exchange(publish(2, 3, "kept", "valid"))).isInstanceOf(PubRec.class);
            }
            assertThat(node.api("GET", letters, "").encode()).contains("keeper", "\"one\"", "validation kept: ");
            assertThat(node.api("POST", letters + "/replay", "").getLong("failed"))
                    .isEqualTo(2);

            node.api("PATCH", "configuration", JsonObject.of("validations.kept.condition", "payload <> 'valid'"));
            try (Client again = new Client(V3_1_1, "keeper")) {
                assertThat(again.exchange(publish(2, 2, "kept", "two"))).isInstanceOf(PubRec.class);
                assertThat(again.exchange(publish(2, 3, "kept", "valid"))).isInstanceOf(PubRec.class);
                assertThat(node.api("GET", "dead-letters", "").encode())
                        .contains("\"name\":\"invalid.messages\",\"deadLetters\":3");
                assertThat(node.api("POST", letters + "/replay", "").getLong("failed"))
                        .isEqualTo(1);
                again.exchange(publish(1, 4, "kept", "last"));
            }

            for (String payload : List.of("valid", "one", "two", "last")) {
                assertThat(((Publish) subscriber.receive()).payload())
                        .asString(UTF_8)
                        .isEqualTo(payload);
            }
            assertThat(node.api("GET", letters, "").getLong("total")).isEqualTo(1);
        }
    }

    @Test
    void theDeadLettersOfARemovedSinkCanBeListedAndPurged() throws Exception {
        String letters = "dead-letters/sinks.gone";
        node.api(
                "PATCH",
                "configuration",
                JsonObject.of(
                        "sinks.gone.type", "republish", "sinks.gone.topics", "gone", "sinks.gone.topic", "small/gone"));
        try (Client client = new Client(V5, "gone")) {
            for (int i = 0; i < 100 && node.api("GET", letters, "").getLong("total") == 0; i++) {
                client.exchange(publish(1, 1, "gone", "10")); // the sink may not have started yet
                Thread.sleep(100);
            }
        }
        node.api("DELETE", "configuration?key=sinks.gone", "");

        assertThat(node.api("GET", letters, "").encode()).contains("validation small");
        assertThat(node.api("DELETE", letters, "").getLong("purged")).isPositive();
    }

    @Test
    void anUnavailableFunctionMakesPublishersRetry() throws Exception {
        try (Client old = new Client(V3_1_1, "slow3");
                Client current = new Client(V5, "slow5")) {
            assertThat(old.exchange(publish(1, 1, "slow", "1"))).isNull();
            assertThat(((PubRec) current.exchange(publish(2, 1, "slow", "1"))).reason())
                    .isEqualTo(ReasonCode.QUOTA_EXCEEDED);
        }
        // Two timeouts have suspended the function.
        try (Client refused = new Client(V3_1_1, "slow3", Properties.EMPTY, will("slow", "1"))) {
            assertThat(refused.connAck).isEqualTo(new ConnAck(false, ReasonCode.SERVER_UNAVAILABLE, Properties.EMPTY));
        }
        assertThat(node.send("POST", "/api/v1/publish", message("slow", "1", 1)).status())
                .isEqualTo(503);
        node.api(
                "PATCH",
                "configuration",
                JsonObject.of(
                        "sinks.retry.type",
                        "republish",
                        "sinks.retry.topics",
                        "retry",
                        "sinks.retry.topic",
                        "slow",
                        "sinks.retry.retain",
                        true));
        node.api("POST", "publish", message("retry", "1", 1));
        node.api("POST", "publish", message("retry", "2", 1));
        node.await("/api/v1/sinks/retry", "function is unavailable", "\"attempts\"");
        JsonObject blocked =
                node.api("GET", "sinks/retry", "").getJsonArray("blocked").getJsonObject(0);
        node.api("POST", "sinks/retry/skip?row=" + blocked.getString("row"), "");
        node.await("/api/v1/sinks/retry/dead-letters", "skipped by an operator");
        node.api("PATCH", "configuration", JsonObject.of("validations.slow.mode", "disabled"));
        node.await("/api/v1/retained", "slow");
    }

    @Test
    void retriesOfOneMessageDoNotKeepAFunctionSuspended() throws Exception {
        try (Client faulty = new Client(V5, "faulty");
                Client healthy = new Client(V5, "healthy")) {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            int acceptedInARow = 0;
            while (acceptedInARow < 5 && System.nanoTime() < deadline) {
                PubAck retry = (PubAck) faulty.exchange(publish(1, 1, "poison", "poison"));
                assertThat(retry.reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
                PubAck other = (PubAck) healthy.exchange(publish(1, 1, "poison", "1"));
                acceptedInARow = other.reason().isError() ? 0 : acceptedInARow + 1;
                Thread.sleep(100);
            }
            assertThat(acceptedInARow).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aBridgeRetriesInOrderWhileAFunctionIsUnavailable(int qos, @TempDir Path data) throws Exception {
        String name = "held" + qos;
        try (ManagedNode remote = new ManagedNode(data);
                Client subscriber = new Client(V5, name)) {
            subscriber.exchange(new Subscribe(
                    1,
                    Properties.EMPTY,
                    List.of(new SubscriptionRequest(name + "/#", QoS.AT_LEAST_ONCE, false, false, 0))));
            remote.api("POST", "publish", message(name + "/ready", "1", qos));
            JsonObject settings = new JsonObject()
                    .put("bridges." + name + ".address", "mqtt://127.0.0.1:" + remote.port())
                    .put("bridges." + name + ".topics", name + "/# in 2")
                    .put("validations." + name + ".topics", name + "/first")
                    .put("validations." + name + ".condition", "hang()");
            node.api("PATCH", "configuration", settings);
            assertThat(((Publish) subscriber.receive()).topic()).isEqualTo(name + "/ready");

            remote.api("POST", "publish", message(name + "/first", "1", qos).put("retain", false));
            remote.api("POST", "publish", message(name + "/second", "1", qos).put("retain", false));
            node.await("/metrics", "reason=\"function_unavailable\",validation=\"" + name);
            node.await("/api/v1/bridges", "validation " + name + ": a plugin's function is unavailable");
            node.api("PATCH", "configuration", JsonObject.of("validations." + name + ".mode", "disabled"));

            assertThat(((Publish) subscriber.receive()).topic()).isEqualTo(name + "/first");
            assertThat(((Publish) subscriber.receive()).topic()).isEqualTo(name + "/second");
            node.api("DELETE", "configuration?key=bridges." + name, "");
        }
    }

    @ParameterizedTest
    @CsvSource({"boss, true", "deputy, false"})
    void aConditionSeesTheVerifiedUser(String id, boolean rejected) throws Exception {
        JsonObject trial = JsonObject.of("client", id, "topic", "boss", "payload", "1");
        assertThat(node.api("POST", "explain", trial).encode()).contains("validation_without_user");
        try (Client client = new Client(V5, id)) {
            assertThat(((PubAck) client.exchange(publish(1, 1, "boss", "1")))
                            .reason()
                            .isError())
                    .isEqualTo(rejected);
            assertThat(node.api("POST", "explain", trial).encode())
                    .contains(rejected ? "validation_rejects" : "validation_passed");
        }
        try (Client client = new Client(V5, id, Properties.EMPTY, will("boss", "1"))) {
            assertThat(((ConnAck) client.connAck).reason().isError()).isEqualTo(rejected);
        }
    }

    @Test
    void aWillIsValidatedAtConnect() throws Exception {
        try (Client current = new Client(V5, "will5", Properties.EMPTY, will("small/will", "10"));
                Client refused = new Client(V3_1_1, "will3", Properties.EMPTY, will("strict", "{"));
                Client without = new Client(V3_1_1, "will3", Properties.EMPTY, will("small/will", "10"));
                Client successor = new Client(V3_1_1, "will3")) {
            assertThat(current.connAck).isEqualTo(new ConnAck(false, PAYLOAD_FORMAT_INVALID, EXPLAINED));
            assertThat(refused.connAck).isNull();
            assertThat(node.await("/api/v1/refusals", "the Will Message was rejected by validation small"))
                    .doesNotContain(REASON);
            node.await("/api/v1/validations?topic=small/will", "must have a maximum value of 9");
            assertThat(without.connAck).isEqualTo(new ConnAck(false, SUCCESS, Properties.EMPTY));
            successor.exchange(publish(1, 1, "successor", "1")); // waits for the wills of earlier connections
            assertThat(node.await("/api/v1/retained", "successor")).doesNotContain("small/will");
        }
    }

    @Test
    void aQos2ResendThatBecameInvalidFreesItsPacketIdentifier() throws Exception {
        try (Client subscriber = new Client(V5, "reader");
                Client first = new Client(V5, "resender")) {
            subscriber.exchange(new Subscribe(
                    1,
                    Properties.EMPTY,
                    List.of(new SubscriptionRequest("resent", QoS.AT_LEAST_ONCE, false, false, 0))));
            first.exchange(publish(2, 7, "resent", "old"));
            assertThat(((Publish) subscriber.receive()).payload())
                    .asString(UTF_8)
                    .isEqualTo("old");
            node.api(
                    "PATCH",
                    "configuration",
                    JsonObject.of("validations.late.topics", "resent", "validations.late.schema", "true"));
            assertThat(node.send("PATCH", "/api/v1/configuration", JsonObject.of("validations.late.schema", "{"))
                            .status())
                    .isEqualTo(400);

            try (Client second = new Client(V5, "resender")) {
                Publish resend =
                        new Publish(true, QoS.EXACTLY_ONCE, true, "resent", 7, Properties.EMPTY, "old".getBytes(UTF_8));
                assertThat(((PubRec) second.exchange(resend)).reason()).isEqualTo(PAYLOAD_FORMAT_INVALID);
                second.exchange(publish(2, 7, "resent", "1"));
                assertThat(((Publish) subscriber.receive()).payload())
                        .asString(UTF_8)
                        .isEqualTo("1");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theRestApiReturnsTheReason(int qos) throws Exception {
        ManagedNode.Response response = node.send("POST", "/api/v1/publish", message("small", "10", qos));
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains(REASON);
    }

    @Test
    void anInvalidMessageStallsNeitherABridgeNorASink(@TempDir Path data) throws Exception {
        try (ManagedNode remote = new ManagedNode(data)) {
            remote.api("POST", "publish", message("in/first", "1", 1));
            node.api(
                    "PATCH",
                    "configuration",
                    JsonObject.of(
                            "bridges.hub.address",
                            "mqtt://127.0.0.1:" + remote.port(),
                            "bridges.hub.topics",
                            "in/# in 2 small/ \"\"",
                            "sinks.copy.type",
                            "republish",
                            "sinks.copy.topics",
                            "copy/#",
                            "sinks.copy.topic",
                            "small/${topic}",
                            "sinks.copy.retain",
                            true));
            node.await("/api/v1/retained", "small/in/first");
            for (int qos = 0; qos <= 2; qos++) {
                remote.api("POST", "publish", message("in/bad", "10", qos));
            }
            remote.api("POST", "publish", message("in/good", "1", 2));
            node.api("POST", "publish", message("copy/bad", "10", 1));
            node.api("POST", "publish", message("copy/good", "1", 1));

            node.await("/api/v1/sinks/copy/dead-letters", REASON);
            assertThat(node.await("/api/v1/retained", "small/in/good", "small/copy/good"))
                    .doesNotContain("small/in/bad", "small/copy/bad");
            node.api("DELETE", "configuration?key=bridges.hub", "");
        }
    }

    @Test
    void reportOnlyAcceptsAndExplainShowsTheResult() throws Exception {
        try (Client client = new Client(V5, "ann")) {
            assertThat(((PubAck) client.exchange(publish(1, 1, "trial", "bob")))
                            .reason()
                            .isError())
                    .isFalse();
            assertThat(explain("trial", "bob").encode()).contains("validation_would_reject");
            assertThat(explain("trial", "ann").encode()).contains("validation_passed");
            assertThat(explain("other", "").encode()).contains("no_validation");
            assertThat(explain("small", "10").getJsonObject("verdict").getString("text"))
                    .isEqualTo("The validation small rejects this payload: must have a maximum value of 9.");
            node.await("/api/v1/explain?client=ann&topic=small/1", "validation_enforced");
            node.await(
                    "/metrics",
                    "covey_validation_checks_total{validation=\"trial\"} 1.0",
                    "covey_validation_failures_total{mode=\"report\",reason=\"condition\",validation=\"trial\"} 1.0");
        }
    }

    @Test
    void failuresAreLoggedWithARateLimit() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("io.covey.validation");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        node.api(
                "PATCH",
                "configuration",
                JsonObject.of("validations.noisy.topics", "noisy", "validations.noisy.schema", "false"));
        try (Client client = new Client(V5, "noisy")) {
            client.send(publish(0, 0, "noisy", "1"));
            client.exchange(publish(1, 1, "noisy", "2"));
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .singleElement()
                .asString()
                .contains("validation=noisy count=1 clientId=noisy topic=noisy reason=schema");
    }

    private static JsonObject explain(String topic, String payload) throws Exception {
        return node.api("POST", "explain", JsonObject.of("client", "ann", "topic", topic, "payload", payload));
    }

    /** A client whose User Name is its id. It receives null once the connection is closed. */
    private static final class Client implements AutoCloseable {
        private final Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port());
        private final ByteBuffer received = ByteBuffer.allocate(1_024).flip();
        private final ProtocolVersion version;
        private final ServerPacketDecoder decoder;
        private final @Nullable ControlPacket connAck;

        Client(ProtocolVersion version, String id) throws IOException {
            this(
                    version,
                    id,
                    version.isV5()
                            ? Properties.builder()
                                    .add(Property.SESSION_EXPIRY_INTERVAL, 600)
                                    .build()
                            : Properties.EMPTY,
                    null);
        }

        Client(ProtocolVersion version, String id, Properties properties, Connect.@Nullable Will will)
                throws IOException {
            this.version = version;
            decoder = new ServerPacketDecoder(version, received.capacity());
            socket.setSoTimeout(30_000);
            connAck = exchange(new Connect(version, false, false, 0, properties, id, will, id, null));
        }

        void send(ControlPacket... packets) throws IOException {
            ByteWriter out = new ByteWriter(128);
            for (ControlPacket packet : packets) {
                PacketEncoder.encode(packet, version, out);
            }
            socket.getOutputStream().write(out.toByteArray());
        }

        @Nullable
        ControlPacket receive() throws IOException {
            for (int next = socket.getInputStream().read();
                    next >= 0;
                    next = socket.getInputStream().read()) {
                ControlPacket packet =
                        decoder.decode(received.compact().put((byte) next).flip());
                if (packet != null) {
                    return packet;
                }
            }
            return null;
        }

        @Nullable
        ControlPacket exchange(ControlPacket packet) throws IOException {
            send(packet);
            return receive();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
