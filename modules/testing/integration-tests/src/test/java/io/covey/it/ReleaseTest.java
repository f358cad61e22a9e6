package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The files of a release, made from the distribution of this build. {@code scripts/release-test} installs them on a Debian. */
@Tag("packaging")
@Timeout(300)
@BesideOthers
class ReleaseTest {
    private static final Path ROOT = Path.of(System.getProperty("covey.root"));
    private static final Path LIBRARIES = Path.of(System.getProperty("covey.dist"));

    @TempDir
    private static Path directory;

    @BeforeAll
    static void aRelease() throws Exception {
        ExternalTools.require("dpkg-deb");
        // Makes all of it twice, and fails where the bytes differ.
        String told = run(
                ROOT.resolve("scripts/release").toString(),
                "--verify",
                "--dist",
                LIBRARIES.getParent().toString(),
                directory.toString());
        assertThat(told).contains("two runs gave the same bytes");
    }

    private static String run(String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String told = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(told).isZero();
        return told;
    }

    private static String file(String pattern) throws Exception {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(Path::toString)
                    .filter(name -> name.matches(".*/" + pattern))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** systemd-notify, which only systemd understands, is replaced by a program that writes down what it is told. */
    @Test
    void theArchiveNeedsOnlyAJavaAndTellsSystemdWhenItServes() throws Exception {
        Path unpacked = Files.createDirectories(directory.resolve("unpacked"));
        run("tar", "-xzf", file("covey-.*\\.tar\\.gz"), "-C", unpacked.toString(), "--strip-components=1");
        Path notices = directory.resolve("notices");
        Path program = Files.createDirectories(directory.resolve("bin")).resolve("systemd-notify");
        Files.writeString(program, "#!/bin/sh\necho \"$*\" >>'" + notices + "'\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        int[] ports = LoopbackPorts.free(2);
        ProcessBuilder builder = new ProcessBuilder(
                        "bin/covey",
                        "start",
                        "--set",
                        "listeners.tcp.port=" + ports[0],
                        "--set",
                        "management.port=" + ports[1])
                .directory(unpacked.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        String path = System.getenv("PATH");
        builder.environment().clear();
        builder.environment().put("PATH", program.getParent() + ":" + path);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("NOTIFY_SOCKET", "/run/systemd/notify");

        Process node = builder.start();
        try {
            Waiting.until("the notice", () -> notices.toFile().length() > 0);
            assertThat(notices).hasContent("--ready --status=serving clients");
            node.destroy();
            assertThat(node.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(node.exitValue()).isZero();
        } finally {
            node.destroyForcibly();
        }
    }

    @Test
    void thePackageTakesAJavaOfDebianAndKeepsTheConfiguration() throws Exception {
        String debian = file("covey_.*_all\\.deb");

        assertThat(run("dpkg-deb", "--field", debian, "Depends")).contains("openjdk-25-jre-headless");
        assertThat(run("dpkg-deb", "--info", debian, "conffiles")).contains("/etc/covey/covey.yaml\n");
        assertThat(run("dpkg-deb", "--contents", debian).lines())
                .allMatch(line -> line.contains(" root/root "))
                .anyMatch(line -> line.matches("-rw------- .*/etc/default/covey"))
                .anyMatch(line -> line.endsWith("./usr/bin/covey -> ../share/covey/bin/covey"));
    }

    @Test
    void lintianReportsNoErrors() throws Exception {
        ExternalTools.require("lintian");

        assertThat(run("lintian", "--allow-root", "--fail-on", "error", file("covey_.*_all\\.deb")))
                .doesNotContain("E: ");
    }

    @Test
    void noPackageCarriesTheClassArchiveOfTheBuilder(@TempDir Path work) throws Exception {
        Path dist = work.resolve("dist");
        Files.createDirectories(dist.resolve("lib"));
        Files.createDirectories(dist.resolve("bin"));
        for (String name : List.of("bin/covey", "lib/covey-server.jar", "lib/classes.jsa")) {
            Files.writeString(dist.resolve(name), name);
        }

        run(ROOT.resolve("scripts/release").toString(), "--dist", dist.toString(), work.toString());

        for (String list : List.of("tar -tzf \"$0\"/covey-*.tar.gz", "dpkg-deb --contents \"$0\"/covey_*.deb")) {
            assertThat(run("sh", "-c", list, work.toString()))
                    .contains("lib/covey-server.jar")
                    .doesNotContain("classes.jsa");
        }
    }

    @Test
    void rocksDbIsPackagedForFourPlatforms() throws Exception {
        List<String> entries = new ArrayList<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(LIBRARIES, "rocksdbjni-*.jar")) {
            for (Path jar : jars) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    zip.stream().map(ZipEntry::getName).forEach(entries::add);
                }
            }
        }

        assertThat(entries)
                .contains("org/rocksdb/RocksDB.class")
                .filteredOn(name -> name.startsWith("librocksdbjni"))
                .containsExactlyInAnyOrder(
                        "librocksdbjni-linux64.so",
                        "librocksdbjni-linux-aarch64.so",
                        "librocksdbjni-osx-x86_64.jnilib",
                        "librocksdbjni-osx-arm64.jnilib");
    }

    @Test
    void everyLibraryIsNamedInTheNotice() throws Exception {
        List<String> named = Files.readString(ROOT.resolve("NOTICE"))
                .lines()
                .filter(line -> line.matches("  \\w.*"))
                .flatMap(line -> Stream.of(line.substring(2).split("   ")[0].split(", ")))
                .toList();
        try (Stream<Path> jars = Files.list(LIBRARIES)) {
            assertThat(jars.map(jar -> jar.getFileName().toString())
                            .filter(jar -> !jar.startsWith("covey-") && !jar.equals("classes.jsa")))
                    .isNotEmpty()
                    .allMatch(jar -> named.stream().anyMatch(name -> jar.startsWith(name + "-")));
        }
    }
}
