package io.covey.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.RestApi;
import io.covey.api.binding.Endpoint;
import io.covey.it.BesideOthers;
import io.covey.it.CoveyCommand;
import io.covey.it.NamedClient;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The roles below operate consume nothing, and names and payloads stay text on their way through the interfaces. */
@Timeout(180)
@BesideOthers
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RolesAndTextTest {
    private static final List<String> GROUPS = List.of("$share/billing/jobs/#", "$queue/jobs/#");

    private Path directory;
    private NodeProcess node;
    private RoleHolder operator;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.start(
                "roles",
                ports[0],
                ports[1],
                List.of(RoleHolder.tokensFile(directory), "auth.allow-anonymous=true", "groups.billing.filter=jobs/#"));
        node.awaitReady();
        operator = new RoleHolder(node, "operate", directory);
    }

    @AfterAll
    void stop() throws InterruptedException {
        node.kill();
    }

    private String get(String path) throws Exception {
        RoleHolder.Response response = operator.send("GET", "/api/v1/" + path, "");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private String covey(String... command) {
        return CoveyCommand.run(0, "", operator.withCredentials(List.of(command)));
    }

    private NamedClient connect(String clientId) {
        return NamedClient.connect(node.mqttPort(), clientId, null, true);
    }

    @Test
    void noRouteOrCommandBelowOperateConsumesAMessageOrCreatesAGroup() throws Exception {
        try (NamedClient member = connect("member");
                NamedClient offline = connect("offline")) {
            assertThat(member.subscribe("$queue/jobs/#")).isTrue();
            assertThat(offline.subscribe("jobs/#")).isTrue();
        }
        Waiting.untilDone(
                "both are offline",
                () -> assertThat(get("clients?state=connected")).doesNotContain("\"member\"", "\"offline\""));
        covey("publish", "jobs/first", "x", "--retain");
        List<String> filters = List.of(
                GROUPS.get(0),
                GROUPS.get(1),
                "$share/new/jobs/#",
                "$share/a/$share/billing/jobs/#",
                "$share/a/$queue/jobs/#");
        List<String> names = List.of(GROUPS.get(0), "billing", "offline", "member", "jobs/first");

        for (String role : List.of("read", "monitor", "publish")) {
            RoleHolder holder = new RoleHolder(node, role, directory);
            Map<String, String> responses = holder.requestAllRoutes(names, filters, () -> {
                covey("publish", "jobs/" + role, "x");
                assertThat(get("subscriptions/groups")).doesNotContain("$share/new", "$share/a/");
            });
            if (role.equals("read")) {
                responses.putAll(holder.runAllCommands(List.of(GROUPS.get(0), "offline")));
                assertThat(responses.entrySet())
                        .filteredOn(each -> each.getKey().matches("read (GET /api/v1/subscribe\\?|covey subscribe ).*"))
                        .hasSizeGreaterThan(filters.size())
                        .allSatisfy(each ->
                                assertThat(each.getValue()).as(each.getKey()).contains("jobs/first"));
            }
        }

        covey("publish", "jobs/last", "x");
        for (String clientId : List.of("worker", "member", "offline")) {
            try (NamedClient client = connect(clientId)) {
                assertThat(!clientId.equals("worker") || client.subscribe(GROUPS.get(0)))
                        .isTrue();
                assertThat(client.topicsUntil("jobs/last"))
                        .as(clientId)
                        .containsExactly("jobs/first", "jobs/read", "jobs/monitor", "jobs/publish");
            }
        }
        assertThat(get("retained?filter=jobs/first")).contains("jobs/first");
    }

    @Test
    void anArgumentThatNamesAFileIsPublishedAsItIs() throws Exception {
        String argument = "@" + Files.writeString(directory.resolve("private"), "content");

        covey("publish", "text/file", argument, "--retain");

        assertThat(get("retained?filter=text/file")).contains(argument).doesNotContain("content");
    }

    @ParameterizedTest
    @ValueSource(strings = {".", ".."})
    void aClientWithADotNameCanBeShownAndKicked(String clientId) throws Exception {
        NamedClient unused = connect(clientId); // the kick closes it

        assertThat(new JsonObject(covey("client", clientId, "--json")).getString("clientId"))
                .isEqualTo(clientId);
        for (String path : List.of(clientId, clientId.replace(".", "%2E"), "-?pathParameter=" + clientId)) {
            assertThat(new JsonObject(get("clients/" + path)).getString("clientId"))
                    .isEqualTo(clientId);
        }
        covey("kick", clientId);

        Waiting.untilDone(
                "the client is offline",
                () -> assertThat(get("clients?state=connected")).doesNotContain("\"" + clientId + "\""));
    }

    @Test
    void everyRouteWithANameInItsPathGetsADotName() throws Exception {
        connect("bystander").close();
        for (Endpoint<?, ?> endpoint : RestApi.endpoints()) {
            for (String name : endpoint.path().contains("{") ? List.of(".", "..") : List.<String>of()) {
                String body = endpoint.bodyType() == null ? "" : "{}";
                RoleHolder.Response inQuery = operator.send(endpoint.method(), endpoint.uriWithNameInQuery(name), body);
                RoleHolder.Response inPath =
                        operator.send(endpoint.method(), endpoint.path().replaceAll("\\{\\w+}", name), body);

                assertThat(List.of(inQuery.body(), inPath.body()))
                        .as("%s for %s", endpoint, name)
                        .noneMatch(text -> text.contains("no such path") || text.contains("pathParameter"))
                        .noneMatch(text -> text.contains("'-'") || text.contains("the segment"));
            }
        }
        operator.send("DELETE", "/api/v1/sessions/other/../bystander", "");

        assertThat(get("sessions/bystander")).contains("bystander");
        assertThat(operator.send("DELETE", "/api/v1/users/../sessions/bystander", "")
                        .status())
                .isEqualTo(400);
        Waiting.untilDone(
                "the audit log names the subject",
                () -> assertThat(get("audit").replaceAll("\\s", "")).contains(":\"other/../bystander\"", ":\"..\""));
    }

    @Test
    void commandsAndTheLogPassNoControlCharacters() throws Exception {
        String text = "a\u009b2J\u202e\u200f\u061cz";
        String message = JsonObject.of("topic", "text/\u202e\u200f", "payload", text, "retain", true)
                .encode();
        assertThat(operator.send("POST", "/api/v1/publish", message).status()).isEqualTo(200);

        String table = asProcess("retained", "text/#");
        String json = asProcess("retained", "text/#", "--json");
        String audit = asProcess("audit", "--json");

        assertThat(table).contains("a?2J???z");
        assertThat(new JsonObject(json).encode()).contains(text);
        assertThat(List.of(table, json, audit, node.log()))
                .allSatisfy(output -> assertThat(output).doesNotContainPattern("[\\x{80}-\\x{9f}\\p{Cf}]"));
    }

    private String asProcess(String... command) throws Exception {
        List<String> line = CoveyCommand.withClassArchive();
        line.addAll(line.indexOf("-cp"), List.of("-Dfile.encoding=UTF-8", "-Dstdout.encoding=UTF-8"));
        line.addAll(operator.withCredentials(List.of(command)));
        Process process = new ProcessBuilder(line).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).isZero();
        return output;
    }
}
