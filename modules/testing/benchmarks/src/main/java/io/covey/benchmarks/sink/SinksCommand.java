package io.covey.benchmarks.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.NodeAddress;
import io.covey.benchmarks.report.Options;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.report.TargetOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code sinks} command. It runs all rounds of one target, so that its own JIT compilation ends in the warm-up. */
@Command(
        name = "sinks",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Loads a sink of Covey and Mosquitto with a batching subscriber alternately, and counts the rows"
                + " at their common target. scripts/bench starts and configures the servers.")
public final class SinksCommand implements Callable<Integer> {
    private static final int EXIT_WRONG = 3;

    @Option(names = "--target", required = true, description = "${COMPLETION-CANDIDATES}")
    BenchTarget target = BenchTarget.HTTP;

    @Option(names = "--address", required = true, description = "the target's URL, JDBC URL or HOST:PORT")
    String address = "";

    @Option(names = "--covey", paramLabel = "HOST:PORT", description = "a node with a sink for bench/TARGET/+")
    @Nullable
    NodeAddress covey;

    @Option(names = "--covey-pid", split = ",", paramLabel = "PID", description = "the processes of Covey")
    List<Long> coveyPids = List.of();

    @Option(names = "--mosquitto", paramLabel = "HOST:PORT", description = "the broker of the baseline")
    @Nullable
    NodeAddress mosquitto;

    @Option(names = "--mosquitto-pid", paramLabel = "PID", description = "the process of that broker")
    long mosquittoPid;

    @Option(names = "--rounds", paramLabel = "N", description = "measured rounds")
    int rounds = 3;

    @Option(names = "--warmup-rounds", paramLabel = "N", description = "rounds before these, printed without JSON")
    int warmupRounds = 5;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "how long each round publishes")
    int seconds = 3;

    @Option(names = "--publishers", paramLabel = "N", description = "number of publishers")
    int publishers = 50;

    @Option(names = "--window", paramLabel = "N", description = "unacknowledged messages of each publisher")
    int window = 50;

    @Override
    public Integer call() throws InterruptedException, IOException {
        Options.require(covey != null || mosquitto != null, "sinks needs --covey, --mosquitto or both");
        Options.requireRange("--rounds", rounds, 1, 1_000);
        Options.requireRange("--warmup-rounds", warmupRounds, 0, 1_000);
        Options.requireRange("--seconds", seconds, 1, 20); // Mosquitto drops what exceeds its queue limit
        Options.requireRange("--publishers", publishers, 1, 10_000);
        Options.requireRange("--window", window, 1, 10_000);
        String prefix = "bench/" + target.name().toLowerCase(Locale.ROOT) + "/";
        List<SinkRound.Side> sides = new ArrayList<>();
        Process subscriber = null;
        try (BenchTarget.Counter counter = target.counter(address)) {
            if (mosquitto != null) {
                subscriber = startSubscriber(mosquitto, prefix + "+");
                if (!BatchingSubscriber.READY.equals(
                        subscriber.inputReader(UTF_8).readLine())) {
                    throw new DriverFailure("the batching subscriber did not start");
                }
                sides.add(new SinkRound.Side("mosquitto", mosquitto, List.of(mosquittoPid, subscriber.pid())));
            }
            if (covey != null) {
                sides.add(new SinkRound.Side("covey", covey, coveyPids));
            }
            return alternate(sides, counter, new SinkRound.Load(prefix, publishers, window, seconds));
        } finally {
            if (subscriber != null) {
                subscriber.destroyForcibly().waitFor();
            }
        }
    }

    private Process startSubscriber(NodeAddress broker, String filter) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-Xms512m",
                        "-Xmx512m",
                        "-Dslf4j.internal.verbosity=ERROR",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BatchingSubscriber.class.getName(),
                        broker.toString(),
                        filter,
                        target.name(),
                        address)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private int alternate(List<SinkRound.Side> sides, BenchTarget.Counter counter, SinkRound.Load load)
            throws InterruptedException {
        TargetOptions options = new TargetOptions();
        options.roundByDefault(2_000);
        options.handshakesByDefault(64);
        for (int round = -warmupRounds; round < rounds; round++) {
            for (SinkRound.Side side : sides) {
                Report report = new SinkRound(options, counter, load).run(side).put("target", target.name());
                System.out.println((round < 0 ? "warm-up: " : "") + report.sentence());
                if (round >= 0) {
                    System.out.println(report.json());
                }
                if (!report.isGood()) {
                    return EXIT_WRONG;
                }
            }
        }
        return 0;
    }
}
