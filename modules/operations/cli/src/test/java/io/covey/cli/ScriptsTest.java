package io.covey.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts for operators in a copy of the repository whose path has a space. A script instead of Maven creates only the launcher. Starts no JVM. */
class ScriptsTest {
    private static final int MISTAKE = 2;
    private static final Path SOURCES = Path.of("../../..").toAbsolutePath().normalize();

    @TempDir
    Path directory;

    private Path checkout;
    private final Map<String, String> environment = new HashMap<>();

    private record Ended(int status, String told) {}

    @BeforeEach
    void aCheckout() throws IOException {
        checkout = directory.resolve("check out");
        copy("scripts/covey", "scripts/covey");
        copy("scripts/cluster", "scripts/cluster");
        copy("scripts/lib/lock.sh", "scripts/lib/lock.sh");
        Files.createDirectories(checkout.resolve("modules/operations/cli/src/main"));
        for (String file : List.of("pom.xml", "modules/operations/cli/pom.xml")) {
            Files.writeString(checkout.resolve(file), "");
        }
        Files.createDirectories(checkout.resolve(".mvn"));
        script(
                directory.resolve("bin/mvn"),
                "[ \"$2\" = -v ] && { cat '" + directory + "/java' 2>/dev/null; exit 0; };"
                        + " echo '[INFO] Building Covey :: server 1.0     [14/14]'; echo '[INFO] much else'; echo built >>'"
                        + directory + "/builds'; d=modules/operations/cli/target/dist/bin; mkdir -p $d;"
                        + " echo 'echo launched \"$@\"' >$d/covey");
        environment.put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
    }

    private void copy(String from, String to) throws IOException {
        Path target = checkout.resolve(to);
        Files.createDirectories(target.getParent());
        Files.copy(
                SOURCES.resolve(from), target, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
    }

    private static void script(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private Ended run(Path script, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(script.toString()));
        command.addAll(Arrays.asList(arguments));
        Path told = directory.resolve("told");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(told.toFile());
        List.of("COVEY_DIST", "COVEY_CLUSTER_DIR", "COVEY_CLUSTER_BASE", "COVEY_HOME", "JAVA_HOME", "LANG", "LC_CTYPE")
                .forEach(builder.environment()::remove);
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("it ends").isTrue();
        return new Ended(process.exitValue(), Files.readString(told));
    }

    private int builds() throws IOException {
        Path builds = directory.resolve("builds");
        return Files.exists(builds) ? Files.readAllLines(builds).size() : 0;
    }

    @Test
    void itBuildsOnceAndRunsThroughALinkFromAnotherDirectory() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("bin/covey"), checkout.resolve("scripts/covey"));

        Ended first = run(link, "check", "--set", "node.name=a b");
        Ended second = run(checkout.resolve("scripts/covey"), "check");

        assertThat(first.told()).endsWith("launched check --set node.name=a b\n");
        assertThat(second).isEqualTo(new Ended(0, "launched check\n"));
        assertThat(builds()).isOne();
    }

    @Test
    void aDistributionThatAnotherStartTakesAwayMeanwhileIsWaitedFor() throws Exception {
        run(checkout.resolve("scripts/covey"), "check");
        Path once = directory.resolve("once");
        // Another start may rebuild the distribution while this one looks at it.
        script(
                directory.resolve("bin/find"),
                "[ -f '" + once + "' ] || { touch '" + once + "'; rm -rf '" + checkout
                        + "/modules/operations/cli/target/dist'; }; exec /usr/bin/find \"$@\"");

        Ended ended = run(checkout.resolve("scripts/covey"), "check");

        assertThat(ended.told()).endsWith("launched check\n");
        assertThat(ended.status()).isZero();
        assertThat(builds()).isEqualTo(2);
    }

    @Test
    void aDistributionOfTheOperatorsIsTakenAndNeverBuiltOver() throws Exception {
        Path own = directory.resolve("own dist");
        script(own.resolve("bin/covey"), "echo own \"$@\"");
        environment.put("COVEY_DIST", own.toString());

        assertThat(run(checkout.resolve("scripts/covey"), "check")).isEqualTo(new Ended(0, "own check\n"));
        assertThat(builds()).isZero();
        assertThat(run(checkout.resolve("scripts/covey"), "build").status()).isZero();
        assertThat(run(checkout.resolve("scripts/covey"), "build", "--if-needed")
                        .status())
                .isZero();

        assertThat(builds()).isOne();
        assertThat(own.resolve("bin/covey")).exists();
        assertThat(own.resolve("complete")).doesNotExist();
    }

    @Test
    void aBuildTellsHowFarItIsAndNothingElse() throws Exception {
        assertThat(run(checkout.resolve("scripts/covey"), "check").told())
                .isEqualTo("covey: building (this takes a minute or two the first time)\n"
                        + "covey: building module 14 of 14, server\nlaunched check\n");
    }

    @Test
    void aBuildThatFailsSaysWhatMavenSaid() throws Exception {
        script(
                directory.resolve("bin/mvn"),
                "[ \"$2\" = -v ] || { echo '[INFO] much'; echo '[ERROR] no space'; exit 1; }");

        Ended ended = run(checkout.resolve("scripts/covey"), "check");

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.told())
                .contains("\n[ERROR] no space\ncovey: the build failed")
                .doesNotContain("much");
    }

    @Test
    void aMistypedCommandIsToldTheNearestOneAndNothingIsBuilt() throws Exception {
        assertThat(run(checkout.resolve("scripts/covey"), "strat"))
                .isEqualTo(new Ended(
                        MISTAKE, "covey: unknown command 'strat'; did you mean start? see scripts/covey --help\n"));
        assertThat(run(checkout.resolve("scripts/covey"), "something").told())
                .isEqualTo("covey: unknown command 'something'; see scripts/covey --help\n");
        assertThat(builds()).isZero();
        assertThat(run(checkout.resolve("scripts/covey"), "--version").told()).endsWith("launched --version\n");
    }

    @Test
    void everyDocumentedCommandIsLaunched() throws Exception {
        List<String> commands = Files.readAllLines(SOURCES.resolve("docs/reference/cli.md")).stream()
                .filter(line -> line.matches("#+ `?covey [a-z-]+`?"))
                .map(line ->
                        line.replace("`", "").substring(line.replace("`", "").lastIndexOf(' ') + 1))
                .toList();
        assertThat(commands).contains("start", "rule", "sinks");
        Path script = checkout.resolve("scripts/covey");
        assertThat(run(script, "build").status()).isZero();
        for (String command : commands) {
            assertThat(run(script, command)).isEqualTo(new Ended(0, "launched " + command + "\n"));
        }
    }

    @Test
    void aJavaThatCannotBuildIsToldInOneLine() throws Exception {
        Path runtime = directory.resolve("a runtime");
        Files.writeString(directory.resolve("java"), "Java version: 25.0.1, vendor: Any, runtime: " + runtime + "\n");
        assertThat(run(checkout.resolve("scripts/covey"), "check"))
                .isEqualTo(
                        new Ended(
                                MISTAKE,
                                "covey: the Java at '" + runtime
                                        + "' has no compiler; install a JDK, such as Debian's openjdk-25-jdk-headless, or set JAVA_HOME\n"));
        Files.writeString(directory.resolve("java"), "Java version: 21.0.1, vendor: Any, runtime: " + runtime + "\n");
        assertThat(run(checkout.resolve("scripts/covey"), "build").told())
                .startsWith("covey: Maven runs on Java 21 at")
                .hasLineCount(1);
        script(directory.resolve("bin/mvn"), "echo 'JAVA_HOME is wrong'; exit 1");
        assertThat(run(checkout.resolve("scripts/covey"), "build").told())
                .startsWith("covey: Maven cannot find Java")
                .hasLineCount(1);
        assertThat(builds()).isZero();
    }

    /** Java takes the encoding of file names from the locale, but services and cron jobs have none. */
    @Test
    void withoutALocaleNamesAreUtf8() throws Exception {
        copy("modules/operations/cli/src/main/dist/bin/covey", "dist/bin/covey");
        Path java = directory.resolve("a java");
        script(java.resolve("bin/java"), "echo \"locale=$LC_ALL\"");
        environment.put("JAVA_HOME", java.toString());
        environment.put("COVEY_DIST", checkout.resolve("dist").toString());

        for (String present : List.of("", "C", "POSIX", "de_DE.UTF-8", "en_US.utf8")) {
            environment.put("LC_ALL", present);
            assertThat(run(checkout.resolve("scripts/covey"), "check").told()).endsWith("locale=C.UTF-8\n");
        }
        environment.put("LC_ALL", "de_DE.ISO-8859-1");
        assertThat(run(checkout.resolve("scripts/covey"), "check").told()).endsWith("locale=de_DE.ISO-8859-1\n");
    }

    /** The systemd unit starts another program here, since Covey is not installed. */
    @Test
    void theUnitOfTheServiceIsOneThatSystemdTakes() throws Exception {
        Path analyze = Path.of("/usr/bin/systemd-analyze");
        assumeThat(analyze).exists();
        String unit = Files.readString(SOURCES.resolve("deploy/systemd/covey.service"));
        assertThat(unit).contains("ExecStart=/opt/covey/bin/covey start\n");
        Path file = Files.writeString(
                directory.resolve("covey.service"), unit.replace("/opt/covey/bin/covey", "/bin/true"));

        assertThat(run(analyze, "verify", "--man=no", file.toString())).isEqualTo(new Ended(0, ""));
    }

    @Test
    void whatIsMissingIsToldInOneLine() throws Exception {
        environment.put("COVEY_DIST", directory.resolve("none").toString());
        assertThat(run(checkout.resolve("scripts/covey"), "check"))
                .isEqualTo(new Ended(
                        MISTAKE,
                        "covey: COVEY_DIST: '" + directory
                                + "/none' is not allowed; expected the directory of a distribution, which has"
                                + " bin/covey\n"));
        copy("modules/operations/cli/src/main/dist/bin/covey", "dist/bin/covey");
        environment.put("COVEY_DIST", checkout.resolve("dist").toString());
        environment.put("JAVA_HOME", directory.resolve("no java").toString());
        assertThat(run(checkout.resolve("scripts/covey"), "check"))
                .isEqualTo(new Ended(
                        MISTAKE,
                        "covey: Java was not found at '" + directory
                                + "/no java/bin/java'; install version 25 or newer, or set JAVA_HOME\n"));
    }

    @Test
    void anOldJavaIsToldInOneLineAndTheLauncherMayBeALink() throws Exception {
        copy("modules/operations/cli/src/main/dist/bin/covey", "dist/bin/covey");
        Path link = Files.createSymbolicLink(directory.resolve("bin/covey"), checkout.resolve("dist/bin/covey"));
        Path java = directory.resolve("a java");
        script(java.resolve("bin/java"), "for argument; do echo \"$argument\"; done");
        environment.put("JAVA_HOME", java.toString());

        Files.writeString(java.resolve("release"), "JAVA_VERSION=\"21.0.2\"\n");
        assertThat(run(link, "check"))
                .isEqualTo(new Ended(
                        MISTAKE,
                        "covey: '" + java + "/bin/java' is Java 21; Covey requires 25 or newer; set JAVA_HOME\n"));
        Files.writeString(java.resolve("release"), "JAVA_VERSION=\"25.0.2\"\n");
        environment.put("COVEY_JAVA_OPTS", "-Xmx1g -Dany=*");

        assertThat(run(link, "check").told().lines())
                .contains("-Xmx1g", "-Dany=*", checkout.resolve("dist/lib") + "/*.jar", "check")
                .doesNotContain("");
    }

    /** The JVM takes no two collectors. */
    @Test
    void anOperatorsCollectorTakesThePlaceOfTheLaunchers() throws Exception {
        copy("modules/operations/cli/src/main/dist/bin/covey", "dist/bin/covey");
        Path java = directory.resolve("java");
        script(java.resolve("bin/java"), "for argument; do echo \"$argument\"; done");
        Files.writeString(java.resolve("release"), "JAVA_VERSION=\"25.0.2\"\n");
        environment.put("JAVA_HOME", java.toString());
        Path launcher = checkout.resolve("dist/bin/covey");

        assertThat(run(launcher, "start").told().lines().filter(ScriptsTest::choosesCollector))
                .hasSize(1);
        environment.put("COVEY_JAVA_OPTS", "-Xmx1g -XX:+UseZGC");
        assertThat(run(launcher, "start").told().lines().filter(ScriptsTest::choosesCollector))
                .containsExactly("-XX:+UseZGC");
    }

    private static boolean choosesCollector(String option) {
        return option.matches("-XX:\\+Use(G1|Serial|Z)GC");
    }

    /** Another program may need an older Java on the path of the same machine. */
    @Test
    void whereTheJavaOnThePathIsTooOldThatOfAPackageIsTaken() throws Exception {
        assumeThat(Path.of(System.getProperty("java.home"))).startsWith(Path.of("/usr/lib/jvm"));
        copy("modules/operations/cli/src/main/dist/bin/covey", "dist/bin/covey");
        Path old = directory.resolve("old java");
        script(old.resolve("bin/java"), "echo old");
        Files.writeString(old.resolve("release"), "JAVA_VERSION=\"21.0.2\"\n");
        environment.put("PATH", old.resolve("bin") + ":" + System.getenv("PATH"));

        assertThat(run(checkout.resolve("dist/bin/covey"), "check").told())
                .contains("load main class io.covey.cli.Main") // there are no jars here
                .doesNotContain("old");
    }

    @Test
    void aNumberWhereNoneBelongsEndsNoOtherNodes() throws Exception {
        Path state = aClusterOfWhichNodeOneIs(ProcessHandle.current().pid());

        for (List<String> mistake : List.of(
                List.of("down", "1"),
                List.of("status", "1"),
                List.of("kill", "1", "2"),
                List.of("kill", "0"),
                List.of("kill", "../1"),
                List.of("kill"),
                List.of("nothing"))) {
            assertThat(run(checkout.resolve("scripts/cluster"), mistake.toArray(String[]::new))
                            .status())
                    .as("%s", mistake)
                    .isEqualTo(MISTAKE);
        }
        assertThat(state.resolve("1/pid")).exists();
        environment.put("COVEY_CLUSTER_BASE", "65000");
        assertThat(run(checkout.resolve("scripts/cluster"), "status"))
                .isEqualTo(new Ended(
                        MISTAKE,
                        "cluster: COVEY_CLUSTER_BASE: '65000' is not allowed; expected a port from 1 to 41000\n"));
    }

    @Test
    void anAddedNodeListsItselfAndKeepsItsEarlierLog() throws Exception {
        Path script = checkout.resolve("scripts/cluster");
        script(checkout.resolve("scripts/covey"), "echo \"$@\"; echo covey ready; exec sleep 5");
        assertThat(run(script, "create", "3", "--set", "a=b")).isEqualTo(new Ended(0, ""));
        assertThat(run(script, "status")).isEqualTo(new Ended(0, ""));
        Path node = Files.createDirectory(checkout.resolve(".cluster/4"));
        Files.writeString(node.resolve("log"), "before\n");

        assertThat(run(script, "start", "4").status()).isZero();

        ProcessHandle.of(Long.parseLong(Files.readString(node.resolve("pid")).strip()))
                .ifPresent(ProcessHandle::destroy);
        assertThat(node.resolve("log")).content().contains(":15703,127.0.0.1:15704 ", "--set a=b");
        assertThat(node.resolve("log.earlier")).hasContent("before");
    }

    /** After a restart of the machine, another program may have the process id. */
    @Test
    void aProcessThatIsNoNodeIsNotSignalled() throws Exception {
        Process other = new ProcessBuilder("sleep", "600").start();
        try {
            Path state = aClusterOfWhichNodeOneIs(other.pid());
            Path script = checkout.resolve("scripts/cluster");

            assertThat(run(script, "kill", "1")).isEqualTo(new Ended(1, "cluster: node 1 is not running\n"));
            assertThat(run(script, "status").told()).isEqualTo("node 1 is down\n");
            assertThat(run(script, "down").status()).isZero();

            assertThat(other.isAlive()).isTrue();
            assertThat(state).doesNotExist();
            assertThat(run(script, "start", "1"))
                    .isEqualTo(new Ended(1, "cluster: there is no cluster; start one with scripts/cluster up N\n"));
        } finally {
            other.destroyForcibly();
        }
    }

    private Path aClusterOfWhichNodeOneIs(long pid) throws IOException {
        Path state = directory.resolve("the cluster");
        Files.createDirectories(state.resolve("1"));
        Files.writeString(state.resolve("size"), "1\n");
        Files.writeString(state.resolve("options"), "");
        Files.writeString(state.resolve("1/pid"), pid + "\n");
        environment.put("COVEY_CLUSTER_DIR", "the cluster"); // a relative path must work too
        return state;
    }
}
