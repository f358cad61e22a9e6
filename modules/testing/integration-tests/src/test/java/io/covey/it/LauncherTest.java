package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.covey.testkit.LoopbackPorts;
import java.io.BufferedReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands as services and cron run them: without a locale. */
@Timeout(300)
@BesideOthers
@Tag("packaging")
class LauncherTest {
    private static final String LAUNCHER = Path.of(System.getProperty("covey.dist"))
            .resolveSibling("bin/covey")
            .toString();

    @TempDir
    Path directory;

    private Process begin(String typed, Map<String, String> environment, String... command) throws Exception {
        List<String> shell = new ArrayList<>(List.of("sh"));
        shell.addAll(List.of(command));
        ProcessBuilder builder =
                new ProcessBuilder(shell).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.matches("(LC_|LANG|COVEY_).*"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(typed.getBytes(StandardCharsets.UTF_8));
        }
        return process;
    }

    private static String end(Process process) throws Exception {
        String told = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(told).isZero();
        return told;
    }

    /** The names are made by a shell: whether this JVM can write such paths depends on the locale of the build. */
    @Test
    void namesBeyondAsciiNeedNoLocale() throws Exception {
        String script =
                "mkdir Küche && printf 'node:\\n  name: Küche\\nauth:\\n  password-file: Küche/users\\n' >Küche/covey.yaml"
                        + " && \"$@\" passwd Küche/users müller --password-stdin && cut -d: -f1 Küche/users"
                        + " && \"$@\" check --config Küche/covey.yaml --set cluster.name=Müller";
        Path file = Files.writeString(directory.resolve("script"), script);

        assertThat(end(begin("secret", Map.of(), file.toString(), "sh", LAUNCHER)))
                .startsWith("müller\n# configuration file ")
                .contains("node.name = Küche  # Küche/covey.yaml line 2\n", "cluster.name = Müller  #");
    }

    @Test
    void usersThatAreAddedAtOnceAreAllKept() throws Exception {
        List<Process> commands = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            commands.add(begin("x", Map.of(), LAUNCHER, "passwd", "passwords", "user" + i, "--password-stdin"));
        }
        for (Process command : commands) {
            end(command);
        }

        assertThat(Files.readAllLines(directory.resolve("passwords"))).hasSize(4);
    }

    /** In an installation of its own, with the jars of this one. The node that is watched takes over from two others, as it does by default from Java 25 on. */
    @Test
    void startsUseTheClassesThatWereNoted() throws Exception {
        Path library = Files.createDirectories(directory.resolve("installed/lib"));
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(Path.of(System.getProperty("covey.dist")), "*.jar")) {
            for (Path jar : jars) {
                Files.copy(jar, library.resolve(jar.getFileName()));
            }
        }
        Path launcher =
                Files.createDirectories(directory.resolve("installed/bin")).resolve("covey");
        Files.copy(Path.of(LAUNCHER), launcher);

        assertThat(end(begin("", Map.of(), launcher.toString(), "class-archive", "--nodes", "3")))
                .isEmpty();

        Map<String, String> tellsClasses = Map.of("COVEY_JAVA_OPTS", "-Xlog:class+load");
        assertThat(end(begin("", tellsClasses, launcher.toString(), "start", "--help")))
                .contains("Usage: covey start", "io.covey.cli.Main source: shared objects file");
        assertThat(end(begin("", tellsClasses, launcher.toString(), "status", "--help")))
                .contains("Usage: covey status", "io.covey.cli.Main source: shared objects file");

        // As on a machine with 256 MiB, where the JVM would start with 4 MiB of heap.
        Map<String, String> small = Map.of("COVEY_JAVA_OPTS", "-Xlog:class+load -XX:MaxRAM=256m -XX:+UseSerialGC");
        for (String command : List.of("start", "status")) {
            assertThat(end(begin("", small, launcher.toString(), command, "--help")))
                    .contains("io.covey.cli.Main source: shared objects file");
            for (String unfit : List.of("-Xms4m -XX:+UseSerialGC", "-XX:+UseZGC", "-Xmx40g", "-Xshare:off")) {
                assertThat(end(begin("", Map.of("COVEY_JAVA_OPTS", unfit), launcher.toString(), command, "--help")))
                        .as(unfit)
                        .startsWith("Usage: covey " + command);
            }
        }

        // A replaced jar may be older than the archive, because packages keep the times of their files.
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(library, "covey-cli*.jar")) {
            Files.setLastModifiedTime(jars.iterator().next(), FileTime.fromMillis(1_000_000));
        }
        assertThat(end(begin("", tellsClasses, launcher.toString(), "start", "--help")))
                .contains("io.covey.cli.Main source: file:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"COVEY_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    void theCollectorAndHeapOfANodeBreakNoCommand(String variable) throws Exception {
        Map<String, String> options = Map.of(variable, "-XX:+UseParallelGC -Xms256m");
        for (String command : List.of("start", "check", "health")) {
            assertThat(end(begin("", options, LAUNCHER, command, "--help"))).contains("Usage: covey " + command);
        }
    }

    /** Also where the user may not raise priorities, of which Java would warn. */
    @Test
    void clientsComeBeforeTheCompiler() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        String[] command = {
            LAUNCHER, "start", "--set", "listeners.tcp.port=" + ports[0], "--set", "management.port=" + ports[1]
        };
        Process node = begin("", Map.of(), command);
        try (BufferedReader output = node.inputReader(StandardCharsets.UTF_8)) {
            List<String> lines = new ArrayList<>();
            do {
                lines.add(output.readLine());
            } while (lines.get(lines.size() - 1) != null
                    && !lines.get(lines.size() - 1).contains("covey ready"));

            assertThat(lines).doesNotContainNull().noneMatch(line -> line.contains("VM warning"));
            assertThat(niceness(node.pid(), "C1 CompilerThre")).isPositive();
            assertThat(niceness(node.pid(), "covey-buckets")).isZero();
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static int niceness(long process, String thread) throws Exception {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + process + "/task"))) {
            for (Path each : threads) {
                String stat = Files.readString(each.resolve("stat"));
                int name = stat.lastIndexOf(") ");
                if (stat.substring(0, name).endsWith("(" + thread)) {
                    return Integer.parseInt(stat.substring(name + 2).split(" ")[16]);
                }
            }
        }
        throw new IllegalStateException("no thread " + thread);
    }

    /** As the first process of a container, to which the kernel gives only the signals that it handles. */
    @Test
    void aNodeThatIsToldToEndBeforeJavaRunsDoesNotStart() throws Exception {
        String container = "unshare --user --map-root-user --pid --fork ";
        assumeThat(begin("", Map.of(), "-c", container + "true").waitFor()).isZero();
        String script = "mkdir -p java/bin tools"
                + " && printf '#!/bin/sh\\necho started\\n' >java/bin/java && printf '#!/bin/sh\\nkill -TERM 1\\n' >tools/sed"
                + " && chmod +x java/bin/java tools/sed"
                + " && PATH=$PWD/tools:$PATH JAVA_HOME=$PWD/java exec " + container + "sh \"$0\" start";

        Process process = begin("", Map.of(), "-c", script, LAUNCHER);

        assertThat(process.getInputStream().readAllBytes()).isEmpty();
        assertThat(process.waitFor()).isEqualTo(143);
    }

    @Test
    void theAotCacheOfJava25IsCreatedWithoutMachineCode() throws Exception {
        // The launcher prints the output of a JVM that fails.
        String script = "mkdir -p java/bin && echo 'JAVA_VERSION=\"25.0.3\"' >java/release"
                + " && printf '#!/bin/sh\\necho \"$@\"\\nexit 1\\n' >java/bin/java && chmod +x java/bin/java"
                + " && ! JAVA_HOME=$PWD/java sh \"$0\" class-archive";

        assertThat(end(begin("", Map.of(), "-c", script, LAUNCHER)))
                .contains("-XX:AOTCacheOutput=", "-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching");
    }

    @Test
    void theFileOfTheWorkingDirectoryIsReadUnasked() throws Exception {
        Files.writeString(directory.resolve("covey.yaml"), "node:\n  name: near\n");

        String told = end(begin("", Map.of("COVEY_AUTH_PASSWORDFILE", "x"), LAUNCHER, "check"));

        assertThat(told)
                .contains("covey: the variable COVEY_AUTH_PASSWORDFILE is unknown")
                .contains("# configuration file " + directory.toRealPath().resolve("covey.yaml"))
                .contains("node.name = near  # ");
    }
}
