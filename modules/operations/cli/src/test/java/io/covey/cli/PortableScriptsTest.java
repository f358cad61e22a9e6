package io.covey.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts with the programs of another system. The java here only prints its arguments and locale. */
class PortableScriptsTest {
    private static final Path ROOT = Path.of("../../..").toAbsolutePath().normalize();
    private static final String LAUNCHER = "modules/operations/cli/src/main/dist/bin/covey";

    @TempDir
    Path directory;

    @BeforeEach
    void installJava() throws IOException {
        program("java", "printf '%s\\n' \"$@\" \"locale=$LC_ALL\"");
        Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"25.0.2\"\n");
    }

    @Test
    void onMacOsTheLauncherPassesNoOptionOfLinux() throws Exception {
        program("uname", "echo Darwin");
        program("sysctl", "echo 17179869184");

        assertThat(launch(Map.of()))
                .contains("-XX:+UseG1GC", "-Dcovey.memory=16384", "locale=en_US.UTF-8")
                .doesNotContain("-XX:+UseTransparentHugePages");
    }

    @Test
    void aSmallMachineDoesNotTryToCreateTheClassArchive() throws Exception {
        program("uname", "echo Darwin");
        program("sysctl", "echo 536870912");
        Map<String, String> environment = Map.of(
                "JAVA_HOME", directory.toString(), "PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));

        assertThat(run(
                        environment,
                        "/bin/sh",
                        "-c",
                        "! sh \"$0\" class-archive 2>&1",
                        ROOT.resolve(LAUNCHER).toString()))
                .singleElement()
                .asString()
                .contains("needs 1024 MiB of free memory, but there are 512");
    }

    @Test
    void heapIsSizedForTheMemoryThatTheLauncherFound() throws Exception {
        List<String> options = launch(Map.of());

        String found = options.stream()
                .filter(option -> option.startsWith("-Dcovey.memory="))
                .findFirst()
                .orElseThrow();
        assertThat(options).contains(found.replace("-Dcovey.memory=", "-XX:MaxRAM=") + "m");
        assertThat(launch(Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=1g")))
                .noneMatch(option -> option.startsWith("-XX:MaxRAM="));
    }

    @Test
    void buildLockIsHeldWithoutTheFlockCommand() throws Exception {
        Files.createSymbolicLink(directory.resolve("bin/perl"), Path.of("/usr/bin/perl"));
        String script = """
                source "$1"
                is_free() { perl -e 'open(my $f, ">>", "lock"); print flock($f, 6) ? "free\\n" : "held\\n"'; }
                exec 9>lock
                lock_descriptor_9
                is_free
                exec 9>&-
                is_free
                """;

        assertThat(run(
                        Map.of("PATH", directory.resolve("bin").toString()),
                        "/bin/bash",
                        "-c",
                        script,
                        "test",
                        ROOT.resolve("scripts/lib/lock.sh").toString()))
                .containsExactly("held", "free");
    }

    @ParameterizedTest
    @ValueSource(strings = {LAUNCHER, "scripts/covey", "scripts/cluster", "scripts/sim"})
    void scriptNeedsNeitherBash4NorGnuTools(String script) throws IOException {
        String bash4 = "mapfile|readarray|(declare|local) -[An]|\\$\\{\\w+(,,|\\^\\^)|;;&|\\|&|&>>|wait -n";
        String gnu = "flock |sed -i|stat -c|date .*%N|nproc|setsid|-printf|grep -\\w*P";

        assertThat(Files.readAllLines(ROOT.resolve(script)))
                .filteredOn(line -> !line.strip().startsWith("#"))
                .isNotEmpty()
                .noneMatch(line -> line.matches(".*(" + bash4 + "|" + gnu + ").*"));
    }

    private void program(String name, String text) throws IOException {
        Path file = Files.createDirectories(directory.resolve("bin")).resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private List<String> launch(Map<String, String> variables) throws Exception {
        return run(variables, "/bin/sh", ROOT.resolve(LAUNCHER).toString(), "start");
    }

    private List<String> run(Map<String, String> variables, String... command) throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
        builder.environment().put("JAVA_HOME", directory.toString());
        builder.environment().putAll(variables);
        Process process = builder.start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        return Files.readAllLines(output);
    }
}
