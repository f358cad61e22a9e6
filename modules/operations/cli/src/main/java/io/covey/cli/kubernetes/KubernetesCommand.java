package io.covey.cli.kubernetes;

import io.covey.cli.terminal.Terminal;
import io.covey.config.ConfigurationException;
import io.covey.server.kubernetes.KubernetesApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code covey kubernetes}. */
@Command(
        name = "kubernetes",
        description = "Runs a task of the Helm chart inside a pod. Its arguments may change in any release.")
public final class KubernetesCommand {
    private static final Duration ZONE_TIMEOUT = Duration.ofSeconds(15);
    private static final long POLL_MILLIS = 5_000;

    /** Differs from the status of any other failure, which must not prevent a rollback. */
    private static final int REJECTED = 3;

    @Spec
    @Nullable
    CommandSpec spec;

    @Command(
            name = "zone",
            mixinStandardHelpOptions = true,
            description = "Writes this pod's zone to a file, which is empty if the machine has none.")
    void zone(
            @Option(names = "--name", required = true, description = "the StatefulSet") String name,
            @Option(names = "--address", required = true, description = "the pod's IP address") String address,
            @Option(names = "--output", required = true, description = "the file") Path output,
            @Option(names = "--api-version", defaultValue = "v1", description = "the version of discovery.k8s.io")
                    String version)
            throws InterruptedException {
        try {
            Files.writeString(
                    output,
                    new ZoneLookup(KubernetesApi.inPod(), version, name + "-headless").zoneOf(address, ZONE_TIMEOUT));
        } catch (IOException failure) {
            throw new ConfigurationException("cannot read this pod's zone from the Kubernetes API: "
                    + failure.getMessage() + "; see the value networkPolicy.egress");
        }
    }

    @Command(
            name = "check-rollback",
            mixinStandardHelpOptions = true,
            description = "Exits with status 3 if this release cannot read the running nodes' data.")
    int checkRollback(
            @Option(names = "--host", required = true, description = "a name that resolves to the nodes") String host,
            @Option(names = "--port", required = true, description = "their management port") int port,
            @Option(names = "--hold", required = true, description = "this release's cluster.format-version")
                    String hold) {
        List<String> problems = new ArrayList<>();
        new FormatRules(host, port, problems::add, this::log).check(hold, false);
        for (String problem : problems) {
            log("the rollback is rejected: " + problem);
            log(
                    "nothing has changed; if Helm shows the status pending-rollback, roll back to the revision that is running");
        }
        return problems.isEmpty() ? 0 : REJECTED;
    }

    @Command(
            name = "watch-rollouts",
            mixinStandardHelpOptions = true,
            description = "Deletes the broken pods that block a rollout, until SIGTERM.")
    void watchRollouts(@Option(names = "--name", required = true, description = "the StatefulSet") String name)
            throws InterruptedException {
        RolloutWatch watch = new RolloutWatch(KubernetesApi.inPod(), name);
        while (true) {
            try {
                watch.deleteStuckPod().ifPresent(pod -> log("deleted an outdated pod that is not ready; pod=" + pod));
            } catch (IOException failure) {
                log("cannot check the rollout, retrying; reason=" + failure.getMessage());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private void log(String line) {
        Terminal.err(spec).println("covey: " + line);
        Terminal.err(spec).flush();
    }
}
