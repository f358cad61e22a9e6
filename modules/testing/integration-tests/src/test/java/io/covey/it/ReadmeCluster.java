package io.covey.it;

import io.covey.testkit.LoopbackPorts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Two nodes, each started by README's first command, which serve MQTT over TCP and WebSocket. All that differs is in variables. */
final class ReadmeCluster implements Closeable {
    private static final int NODES = 2;
    private static final long END_SECONDS_MAX = 10;

    private final int[][] ports = LoopbackPorts.free(NODES, 5);
    private final List<Process> processes = new ArrayList<>();
    private final List<Path> logs = new ArrayList<>();

    ReadmeCluster() throws IOException {
        String command = ReadmeTest.startCommand();
        for (int node = 0; node < NODES; node++) {
            Path data = NodeProcess.newData("readme");
            Path log = Files.createFile(data.resolveSibling(data.getFileName() + ".log"));
            ProcessBuilder builder = new ProcessBuilder("bash", "-c", "exec " + command)
                    .directory(Path.of("../../..").toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            builder.environment().putAll(variables(ports[node], data));
            processes.add(builder.start());
            logs.add(log);
        }
    }

    private Map<String, String> variables(int[] own, Path data) {
        return Map.ofEntries(
                Map.entry(
                        "COVEY_DIST",
                        Path.of(System.getProperty("covey.dist")).getParent().toString()),
                Map.entry("JAVA_HOME", System.getProperty("java.home")),
                Map.entry("COVEY_STORAGE__DIRECTORY", data.toString()),
                Map.entry("COVEY_LISTENERS__TCP__PORT", Integer.toString(own[0])),
                Map.entry("COVEY_LISTENERS__WEB__TYPE", "websocket"),
                Map.entry("COVEY_LISTENERS__WEB__PORT", Integer.toString(own[1])),
                Map.entry("COVEY_LISTENERS__WEB__ALLOWED_ORIGINS", "*"), // a page's port is chosen later
                Map.entry("COVEY_MANAGEMENT__PORT", Integer.toString(own[2])),
                Map.entry("COVEY_CLUSTER__ENABLED", "true"),
                Map.entry("COVEY_CLUSTER__NAME", "readme-" + ports[0][3]),
                Map.entry("COVEY_CLUSTER__PORT", Integer.toString(own[3])),
                Map.entry("COVEY_CLUSTER__EVENT_BUS_PORT", Integer.toString(own[4])),
                Map.entry("COVEY_CLUSTER__MEMBERS", "127.0.0.1:" + ports[0][3] + ",127.0.0.1:" + ports[1][3]));
    }

    void awaitReady() throws InterruptedException {
        for (Path log : logs) {
            Waiting.untilDone("a node that is ready", () -> {
                String told = Files.readString(log);
                if (!told.contains("covey ready")) {
                    throw new IllegalStateException(told);
                }
            });
        }
    }

    int mqttPort(int node) {
        return ports[node][0];
    }

    int webSocketPort(int node) {
        return ports[node][1];
    }

    @Override
    public void close() throws IOException {
        processes.forEach(Process::destroyForcibly);
        for (Process process : processes) {
            process.onExit().orTimeout(END_SECONDS_MAX, TimeUnit.SECONDS).join();
        }
    }
}
