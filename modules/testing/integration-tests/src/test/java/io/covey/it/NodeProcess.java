package io.covey.it;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;

/** One node as a process of its own, from the distribution that the build made. */
public final class NodeProcess {
    private static final Duration READY_LIMIT = Duration.ofSeconds(90);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(20);
    private static final Pattern CONDITION = Pattern.compile(
            "\"name\"\\s*:\\s*\"([^\"]*)\"\\s*,\\s*\"met\"\\s*:\\s*(true|false)\\s*,\\s*\"detail\"\\s*:\\s*\"([^\"]*)\"");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final String name;
    private final int mqttPort;
    private final int managementPort;
    private final Path data;
    private final Path log;
    private final Process process;

    private NodeProcess(String name, int mqttPort, int managementPort, Path data, Path log, Process process) {
        this.data = data;
        this.name = name;
        this.mqttPort = mqttPort;
        this.managementPort = managementPort;
        this.log = log;
        this.process = process;
    }

    /** Starts a node with an empty directory; {@link #awaitReady} tells when it serves clients. */
    public static NodeProcess start(String name, int mqttPort, int managementPort, List<String> assignments)
            throws IOException {
        return start(name, mqttPort, managementPort, newData(name), assignments);
    }

    /** Starts a node on a directory. */
    public static NodeProcess start(String name, int mqttPort, int managementPort, Path data, List<String> assignments)
            throws IOException {
        return start(name, mqttPort, managementPort, data, assignments, List.of());
    }

    /** The same with more options for Java. */
    static NodeProcess start(
            String name,
            int mqttPort,
            int managementPort,
            Path data,
            List<String> assignments,
            List<String> javaOptions)
            throws IOException {
        return startBy(List.of(), name, mqttPort, managementPort, data, assignments, javaOptions);
    }

    /** Starts a node through a program, which may be empty, and with more options for Java. */
    static NodeProcess startBy(
            List<String> program,
            String name,
            int mqttPort,
            int managementPort,
            Path data,
            List<String> assignments,
            List<String> javaOptions)
            throws IOException {
        List<String> options = new ArrayList<>(javaOptions);
        options.addAll(SharedClasses.options(work()));
        return launch(NodeJvm.selected(), program, name, mqttPort, managementPort, data, assignments, options);
    }

    /** The same by way of a program that gets the node's command line as its last arguments, such as {@code env}. */
    public static NodeProcess startBy(
            List<String> program, String name, int mqttPort, int managementPort, Path data, List<String> assignments)
            throws IOException {
        return launch(
                NodeJvm.selected(),
                program,
                name,
                mqttPort,
                managementPort,
                data,
                assignments,
                SharedClasses.options(work()));
    }

    /** Returns a program for {@link #startBy} that replaces the argument of --config, which is otherwise /dev/null. */
    public static List<String> withConfiguration(Path file) {
        return List.of("bash", "-c", "exec \"${@/#\\/dev\\/null/$0}\"", file.toString());
    }

    /** The same with these options for Java and no archive of classes. */
    static NodeProcess launch(
            String name,
            int mqttPort,
            int managementPort,
            Path data,
            List<String> assignments,
            List<String> javaOptions)
            throws IOException {
        return launch(NodeJvm.selected(), List.of(), name, mqttPort, managementPort, data, assignments, javaOptions);
    }

    /** Returns the main class of the distribution under test. Upgrade tests also run builds without the module cli. */
    private static String mainClass() throws IOException {
        try (var jars = Files.newDirectoryStream(Path.of(System.getProperty("covey.dist")), "covey-cli-*.jar")) {
            for (Path jar : jars) {
                try (var contents = new ZipFile(jar.toFile())) {
                    if (contents.getEntry("io/covey/cli/Main.class") != null) {
                        return "io.covey.cli.Main";
                    }
                }
            }
        }
        return "io.covey.server.Main";
    }

    /** Starts a node with an empty directory on a certain JVM. */
    public static NodeProcess startOn(
            NodeJvm jvm, String name, int mqttPort, int managementPort, List<String> assignments) throws IOException {
        return launch(jvm, List.of(), name, mqttPort, managementPort, newData(name), assignments, List.of());
    }

    private static NodeProcess launch(
            NodeJvm jvm,
            List<String> program,
            String name,
            int mqttPort,
            int managementPort,
            Path data,
            List<String> assignments,
            List<String> javaOptions)
            throws IOException {
        Path log = Files.createTempFile(work(), name + "-", ".log");
        List<String> command = new ArrayList<>(withDefaultSighup());
        command.addAll(program);
        command.addAll(jvm.command());
        command.addAll(List.of(
                "-ea:io.covey...",
                "-Xmx512m",
                "-XX:+UseG1GC",
                // Most nodes here live for seconds, and optimising would take half of their processor time; those in
                // containers run as shipped.
                "-XX:TieredStopAtLevel=1",
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=4"));
        command.addAll(javaOptions);
        command.addAll(List.of(
                "-cp",
                System.getProperty("covey.dist") + "/*",
                mainClass(),
                "start",
                "--config",
                "/dev/null", // none that is on this machine
                "--set",
                "node.name=" + name,
                "--set",
                "listeners.tcp.port=" + mqttPort,
                "--set",
                "management.port=" + managementPort,
                "--set",
                "storage.directory=" + data));
        for (String assignment : assignments) {
            command.add("--set");
            command.add(assignment);
        }
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new NodeProcess(name, mqttPort, managementPort, data, log, process);
    }

    /** Returns a command prefix that restores SIGHUP if the tests run under nohup, which child processes inherit. */
    private static List<String> withDefaultSighup() throws IOException {
        Path status = Path.of("/proc/self/status");
        // SIGHUP is the lowest bit of the mask.
        boolean ignored = Files.exists(status)
                && Files.readAllLines(status).stream().anyMatch(line -> line.matches("SigIgn:.*[13579bdf]"));
        return ignored ? List.of("env", "--default-signal=HUP") : List.of();
    }

    /** Returns the directory for the logs and data of nodes. */
    public static Path work() throws IOException {
        return Files.createDirectories(Path.of(System.getProperty("covey.work")));
    }

    /** A new directory for the files of a node. */
    public static Path newData(String name) throws IOException {
        return Files.createTempDirectory(work(), name + "-data-");
    }

    public void awaitReady() throws IOException, InterruptedException {
        long limit = System.nanoTime() + READY_LIMIT.toNanos();
        while (!Files.readString(log).contains("covey ready")) {
            if (!process.isAlive()) {
                throw new IllegalStateException(
                        name + " ended with status " + process.exitValue() + ":\n" + Files.readString(log));
            }
            if (System.nanoTime() > limit) {
                throw new IllegalStateException(name + " is not ready:\n" + Files.readString(log));
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    /** Waits for the end that the process comes to by itself; the exit status. */
    public int awaitEnd() throws InterruptedException {
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
            throw new IllegalStateException(name + " did not end by itself");
        }
        return process.exitValue();
    }

    /** SIGKILL, without waiting for the end. */
    public void signalKill() {
        process.destroyForcibly();
    }

    /** SIGKILL. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** SIGTERM, without waiting for the end. */
    void signalTerminate() {
        process.destroy();
    }

    /** SIGTERM; the exit status. */
    public int terminate() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(30, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
            throw new IllegalStateException(name + " did not end within 30 s of SIGTERM");
        }
        return process.exitValue();
    }

    /** SIGSTOP: the process stands still, and whoever talks to it cannot tell. */
    public void freeze() throws IOException, InterruptedException {
        signal("STOP");
    }

    /** SIGCONT. */
    public void thaw() throws IOException, InterruptedException {
        signal("CONT");
    }

    /** SIGHUP. */
    public void hangUp() throws IOException, InterruptedException {
        signal("HUP");
    }

    private void signal(String name) throws IOException, InterruptedException {
        int status = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .start()
                .waitFor();
        if (status != 0) {
            throw new IllegalStateException(this.name + " cannot be sent SIG" + name);
        }
    }

    /** Whether the node says of itself that it serves clients. */
    public boolean isReady() {
        return readiness().replace(" ", "").contains("\"ready\":true");
    }

    /** Whether the node says that a client id has no connection in the cluster: the last one's end has been recorded. */
    public boolean isAway(String clientId) {
        String said = get("/api/v1/sessions/" + clientId).replace(" ", "");
        return said.contains("\"connected\":false") || said.contains("nosessionforthisclientid");
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public String uri() {
        return "tcp://127.0.0.1:" + mqttPort;
    }

    public long pid() {
        return process.pid();
    }

    public int mqttPort() {
        return mqttPort;
    }

    public int managementPort() {
        return managementPort;
    }

    /** Whether anybody listens at its MQTT port. */
    public boolean acceptsConnections() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), mqttPort)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    /** One of the conditions for being ready. */
    public record Condition(boolean met, String detail) {}

    /** What the node says of the conditions for being ready, by their names; empty where it does not answer. */
    public Map<String, Condition> conditions() {
        Map<String, Condition> conditions = new LinkedHashMap<>();
        CONDITION
                .matcher(readiness())
                .results()
                .forEach(found -> conditions.put(
                        found.group(1), new Condition(Boolean.parseBoolean(found.group(2)), found.group(3))));
        return conditions;
    }

    /** Returns the readiness report, or the empty string while a running node does not respond. Fails for a dead node. */
    private String readiness() {
        try {
            return get("/health/ready");
        } catch (UncheckedIOException noResponse) {
            if (!process.isAlive()) {
                throw noResponse;
            }
            return "";
        }
    }

    /**
     * Sends a GET request and returns the body of the response, whatever its status.
     *
     * @throws UncheckedIOException if the node does not respond, like all requests of this class
     */
    public String get(String path) {
        return ask(HttpRequest.newBuilder(uri(path)));
    }

    /** The same for a request that changes something. */
    public String post(String path) {
        return ask(HttpRequest.newBuilder(uri(path)).POST(HttpRequest.BodyPublishers.noBody()));
    }

    /** The same with a body of JSON. */
    public String post(String path, String json) {
        return ask(HttpRequest.newBuilder(uri(path)).POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    /** Sends a PUT request and returns the body of the response. */
    public String put(String path, String json) {
        return ask(HttpRequest.newBuilder(uri(path)).PUT(HttpRequest.BodyPublishers.ofString(json)));
    }

    /** Sends a PATCH request and returns the body of the response. */
    public String patch(String path, String json) {
        return ask(HttpRequest.newBuilder(uri(path)).method("PATCH", HttpRequest.BodyPublishers.ofString(json)));
    }

    /** The same for one that removes something. */
    public String delete(String path) {
        return ask(HttpRequest.newBuilder(uri(path)).DELETE());
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + managementPort + path);
    }

    /** Returns the token that the node has written for commands on its host, or the empty string if there is none. */
    public String token() {
        try {
            return Files.readString(data.resolve("management-" + managementPort + ".token"))
                    .strip();
        } catch (NoSuchFileException startingOrEarlierRelease) {
            return "";
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Adds the token of the node's token file to a request, as a script on its host would. */
    public HttpRequest.Builder authorized(HttpRequest.Builder request) {
        String token = token();
        return token.isEmpty() ? request : request.setHeader("Authorization", "Bearer " + token);
    }

    /** Sends a GET request as another account of the host, which cannot read the token file. */
    public HttpResponse<String> getWithoutCredentials(String path) throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(uri(path)).timeout(ANSWER_LIMIT).build(), HttpResponse.BodyHandlers.ofString());
    }

    private String ask(HttpRequest.Builder request) {
        try {
            return HTTP.send(authorized(request).timeout(ANSWER_LIMIT).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException failure) {
            String state = process.isAlive() ? "running" : "exited with status " + process.exitValue();
            throw new UncheckedIOException(
                    "no response from %s (%s) to %s; see %s".formatted(name, state, request.build(), log), failure);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during a request to " + name, e);
        }
    }

    public String log() throws IOException {
        return Files.readString(log);
    }
}
