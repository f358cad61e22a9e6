package io.covey.benchmarks.feature;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Times Covey's features through MQTT, the REST API, the command line and the dashboard. */
@Command(
        name = "features",
        mixinStandardHelpOptions = true,
        description = "Starts brokers, and times each feature with a small and a large input.")
public final class FeaturesCommand implements Callable<Integer> {
    @Option(names = "--launcher", required = true, description = "the covey command")
    Path launcher = Path.of("covey");

    @Option(names = "--scratch", required = true, description = "an empty directory for the brokers' files")
    Path scratch = Path.of(".");

    @Option(names = "--base", description = "the first of 50 free ports (default: ${DEFAULT-VALUE})")
    int basePort = 5_883;

    @Option(names = "--scenarios", split = ",", description = "the scenarios to run (default: all)")
    List<Scenario> scenarios = List.of(Scenario.values());

    @Option(names = "--only", description = "a regular expression; skips repeated measurements whose row lacks it")
    Pattern only = Pattern.compile("");

    @Option(names = "--seconds", description = "the duration of a measurement (default: ${DEFAULT-VALUE})")
    double seconds = 1;

    @Option(names = "--warmup", description = "the seconds of warm-up before it (default: ${DEFAULT-VALUE})")
    double warmupSeconds = 2;

    @Option(names = "--fleet", description = "the sessions of the large fleet (default: ${DEFAULT-VALUE})")
    int fleet = 500_000;

    @Option(names = "--mosquitto", description = "the Mosquitto program, to compare with it")
    @Nullable
    Path mosquitto;

    @Option(names = "--chromium", description = "the browser that loads the dashboard")
    @Nullable
    Path chromium;

    @Option(names = "--postgres", description = "the JDBC URL of a PostgreSQL that trusts the user bench")
    String postgres = "";

    @Option(names = "--postgres-pid", description = "its process id")
    long postgresPid;

    @Option(names = "--kafka", description = "HOST:PORT of a Kafka broker that creates topics on demand")
    String kafka = "";

    /** The groups of features that share their brokers. */
    enum Scenario {
        MESSAGES(MessageFeatures::run),
        SUBSCRIPTIONS(SubscriptionFeatures::run),
        AUTHENTICATION(AuthenticationFeatures::run),
        ADMINISTRATION(AdministrationFeatures::run),
        BRIDGES(BridgeFeatures::run),
        RULES(RuleFeatures::run),
        TARGETS(TargetFeatures::run),
        FLEET(FleetFeatures::run);

        @SuppressWarnings("ImmutableEnumChecker") // a method reference
        private final Body body;

        Scenario(Body body) {
            this.body = body;
        }
    }

    private interface Body {
        void run(Bench bench) throws IOException, GeneralSecurityException, SQLException;
    }

    boolean selects(String row) {
        return only.matcher(row).find();
    }

    @Override
    public Integer call() throws IOException, GeneralSecurityException, SQLException {
        Bench bench = new Bench(this);
        try {
            for (Scenario scenario : scenarios) {
                scenario.body.run(bench);
            }
        } finally {
            System.out.print("\n" + new FeatureTable(bench.timings).format());
        }
        return 0;
    }
}
