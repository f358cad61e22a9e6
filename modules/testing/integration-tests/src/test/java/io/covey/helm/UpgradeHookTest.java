package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.server.kubernetes.KubernetesApi;
import io.covey.storage.backup.BackupRestore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Upgrades that overlap with a rollout, or that the API server would apply only in part. */
@NullMarked
class UpgradeHookTest {
    private static final String OLD = "clusterSecret: {existingSecret: old}";
    private static final String BOTH = "clusterSecret: {existingSecret: new, formerSecret: old}";
    private static final String NEW = "clusterSecret: {existingSecret: new}";
    private static final KubernetesApi UNREACHABLE = new KubernetesApi("http", Map.of(), Path.of(""));

    private final List<String> warnings = new ArrayList<>();

    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    private static Manifests renderAsArgo(String values) {
        FakeCluster.disconnect();
        Manifests manifests = Chart.renderWithHooks(values);
        FakeCluster.reconnect();
        return manifests;
    }

    private List<String> problems(Manifests next) {
        return Chart.checkUpgrade(next, FakeCluster.api(), warnings::add);
    }

    static Stream<List<String>> procedures() {
        return Stream.of(
                List.of(OLD, BOTH, NEW),
                List.of("clusterEncryption: disabled", "clusterEncryption: permissive", "clusterEncryption: required"),
                List.of(
                        "clusterSecret: {enabled: false}",
                        "clusterSecret: {required: false}",
                        "clusterSecret: {required: true}"));
    }

    /** Tries every step on every mix of two adjacent steps, in both directions. */
    @ParameterizedTest
    @MethodSource("procedures")
    void aStepIsAcceptedOnlyIfEveryPodIsAtMostOneStepAway(List<String> procedure) {
        List<Manifests> steps =
                procedure.stream().map(UpgradeHookTest::renderAsArgo).toList();
        for (int[] move : new int[][] {{0, 1}, {1, 2}, {2, 1}, {1, 0}}) {
            FakeCluster.install(steps.get(move[0]));
            FakeCluster.apply(steps.get(move[1]));
            for (int pod = 2; pod >= 0; pod--) {
                FakeCluster.replacePod(pod, steps.get(move[1]), true);
                for (int next = 0; next < steps.size(); next++) {
                    boolean fits = Math.abs(next - move[1]) <= 1 && (pod == 0 || Math.abs(next - move[0]) <= 1);
                    assertThat(problems(steps.get(next)).isEmpty())
                            .as("step %d during %s at pod %d", next, Arrays.toString(move), pod)
                            .isEqualTo(fits);
                }
            }
        }
    }

    @Test
    void aStuckRolloutCanBeCorrected() {
        FakeCluster.install(renderAsArgo(OLD));
        FakeCluster.apply(renderAsArgo(NEW));
        FakeCluster.replacePod(2, renderAsArgo(NEW), false);

        assertThat(problems(renderAsArgo(OLD))).isEmpty();
        assertThat(problems(renderAsArgo(BOTH))).isEmpty();
    }

    @Test
    void aChangeThatNeedsAStopWaitsUntilThePodsAreGone() {
        FakeCluster.install(Chart.render("{}"));
        FakeCluster.apply(Chart.render("replicaCount: 0"));

        assertThat(Chart.refusal("config: {cluster.lease: 7s}")).contains("wait until its pods are gone");
    }

    @Test
    void anApiErrorIsNotTakenForAnEmptyCluster() {
        FakeCluster.install(Chart.render(OLD));
        Manifests updating = Chart.render(BOTH);
        updating.statefulSet().put("status", Map.of("currentRevision", "a", "updateRevision", "b"));
        FakeCluster.apply(updating);

        assertThat(Chart.checkUpgrade(Chart.renderWithHooks(NEW), UNREACHABLE, warnings::add))
                .singleElement()
                .asString()
                .contains("wait for the rollout");
        assertThatThrownBy(() -> Chart.checkUpgrade(renderAsArgo(NEW), UNREACHABLE, warnings::add))
                .hasMessageContaining("cannot read the running pods");
    }

    @Test
    void theRemediesLeadFromTheTutorialToTheProductionExample() {
        FakeCluster.install(Chart.render("{}"));
        String production = ValueSets.of("production");
        assertThat(Chart.refusal(production))
                .contains("persistence.size: ", "tls.only=false", "clusterSecret.formerSecret=demo-covey-cluster");

        String sameSize = production.replace("32Gi", "8192Mi");
        FakeCluster.install(Chart.render(sameSize.replace("only: true", "only: false")
                .replace("mqtt-cluster}", "mqtt-cluster, formerSecret: demo-covey-cluster}")));

        assertThat(problems(Chart.renderWithHooks(sameSize))).isEmpty();
    }

    @Test
    void immutableFieldsAndTheDrillCannotChange() {
        FakeCluster.install(Chart.render("{}"));

        assertThat(Chart.refusal(
                        "persistence: {storageClass: fast, accessModes: [ReadWriteOncePod], annotations: {a: b}}"))
                .contains("persistence.storageClass: ", "persistence.accessModes: ", "persistence.annotations: ");
        assertThat(
                        Chart.refusal(
                                "{persistence: {enabled: false}, nameOverride: x, fullnameOverride: demo-covey, backup: {drill: true}}"))
                .contains("persistence.enabled: ", "nameOverride: ", "backup.drill: ");
    }

    @Test
    void aHoldBelowTheFormatVersionOfTheDataIsRejected() {
        FakeCluster.install(Chart.render("{}"));
        Manifests held = Chart.renderWithHooks("formatVersion: 15");
        FakeCluster.serveMetrics("# HELP covey_format_version 8\ncovey_format_version 16.0\n");

        assertThat(problems(held))
                .containsExactly("formatVersion: 15 is not allowed, because the data already has format version 16;"
                        + " set auto or 16");
        assertThat(problems(Chart.renderWithHooks("formatVersion: 16"))).isEmpty();
        assertThat(warnings).isEmpty();

        FakeCluster.serveMetrics("covey_format_version 0.0\n");
        assertThat(problems(held)).isEmpty();
        assertThat(warnings).singleElement().asString().contains("formatVersion was not compared with the data");
    }

    @Test
    void aClusterAtAnOlderFormatVersionIsRejectedButAStandaloneNodeIsNot() {
        FakeCluster.install(Chart.render("{}"));
        Manifests next = Chart.renderWithHooks("{}");
        FakeCluster.serveMetrics("covey_format_version 14.0\n");
        assertThat(problems(next)).singleElement().asString().contains("writes format version 14", "formatVersion=15");

        FakeCluster.clear();
        FakeCluster.install(Chart.render("replicaCount: 1"));
        Manifests standalone = Chart.renderWithHooks("replicaCount: 1");
        FakeCluster.serveMetrics("covey_format_version 14.0\n");
        assertThat(problems(standalone)).isEmpty();
    }

    @Test
    void onlyAStoppedDrillIsPromotedAndOnlyOnRequest() {
        String promote = "backup: {promote: true}";
        FakeCluster.install(Chart.render("backup: {drill: true}"));
        assertThat(Chart.refusal("{}")).contains("this release is a drill");
        assertThat(Chart.refusal(promote)).contains("scale the StatefulSet to 0 first");
        assertThat(Chart.refusal("backup: {drill: true, promote: true}")).contains("set backup.drill=false");

        FakeCluster.install(Chart.render("{replicaCount: 0, backup: {drill: true}}"));

        assertThat(Chart.refusal("{}")).contains("this release is a drill");
        assertThat(PodShell.startScript(Chart.render("backup: {drill: true}"))).doesNotContain("/data/node/drill");
        assertThat(PodShell.startScript(Chart.render(promote)))
                .contains("rm -f /data/node/" + BackupRestore.DRILL_FILE + "\n");
    }

    @Test
    void keptClaimsThatAreTooSmallAreReported() {
        FakeCluster.install(
                Manifests.parse("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-demo-covey-1},"
                        + " status: {capacity: {storage: 8G}}}"));

        assertThat(problems(Chart.renderWithHooks("persistence: {size: 7Gi}"))).isEmpty();
        assertThat(problems(Chart.renderWithHooks("{}"))).isEmpty();
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("data-demo-covey-1 has 8G, less than persistence.size=8Gi");
    }
}
