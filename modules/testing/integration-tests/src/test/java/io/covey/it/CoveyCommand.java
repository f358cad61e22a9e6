package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.cli.Main;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the {@code covey} command. */
public final class CoveyCommand {
    private CoveyCommand() {}

    /** Runs a command in this JVM with this standard input, asserts its exit status, and returns its output and errors. */
    public static String run(int status, String input, List<String> arguments) {
        Result result = attempt(input, arguments);
        assertThat(result.status).as(result.output).isEqualTo(status);
        return result.output;
    }

    /** The exit status of a command, and its output and errors. */
    public record Result(int status, String output) {}

    /** Runs a command in this JVM with this standard input. The command may fail. */
    public static Result attempt(String input, List<String> arguments) {
        try (ThreadConsole console = new ThreadConsole(input)) {
            String[] line = arguments.toArray(String[]::new);
            int actual = Main.commandLine(line)
                    .setOut(console.writer())
                    .setErr(console.writer())
                    .execute(line);
            return new Result(actual, console.output());
        }
    }

    /** Returns a command line, without arguments, that starts {@code covey} quickly from the nodes' class archive. */
    public static List<String> withClassArchive() throws IOException {
        List<String> command = new ArrayList<>(NodeJvm.selected().command());
        command.addAll(SharedClasses.options(NodeProcess.work()));
        command.addAll(List.of("-Xmx512m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("covey.dist") + "/*", "io.covey.cli.Main"));
        return command;
    }

    /**
     * Like {@link #run}, but starts the distribution under test as a process. Use it for another build, and for a command
     * that loads plugins, prints from another thread or relies on its exit to close files.
     */
    public static String runAsProcess(int status, String input, List<String> arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("covey.dist") + "/*",
                "io.covey.cli.Main"));
        command.addAll(arguments);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(status);
        return output;
    }
}
