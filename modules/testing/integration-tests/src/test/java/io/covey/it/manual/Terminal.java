package io.covey.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.repository.RepositoryFiles;
import io.covey.testkit.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs documented commands in Bash as a reader would paste them, with {@code covey} on the path. Only the ports differ:
 * free ones replace those in the commands, and the defaults of Covey and the Mosquitto clients.
 */
public final class Terminal implements AutoCloseable {
    private static final Pattern PORT = Pattern.compile("\\b(188[345]|808[012]|888[345]|570[1-6])\\b");
    private static final int SCRIPT_SECONDS_MAX = 240;

    /** Stops at the first failed command, and leaves no background job behind. */
    private static final String PRELUDE = "set -e; trap 'kill -9 $(jobs -p) 2>/dev/null || true' EXIT\n";

    private final Path scratch;
    private final Path directory;
    private final Map<String, String> ports = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>();
    private final List<Process> processes = new ArrayList<>();

    /** Opens a terminal in an empty directory below {@code scratch}, with a link to the repository's scripts. */
    public Terminal(Path scratch) throws IOException {
        this.scratch = scratch;
        directory = Files.createDirectory(scratch.resolve("work"));
        Path scripts = Files.createSymbolicLink(directory.resolve("scripts"), RepositoryFiles.ROOT.resolve("scripts"));
        environment.put("PATH", scripts + File.pathSeparator + System.getenv("PATH") + ":/usr/sbin");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put(
                "COVEY_DIST",
                Path.of(System.getProperty("covey.dist"), "..").normalize().toString());
        environment.put("COVEY_LISTENERS__TCP__PORT", port("1883"));
        environment.put("COVEY_MANAGEMENT__PORT", port("8080"));
        setClientPort(port("1883"));
    }

    /** Opens a terminal in the repository, for a broker that these variables put on {@code mqttPort}. */
    public Terminal(Path scratch, Map<String, String> variables, String mqttPort) throws IOException {
        this.scratch = scratch;
        directory = RepositoryFiles.ROOT;
        environment.putAll(variables);
        setClientPort(mqttPort);
    }

    private void setClientPort(String port) throws IOException {
        environment.put("XDG_CONFIG_HOME", scratch.toString());
        for (String client : List.of("mosquitto_pub", "mosquitto_sub")) {
            Files.writeString(scratch.resolve(client), "-p " + port + "\n");
        }
    }

    private String port(String documented) {
        return ports.computeIfAbsent(documented, unused -> Integer.toString(LoopbackPorts.free(1)[0]));
    }

    /** Runs all commands of a page, and asserts that they print the lines that it shows, in order. */
    public void follow(Page page) throws IOException, InterruptedException {
        assertThat(run(page.script()).lines()).containsSubsequence(page.output());
    }

    /** Runs commands that must succeed, and returns their output. */
    public String run(String commands) throws IOException, InterruptedException {
        Path output = Files.createTempFile(scratch, "output", ".txt");
        Process process = launch(PRELUDE + commands, output);
        boolean exited = process.waitFor(SCRIPT_SECONDS_MAX, TimeUnit.SECONDS);
        String printed = Files.readString(output);
        assertThat(exited).as("the commands finish; they printed:%n%s", printed).isTrue();
        assertThat(process.exitValue())
                .as("the exit status, after:%n%s", printed)
                .isZero();
        return printed;
    }

    /** Starts a command that keeps running, as in a second terminal, and returns the file with its output. */
    public Path start(String command) throws IOException {
        Path output = Files.createTempFile(scratch, "output", ".txt");
        launch("exec " + command, output);
        return output;
    }

    /** Stops the commands that are still running with SIGTERM, and waits for them. */
    public void interrupt() throws InterruptedException {
        for (Process process : processes) {
            process.destroy();
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    private Process launch(String commands, Path output) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        "bash", "-c", PORT.matcher(commands).replaceAll(found -> port(found.group())))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        processes.add(process);
        process.getOutputStream().close();
        return process;
    }

    @Override
    public void close() {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }
}
