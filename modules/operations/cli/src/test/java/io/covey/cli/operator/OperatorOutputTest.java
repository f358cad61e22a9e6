package io.covey.cli.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.covey.api.ClusterApi.ClusterStatus;
import io.covey.api.binding.ApiJson;
import io.covey.api.verdict.HealthVerdict;
import io.covey.cli.Main;
import io.covey.cli.rest.ManagementClient;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands print for the responses of a scripted node. */
class OperatorOutputTest {
    /** Runs a command and returns its output, with NODE for the node's URL. Quotes in the body are apostrophes. */
    private static String run(String command, int status, String body, int exitStatus) throws IOException {
        return run(command, uri -> status, body, exitStatus);
    }

    private static String run(String command, ToIntFunction<URI> status, String body, int exitStatus)
            throws IOException {
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(status.applyAsInt(exchange.getRequestURI()), 0);
            exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
            exchange.close();
        });
        node.start();
        String address = "http://127.0.0.1:" + node.getAddress().getPort();
        PrintStream original = System.out;
        PrintStream originalErrors = System.err;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, UTF_8));
        System.setErr(System.out);
        try {
            String[] line = (command + " --management " + address).split(" ");
            int actual = Main.commandLine(line)
                    .setErr(new PrintWriter(output, true, UTF_8))
                    .execute(line);
            assertThat(actual).as(output.toString(UTF_8)).isEqualTo(exitStatus);
            return output.toString(UTF_8).replace(address, "NODE");
        } finally {
            System.setOut(original);
            System.setErr(originalErrors);
            node.stop(0);
        }
    }

    @Test
    @Tag("slow")
    void aReloadMayTakeLongerThanAQuery() throws IOException {
        ToIntFunction<URI> late = uri -> new CompletableFuture<Integer>()
                .completeOnTimeout(200, ManagementClient.TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS)
                .join();
        String body = "{'reloaded': [{'node': 'a', 'restartRequired': []}], 'failed': [],"
                + " 'missing': {'nodes': [], 'partitions': 0}}";

        assertThat(run("reload", late, body, 0)).contains("a: reloaded");
    }

    @ParameterizedTest
    @ValueSource(strings = {"retained a/# --delete --limit 1", "sessions a* --delete --max 1"})
    void aDeletionRejectsARowLimitThatWouldNotLimitIt(String command) throws IOException {
        assertThat(run(command, 500, "{}", 2)).contains("cannot be combined");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    clients --limit 0 | 400 | limit must be 1         | invalid option: --limit must be 1
                    sessions --max 0  | 400 | limit must be 1         | invalid option: --max must be 1
                    groups g --rewind 1h | 400 | from must be past    | invalid option: --rewind must be past
                    publish a/+ x     | 400 | topic must be a name    | invalid request: topic must be a name
                    reload            | 400 | bad file                | the node at NODE cannot reload: bad file
                    status            | 401 | wrong password          | the node at NODE denied access: wrong password
                    status            | 404 | no such path            | the node at NODE does not have this route
                    status            | 503 | not ready               | the node at NODE cannot serve the request: not ready
                    kick m7           | 404 | no session for this client id | the client 'm7' has no session
                    users delete bob  | 409 | there is no user bob    | there is no user bob
                    queue m7 --purge --confirm t | 412 | outdated | outdated
                    users foo         | 200 | unused                  | ACTION: 'foo' is not allowed; expected one of list, add,
                    clients --limit x | 200 | unused                  | --limit: 'x' is not allowed; expected a whole number
                    clients --state x | 200 | unused                  | --state: 'x' is not allowed; expected connected or offline
                    retained --older-days -1 | 200 | unused           | --older-days: '-1' is not allowed
                    """)
    void anErrorNamesTheProblem(String command, int status, String error, String expected) throws IOException {
        assertThat(run(command, status, "{'error': '" + error + "'}", 2)).startsWith("covey: " + expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    retained a/# --delete           | 200 | {'selected': 3, 'dryRun': true}
                    sessions a* --delete --dry-run  | 200 | {'selected': 3}
                    groups delete g --dry-run       | 400 | {'error': 'this request has no dry run; nothing was changed'}
                    """)
    void aNodeWithoutPreviewsMustBeUpgradedFirst(String command, int status, String body) throws IOException {
        assertThat(run(command, status, body, 2)).contains("upgrade the node first");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    --role a                     | 0 | changed the existing user u
                    --role b                     | 2 | has other roles; nothing was changed; add --replace
                    --rule x --attribute site=b  | 2 | has other rules and other attributes
                    --role b --replace           | 0 | changed the existing user u
                    """)
    void addingAUserReplacesItsPermissionsOnlyOnRequest(String options, int exit, String expected) throws IOException {
        String user = "{'name': 'u', 'noPassword': true, 'roles': ['a'], 'rules': ['r'], 'attributes': {'site': 'a'},"
                + " 'version': '1', 'survivesRestart': true, 'missing': {'nodes': [], 'partitions': 0}}";

        assertThat(run("users add u --no-password " + options, 200, user, exit)).contains(expected);
    }

    @Test
    void anotherServerOnThePortIsReportedWithoutAJavaException() throws IOException {
        assertThat(run("status", 200, "<html>", 2))
                .startsWith("covey: no valid response from NODE: the response is not JSON; check that --management");
    }

    @Test
    void aRecallThatLosesItsNodeMayBeIncomplete() throws IOException {
        ToIntFunction<URI> killed = uri -> {
            throw new IllegalStateException("the server closes the connection");
        };

        assertThat(run("recall --id 1", killed, "", 2)).contains("may be incomplete", "safe to repeat");
        assertThat(run("recall --id 1 --dry-run", killed, "", 2)).startsWith("covey: no valid response");
        assertThat(run("recall --id 1", 200, "<html>", 2)).startsWith("covey: no valid response");
    }

    @Test
    void aPartialResultNamesWhatItLacks() throws IOException {
        assertThat(run("clients", 200, "{'missing': {'nodes': ['b'], 'partitions': 2, 'partitionIds': [3, 7]}}", 1))
                .endsWith("covey: timed out waiting for node b, partitions 3, 7; the result is incomplete\n");
        assertThat(run("clients", 200, "{'missing': {'nodes': [], 'partitions': 2}}", 1))
                .endsWith("covey: timed out waiting for 2 partitions; the result is incomplete\n");
        assertThat(run("sessions", 200, "{'partitionsMissing': 1, 'partitionIds': [3]}", 1))
                .contains("timed out waiting for partition 3;");
    }

    @Test
    void theStatusSaysWhyANodeIsNotReady() throws IOException {
        String status = """
                {'nodes': [{'name': 'a', 'state': 'notReady', 'reasons': ['storage: reading', 'lease: not held']}],
                 'missing': {'nodes': []}}
                """;

        assertThat(run("status", 200, status, 1)).contains("a: storage: reading; lease: not held\n");
    }

    @Test
    void aClientIsShownWithoutJson() throws IOException {
        String client = """
                {'state': 'away', 'sending': {'reason': 'not connected'}, 'subscriptionList': [], 'history': [],
                 'queue': {'messages': 3, 'bytes': 495, 'oldestAgeSeconds': 45.9, 'waiting': 2, 'inFlight': 1},
                 'drops': {'queue_full': 4, 'expired': 0}}
                """;

        assertThat(run("client m7", 200, client, 0))
                .contains(
                        "offline", "messages: 3 (2 waiting, 1 in flight), bytes: 495, oldest: 45 s", "queue full: 4\n")
                .doesNotContain("{");
    }

    @Test
    void aChangeIsConfirmedOnlyIfItHappened() throws IOException {
        assertThat(run("queue m7 --purge", 200, "{'done': 1, 'failed': []}", 0)).isEqualTo("purged the queue of m7\n");
        assertThat(run("queue m7 --purge", 200, "{'done': 0, 'failed': [{'error': 'x'}]}", 1))
                .isEqualTo("covey: x\n");
        assertThat(run("log-level warn", 200, "{'stored': true, 'failed': [], 'missing': {'nodes': []}}", 0))
                .isEqualTo("changed log.level\n");
    }

    @Test
    void anUnknownKeyGetsASuggestion() throws IOException {
        assertThat(run("configuration log.levl", 200, "{'settings': [{'key': 'log.level'}]}", 0))
                .contains("no key starts with 'log.levl'; did you mean log.level?");
    }

    @Test
    void healthIsATableOnRequest() throws IOException {
        String ready =
                "{'ready': false, 'reasons': ['x'], 'conditions': [{'name': 'lease', 'met': false, 'detail': 'lost'}]}";

        assertThat(run("health --table", 503, ready, 1))
                .isEqualTo("not ready\nNAME   MET    DETAIL\nlease  false  lost\n");
        assertThat(run("health live --table", 200, "{'live': true, 'reasons': []}", 0))
                .isEqualTo("live\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "top --once",
                "clients",
                "client a",
                "explain a",
                "queue a",
                "rejections",
                "configuration",
                "log-level",
                "reload",
                "subscriptions a",
                "retained",
                "users",
                "roles",
                "acl",
                "ban",
                "delayed",
                "tokens",
                "export",
                "sessions",
                "sinks",
                "sinks a",
                "bridges",
                "bridges a --dead-letters"
            })
    void aResponseOfAnotherReleaseMayLackFieldsAndHaveOthers(String command) throws IOException {
        String body =
                "{'addedLater': 1, 'nodes': [{}], 'clients': [{}], 'messages': [{}], 'sinks': [{'state': 'new'}]}";

        assertThat(run(command, 200, body, 0)).doesNotContain("Exception");
    }

    @Test
    void jsonOutputKeepsUnknownFields() throws IOException {
        assertThat(run("clients --json", 200, "{'addedLater': 1}", 0)).contains("addedLater");
    }

    @Test
    void statusShowsTheFormatVersionAndWarnsOfDisksNearTheirLimit() throws IOException {
        String nodes = """
                {'nodes': [
                  {'name': 'a', 'state': 'ready', 'formatVersion': 8, 'formatVersionSupported': 8,
                   'queuesOnDisk': {'bytes': 1, 'bytesMax': 3145728}},
                  {'name': 'b', 'state': 'ready', 'formatVersion': 8, 'formatVersionSupported': 9,
                   'formatVersionWaitsFor': 'node a', 'replicationFactor': 3, 'queuesOnDisk':
                     {'bytes': 2097152, 'warningBytes': 2097152, 'bytesMax': 3145728, 'largest': [{'name': 'erp'}]}},
                  {'name': 'c', 'state': 'ready', 'queuesOnDisk': {'bytes': 1, 'warningBytes': 2}}]}
                """;

        assertThat(run("status", 200, withVerdict(nodes), 0))
                .contains("Format version: 8 (9 is supported; node a)\nReplication factor: 3\n")
                .containsOnlyOnce("Warning")
                .contains("disk of b are near their limit: 2 of 3 MiB.", "loss of a node", "largest queues: erp");
        assertThat(run("status", 200, withVerdict(nodes.replace("8", "9")), 0)).contains("Format version: 9\n");
    }

    @Test
    void statusReportsEvictionsAndRecentDrops() throws IOException {
        String nodes = """
                {'nodes': [
                  {'name': 'a', 'state': 'ready', 'evictions': {'messages': 900, 'ageSeconds': 7500}},
                  {'name': 'b', 'state': 'ready', 'evictions': {'messages': 30, 'ageSeconds': 4},
                   'recentDrops': {'absent_session': 20, 'queue_full': 7}},
                  {'name': 'idle', 'state': 'ready'}]}
                """;

        assertThat(run("status", 200, withVerdict(nodes), 0).lines().filter(line -> line.startsWith("Warning")))
                .containsExactly(
                        "Warning: a has evicted 900 queued messages since its start, most recently 2 h 5 min ago.",
                        "Warning: b has evicted 30 queued messages since its start, most recently 4 s ago.",
                        "Warning: b has dropped 7 messages in the last minute: queue_full.");
    }

    @Test
    void statusWarnsBeforeAndWhileAFailoverExceedsTheMemoryLimit() throws IOException {
        assertThat(statusWithMemory(80, 99, 0)).doesNotContain("Warning");
        assertThat(statusWithMemory(90, 90, 30)).doesNotContain("Warning");
        assertThat(statusWithMemory(70, 105, 0))
                .contains("a would exceed mqtt.memory-limit", "105 of 100 MiB", "reserve of 40 MiB covers");
        assertThat(statusWithMemory(96, 144, 0)).contains("would exceed", "is too small");
        assertThat(statusWithMemory(120, 105, 40)).contains("a uses its failover reserve", "120 of 100 MiB", "covers");
        assertThat(statusWithMemory(144, 144, 48)).contains("uses its failover reserve", "is too small");
    }

    /** Adds the findings, as the responding node does. */
    private static String withVerdict(String status) {
        ClusterStatus given = ApiJson.read(new JsonObject(status.replace('\'', '"')), ClusterStatus.class);
        return ApiJson.format(HealthVerdict.apply(given, List.of())).replace("'", "\\u0027");
    }

    private String statusWithMemory(int heldMib, int neededMib, int reserveMib) throws IOException {
        return run(
                "status",
                200,
                withVerdict("""
                {'nodes': [{'name': 'a', 'state': 'ready', 'memoryBytes': %d, 'memoryBytesMax': %d,
                  'failoverMemory': {'neededBytes': %d, 'reserveBytes': %d, 'reserveBytesMax': %d}}]}
                """.formatted(heldMib << 20, 100 << 20, neededMib << 20, reserveMib << 20, 40 << 20)),
                0);
    }

    @Test
    void aReplayReportsWhatFailedAgainAndWhatIsOnlyQueued() throws IOException {
        assertThat(run("sinks a --replay", 200, "{'replayed': 9, 'failed': 5, 'filtered': 1}", 1))
                .contains("5 failed again", "1 filtered out", "3 queued for delivery; the target can still reject");
    }

    @Test
    void deadLettersShowTheirTotalKindAndEncoding() throws IOException {
        String body = "{'total': 253, 'deadLetters': [{'kind': 'message', 'payload': '/w==', 'encoding': 'base64'}]}";

        assertThat(run("sinks a --dead-letters", 200, body, 0)).contains("oldest 1 of 253", "message", "base64:/w==");
    }

    @Test
    void anImportCountsTheChangesThatItDoesNotList(@TempDir Path directory) throws IOException {
        String command =
                "users import --prune " + Files.writeString(directory.resolve("u.csv"), "user,password\na,b\n");
        String body = "{'stored': true, 'users': {'deleted': 9}, 'changes': [{'kind': 'user', 'change': 'deleted'}]}";
        assertThat(run(command, 200, body, 0)).contains("and 8 more, which are not listed");
        assertThat(run(command, 200, body.replace('9', '1'), 0)).doesNotContain("not listed");
    }

    @Test
    void aStoppedImportSaysThatItsLastPartMayBeStored(@TempDir Path directory) throws IOException {
        String rows = IntStream.range(0, 10_500).mapToObj(i -> "\nu" + i + ",p").collect(Collectors.joining());
        Path file = Files.writeString(directory.resolve("u.csv"), "user,password" + rows);
        assertThat(run(
                        "users import " + file,
                        uri -> uri.toString().contains("dryRun=true") ? 200 : 400,
                        "{'error': 'full'}",
                        2))
                .contains("stopped in lines 1 to ", "may be partly stored, in addition to the 0 users before them");
    }
}
