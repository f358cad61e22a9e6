package io.covey.benchmarks.feature;

import io.covey.benchmarks.report.DriverFailure;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A Covey node or a Mosquitto that runs for one scenario. */
final class Broker implements AutoCloseable {
    private static final int MANAGEMENT_OFFSET = 1;
    private static final int START_SECONDS = 120;

    final int port;
    final CpuMeter cpu;
    final boolean isCovey;

    private final Process process;

    private Broker(List<String> command, int port, Path log, boolean isCovey) throws IOException {
        this.port = port;
        this.isCovey = isCovey;
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        cpu = new CpuMeter(process.toHandle());
        String ready = isCovey ? "covey ready" : " running";
        try {
            Bench.await("the start of " + command.get(0), START_SECONDS, () -> {
                if (!process.isAlive()) {
                    throw new DriverFailure("the broker has exited:\n" + Files.readString(log));
                }
                return Files.readString(log).contains(ready);
            });
        } catch (IOException | DriverFailure failure) {
            process.destroyForcibly();
            throw failure;
        }
    }

    /** Starts a node that accepts anonymous clients, with further settings. It uses the next port for management. */
    static Broker covey(Path launcher, Path directory, int port, Map<String, ?> settings) throws IOException {
        Map<String, Object> all = new LinkedHashMap<>(Map.of(
                "listeners.tcp.port",
                port,
                "management.port",
                port + MANAGEMENT_OFFSET,
                "management.trust-local",
                true,
                "auth.allow-anonymous",
                true,
                "access.allow-without-rules",
                true,
                "storage.directory",
                directory.resolve("data").toString()));
        all.putAll(settings);
        Path file = Files.writeString(directory.resolve("covey.yaml"), new JsonObject(all).encodePrettily());
        return new Broker(
                List.of(launcher.toString(), "start", "--config", file.toString()),
                port,
                directory.resolve("log"),
                true);
    }

    /** Starts a Mosquitto that drops no messages, with further lines of configuration. */
    static Broker mosquitto(Path program, Path directory, int port, String options) throws IOException {
        Path file = Files.writeString(
                directory.resolve("mosquitto.conf"),
                "user " + System.getProperty("user.name") + "\nlistener " + port + " 127.0.0.1\nallow_anonymous true\n"
                        + "set_tcp_nodelay true\nmax_inflight_messages 100\nmax_queued_messages 1000000\n"
                        + "connection_messages false\n" + options + "\n");
        return new Broker(List.of(program.toString(), "-c", file.toString()), port, directory.resolve("log"), false);
    }

    String management() {
        return "127.0.0.1:" + (port + MANAGEMENT_OFFSET);
    }

    RestClient rest() {
        return new RestClient("http://" + management());
    }

    /** Connects a client with a transient session. */
    BlockingClient client(String id) throws IOException {
        return BlockingClient.open(port).connect(id, 0);
    }

    /** Connects a client that creates or resumes a persistent session. */
    BlockingClient persistent(String id) throws IOException {
        return BlockingClient.open(port).connect(id, 3_600);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
