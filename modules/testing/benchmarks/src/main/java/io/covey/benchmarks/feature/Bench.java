package io.covey.benchmarks.feature;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.benchmarks.report.DriverFailure;
import io.covey.plugin.Plugin;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts the brokers of the scenarios, and collects their timings. */
final class Bench {
    /** A node has an MQTT port, a management port, and up to three further listeners. */
    private static final int PORTS_PER_BROKER = 5;

    private static final int BROKERS_MAX = 8;
    private static final long POLL_MILLIS = 5;

    final FeaturesCommand options;
    final List<Timing> timings = new ArrayList<>();

    private int started;

    /** Something to measure. */
    interface Action {
        /** @param run counts the calls, from 0 */
        void run(int run) throws IOException;
    }

    /** A part of a scenario that uses one broker. */
    interface Steps {
        void run(Broker broker) throws IOException;
    }

    /** A condition that is polled. */
    interface Condition {
        boolean holds() throws IOException;
    }

    Bench(FeaturesCommand options) {
        this.options = options;
    }

    Path directory() throws IOException {
        return Files.createTempDirectory(options.scratch, "broker");
    }

    /** Returns the MQTT port of the next broker. */
    int nextPort() {
        return options.basePort + started % BROKERS_MAX * PORTS_PER_BROKER;
    }

    private int takePort() {
        int port = nextPort();
        started++;
        return port;
    }

    Broker covey(Map<String, ?> settings) throws IOException {
        return Broker.covey(options.launcher, directory(), takePort(), settings);
    }

    void onCovey(Map<String, ?> settings, Steps steps) throws IOException {
        try (Broker broker = covey(settings)) {
            steps.run(broker);
        }
    }

    /** Runs the steps on a new Mosquitto, if it is installed. */
    void onMosquitto(String configuration, Steps steps) throws IOException {
        if (options.mosquitto != null) {
            try (Broker broker = Broker.mosquitto(options.mosquitto, directory(), takePort(), configuration)) {
                steps.run(broker);
            }
        }
    }

    /** Runs the steps on a Covey node and on a Mosquitto, both with default settings. */
    void onBoth(Steps steps) throws IOException {
        onCovey(Map.of(), steps);
        onMosquitto("", steps);
    }

    /** Begins a measurement of a feature. */
    Measurement time(Broker broker, Timing.Via via, String feature, int size) {
        return new Measurement(this, broker, via, feature, size);
    }

    void add(Timing timing) {
        timings.add(timing);
        System.out.println(timing.json());
    }

    static void await(String what, int seconds, Condition condition) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!condition.holds()) {
            if (System.nanoTime() - deadline > 0) {
                throw new DriverFailure("timed out waiting for " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }

    /** Runs a program, and fails unless it succeeds. */
    void execute(List<String> command) throws IOException {
        Path output = options.scratch.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .redirectInput(new File("/dev/null"))
                .start();
        if (process.onExit().join().exitValue() != 0) {
            throw new DriverFailure(String.join(" ", command) + " has failed:\n" + Files.readString(output));
        }
    }

    /** Runs a {@code covey} command against a node. */
    void command(Broker node, String... arguments) throws IOException {
        List<String> line = new ArrayList<>(List.of(options.launcher.toString()));
        line.addAll(List.of(arguments));
        line.addAll(List.of("--management", node.management()));
        execute(line);
    }

    /** Writes {@link BenchPlugin} into a jar, and returns the jar's directory. */
    String pluginDirectory() throws IOException {
        Path directory = directory();
        String code = BenchPlugin.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(directory.resolve("bench.jar")));
                InputStream bytes = BenchPlugin.class.getResourceAsStream("/" + code)) {
            jar.putNextEntry(new JarEntry("META-INF/services/" + Plugin.class.getName()));
            jar.write(BenchPlugin.class.getName().getBytes(UTF_8));
            jar.putNextEntry(new JarEntry(code));
            bytes.transferTo(jar);
        }
        return directory.toString();
    }

    /** Writes a file with numbered lines, and returns its path. */
    String file(int lines, IntFunction<String> line) throws IOException {
        return Files.writeString(Files.createTempFile(options.scratch, "lines", ""), lines(lines, line))
                .toString();
    }

    static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", "", "\n"));
    }
}
