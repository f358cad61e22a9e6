package io.covey.it;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A device that is a program of its own, with all that it starts. */
public final class ScriptDevice implements Device {
    private final Process process;
    private final Path log;

    private ScriptDevice(Path directory, List<String> command) throws IOException {
        log = Files.createTempFile(
                Files.createDirectories(Path.of(System.getProperty("covey.work"))), "device-", ".log");
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** A script among the resources, called with host, port, name and a file that has the picture. */
    static ScriptDevice run(Path directory, String program, String script, Surroundings around) throws IOException {
        Path picture = Files.write(Files.createTempFile("picture-", ".bin"), around.picture());
        picture.toFile().deleteOnExit();
        return new ScriptDevice(
                directory,
                List.of(
                        program,
                        resource(script).toString(),
                        around.host(),
                        Integer.toString(around.port()),
                        around.name(),
                        picture.toString()));
    }

    /** Starts a script among the resources with these arguments. */
    public static ScriptDevice start(Path directory, String program, String script, List<String> arguments)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(program, resource(script).toString()));
        command.addAll(arguments);
        return new ScriptDevice(directory, command);
    }

    /** A page in a browser without a window. */
    static ScriptDevice browse(String url, String... options) throws IOException, InterruptedException {
        Path profile = Files.createTempDirectory(Path.of(System.getProperty("covey.work")), "browser-");
        List<String> command = new ArrayList<>(List.of("chromium", "--user-data-dir=" + profile));
        command.addAll(browserOptions());
        command.add("--enable-logging=stderr"); // includes the console
        command.addAll(List.of(options));
        command.add(url);
        return new ScriptDevice(profile, command);
    }

    /** What Chromium is told in every test: no window, and nothing but the pages that the test opens. */
    public static List<String> browserOptions() throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync"));
        if (isRoot()) {
            options.add("--no-sandbox"); // else Chromium does not start for root
        }
        return options;
    }

    private static boolean isRoot() throws IOException {
        return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    }

    /** Returns the program's output so far. */
    String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    public static Path resource(String name) {
        return Path.of("src/test/resources", name).toAbsolutePath();
    }

    @Override
    public void close() {
        List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
        all.add(process.toHandle());
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(each -> each.onExit().join());
    }
}
