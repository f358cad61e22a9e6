package io.covey.it.security;

import static io.covey.it.security.MarkedSettings.MARKER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.covey.it.BesideOthers;
import io.covey.it.NamedClient;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.plugin.PluginJar;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a node with a marker in every setting that can hold a secret, and with targets that fail and quote them. */
@Timeout(240)
@BesideOthers
@Tag("integrations")
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecretMarkersTest {
    private static final String PAYLOAD = "Zw4Payload";
    private static final Pattern MARKERS = Pattern.compile(MARKER + "\\w*|" + PAYLOAD);
    /** Replaces the empty configuration file of a test node with $0. */
    private static final String WITH_FILE =
            "for a; do shift; [ \"$a\" = /dev/null ] && a=$0; set -- \"$@\" \"$a\"; done; exec \"$@\"";

    private final MarkedSettings marked = new MarkedSettings();
    private final List<HttpServer> servers = new ArrayList<>();
    private final Map<String, String> file = new TreeMap<>();
    private final Map<String, String> variables = new TreeMap<>();
    private final Map<String, String> overrides = new TreeMap<>();
    private final List<String> names = new ArrayList<>();

    private Path directory;
    private NodeProcess node;
    private RoleHolder operator;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        int[] ports = LoopbackPorts.free(3);
        generate("127.0.0.1:" + ports[2], echo(400), echo(401));
        Path yaml = Files.write(
                directory.resolve("covey.yml"),
                file.entrySet().stream()
                        .map(each -> each.getKey() + ": " + Json.encode(each.getValue()))
                        .toList());
        List<String> program = new ArrayList<>(List.of("env"));
        variables.forEach((key, value) -> program.add(
                "COVEY_" + key.replace(".", "__").replace('-', '_').toUpperCase(Locale.ROOT) + "=" + value));
        program.addAll(List.of("sh", "-c", WITH_FILE, yaml.toString()));
        List<String> settings = List.of(RoleHolder.tokensFile(directory), "log.level=trace");
        node = NodeProcess.startBy(program, "markers", ports[0], ports[1], directory.resolve("data"), settings);
        node.awaitReady();
        operator = new RoleHolder(node, "operate", directory);
        RoleHolder.Response stored = operator.send("PATCH", "/api/v1/configuration", Json.encode(overrides));
        assertThat(stored.status()).as(stored.body()).isEqualTo(200);
        names.add("meter");
        for (String secret : List.of(MARKER + "OldAttribute", MARKER + "Attribute")) {
            Map<String, String> attributes =
                    Map.of("client_secret", secret, "feed", "https://ann:" + secret + "@example.com/");
            String user = Json.encode(Map.of("password", "secret", "attributes", attributes));
            assertThat(operator.send("PUT", "/api/v1/users/meter", user).status())
                    .isEqualTo(200);
        }
    }

    @AfterAll
    void stop() throws InterruptedException {
        servers.forEach(server -> server.stop(0));
        node.kill();
    }

    /** Starts a server that responds with the status and with the markers of the request. Returns its address. */
    private String echo(int status) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            StringBuilder request =
                    new StringBuilder(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            request.append(' ').append(exchange.getRequestURI());
            exchange.getRequestHeaders()
                    .values()
                    .forEach(values -> values.forEach(value -> request.append(' ')
                            .append(
                                    value.startsWith("Basic ")
                                            ? new String(
                                                    Base64.getDecoder().decode(value.substring("Basic ".length())),
                                                    UTF_8)
                                            : value)));
            byte[] body = ("echo " + String.join(" ", markersIn(request.toString()))).getBytes(UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        servers.add(server);
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private void generate(String closed, String rejecting, String denying) throws IOException {
        Map<String, String> global = new LinkedHashMap<>(Map.of(
                "auth.allow-anonymous",
                "true",
                "auth.http.url",
                "http://" + denying,
                "auth.jwt.jwks-url",
                "http://" + denying,
                "auth.jwt.audience",
                "covey",
                "auth.sql.url",
                "jdbc:postgresql://" + closed + "/db",
                "management.oidc.issuer",
                "http://" + denying,
                "management.oidc.client-id",
                "covey",
                "management.oidc.audience",
                "covey",
                "management.oidc.redirect-url",
                "http://localhost/auth/callback",
                "management.oidc.read",
                "staff"));
        global.put("management.oidc.role-claim", "groups");
        global.put("access.http.url", "http://" + denying);
        marked.mark(marked.mark(global, "", denying, "auth.sql.url"), "auth.sql.url", closed)
                .forEach((key, value) -> (key.length() % 2 == 0 ? file : variables).put(key, value));
        add(file, "sinks.rejected", rejecting, List.of("proxy"), "topics=in", "url=http://" + rejecting);
        add(variables, "sinks.denied", denying, List.of("authorization"), "topics=in", "url=http://" + denying);
        add(overrides, "sinks.stored", rejecting, List.of(), "topics=in", "url=http://" + rejecting);
        add(overrides, "sinks.closed", closed, List.of("proxy"), "topics=in", "url=http://" + closed);
        add(
                file,
                "sinks.table",
                closed,
                List.of(),
                "topics=in",
                "type=sql",
                "url=jdbc:postgresql://" + closed + "/db",
                "statement=INSERT INTO t VALUES (${topic})",
                "user-name=ann");
        Path jaas = Files.writeString(
                directory.resolve("kafka.properties"),
                "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=a.Module required " + MARKER
                        + "Jaas;\n" + MARKER + "NextLine\n");
        add(
                variables,
                "sinks.kafka",
                closed,
                List.of(),
                "topics=in",
                "type=kafka",
                "topic=t",
                "servers=" + closed,
                "user-name=ann",
                "password=none",
                "properties-file=" + jaas);
        add(
                overrides,
                "sources.kafka",
                closed,
                List.of(),
                "topics=t",
                "topic=out",
                "servers=" + closed,
                "user-name=ann",
                "password=none");
        add(overrides, "bridges.remote", closed, List.of(), "topics=in out 1", "address=" + closed, "user-name=ann");
        add(
                file,
                "sinks.rule",
                closed,
                List.of(),
                "type=republish",
                "topic=out",
                "sql=SELECT int(payload) AS n, '" + MARKER + "InRule' AS k FROM \"in\"");
        add(
                file,
                "sinks.field",
                closed,
                List.of("payload"),
                "type=republish",
                "topic=out",
                "sql=SELECT payload.a FROM \"in\"");
        add(file, "validations.numbers", closed, List.of(), "topics=in", "mode=report", "condition=int(payload) > 0");
        Path plugin = Files.createDirectory(directory.resolve("plugin"));
        PluginJar.write(plugin.resolve("careless.jar"), CarelessPlugin.class, "");
        file.put("plugins.careless.directory", plugin.toString());
        file.put("plugins.careless.options.token", MARKER + "PluginToken");
        file.putAll(section(
                "sinks.function", "type=republish", "topic=out", "sql=SELECT number(payload) AS n FROM \"in\""));
        overrides.putAll(section(
                "sinks.plugin",
                "type=plugin",
                "plugin=careless/hook",
                "topics=in",
                "options.url=http://" + closed + "/" + MARKER + "OptionPath",
                "options.api-key=" + MARKER + "OptionKey"));
    }

    private void add(Map<String, String> source, String section, String address, List<String> without, String... keys) {
        source.putAll(marked.mark(section(section, keys), section + ".", address, without.toArray(String[]::new)));
    }

    private Map<String, String> section(String section, String... assignments) {
        names.add(section.substring(section.indexOf('.') + 1));
        Map<String, String> settings = new LinkedHashMap<>();
        for (String assignment : assignments) {
            String[] pair = assignment.split("=", 2);
            settings.put(section + "." + pair[0], pair[1]);
        }
        return settings;
    }

    private static List<String> markersIn(String text) {
        return MARKERS.matcher(text)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    /** Returns the lines that have this text, each with the first place where it was shown. */
    private static Map<String, String> leaks(Map<String, String> outputs, String text) {
        Map<String, String> leaks = new TreeMap<>();
        outputs.forEach((place, output) ->
                output.lines().filter(line -> line.contains(text)).forEach(line -> leaks.putIfAbsent(line, place)));
        return leaks;
    }

    private void publish() throws IOException, InterruptedException {
        String message =
                JsonObject.of("topic", "in", "payload", PAYLOAD, "qos", 1).encode();
        assertThat(operator.send("POST", "/api/v1/publish", message).status()).isEqualTo(200);
    }

    @Test
    void coveyCheckShowsNoMarkerOfAValidOrAnInvalidValue() {
        assertThat(marked.checks.values())
                .anyMatch(output -> output.contains("X-Api-Key: ****"))
                .anyMatch(output -> output.contains("is not allowed"));
        assertThat(leaks(marked.checks, MARKER)).isEmpty();
    }

    @Test
    void noRouteCommandOrLogShowsASecretBelowOperateOrAPayloadBelowRead() throws Exception {
        publish();
        assertThatThrownBy(() -> NamedClient.connect(node.mqttPort(), "lamp", "ann", false))
                .isInstanceOf(RuntimeException.class);
        assertThatThrownBy(() -> NamedClient.connect(node.mqttPort(), "guest", null, false)
                        .subscribe("in"))
                .isInstanceOf(RuntimeException.class);
        Waiting.untilDone(
                "the targets fail",
                () -> assertThat(operator.send("GET", "/api/v1/sinks", "").body())
                        .contains("status 401: echo", "Connection refused", "cannot use"));
        Waiting.untilDone(
                "a record is rejected",
                () -> assertThat(operator.send("GET", "/api/v1/sinks/rejected/dead-letters", "")
                                .body())
                        .contains("status 400: echo"));
        String invalid = Json.encode(Map.of("sinks.stored.url", "htp://127.0.0.1/" + MARKER + "InvalidOverride"));
        assertThat(operator.send("PATCH", "/api/v1/configuration", invalid).status())
                .isEqualTo(400);
        assertThat(operator.send("POST", "/api/v1/reload", "").status()).isEqualTo(200);

        RoleHolder reader = new RoleHolder(node, "read", directory);
        RoleHolder monitor = new RoleHolder(node, "monitor", directory);
        Map<String, String> withPayloads = reader.requestAllRoutes(names, List.of("#"), this::publish);
        withPayloads.putAll(reader.runAllCommands(List.of("rejected", "denied", "plugin")));
        Map<String, String> withoutPayloads = monitor.requestAllRoutes(names, List.of("#"), this::publish);
        withoutPayloads.putAll(monitor.runAllCommands(List.of("rule", "numbers")));
        withoutPayloads.putAll(
                new RoleHolder(node, "support", directory).requestAllRoutes(names, List.of("#"), this::publish));
        withoutPayloads.put("the log", node.log());

        assertThat(leaks(withPayloads, PAYLOAD))
                .as("the search finds what a role may see")
                .isNotEmpty();
        assertThat(withPayloads.get("read GET /api/v1/audit")).contains("sinks.stored.url");
        assertThat(withPayloads.get("read covey configuration")).contains("X-Api-Key: ****");
        withPayloads.putAll(withoutPayloads);
        assertThat(leaks(withPayloads, MARKER)).isEmpty();
        assertThat(leaks(withoutPayloads, PAYLOAD)).isEmpty();
    }

    @Test
    void aMaskedValueThatIsSentBackKeepsItsSecret() throws Exception {
        String before = operator.send("GET", "/api/v1/export", "").body();
        assertThat(before).contains(MARKER);
        for (String role : List.of("operate", "read")) {
            String shown = new RoleHolder(node, role, directory)
                    .send("GET", "/api/v1/configuration", "")
                    .body();
            Map<String, String> masked = new JsonObject(shown)
                    .getJsonArray("settings").stream()
                            .map(JsonObject.class::cast)
                            .filter(setting -> setting.getString("value").contains("****"))
                            .collect(Collectors.toMap(
                                    setting -> setting.getString("key"), setting -> setting.getString("value")));
            assertThat(masked).containsKeys("sinks.stored.url", "sinks.rejected.authorization");

            RoleHolder.Response saved = operator.send("PATCH", "/api/v1/configuration", Json.encode(masked));

            assertThat(saved.status()).as(saved.body()).isEqualTo(200);
            assertThat(operator.send("GET", "/api/v1/export", "").body()).isEqualTo(before);
        }
    }

    @Test
    void aChangedValueWithAMaskIsRejected() throws Exception {
        for (String change : List.of(
                "{\"sinks.stored.url\": \"http://127.0.0.1:1/****\"}",
                "{\"sinks.stored.headers\": \"X-Api-Key: ****; X-New: 1\"}",
                "{\"sinks.copy.password\": \"****\"}")) {
            RoleHolder.Response response = operator.send("PATCH", "/api/v1/configuration", change);

            assertThat(response.status()).isEqualTo(400);
            assertThat(response.body()).contains("send the whole value");
        }
    }
}
