package io.covey.benchmarks.report;

import java.util.List;
import picocli.CommandLine.Option;

/** The options that select the broker and configure the driver's connections and threads. */
public final class TargetOptions {

    @Option(
            names = "--nodes",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "broker nodes; clients are assigned round-robin (default: ${DEFAULT-VALUE})",
            defaultValue = "127.0.0.1:1883")
    public List<NodeAddress> nodes = List.of();

    @Option(
            names = "--pid",
            split = ",",
            paramLabel = "PID",
            description = "local broker processes whose CPU time and memory are measured (default: none)")
    public List<Long> pids = List.of();

    @Option(
            names = "--mqtt-version",
            paramLabel = "4|5",
            description = "4 for MQTT 3.1.1, 5 for 5.0 (default: ${DEFAULT-VALUE})",
            defaultValue = "4")
    public int version = 4;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "event loops of the driver (default: ${DEFAULT-VALUE})",
            defaultValue = "1")
    public int threads = 1;

    @Option(
            names = "--round",
            paramLabel = "MICROS",
            description = "minimum interval between socket polls, 0 for no delay (default: 2000, sparse: 0)",
            defaultValue = "-1")
    public int roundMicros = -1;

    @Option(
            names = "--connect-rate",
            paramLabel = "N",
            description = "new connections per second, 0 for no limit (default: ${DEFAULT-VALUE})",
            defaultValue = "2000")
    public int connectRate = 2_000;

    @Option(
            names = "--handshakes",
            paramLabel = "N",
            description = "maximum concurrent connections awaiting CONNACK (default: 64, crowd: 1000)",
            defaultValue = "-1")
    public int handshakes = -1;

    @Option(
            names = "--connect-timeout",
            paramLabel = "SECONDS",
            description = "time limit for connecting all clients (default: ${DEFAULT-VALUE})",
            defaultValue = "60")
    public int connectTimeoutSeconds = 60;

    @Option(
            names = "--label",
            paramLabel = "NAME",
            description = "the broker's name in the report (default: ${DEFAULT-VALUE})",
            defaultValue = "broker")
    public String label = "broker";

    public NodeAddress node(int index) {
        return nodes.get(index % nodes.size());
    }

    /** Applies the scenario's default for --round, unless the option was given. */
    public void roundByDefault(int micros) {
        if (roundMicros < 0) {
            roundMicros = micros;
        }
    }

    /** Applies the scenario's default for --handshakes, unless the option was given. */
    public void handshakesByDefault(int count) {
        if (handshakes < 0) {
            handshakes = count;
        }
    }

    /** Creates a report with the fields that describe this target. */
    public Report report(String scenario) {
        return new Report()
                .put("scenario", scenario)
                .put("label", label)
                .put("nodes", nodes.size())
                .put("mqttVersion", version);
    }

    public void check() {
        Options.require(!nodes.isEmpty(), "--nodes is empty");
        Options.require(version == 4 || version == 5, "--mqtt-version must be 4 or 5");
        Options.requireRange("--threads", threads, 1, 64);
        Options.requireRange("--round", roundMicros, -1, 100_000);
        Options.requireRange("--connect-rate", connectRate, 0, 1_000_000);
        Options.requireRange("--handshakes", handshakes, 1, 100_000);
        Options.requireRange("--connect-timeout", connectTimeoutSeconds, 1, 3_600);
        pids.forEach(ProcessMeter::cpuMicros);
    }
}
