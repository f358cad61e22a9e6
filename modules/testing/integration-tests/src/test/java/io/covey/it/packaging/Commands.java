package io.covey.it.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Runs programs in the root of the repository. */
@NullMarked
final class Commands {
    static final Path ROOT = Path.of(System.getProperty("covey.root"));
    static final Path LIBRARIES = Path.of(System.getProperty("covey.dist"));

    private Commands() {}

    static String run(String... command) throws IOException, InterruptedException {
        return run(Map.of(), List.of(command));
    }

    /** Returns the output and the errors of a program. If it fails, they are the message of the exception. */
    static String run(Map<String, String> environment, List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(ROOT.toFile()).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + " exited with status " + process.exitValue() + ": " + output);
        }
        return output;
    }
}
