package io.covey.it.packaging;

import static io.covey.it.packaging.Commands.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.covey.it.ExternalTools;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the commands of the release workflow against a registry on this machine, and installs from it. The image of the
 * other architecture gets an empty base, and does not run.
 */
@NullMarked
@Tag("packaging")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class PublishedReleaseTest {
    private static final String VERSION = projectVersion();
    private static final String PUBLISH = "scripts/release-publish";

    private final int port = LoopbackPorts.free(1)[0];
    private final String namespace = "127.0.0.1:" + port + "/team";
    private final String image = namespace + "/covey:" + VERSION;
    private final String emptyBase = "covey-it-empty:" + port;

    @Test
    void theChartInstallsTheImageThatWasPushed(@TempDir Path directory) throws Exception {
        ExternalTools.require("docker", "docker-registry", "helm", "dpkg-deb");
        String own = run("docker", "version", "-f", "{{.Server.Arch}}").strip();
        String other = own.equals("amd64") ? "arm64" : "amd64";
        String release = directory.resolve("release").toString();
        run("scripts/release", "--namespace", namespace, "--dist", Commands.LIBRARIES + "/..", release);
        Process registry = startRegistry(directory);
        try {
            run(PUBLISH, "image", release, own);
            assertThatIOException()
                    .isThrownBy(() -> run(PUBLISH, "chart", release))
                    .withMessageContaining("cannot join the images");
            assertThatIOException().as("no chart without its images").isThrownBy(this::render);

            buildEmptyBase(directory, other);
            assertThat(run(Map.of("COVEY_IMAGE_BASE", emptyBase), List.of(PUBLISH, "image", release, other)))
                    .contains("is untested");
            String outputs = run(PUBLISH, "chart", release);
            run("docker", "rmi", image + "-amd64", image + "-arm64");

            assertInstallable(outputs);
        } finally {
            registry.destroyForcibly().waitFor();
            run("docker", "rmi", "--force", image, image + "-amd64", image + "-arm64", emptyBase);
        }
    }

    /** @param outputs the names and digests that the workflow attests */
    private void assertInstallable(String outputs) throws Exception {
        String manifests = render();
        assertThat(find("(?m)^ +(?:- )?image: \"?([^\"\\s]+)", manifests)).containsOnly(image);
        assertThat(outputs.lines())
                .contains(
                        "image=" + namespace + "/covey",
                        "image-digest=" + digestIn(run("docker", "pull", image)),
                        "chart=" + namespace + "/charts/covey",
                        "chart-digest=" + digestIn(manifests));
        assertThat(new JsonObject(run("docker", "manifest", "inspect", "--insecure", image)).getJsonArray("manifests"))
                .map(each -> ((JsonObject) each).getJsonObject("platform").getString("architecture"))
                .containsExactlyInAnyOrder("amd64", "arm64");
        assertThat(run("docker", "run", "--rm", "--network=none", image, "--version"))
                .contains(VERSION);
    }

    private String render() throws Exception {
        return run(
                "helm",
                "template",
                "mqtt",
                "oci://" + namespace + "/charts/covey",
                "--version",
                VERSION,
                "--plain-http");
    }

    private static String projectVersion() {
        try {
            return find("(?m)^  <version>(.*)</version>", Files.readString(Commands.ROOT.resolve("pom.xml")))
                    .get(0);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static String digestIn(String output) {
        return find("Digest: (sha256:\\w+)", output).get(0);
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    private Process startRegistry(Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("registry.yml"),
                "{version: 0.1, storage: {filesystem: {rootdirectory: '%s'}}, http: {addr: '127.0.0.1:%d'}}"
                        .formatted(directory.resolve("registry"), port));
        Process registry = new ProcessBuilder("docker-registry", "serve", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("registry.log").toFile())
                .start();
        Waiting.untilDone("the registry listens", () -> new Socket(InetAddress.getLoopbackAddress(), port).close());
        return registry;
    }

    private void buildEmptyBase(Path directory, String architecture) throws Exception {
        Path context = Files.createDirectory(directory.resolve("base"));
        Files.writeString(context.resolve("Dockerfile"), "FROM scratch\nCOPY Dockerfile /\n");
        run("docker", "build", "--platform", "linux/" + architecture, "-t", emptyBase, context.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "team", "team/covey", "registry.example", "registry.example/Team", "a.example/b/"})
    void aNamespaceNeedsAHostAndAPath(String invalid, @TempDir Path directory) {
        assertThatIOException()
                .isThrownBy(() -> run("scripts/release", "--namespace", invalid, "--chart", directory.toString()))
                .withMessageContaining("expected a registry's HOST/PATH");
    }

    @Test
    void aChartWithoutARegistryIsNotPublished(@TempDir Path directory) throws Exception {
        run("scripts/release", "--chart", directory.toString());
        run("sh", "-c", "cd \"$0\" && sha256sum covey-* >SHA256SUMS", directory.toString());

        assertThatIOException()
                .isThrownBy(() -> run(PUBLISH, "chart", directory.toString()))
                .withMessageContaining("the chart names no registry");
    }
}
