package io.covey.cli.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.ClusterApi;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.numbering.TimeScale;
import io.covey.cli.Main;
import io.covey.routing.ShardAddress;
import io.covey.storage.backup.BackupFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** {@code covey backup} against servers that misbehave, and what {@code covey restore} reports. */
@Timeout(60)
@Tag("slow")
class BackupCommandTest {
    private static final String OK = "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n";
    private static final String PART_0 = text(BackupFile.part(0, new Bucket(BucketLimits.DEFAULT)));
    private static final String PART_1 = text(BackupFile.part(1, new Bucket(BucketLimits.DEFAULT)));
    private static final String HEAD = text(BackupFile.head(2));
    private static final String BACKUP = HEAD + PART_0 + PART_1;

    /** A valid file with one of its two partitions. */
    private static final String PARTIAL = HEAD.substring(0, HEAD.length() - 1) + '\1' + PART_0;

    @TempDir
    Path directory;

    private Path file = Path.of("");
    private boolean expectsConfirmation;
    private List<String> request = List.of();
    private final StringWriter printed = new StringWriter();

    /** Maps each byte to one character, so that responses can be concatenated. */
    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @BeforeEach
    void writePreviousBackup() throws IOException {
        file = Files.writeString(directory.resolve("covey.backup"), "previous");
    }

    private int run(String... arguments) {
        CommandLine commandLine = Main.commandLine(arguments);
        commandLine.setOut(new PrintWriter(printed, true));
        commandLine.setErr(new PrintWriter(printed, true));
        return commandLine.execute(arguments);
    }

    /** Backs up from a server that sends the response, and then closes the connection or hangs. */
    private int backUp(String response, boolean hangs, String... options) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            CompletableFuture<List<String>> served = CompletableFuture.supplyAsync(
                    () -> {
                        List<String> head = serve(server, response, hangs);
                        if (expectsConfirmation) {
                            assertThat(serve(server, OK + "{}", false).get(0))
                                    .contains(ClusterApi.CONFIRM_BACKUP.path());
                        }
                        return head;
                    },
                    task -> new Thread(task).start());
            List<String> arguments = new ArrayList<>(List.of(
                    "backup", "--management", "http://127.0.0.1:" + server.getLocalPort(), "--to", file.toString()));
            arguments.addAll(List.of(options));
            int status = run(arguments.toArray(String[]::new));
            request = served.get();
            return status;
        }
    }

    private static List<String> serve(ServerSocket server, String response, boolean hangs) {
        try (Socket socket = server.accept()) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            socket.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
            if (hangs) {
                assertThat(in.read()).as("the command closes the connection").isEqualTo(-1);
            }
            return head;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void assertFailed(int status, String message) throws IOException {
        assertThat(status).isEqualTo(2);
        assertThat(printed.toString().lines()).singleElement().asString().contains(message);
        assertThat(file).hasContent("previous");
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).containsExactly(file);
        }
    }

    @Test
    void aValidBackupReplacesTheFile() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), "secret\n");
        expectsConfirmation = true;

        assertThat(backUp(OK + BACKUP, false, "--credentials", token.toString()))
                .isZero();

        assertThat(request).startsWith("GET /api/v1/backup HTTP/1.1").contains("Authorization: Bearer secret");
        assertThat(text(Files.readAllBytes(file))).isEqualTo(BACKUP);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(printed.toString().strip())
                .isEqualTo(
                        "wrote 0 sessions, 0 queued messages and 0 retained messages in 2 of 2 partitions to " + file);
    }

    static Stream<Arguments> invalidResponses() {
        String chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
        return Stream.of(
                Arguments.of("status 503: not ready", "HTTP/1.1 503 x\r\n\r\n{\"error\":\"not ready\"}"),
                Arguments.of(
                        "status 401: who",
                        "HTTP/1.1 401 x\r\nWWW-Authenticate: Basic realm=\"c\"\r\n\r\n{\"error\":\"who\"}"),
                Arguments.of("status 502", "HTTP/1.1 502 x\r\n\r\n<html>Bad Gateway</html>"),
                Arguments.of("status 302", "HTTP/1.1 302 x\r\nLocation: /login\r\n\r\n"),
                Arguments.of("something other than HTTP", "SSH-2.0-OpenSSH\r\n"),
                Arguments.of("is not a backup", OK),
                Arguments.of("is not a backup", OK + "<html>Welcome</html>"),
                Arguments.of("is truncated", OK + HEAD + PART_0),
                Arguments.of("is truncated", chunked + "1000\r\n" + HEAD),
                Arguments.of("fails its checksum", OK + BACKUP.substring(0, BACKUP.length() - 1) + "x"),
                Arguments.of("unexpected partition 0", OK + HEAD + PART_0 + PART_0),
                Arguments.of("data after the last partition", OK + BACKUP + "x"),
                Arguments.of("has only 1 of 2 partitions", OK + PARTIAL));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidResponses")
    void anInvalidResponseLeavesThePreviousBackup(String message, String response) throws Exception {
        assertFailed(backUp(response, false), message);
    }

    @Test
    void aServerThatNeverRespondsTimesOut() throws Exception {
        assertFailed(backUp("", true, "--timeout", "1"), "sent nothing for 1 s");
    }

    @Test
    void aServerThatStallsInTheBodyTimesOut() throws Exception {
        assertFailed(backUp(OK + HEAD + PART_0, true, "--timeout", "1"), "sent nothing for 1 s");
    }

    @Test
    void aRunningAndAStoppedSourceExcludeEachOther() throws Exception {
        int status = run("backup", "--data", "d", "--management", "http://127.0.0.1:1", "--to", file.toString());

        assertFailed(status, "cannot be combined with --management");
    }

    private int restore(String content, String data, String... options) throws IOException {
        Files.writeString(file, content, StandardCharsets.ISO_8859_1);
        List<String> arguments = new ArrayList<>(List.of(
                "restore",
                "--from",
                file.toString(),
                "--data",
                directory.resolve(data).toString()));
        arguments.addAll(List.of(options));
        return run(arguments.toArray(String[]::new));
    }

    @Test
    void restoreReportsTheContentsAndTheNextStep() throws Exception {
        assertThat(restore(BACKUP, "a", "--node", "n1", "--cluster", "shop")).isZero();
        assertThat(printed.toString())
                .contains("restored 0 sessions, 0 queued messages and 0 retained messages in 2 of 2 partitions")
                .contains("node.name=n1 cluster.name=shop cluster.partitions=2", "start this one first")
                .doesNotContain("standalone");

        assertThat(restore(BACKUP, "b", "--node", "n1")).isZero();
        assertThat(printed.toString())
                .contains("for a standalone node; for a cluster node, restore with --cluster NAME");
    }

    @Test
    void restoreChangesThePartitionCountWithinItsLimits() throws Exception {
        assertThat(restore(BACKUP, "a", "--node", "n1", "--partitions", "4097")).isEqualTo(2);
        assertThat(restore(BACKUP, "a", "--node", "n1", "--partitions", "0")).isEqualTo(2);
        assertThat(printed.toString()).contains("--partitions: '0' is not allowed; expected 1 to 4096");

        assertThat(restore(BACKUP, "a", "--node", "n1", "--partitions", "6")).isZero();
        assertThat(printed.toString()).contains("redistributed them to 6 partitions", "cluster.partitions=6");
        assertThat(restore(PARTIAL, "b", "--node", "n1", "--partitions", "6")).isEqualTo(1);
    }

    @Test
    void epochsThatWouldOverflowNeedAMultipleOfThePartitionCount() throws Exception {
        Bucket multiplied = new Bucket(BucketLimits.DEFAULT).copyAfterLoss(TimeScale.EPOCH.millisOf(1L << 62));
        String backup = HEAD + PART_0 + text(BackupFile.part(1, multiplied));

        assertThat(restore(backup, "a", "--node", "n1", "--partitions", "3")).isEqualTo(2);

        assertThat(printed.toString())
                .contains("cannot restore to 3 partitions, because the session epochs would overflow")
                .contains("expected a multiple of the backup's 2 partitions");
        assertThat(directory.resolve("a")).doesNotExist();
        assertThat(restore(backup, "a", "--node", "n1", "--partitions", "4")).isZero();
        assertThat(restore(BACKUP, "b", "--node", "n1", "--partitions", "3")).isZero();
    }

    @Test
    void restoreRejectsAHoldBelowTheFormatVersionOfTheData() throws Exception {
        Bucket raised = new Bucket(BucketLimits.DEFAULT);
        raised.apply(
                new Batch(new ShardAddress(1, 0), 1, 1, List.of(new Command.Tick())),
                new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, 1));
        String backup = HEAD + PART_0 + text(BackupFile.part(1, raised));
        String hold = "--set=cluster.format-version=";

        assertThat(restore(backup, "a", "--node", "n1", "--drill", hold + 15)).isEqualTo(2);

        assertThat(printed.toString())
                .contains("cluster.format-version: 15 is not allowed, because the backup has format version "
                        + FormatVersion.NEWEST);
        assertThat(directory.resolve("a")).doesNotExist();
        assertThat(restore(backup, "a", "--node", "n1", hold + FormatVersion.NEWEST))
                .isZero();
        assertThat(restore(BACKUP, "b", "--node", "n1", hold + 15)).isZero();
    }

    @Test
    void missingPartitionsAreNoSuccess() throws Exception {
        assertThat(restore(PARTIAL, "a", "--node", "n1")).isEqualTo(1);
        assertThat(printed.toString()).contains("in 1 of 2 partitions", "the missing partitions start empty");

        String data = directory.resolve("a").toString();
        assertThat(run(
                        "backup",
                        "--data",
                        data,
                        "--to",
                        directory.resolve("again").toString()))
                .isEqualTo(1);
        assertThat(printed.toString()).contains("name the directory of every node");
    }

    @Test
    void restoreRejectsANameThatNoNodeCouldHave() throws Exception {
        assertFailed(restore("previous", "a", "--node", "n\nformation=x"), "--node: 'n?formation=x' is not allowed");
    }
}
