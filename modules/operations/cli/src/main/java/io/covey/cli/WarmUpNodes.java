package io.covey.cli;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The additional nodes of the training cluster of {@code covey class-archive}. Each runs as a separate process with
 * this JVM's options, so that it can be killed.
 */
final class WarmUpNodes implements AutoCloseable {
    private static final long POLL_MILLIS = 20;
    private static final long START_SECONDS_MAX = 60;

    private final Path directory;
    private final List<Map<String, String>> settings;
    private final @Nullable Process[] processes;

    /**
     * @param directory receives the log files of the nodes
     * @param settings the configuration of each node
     */
    WarmUpNodes(Path directory, List<Map<String, String>> settings) {
        this.directory = directory;
        this.settings = settings;
        this.processes = new Process[settings.size()];
    }

    int count() {
        return processes.length;
    }

    void start(int node) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (!option.startsWith("-XX:ArchiveClassesAtExit") && !option.startsWith("-XX:AOT")) {
                command.add(option);
            }
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName(), "start"));
        command.addAll(List.of("--config", "/dev/null"));
        settings.get(node).forEach((key, value) -> command.addAll(List.of("--set", key + "=" + value)));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(node).toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("COVEY_") || name.equals("NOTIFY_SOCKET"));
        processes[node] = builder.start();
    }

    private Path log(int node) {
        return directory.resolve("companion-" + node + ".log");
    }

    /** Waits until the node accepts connections on the port that this key configures. */
    void awaitPort(int node, String key) throws IOException, InterruptedException {
        int port = Integer.parseInt(settings.get(node).get(key));
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS_MAX);
        while (!isOpen(port)) {
            Process process = processes[node];
            if (process == null || !process.isAlive() || until - System.nanoTime() < 0) {
                List<String> said = Files.readAllLines(log(node));
                throw new IOException("a training node failed to start: " + String.join("\n", said));
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static boolean isOpen(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Kills a node with SIGKILL and waits until its process has exited. */
    void kill(int node) {
        Process process = processes[node];
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() {
        for (int node = 0; node < count(); node++) {
            kill(node);
        }
    }
}
