package io.covey.benchmarks.jmh;

import io.covey.access.AccessControl;
import io.covey.access.AccessRules;
import io.covey.access.ClientIdentity;
import io.covey.access.DenialListener;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the authorization cost per published and delivered message, with few and with many ACL rules. Run with
 * {@code -prof gc}.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class AccessRulesBenchmark {
    private static final int TOPICS = 1_024;

    @Param({"100", "100000"})
    int rules;

    private Path file = Path.of("");
    private AccessControl control = AccessControl.OPEN;
    private Permissions client = Permissions.ALL;
    private final String[] topics = new String[TOPICS];
    private int next;

    /** Loads the rules. Half apply to single users; the rest apply to all clients, some with placeholders. */
    @Setup
    public void read() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < rules; i++) {
            lines.add(
                    i % 2 == 0
                            ? "allow user u" + i + " private/" + i + "/#"
                            : i % 20 == 1 ? "allow plant/%c/" + i + "/+" : "allow plant/line" + i + "/#");
        }
        file = Files.write(Files.createTempFile("access", ".rules"), lines);
        control = open();
        control.permit(
                new ClientIdentity("c1", "u42", "10.0.0.1", Map.of()),
                permissions -> client = Objects.requireNonNull(permissions));
        for (int i = 0; i < TOPICS; i++) {
            topics[i] = "plant/line" + (i % (rules / 20) * 20 + 3) + "/sensor" + i + "/temperature";
        }
    }

    @TearDown
    public void delete() throws IOException {
        Files.delete(file);
    }

    private AccessControl open() {
        return AccessRules.open(
                ConfigurationLoader.load(null, Map.of(), List.of("access.file=" + file)), DenialListener.IGNORED);
    }

    /** Measures a client that always publishes to one topic. */
    @Benchmark
    public boolean publishToOneTopic() {
        return client.mayPublish(topics[0], QoS.AT_LEAST_ONCE, false);
    }

    /** Measures a client that receives each message on a different topic, such as a subscriber to all sensors. */
    @Benchmark
    public boolean receiveFromManyTopics() {
        next = next + 1 & TOPICS - 1;
        return client.mayReceive(topics[next]);
    }

    /** Measures loading the rule file, as at startup or on a reload. */
    @Benchmark
    @OutputTimeUnit(TimeUnit.MILLISECONDS)
    public AccessControl readFile() {
        return open();
    }
}
