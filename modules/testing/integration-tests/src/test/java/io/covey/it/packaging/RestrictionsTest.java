package io.covey.it.packaging;

import static io.covey.it.packaging.Commands.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.covey.it.Authority;
import io.covey.it.ConnectBytes;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NodeImage;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.sink.KafkaServer;
import io.covey.it.source.SourceTopic;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The features that load native code or write files work under the restrictions of Compose, the chart and systemd. */
@NullMarked
@Tag("packaging")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class RestrictionsTest {
    private static final List<String> CODECS = List.of("gzip", "lz4", "snappy", "zstd");

    /** The start of the name of each jar with native code, and a part of its library's name. */
    private static final Map<String, String> NATIVE = Map.of(
            "lz4-java", "liblz4-java",
            "netty-tcnative", "libnetty_tcnative",
            "netty-transport-native-epoll", "libnetty_transport_native_epoll",
            "rocksdbjni", "librocksdbjni",
            "snappy-java", "libsnappyjava",
            "zstd-jni", "libzstd-jni");

    private static KafkaServer kafka;
    private static Path certificates;

    private final int[] ports = LoopbackPorts.free(3);

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        ExternalTools.require("mosquitto_pub");
        NodeImage.name();
        kafka = new KafkaServer(directory);
        certificates = Files.createDirectory(directory.resolve("tls"));
        new Authority(certificates).sign("server", "/CN=localhost", "IP:127.0.0.1");
        for (String readable : List.of("", "server.crt", "server.key")) {
            Files.setPosixFilePermissions(certificates.resolve(readable), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    @AfterAll
    static void stop() {
        if (kafka != null) {
            kafka.close();
        }
    }

    static Stream<Arguments> restrictions() throws IOException {
        return Stream.of(
                arguments("compose", Restrictions.ofCompose()),
                arguments("chart", Restrictions.ofChart()),
                arguments("systemd", Restrictions.ofSystemd(false)),
                arguments("noexec", Restrictions.ofSystemd(true)));
    }

    @Test
    void everyNativeLibraryIsCovered() throws IOException {
        List<String> found = new ArrayList<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(Commands.LIBRARIES, "*.jar")) {
            for (Path jar : jars) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    if (zip.stream().anyMatch(entry -> entry.getName().endsWith(".so"))) {
                        found.add(String.valueOf(jar.getFileName()));
                    }
                }
            }
        }
        // Hazelcast has a library for thread affinity, which Covey does not enable.
        assertThat(found)
                .filteredOn(jar -> !jar.startsWith("hazelcast-"))
                .isNotEmpty()
                .allMatch(jar -> NATIVE.keySet().stream().anyMatch(jar::startsWith));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("restrictions")
    void tlsKafkaAndBackupsWork(String name, List<String> restrictions) throws Exception {
        String container = "covey-it-" + name + "-" + ProcessHandle.current().pid();
        try (SourceTopic topic = new SourceTopic(kafka, name, 1)) {
            run(Map.of(), command(container, restrictions, settings(name, topic)));
            Waiting.untilDone(
                    "the node is ready",
                    () -> assertThat(run("docker", "logs", container)).contains("covey ready"));

            assertEveryCodecPassesKafka(name);
            String management = "http://127.0.0.1:" + ports[1];
            run("docker", "exec", container, "covey", "backup", "--management", management, "--to", "/tmp/backup");
            List<String> libraries = NATIVE.values().stream()
                    .filter(library -> !(name.equals("noexec") && library.contains("lz4"))) // has used Java instead
                    .toList();
            assertThat(run("docker", "exec", container, "grep", "[.]so", "/proc/1/maps"))
                    .contains(libraries);
            assertThat(run("docker", "logs", container)).doesNotContain("ERROR", "cannot load");
        } finally {
            run("docker", "rm", "--force", "--volumes", container);
        }
    }

    /** Publishes over TLS to one sink per codec. The source reads their records, and publishes them again. */
    private void assertEveryCodecPassesKafka(String name) throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]);
        try (Wire subscriber = new Wire(address, Mqtt.V5, "subscriber", false)) {
            subscriber.send(new ConnectBytes(Mqtt.V5, "subscriber").keepAlive(0).bytes());
            assertThat(subscriber.next(Packet.CONNACK).code()).isZero();
            subscriber.subscribe(name + "/out", 0);
            for (String codec : CODECS) {
                String publish = "mosquitto_pub -q 1 -h 127.0.0.1 -p %d --cafile \"$0\" -t in/%s -m %2$s";
                run(
                        "sh",
                        "-c",
                        publish.formatted(ports[2], codec),
                        certificates.resolve("ca.crt").toString());
                subscriber.receive(name + "/out", codec);
            }
        }
    }

    private List<String> settings(String name, SourceTopic topic) {
        List<String> settings = new ArrayList<>(topic.settings("topic=" + name + "/out", "start=earliest"));
        settings.addAll(List.of(
                "auth.allow-anonymous=true",
                "listeners.tcp.host=127.0.0.1",
                "listeners.tcp.port=" + ports[0],
                "management.host=127.0.0.1",
                "management.port=" + ports[1],
                "listeners.tls.type=tls",
                "listeners.tls.host=127.0.0.1",
                "listeners.tls.port=" + ports[2],
                "listeners.tls.certificate-file=/tls/server.crt",
                "listeners.tls.key-file=/tls/server.key"));
        for (String codec : CODECS) {
            Stream.of(
                            "type=kafka",
                            "servers=" + kafka.address(),
                            "topics=in/" + codec,
                            "topic=" + name,
                            "properties=compression.type=" + codec)
                    .forEach(key -> settings.add("sinks." + codec + "." + key));
        }
        return settings;
    }

    /** The node shares the host's network, because Kafka listens only on its loopback address. */
    private static List<String> command(String container, List<String> restrictions, List<String> settings)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of("docker", "run", "--detach", "--name=" + container, "--network=host", "--no-healthcheck"));
        command.add("--volume=" + certificates + ":/tls:ro");
        command.addAll(restrictions);
        command.addAll(List.of(NodeImage.name(), "start", "--config", "/etc/covey/covey.yaml"));
        settings.forEach(setting -> command.addAll(List.of("--set", setting)));
        return command;
    }
}
