package io.covey.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.FormatVersion;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Implements {@code scripts/upgrade-test --compose}: upgrades the cluster of docker-compose.yml under load, rolls it back
 * and upgrades it again, with the commands of docs/guides/operate/upgrading.md.
 */
final class ComposeUpgrade {
    private static final int BROKERS = 3;
    private static final Duration RESTART_MAX = Duration.ofMinutes(10);

    private static final String COPY_RELEASE =
            "docker run --rm --entrypoint tar \"$0\" -c -C /opt covey | docker-compose exec -T broker1 tar -x -C /tmp";

    private final Map<String, String> environment = new HashMap<>();
    private final List<Integer> ports = new ArrayList<>();

    /** A Compose file, with the image and the format version that its brokers get. */
    private record Deployment(String name, Path file, String image, String formatVersion) {}

    private ComposeUpgrade() throws IOException {
        environment.put(
                "COMPOSE_PROJECT_NAME",
                "covey-upgrade-" + ProcessHandle.current().pid());
        environment.put("COMPOSE_PROFILES", "");
        int[][] free = LoopbackPorts.free(BROKERS, 2);
        for (int i = 0; i < BROKERS; i++) {
            ports.add(free[i][0]);
            environment.put("COVEY_BROKER" + (i + 1) + "_PORT", Integer.toString(free[i][0]));
            environment.put("COVEY_BROKER" + (i + 1) + "_MANAGEMENT_PORT", Integer.toString(free[i][1]));
        }
    }

    /** Takes the Compose file and the image of the previous release, and then those of this checkout. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Deployment previous = new Deployment("rollback", Path.of(args[0]), args[1], "auto");
        Deployment held = new Deployment("held upgrade", Path.of(args[2]), args[3], "" + FormatVersion.OLDEST);
        Deployment next = new Deployment("upgrade", Path.of(args[2]), args[3], "auto");
        ComposeUpgrade test = new ComposeUpgrade();
        try {
            test.upgrade(previous, held, next);
        } catch (AssertionError | RuntimeException failure) {
            Path log = Files.writeString(
                    NodeProcess.work().resolve("compose.log"), test.compose(next, "logs", "--no-color"));
            System.out.println("BROKEN; logs of the brokers: " + log);
            throw failure;
        } finally {
            test.compose(next, "down", "-v", "--timeout", "1");
        }
        System.out.println("all promises kept");
    }

    private void upgrade(Deployment previous, Deployment held, Deployment next)
            throws IOException, InterruptedException {
        compose(previous, "up", "-d");
        awaitSafeToStop(previous, "broker1");
        try (NumberedTraffic traffic = new NumberedTraffic()) {
            traffic.subscribe("reader", ports);
            traffic.publish("writer-qos1", 1, ports);
            traffic.publish("writer-qos2", 2, ports.reversed());
            run(previous, List.of("sh", "-c", COPY_RELEASE, next.image));
            assertThat(compose(previous, "exec", "-T", "broker1", "/tmp/covey/bin/covey", "check", "--running"))
                    .contains("Upgrading from");
            for (Deployment deployment : List.of(held, previous, next)) {
                rollOut(deployment, traffic);
                int version = deployment == next ? FormatVersion.NEWEST : FormatVersion.OLDEST;
                Waiting.untilDone(
                        "the cluster has format version " + version,
                        () -> assertThat(compose(
                                        deployment, "exec", "-T", "broker1", "head", "-n", "1", "/data/covey.node"))
                                .contains("covey-storage " + version));
            }
            traffic.finishAndVerify(100);
        }
    }

    private void rollOut(Deployment deployment, NumberedTraffic traffic) throws IOException, InterruptedException {
        for (int i = 1; i <= BROKERS; i++) {
            traffic.mark();
            compose(deployment, "up", "-d", "--no-deps", "broker" + i);
            awaitSafeToStop(deployment, "broker" + i);
            traffic.awaitProgress(20);
            long gapMillis = traffic.longestGapMillis();
            NumberedTraffic.Tally tally = traffic.settle();
            System.out.printf("%s of broker%d: longest wait %d ms, %s%n", deployment.name, i, gapMillis, tally);
            assertThat(tally.isKept()).as("%s", tally).isTrue();
        }
    }

    private void awaitSafeToStop(Deployment deployment, String broker) {
        Waiting.atMost(RESTART_MAX)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(compose(deployment, "exec", "-T", broker, "covey", "status"))
                        .contains("Safe to stop one node: yes"));
    }

    private String compose(Deployment deployment, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("docker-compose"));
        command.addAll(List.of(arguments));
        return run(deployment, command);
    }

    private String run(Deployment deployment, List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        builder.environment().put("COMPOSE_FILE", deployment.file.toString());
        builder.environment().put("COVEY_IMAGE", deployment.image);
        builder.environment().put("COVEY_CLUSTER__FORMAT_VERSION", deployment.formatVersion);
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
        return output;
    }
}
