package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.command.InspectImageResponse;
import io.covey.testkit.LoopbackPorts;
import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.Network;

/** The container image, as an operator meets it. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("packaging")
class ImageTest {
    /** Includes the AOT cache (111 MB), RocksDB (13 MB), Kafka (21 MB) and protobuf (2 MB). */
    private static final long SIZE_BYTES_MAX = 340_000_000;

    /** Three times what is promised: other tests run on the same processors. */
    private static final long READY_MILLIS_MAX = 15_000;

    private static final int OPERATOR_ERROR = 2;
    private static final Pattern READY = Pattern.compile("covey ready .* after (\\d+) ms");

    @Test
    void nobodyIsLetInUnlessTheOperatorSaysWhom() throws Exception {
        Process run = new ProcessBuilder("docker", "run", "--rm", "--network=none", NodeImage.name())
                .redirectErrorStream(true)
                .start();
        String told = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(run.waitFor()).isEqualTo(OPERATOR_ERROR);
        assertThat(told.strip().lines()).hasSize(1);
        assertThat(told).startsWith("covey: ").contains("auth.password-file", "auth.allow-anonymous=true");
    }

    /** As in docs/guides/deploy/docker.md: the command writes the file as the user that the node runs as. */
    @Test
    void usersOfAFileInTheVolumeCanBeReadByTheNode() throws Exception {
        String volume = "covey-it-" + Long.toHexString(System.nanoTime());
        try {
            String file = "/data/passwords";
            docker("secret", "-v", volume + ":/data", NodeImage.name(), "passwd", file, "müller", "--password-stdin");
            String inForce = docker(
                    "",
                    "-v",
                    volume + ":/data",
                    "-e",
                    "COVEY_AUTH__PASSWORD_FILE=" + file,
                    "-e",
                    "COVEY_PORT=tcp://10.0.0.1:1883",
                    NodeImage.name(),
                    "check");

            assertThat(inForce)
                    .startsWith("# configuration file /etc/covey/covey.yaml\n")
                    .contains("auth.allow-anonymous = false", "listeners.tcp.host = 0.0.0.0");
            assertThat(docker("", "-v", volume + ":/data", "--entrypoint", "cat", NodeImage.name(), file))
                    .startsWith("müller:$2b$");
        } finally {
            new ProcessBuilder("docker", "volume", "rm", "-f", volume).start().waitFor();
        }
    }

    /** It cannot be replaced there, and the host is to see the change, too. */
    @Test
    void aPasswordFileThatIsMountedByItselfIsChangedInPlace() throws Exception {
        Path file = Files.createTempFile("passwords", "");
        try {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
            for (String user : List.of("anna", "ben")) {
                docker("x", "-v", file + ":/etc/p", NodeImage.name(), "passwd", "/etc/p", user, "--password-stdin");
            }
            assertThat(Files.readAllLines(file))
                    .satisfiesExactly(
                            line -> assertThat(line).startsWith("anna:"),
                            line -> assertThat(line).startsWith("ben:"));
        } finally {
            Files.delete(file);
        }
    }

    @Test
    void theImageHasAllLicences() throws Exception {
        List<String> expected = new ArrayList<>(List.of("LICENSE", "NOTICE"));
        try (Stream<Path> files = Files.list(NodeImage.root().resolve("licenses"))) {
            files.forEach(file -> expected.add("licenses/" + file.getFileName()));
        }
        List<String> arguments = new ArrayList<>(List.of("-w", "/opt/covey", "--entrypoint", "cat", NodeImage.name()));
        StringBuilder texts = new StringBuilder();
        for (String file : expected) {
            arguments.add(file);
            texts.append(Files.readString(NodeImage.root().resolve(file)));
        }

        assertThat(docker("", arguments.toArray(String[]::new))).isEqualTo(texts.toString());
    }

    /** What a container says that runs to its end. */
    private static String docker(String typed, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("docker", "run", "--rm", "-i", "--network=none"));
        command.addAll(List.of(arguments));
        Process run = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (OutputStream in = run.getOutputStream()) {
            in.write(typed.getBytes(StandardCharsets.UTF_8));
        }
        String told = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(run.waitFor()).as(told).isZero();
        return told;
    }

    @Test
    void theImageIsSmallNotRootAndKnowsHowToAskForItsHealth() throws Exception {
        InspectImageResponse image = DockerClientFactory.instance()
                .client()
                .inspectImageCmd(NodeImage.name())
                .exec();

        assertThat(image.getSize()).isLessThan(SIZE_BYTES_MAX);
        assertThat(image.getConfig().getUser()).isEqualTo("10001:10001");
        assertThat(image.getConfig().getVolumes()).containsKey("/data");
        assertThat(image.getConfig().getHealthcheck().getTest()).startsWith("CMD", "covey", "health");
    }

    @Test
    @Timed
    void aNodeRunsShutInAndEndsByTheSignal() throws Exception {
        int[][] ports = LoopbackPorts.free(1, 2);
        try (Network network = Network.newNetwork();
                NodeContainer node = new NodeContainer(
                        NodeImage.name(),
                        ports[0][0],
                        ports[0][1],
                        network,
                        Set.of(),
                        Map.of(
                                "COVEY_AUTH__ALLOW_ANONYMOUS",
                                "true",
                                "COVEY_JAVA_OPTS",
                                "-XX:ActiveProcessorCount=2"))) {
            node.start();
            Waiting.until(
                    "the node is ready", () -> READY.matcher(node.getLogs()).find());
            Matcher ready = READY.matcher(node.getLogs());
            assertThat(ready.find()).isTrue();
            TimeBounds.check("start in a container", Long.parseLong(ready.group(1)), READY_MILLIS_MAX);

            assertThat(node.getLogs()).as("half of its gibibyte").contains("heapMaxMiB=512");
            assertThat(run(node, "id", "-u").getStdout().strip()).isEqualTo("10001");
            assertThat(run(node, "touch", "/opt/covey/lib/x").getExitCode()).isNotZero();
            assertThat(run(node, "touch", "/data/x").getExitCode()).isZero();
            assertThat(run(node, healthCheck()).getExitCode()).isZero();
            try (Wire client = new Wire(new InetSocketAddress("127.0.0.1", ports[0][0]), Mqtt.V5, "client", false)) {
                client.send(new ConnectBytes(Mqtt.V5, "client").bytes());
                assertThat(client.next(Packet.CONNACK).code()).isZero();
                client.subscribe("a", 1);
                client.send(new ClientBytes(Mqtt.V5).publish("a", "hello", 0, 0));
                client.receive("a", "hello", 0);
            }

            assertThat(node.terminate(20)).as("exit status after SIGTERM").isZero();
            assertThat(node.getLogs()).contains("stopped; node=").doesNotContain("Exception");
        }
    }

    private static ExecResult run(NodeContainer node, String... command) throws Exception {
        return node.execInContainer(command);
    }

    /** What the image's HEALTHCHECK runs. */
    private static String[] healthCheck() throws Exception {
        List<String> test = DockerClientFactory.instance()
                .client()
                .inspectImageCmd(NodeImage.name())
                .exec()
                .getConfig()
                .getHealthcheck()
                .getTest();
        return test.subList(1, test.size()).toArray(String[]::new);
    }
}
