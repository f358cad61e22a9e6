package io.covey.it.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NamedClient;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** On two nodes, a change of rules or settings does what its preview has announced, and disconnects no client that may still connect. */
@Timeout(180)
@BesideOthers
class ChangeEffectTest {
    private static final int NOT_AUTHORIZED = 0x87;
    private static final List<String> USERS = List.of("shop", "device", "sleeper", "lazy", "mover", "leaver", "guest");

    @TempDir
    static Path directory;

    private static Path passwords;
    private static HttpServer service;
    private static ClusterProcesses nodes;

    @BeforeAll
    static void start() throws Exception {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", exchange -> {
            JsonObject client =
                    new JsonObject(Buffer.buffer(exchange.getRequestBody().readAllBytes()));
            boolean accepts = client.getString("username").equals("mover")
                    && client.getString("password").equals(NamedClient.PASSWORD);
            exchange.sendResponseHeaders(accepts ? 204 : 403, -1);
            exchange.close();
        });
        service.start();
        passwords = NamedClient.passwords(directory.resolve("passwords"), USERS.toArray(String[]::new));
        nodes = ClusterProcesses.start(
                2,
                List.of(
                        "auth.password-file=" + passwords,
                        "auth.http.url=http://127.0.0.1:" + service.getAddress().getPort() + "/",
                        "access.allow-without-rules=true"));
    }

    @AfterAll
    static void stop() {
        if (nodes != null) {
            nodes.close();
        }
        service.stop(0);
    }

    private static String covey(int status, String input, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of(
                "--set",
                "management.port=" + nodes.node(0).managementPort(),
                "--set",
                "storage.directory=" + nodes.data(0)));
        return CoveyCommand.run(status, input, all);
    }

    private static String covey(String... arguments) {
        return covey(0, "", arguments);
    }

    private static ConnectBytes as(Probe probe, String user, String client) {
        return probe.connect(client).userName(Bytes.utf8(user)).password(Bytes.utf8(NamedClient.PASSWORD));
    }

    private static String setRole(Set<Integer> topics, String... options) {
        List<String> arguments = new ArrayList<>(List.of("roles", "set", "device", "--rule", "allow publish wills"));
        topics.forEach(topic -> arguments.addAll(List.of("--rule", "allow subscribe area/" + topic)));
        arguments.addAll(List.of(options));
        return covey(arguments.toArray(String[]::new));
    }

    @Test
    void aRoleChangesInPlaceAndDeniesExactlyTheAnnouncedClients() throws Exception {
        Random random = new Random(1);
        Set<Integer> allowed = new TreeSet<>(IntStream.range(0, 6).boxed().toList());
        setRole(allowed);
        covey("users", "change", "device", "--role", "device");
        try (Probe first = nodes.probe(0, Mqtt.V5);
                Probe second = nodes.probe(1, Mqtt.V5)) {
            Wire shop = first.accepted(as(first, "shop", "shop")).subscribe("wills", 0);
            Map<Integer, Wire> devices = new TreeMap<>();
            Map<String, Integer> topics = new TreeMap<>();
            for (int topic : allowed) {
                Probe probe = topic % 2 == 0 ? first : second;
                devices.put(
                        topic,
                        probe.accepted(as(probe, "device", "d" + topic).will("wills", "gone", 0, false))
                                .subscribe("area/" + topic, 1));
                topics.put(probe.id("d" + topic), topic);
            }
            for (int round = 0; round < 8; round++) {
                Set<Integer> next = new TreeSet<>(devices.keySet());
                next.removeIf(topic -> random.nextBoolean());
                Set<Integer> lost = new TreeSet<>(allowed);
                lost.removeAll(next);

                JsonObject effect = new JsonObject(setRole(next, "--dry-run", "--json"));

                assertThat(effect.getLong("disconnected")).isZero();
                assertThat(effect.getLong("denied")).isEqualTo(lost.size());
                assertThat(effect.getJsonArray("examples").stream()
                                .map(each -> topics.get(((JsonObject) each).getString("clientId"))))
                        .containsExactlyInAnyOrderElementsOf(lost);
                assertReceivers(shop, devices, allowed);
                assertThat(setRole(next).contains("would be denied")).isEqualTo(!lost.isEmpty());
                allowed = next;
                assertReceivers(shop, devices, allowed);
            }
            shop.quiet();
        }
    }

    private static void assertReceivers(Wire shop, Map<Integer, Wire> devices, Set<Integer> allowed) throws Exception {
        for (Map.Entry<Integer, Wire> device : devices.entrySet()) {
            String topic = "area/" + device.getKey();
            boolean receives = allowed.contains(device.getKey());
            Waiting.untilDone(
                    "the role applies",
                    () -> assertThat(device.getValue().subscribeFor(topic, 1))
                            .isEqualTo(receives ? 1 : NOT_AUTHORIZED));
            shop.publish(topic, "x", 1);
            if (receives) {
                device.getValue().accept(device.getValue().receive(topic, "x"));
            }
            device.getValue().quiet();
        }
    }

    @Test
    void theMessagesOfDeniedAndOfOverlongQueuesAreAnnounced() throws Exception {
        covey("users", "change", "sleeper", "--rule", "allow subscribe night/#");
        try (Probe probe = nodes.probe(1, Mqtt.V5)) {
            probe.accepted(as(probe, "sleeper", "sleeper").persistent())
                    .subscribe("night/1", 1)
                    .disconnect();
            probe.accepted(as(probe, "lazy", "lazy").persistent())
                    .subscribe("night/+", 1)
                    .disconnect();
            Wire shop = probe.accepted(as(probe, "shop", "shop"));
            for (int i = 0; i < 12; i++) {
                shop.publish("night/" + (i < 7 ? 1 : 2), "x", 1);
            }

            assertThat(covey("users", "change", "sleeper", "--rule", "allow subscribe day/#", "--dry-run"))
                    .contains(
                            "1 client would be denied",
                            "up to 7 queued messages of 1 session",
                            probe.id("sleeper") + ": loses topics of its subscription night/1");
            assertThat(covey("users", "change", "shop", "--rule", "allow publish day/#", "--dry-run"))
                    .contains("may no longer publish to night/2");
            assertThat(covey("configuration", "mqtt.queue.messages=5", "--dry-run"))
                    .contains("no message dropped");
            assertThat(covey("configuration", "mqtt.queue.messages=5", "mqtt.queue.overflow=drop-newest", "--dry-run"))
                    .contains(
                            "would change mqtt.queue.messages",
                            "up to 9 queued messages of 2 sessions",
                            "nothing was changed");
            assertThat(queued(probe, "sleeper") + queued(probe, "lazy")).isEqualTo(19);

            assertThat(covey("configuration", "mqtt.queue.messages=5", "mqtt.queue.overflow=drop-newest", "--yes"))
                    .contains("up to 9 queued messages");
            Waiting.untilDone(
                    "the queues are trimmed",
                    () -> assertThat(queued(probe, "sleeper") + queued(probe, "lazy"))
                            .isEqualTo(10));
            covey("configuration", "--reset", "mqtt.queue.messages");
            covey("configuration", "--reset", "mqtt.queue.overflow");
        }
    }

    private static int queued(Probe probe, String client) {
        return new JsonObject(covey("client", probe.id(client), "--json"))
                .getJsonObject("queue")
                .getInteger("messages");
    }

    @Test
    void aUserMovesBetweenBackendsAndIsDisconnectedOnlyWithoutItsPassword() throws Exception {
        try (Probe probe = nodes.probe(1, Mqtt.V5)) {
            Wire mover = probe.accepted(as(probe, "mover", "mover"));
            Wire leaver = probe.accepted(as(probe, "leaver", "leaver"));

            covey(0, NamedClient.PASSWORD, "users", "add", "mover", "--password-stdin");
            assertThat(covey(0, "another password", "users", "add", "leaver", "--password-stdin"))
                    .contains("replaced the password of the existing user leaver");
            leaver.refused(NOT_AUTHORIZED);
            awaitMethod(probe, mover, "stored-users");

            covey("users", "reset", "leaver");
            leaver = probe.accepted(as(probe, "leaver", "leaver"));
            covey("users", "reset", "mover");
            NamedClient.passwords(
                    passwords,
                    USERS.stream().filter(user -> !user.endsWith("ver")).toArray(String[]::new));
            covey("reload");
            leaver.refused(NOT_AUTHORIZED);
            awaitMethod(probe, mover, "http");
        }
    }

    private static void awaitMethod(Probe probe, Wire client, String method) throws Exception {
        Waiting.untilDone(
                "the client is authenticated again",
                () -> assertThat(covey("client", probe.id("mover"), "--json")).contains("\"" + method + "\""));
        client.quiet();
    }

    @Test
    void aDryRunNamesTheClientsWithoutRulesAShadowedRuleAndAnInvalidOne() throws Exception {
        covey("roles", "set", "spare", "--rule", "allow publish spare");
        try (Probe probe = nodes.probe(1, Mqtt.V5)) {
            Wire guest = probe.accepted(as(probe, "guest", "guest"));

            assertThat(covey("configuration", "access.allow-without-rules=false", "--dry-run"))
                    .contains("would be disconnected", probe.id("guest") + ": ");
            assertThat(covey(
                            "roles",
                            "set",
                            "spare",
                            "--rule",
                            "allow spare/#",
                            "--rule",
                            "deny spare/key",
                            "--dry-run"))
                    .contains("'deny spare/key' has no effect");
            assertThat(covey(2, "", "acl", "add", "permit all", "--dry-run"))
                    .contains("would reject the change", "permit");
            assertThat(covey(2, "", "acl", "--dry-run")).contains("require the action add, remove or reset");
            assertThat(covey("reload", "--dry-run")).contains("no client would be disconnected");

            guest.quiet();
            assertThat(covey("audit")).doesNotContain("/preview");
        }
    }
}
