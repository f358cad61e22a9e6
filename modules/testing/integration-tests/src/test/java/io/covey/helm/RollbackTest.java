package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.FormatVersion;
import io.covey.cli.Main;
import io.covey.cli.kubernetes.RolloutWatch;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A rollback either restores a working release, or is rejected before it changes anything. */
@NullMarked
class RollbackTest {
    private static final String WATCH = Chart.NAME + "-rollout-watch";

    private final StringWriter log = new StringWriter();

    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    /** Runs the hook's script, with the status that its command returns for data of this format version. */
    private int runHook(Manifests revision, int format, Path directory) throws IOException, InterruptedException {
        Map<String, Object> job = revision.get("Job", Chart.NAME + "-rollback-check");
        assertThat(Manifests.map(Manifests.at(job, "metadata.annotations"))).containsValue("pre-rollback");
        String script = String.valueOf(Manifests.at(job, "spec.template.spec.containers.0.command.2"));
        PodShell pod = new PodShell(directory);
        assertThat(pod.run(script, "exit 2", Map.of()).status())
                .as("an image without the command")
                .isZero();
        String arguments = pod.run(script, "echo $*", Map.of())
                .output()
                .strip()
                .replace("demo-covey-headless --port 8080", "127.0.0.1 --port " + FakeCluster.port());
        FakeCluster.serveMetrics("covey_format_version " + format + ".0\n");
        int status = Main.commandLine().setErr(new PrintWriter(log)).execute(arguments.split(" ", -1));
        return pod.run(script, "exit " + status, Map.of()).status();
    }

    @Test
    void aRevisionThatCannotReadTheDataIsRejected(@TempDir Path directory) throws IOException, InterruptedException {
        Manifests unheld = Chart.renderWithHooks("{}");
        Manifests held = Chart.renderWithHooks("config: {cluster.format-version: 15}");

        assertThat(runHook(unheld, FormatVersion.NEWEST, directory)).isZero();
        assertThat(runHook(held, 15, directory)).isZero();
        assertThat(runHook(held, 0, directory)).as("no node is serving").isZero();
        assertThat(runHook(held, 16, directory)).isOne();
        assertThat(runHook(unheld, FormatVersion.NEWEST + 1, directory)).isOne();
        assertThat(log.toString())
                .contains("formatVersion: 15 is not allowed", "image: this release reads up to", "pending-rollback");
    }

    @Test
    void anUpgradeLeavesAWatchBehindOnlyWhereKubernetesNeedsIt() {
        Manifests installed = Chart.render("{}");
        Manifests.map(installed.statefulSet().get("metadata")).put("uid", "u1");
        FakeCluster.install(installed);
        assertThat(Chart.renderWithHooks("{}").of("Deployment")).isEmpty();

        Manifests.map(Manifests.at(installed.statefulSet(), "spec.updateStrategy.rollingUpdate"))
                .put("maxUnavailable", 1);
        FakeCluster.install(installed);
        Manifests upgrade = Chart.renderWithHooks("{}");

        assertThat(ManifestCheck.faults(upgrade)).isEmpty();
        for (String kind : List.of("Deployment", "ServiceAccount", "Role", "RoleBinding")) {
            Map<String, Object> object = upgrade.get(kind, WATCH);
            assertThat(Manifests.map(Manifests.at(object, "metadata.annotations"))
                            .values())
                    .containsExactlyInAnyOrder("pre-upgrade", "1", "before-hook-creation");
            assertThat(Manifests.at(object, "metadata.ownerReferences.0.uid")).isEqualTo("u1");
        }
        assertThat(Manifests.at(upgrade.get("Role", WATCH), "rules.2.resourceNames"))
                .isEqualTo(List.of("demo-covey-0", "demo-covey-1", "demo-covey-2"));
    }

    @Test
    void withoutClusterAccessTheVersionDecidesOnTheWatch() {
        FakeCluster.disconnect();

        List<?> command = (List<?>) Manifests.at(
                Chart.render("{}", "1.35.3-gke.1").get("Deployment", WATCH), "spec.template.spec.containers.0.command");

        assertThat(Main.commandLine()
                        .parseArgs(command.stream().skip(1).map(String::valueOf).toArray(String[]::new))
                        .errors())
                .isEmpty();
        assertThat(Chart.render("{}", "1.35.4").of("Deployment")).isEmpty();
    }

    /** Each pod is its revision, followed by ! if it is not ready and by ~ if it is terminating. The current one is a. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a rollback, a, a a b!, 2",
        "a correction, c, a a b!, 2",
        "a rollback after a partly successful rollout, a, a b! b, 1",
        "a correction after a partly successful rollout, c, a b! b, 1",
        "a restarting pod behind a broken correction, c, a b! c!,",
        "a correction of a standalone node, b, a!, 0",
        "a broken pod that is next, b, a a! b, 1",
        "a new pod that is starting, b, a a b!,",
        "a rollback of ready pods, a, a b b,",
        "a restarting pod that is not next, b, a! a a,",
        "a restarting pod behind a broken update, b, a a! b!,",
        "a restarting pod behind a terminating one, b, a a! a~,",
        "a pod that is already terminating, a, a a b!~,"
    })
    void theWatchDeletesOnlyAPodThatBlocksItsReplacement(
            String situation, String update, String pods, @Nullable Integer deleted) throws IOException {
        String[] states = pods.split(" ", -1);
        FakeCluster.serve("/apis/apps/v1/namespaces/mq/statefulsets/s", """
                {"kind": "StatefulSet", "spec": {"replicas": %d, "updateStrategy": {"type": "RollingUpdate"}},
                 "status": {"currentRevision": "a", "updateRevision": "%s"}}""".formatted(states.length, update));
        for (int ordinal = 0; ordinal < states.length; ordinal++) {
            String state = states[ordinal];
            FakeCluster.serve("/api/v1/namespaces/mq/pods/s-" + ordinal, """
                    {"metadata": {"name": "s-%d", "resourceVersion": "7", "labels": {"controller-revision-hash": "%c"},
                                  "deletionTimestamp": %s},
                     "status": {"conditions": [{"type": "Ready", "status": "%b"}]}}""".formatted(
                            ordinal, state.charAt(0), state.contains("~") ? "\"now\"" : "null", !state.contains("!")));
        }

        Optional<String> pod = new RolloutWatch(FakeCluster.api(), "s").deleteStuckPod();

        assertThat(pod).as(situation).isEqualTo(Optional.ofNullable(deleted).map(ordinal -> "s-" + ordinal));
        assertThat(FakeCluster.deletions())
                .isEqualTo(pod.stream()
                        .map(name -> "/api/v1/namespaces/mq/pods/" + name
                                + " {\"preconditions\":{\"resourceVersion\":\"7\"}}")
                        .toList());
    }
}
