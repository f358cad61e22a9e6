package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.DriverFailure;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operates the nodes of {@code scripts/cluster}, and reads their logs. Only requests wait for a node. */
final class LocalCluster {
    /** The distance from a node's MQTT port to its management port in {@code scripts/cluster}. */
    private static final int MANAGEMENT_OFFSET = 8080 - 1883;

    private static final int REQUEST_TIMEOUT_MILLIS = 10_000;
    private static final Pattern NOTHING_LEFT =
            Pattern.compile("\"ended\"\\s*:\\s*0,\\s*\"partitionsMissing\"\\s*:\\s*0");
    private static final Pattern SAFE_TO_STOP = Pattern.compile("\"safeToStop\"\\s*:\\s*true");

    private final Path scripts;
    private final Path directory;
    private final int basePort;
    private final int timeoutSeconds;
    private int commands;
    private @Nullable Path distribution;

    /** A running script, with the file that receives its output. */
    record Command(String text, Process process, Path output) {
        /** @throws DriverFailure if the script has failed */
        boolean isDone() {
            if (process.isAlive()) {
                return false;
            }
            if (process.exitValue() != 0) {
                System.out.print(read(output));
                throw new DriverFailure("'" + text + "' exited with status " + process.exitValue());
            }
            return true;
        }
    }

    LocalCluster(Path scripts, Path directory, int basePort, int timeoutSeconds) {
        this.scripts = scripts;
        this.directory = directory.toAbsolutePath();
        this.basePort = basePort;
        this.timeoutSeconds = timeoutSeconds;
    }

    /** Selects the distribution for later commands, or with null the one that the environment selects. */
    void useDistribution(@Nullable Path selected) {
        distribution = selected;
    }

    /** Starts {@code scripts/cluster VERB NODE}. */
    Command begin(String verb, int node) {
        return launch(verb + " " + node, "cluster", verb, Integer.toString(node));
    }

    /** Starts {@code scripts/cluster heal}. */
    Command beginHeal() {
        return launch("heal", "cluster", "heal");
    }

    /** Starts an online backup through the given node. */
    Command beginBackup(int node) {
        String file = directory.resolve("backup").toString();
        String timeout = Integer.toString(timeoutSeconds);
        return launch("backup", "covey", "backup", "--to", file, "--timeout", timeout, "--management", url(node));
    }

    private Command launch(String text, String script, String... arguments) {
        List<String> line = new ArrayList<>(List.of(scripts.resolve(script).toString()));
        line.addAll(List.of(arguments));
        Path output = directory.resolve("command-" + ++commands + ".log");
        ProcessBuilder builder =
                new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("COVEY_CLUSTER_DIR", directory.toString());
        builder.environment().put("COVEY_CLUSTER_BASE", Integer.toString(basePort));
        builder.environment().put("COVEY_CLUSTER_TIMEOUT", Integer.toString(timeoutSeconds));
        if (distribution != null) {
            builder.environment()
                    .put("COVEY_DIST", distribution.toAbsolutePath().toString());
        }
        try {
            return new Command(text, builder.start(), output);
        } catch (IOException failure) {
            throw new DriverFailure("cannot run " + line.get(0) + ": " + failure.getMessage());
        }
    }

    /** Returns the process of a node that has been started. */
    ProcessHandle process(int node) {
        long pid = Long.parseLong(read(directory.resolve(node + "/pid")).strip());
        return ProcessHandle.of(pid).orElseThrow(() -> new DriverFailure("node " + node + " has exited"));
    }

    /** Requests whether all replicas are complete. The result is empty if they are, and otherwise says why not. */
    CompletableFuture<String> stopBlockers(int node) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return stopBlockers(request("GET", node, "/api/v1/nodes", REQUEST_TIMEOUT_MILLIS));
            } catch (IOException failure) {
                return failure.toString();
            }
        });
    }

    /** Returns whether a node's MQTT port accepts connections. */
    boolean isListening(int node) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), basePort + node - 1),
                    REQUEST_TIMEOUT_MILLIS);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    String metrics(int node) throws IOException {
        return request("GET", node, "/metrics", timeoutSeconds * 1_000);
    }

    /** Deletes the sessions of all registered devices. One request works for only a few seconds. */
    void deleteFleet(int node) throws IOException, InterruptedException {
        int requests = 1;
        while (!NOTHING_LEFT
                .matcher(request("DELETE", node, "/api/v1/sessions?match=meter-*", timeoutSeconds * 1_000))
                .find()) {
            requests++;
            Thread.sleep(1); // ends the loop when the step times out
        }
        System.out.println("deleted the fleet: requests=" + requests);
    }

    private String request(String method, int node, String path, int timeoutMillis) throws IOException {
        HttpURLConnection request =
                (HttpURLConnection) URI.create(url(node) + path).toURL().openConnection(Proxy.NO_PROXY);
        request.setRequestMethod(method);
        request.setConnectTimeout(timeoutMillis);
        request.setReadTimeout(timeoutMillis);
        try (InputStream body = request.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    static String stopBlockers(String json) {
        if (SAFE_TO_STOP.matcher(json).find()) {
            return "";
        }
        return json.replaceFirst("(?s).*\"stopBlockers\"\\s*:\\s*(\\[.*?]).*", "$1");
    }

    /** Counts the lost leases in the logs, which unlike the metrics include the processes that have exited. */
    long lostLeases() {
        try (Stream<Path> logs =
                Files.find(directory, 2, (file, attributes) -> file.endsWith("log") || file.endsWith("log.earlier"))) {
            return logs.flatMap(log -> read(log).lines())
                    .filter(line -> line.contains("lease lost"))
                    .count();
        } catch (IOException failure) {
            throw new DriverFailure("cannot list the logs in " + directory + ": " + failure);
        }
    }

    /** Counts the lost leases of one node, in all its processes. */
    long lostLeases(int node) {
        return Stream.of("log", "log.earlier")
                .flatMap(log -> read(directory.resolve(node + "/" + log)).lines())
                .filter(line -> line.contains("lease lost"))
                .count();
    }

    private String url(int node) {
        return "http://127.0.0.1:" + (basePort + MANAGEMENT_OFFSET + node - 1);
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new DriverFailure("cannot read " + file + ": " + failure);
        }
    }
}
