package io.covey.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.covey.auth.hash.PasswordHash;
import io.covey.it.Authority;
import io.covey.it.BesideOthers;
import io.covey.it.DatabaseServer;
import io.covey.it.ExternalTools;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.plugin.PluginJar;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Crosses every authentication method with everything that reports or decides by a client's identity. */
@Timeout(180)
@BesideOthers
@Tag("integrations")
class VerifiedIdentityTest {
    private static final String KEY = "0123456789abcdef0123456789abcdef";
    private static final Map<String, Object> OSLO = Map.of("site", "oslo");
    private static final List<String> TRACE = new CopyOnWriteArrayList<>();

    @TempDir
    static Path directory;

    @TempDir
    static Path databaseDirectory;

    private static int[] ports;
    private static Authority authority;
    private static DatabaseServer database;
    private static HttpServer service;
    private static NodeProcess node;

    /** A client, whose id is the first word of its method, and the identity that it must get. */
    record Client(String method, List<String> options, String user, String claimed, Map<String, Object> attributes) {
        static Client of(String method, String claimed, String password, String user, Map<String, Object> attributes) {
            return new Client(
                    method, List.of("-p", "" + ports[0], "-u", claimed, "-P", password), user, claimed, attributes);
        }

        String id() {
            return method.isEmpty() ? "anonymous" : method.replaceFirst(" .*", "");
        }

        @Override
        public String toString() {
            return id();
        }
    }

    static Stream<Client> clients() throws Exception {
        Base64.Encoder url = Base64.getUrlEncoder().withoutPadding();
        String claims =
                "{\"sub\":\"alice\",\"exp\":4102444800,\"iss\":\"i\",\"site\":\"oslo\",\"acl\":[{\"permission\":\"allow\",\"action\":\"all\",\"topic\":\"#\"}]}";
        String unsigned = url.encodeToString("{\"alg\":\"HS256\"}".getBytes(UTF_8)) + "."
                + url.encodeToString(claims.getBytes(UTF_8));
        String signature = Base64.getEncoder().encodeToString(mac("HmacSHA1", "signature"));
        List<String> certificate = List.of(
                "-p",
                "" + ports[2],
                "--cafile",
                authority.file("ca.crt"),
                "--cert",
                authority.file("device.crt"),
                "--key",
                authority.file("device.key"));
        return Stream.of(
                new Client("certificate", certificate, "sensor-7", "sensor-7", Map.of("cn", "sensor-7")),
                Client.of("signature", "Signature|access|plant", signature, "access", Map.of()),
                Client.of(
                        "jwt", "bob", unsigned + "." + url.encodeToString(mac("HmacSHA256", unsigned)), "alice", OSLO),
                Client.of("stored-users", "stored", "secret", "stored", OSLO),
                Client.of("password-file", "filed", "secret", "filed", Map.of()),
                Client.of("sql", "ROW", "secret", "row", Map.of("site", "oslo", "username", "row")),
                Client.of("http", "served", "secret", "served", OSLO),
                Client.of("plugin devices", "bob", "secret", "plugin-user", OSLO),
                new Client("", List.of("-p", "" + ports[0]), null, null, Map.of()));
    }

    private static byte[] mac(String algorithm, String text) throws Exception {
        Mac mac = Mac.getInstance(algorithm);
        mac.init(new SecretKeySpec(KEY.getBytes(UTF_8), algorithm));
        return mac.doFinal(text.getBytes(UTF_8));
    }

    @BeforeAll
    static void start() throws Exception {
        ExternalTools.require("mosquitto_sub", "mosquitto_pub");
        ports = LoopbackPorts.free(3);
        authority = new Authority(directory);
        authority.sign("server", "/CN=localhost", "DNS:localhost");
        authority.sign("device", "/CN=sensor-7", "DNS:sensor-7");
        database = new DatabaseServer(DatabaseServer.Product.POSTGRESQL, databaseDirectory);
        database.start();
        database.run("CREATE USER covey PASSWORD 'covey'");
        startService();
        PluginJar.write(Files.createDirectory(directory.resolve("plugin")).resolve("a.jar"), IdentityPlugin.class, "");
        node = NodeProcess.start("identity", ports[0], ports[1], settings());
        node.awaitReady();
        assertThat(node.put("/api/v1/users/stored", "{\"password\": \"secret\", \"attributes\": {\"site\": \"oslo\"}}"))
                .contains("\"stored\" : true");
        HttpRequest trace = node.authorized(HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + ports[1] + "/api/v1/trace?seconds=600")))
                .build();
        var unused = HttpClient.newHttpClient()
                .sendAsync(trace, HttpResponse.BodyHandlers.ofLines())
                .thenAcceptAsync(response -> response.body().forEach(TRACE::add));
        Waiting.untilDone("the trace has started", () -> {
            Authority.run(List.of("mosquitto_pub", "-p", "" + ports[0], "-t", "warm-up", "-n"));
            assertThat(TRACE).anyMatch(line -> line.contains("warm-up"));
        });
    }

    private static void startService() throws Exception {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", exchange -> {
            boolean isKnown = new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("served");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write(JsonObject.of("result", isKnown ? "allow" : "ignore", "client_attrs", OSLO)
                            .toBuffer()
                            .getBytes());
            exchange.close();
        });
        service.start();
    }

    private static List<String> settings() throws Exception {
        String hash = PasswordHash.of("secret".getBytes(UTF_8), 4);
        return List.of(
                "listeners.tls.type=tls",
                "listeners.tls.port=" + ports[2],
                "listeners.tls.certificate-file=" + authority.file("server.crt"),
                "listeners.tls.key-file=" + authority.file("server.key"),
                "listeners.tls.client-ca-file=" + authority.file("ca.crt"),
                "listeners.tls.certificate-identity=user-name",
                "auth.allow-anonymous=true",
                "access.allow-without-rules=true", // otherwise the JWT's rules lock the anonymous client out
                "auth.signature-file=" + Files.writeString(directory.resolve("signatures"), "access:" + KEY),
                "auth.jwt.key-file=" + Files.writeString(directory.resolve("key"), KEY),
                "auth.password-file=" + Files.writeString(directory.resolve("passwords"), "filed:" + hash),
                "auth.sql.url=" + database.url(),
                "auth.sql.user=covey",
                "auth.sql.password=covey",
                "auth.sql.query=SELECT 'row' AS username, 'secret' AS plain_password, 'oslo' AS site, 'x' AS reset_token WHERE lower(%u) = 'row'",
                "auth.http.url=http://127.0.0.1:" + service.getAddress().getPort(),
                "auth.plugins=devices",
                "plugins.devices.directory=" + directory.resolve("plugin"),
                "plugins.devices.options.rows=" + directory.resolve("rows"),
                "sinks.raw.type=plugin",
                "sinks.raw.plugin=devices/file",
                "sinks.raw.topics=raw/#",
                "sinks.rule.type=plugin",
                "sinks.rule.plugin=devices/file",
                "sinks.rule.sql=SELECT topic, username, claimed_username, client_attrs FROM \"rule/#\"",
                "sinks.events.type=plugin",
                "sinks.events.plugin=devices/file",
                "sinks.events.sql=SELECT concat('event/', clientid) AS topic, username, claimed_username, client_attrs FROM \"$events/client_connected\"",
                "validations.own.topics=own/#",
                "validations.own.condition=payload = coalesce(username, 'nobody')");
    }

    @AfterAll
    static void stop() throws Exception {
        if (node != null) {
            node.kill();
        }
        if (service != null) {
            service.stop(0);
        }
        if (database != null) {
            database.end();
        }
    }

    private static List<String> command(String program, Client client, String... more) {
        List<String> command =
                new ArrayList<>(List.of(program, "-h", "localhost", "-V", "5", "-q", "1", "-i", client.id()));
        command.addAll(client.options());
        command.addAll(List.of(more));
        return command;
    }

    private static String publish(Client client, String topic, String payload) throws Exception {
        return Authority.run(command("mosquitto_pub", client, "-t", topic, "-m", payload));
    }

    private static void assertRow(String topic, Client client) throws Exception {
        Waiting.untilDone("a row of " + topic, () -> assertThat(rowsOf(topic)).isNotEmpty());
        assertThat(rowsOf(topic)).as(topic).allSatisfy(row -> {
            assertThat(row.getString("username")).isEqualTo(client.user());
            assertThat(row.getString("claimed_username", row.getString("username")))
                    .isEqualTo(client.claimed());
            assertAttributes(row.getJsonObject("client_attrs"), client);
        });
    }

    private static void assertAttributes(JsonObject attributes, Client client) {
        Map<String, Object> found = new HashMap<>(attributes == null ? Map.of() : attributes.getMap());
        if (client.method().equals("certificate")) {
            assertThat(found.remove("cert_issuer")).isEqualTo("CN=Authority");
            for (String generated : List.of("cert_serial", "cert_fingerprint", "cert_expires")) {
                assertThat(found.remove(generated)).as(generated).isNotNull();
            }
        }
        assertThat(found).isEqualTo(client.attributes());
    }

    private static List<JsonObject> rowsOf(String topic) throws Exception {
        String rows = Files.readString(directory.resolve("rows"));
        return rows.substring(0, rows.lastIndexOf('\n') + 1)
                .lines()
                .map(JsonObject::new)
                .filter(row -> topic.equals(row.getString("topic")))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("clients")
    void everyConsumerSeesTheVerifiedIdentity(Client client) throws Exception {
        String id = client.id();
        for (String topic : List.of("raw/", "rule/", "$delayed/1/rule/delayed/")) {
            publish(client, topic + id, "x");
        }
        assertThat(publish(client, "own/" + id, client.user() == null ? "nobody" : client.user()))
                .isEmpty();
        assertThat(publish(client, "own/" + id, "bob")).contains("Payload format invalid");
        checkListingAndBreakConnection(client);

        for (String topic : List.of("raw/", "rule/", "rule/delayed/", "rule/will/", "event/")) {
            assertRow(topic + id, client);
        }
        String connected =
                client.user() == null ? "listener tcp\"" : " as user " + client.user() + " (" + client.method() + ")";
        Waiting.untilDone(
                "the trace",
                () -> assertThat(TRACE).anyMatch(line -> line.contains('"' + id + '"') && line.contains(connected)));
    }

    private static void checkListingAndBreakConnection(Client client) throws Exception {
        String id = client.id();
        Process subscriber = new ProcessBuilder(
                        command("mosquitto_sub", client, "-t", "none", "--will-topic", "rule/will/" + id))
                .start();
        try {
            Waiting.untilDone(
                    "it subscribes",
                    () -> assertThat(node.get("/api/v1/clients/" + id)).contains("\"none\""));
            JsonObject listed = new JsonObject(node.get("/api/v1/clients?clientId=" + id))
                    .getJsonArray("clients")
                    .getJsonObject(0);
            assertThat(listed.getString("user")).isEqualTo(client.user());
            assertThat(listed.getString("claimedUser")).isEqualTo(client.claimed());
            assertThat(listed.getString("authMethod", "")).isEqualTo(client.method());
            assertAttributes(listed.getJsonObject("attributes"), client);
            assertThat(node.get("/api/v1/clients?user=bob")).doesNotContain('"' + id + '"');
        } finally {
            subscriber.destroyForcibly().waitFor();
        }
    }

    @Test
    void aRefusalNamesTheMethodThatDecided() throws Exception {
        for (List<String> expected : List.of(
                List.of("filed", "password-file"),
                List.of("stored", "stored-users"),
                List.of("stranger", "plugin devices"))) {
            new ProcessBuilder(
                            "mosquitto_pub",
                            "-p",
                            "" + ports[0],
                            "-i",
                            "wrong",
                            "-u",
                            expected.get(0),
                            "-P",
                            "wrong",
                            "-t",
                            "t",
                            "-n")
                    .start()
                    .waitFor();

            JsonObject refusal = new JsonObject(node.get("/api/v1/refusals?user=" + expected.get(0)))
                    .getJsonArray("refusals")
                    .getJsonObject(0);
            assertThat(refusal.getString("authMethod")).isEqualTo(expected.get(1));
        }
    }
}
