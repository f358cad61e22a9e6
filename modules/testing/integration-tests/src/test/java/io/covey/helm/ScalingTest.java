package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Who owns the replica count, and which changes of it restart nodes. */
class ScalingTest {
    private static final String AUTOSCALED = "autoscaling: {enabled: true, minReplicas: 3}";

    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    private static Manifests install(String values) {
        Manifests installed = Chart.render(values);
        FakeCluster.install(installed);
        return installed;
    }

    /** Scales as kubectl and the autoscaler do. Helm 4 is a field manager with Apply, Helm 3 one with Update. */
    private static void scale(Manifests installed, int replicas, String helmOperation) {
        Manifests.map(installed.statefulSet().get("spec")).put("replicas", replicas);
        Manifests.map(installed.statefulSet().get("metadata"))
                .put("managedFields", List.of(manager(helmOperation, "f:template"), manager("Update", "f:replicas")));
        FakeCluster.install(installed);
    }

    private static Map<String, Object> manager(String operation, String field) {
        return Map.of("operation", operation, "fieldsV1", Map.of("f:spec", Map.of(field, Map.of())));
    }

    private static @Nullable Object replicas(String values) {
        return Manifests.at(Chart.render(values).statefulSet(), "spec.replicas");
    }

    @Test
    void scalingDownFromTheInitialSizeRestartsNoNode() {
        Manifests four = install("replicaCount: 4");

        Manifests three = Chart.render("replicaCount: 3");

        assertThat(three.pod()).isEqualTo(four.pod());
        assertThat(four.configuration()).contains("minimum-members: 2\n");
        assertThat(PodShell.startScript(four)).contains("COVEY_CLUSTER_INITIAL_MEMBERS=4\n");
        assertThat(PodShell.startScript(three)).contains("COVEY_CLUSTER_INITIAL_MEMBERS=3\n");
    }

    @Test
    void aLargeStepNeedsPodsThatRunUntilTheyAreDrained() {
        install("replicaCount: 5");
        assertThat(replicas("replicaCount: 2")).isEqualTo(2);
        assertThat(Chart.refusal("{replicaCount: 2, scaleDownGuard: {enabled: true}}"))
                .contains("in one step");

        for (String values : List.of(
                "terminationGracePeriodSeconds: 200",
                "drain: {enabled: false}",
                "replicaWatch: false",
                "persistence: {enabled: false}",
                "persistence: {retention: {whenScaled: Delete}}")) {
            FakeCluster.clear();
            install("{replicaCount: 4, " + values + "}");
            assertThat(Chart.refusal("{replicaCount: 2, " + values + "}"))
                    .as(values)
                    .contains("from 4 nodes to 2 in one step");
        }
    }

    @Test
    void theAutoscalersBoundsAndPodsThatStillDrainCountTowardTheStep() {
        Manifests installed = install("{replicaCount: 6, replicaWatch: false}");
        assertThat(Chart.refusal("{replicaWatch: false, autoscaling: {enabled: true, maxReplicas: 4}}"))
                .contains("autoscaling.maxReplicas: cannot scale down from 6 nodes to 4");

        installed.statefulSet().put("status", Map.of("replicas", 7));
        FakeCluster.install(installed);
        assertThat(Chart.refusal("{replicaCount: 5, replicaWatch: false}")).contains("from 7 nodes to 5");
        assertThat(Chart.refusal("replicaCount: 0")).contains("cannot stop the cluster while 1 pods are still leaving");
    }

    @Test
    void aStoppedReleaseResumesWithAtLeastItsPreviousSize() {
        Manifests running = install("replicaCount: 4");
        Manifests stopped = install("{replicaCount: 0, prometheusRule: {enabled: true}}");
        install("replicaCount: 0");

        assertThat(Manifests.at(stopped.statefulSet(), "spec.replicas")).isEqualTo(0);
        assertThat(stopped.pod()).isEqualTo(running.pod());
        assertThat(stopped.of("PrometheusRule")).isEmpty();
        assertThat(Chart.refusal("replicaCount: 3")).contains("stopped with 4 nodes, and cannot resume with 3");
        assertThat(Chart.refusal(AUTOSCALED)).contains("resume it with replicaCount=4 first");
        assertThat(replicas("replicaCount: 5")).isEqualTo(5);
    }

    @Test
    void aStandaloneNodeStopsAndResumesAsOne() {
        Manifests running = install("replicaCount: 1");

        assertThat(install("replicaCount: 0").configuration()).isEqualTo(running.configuration());
        assertThat(Chart.refusal("replicaCount: 3")).contains("set replicaCount=1 first");
        assertThat(replicas("replicaCount: 1")).isEqualTo(1);
    }

    @Test
    void stoppingMustNotDeleteTheData() {
        for (String persistence : List.of("{enabled: false}", "{retention: {whenScaled: Delete}}")) {
            assertThat(Chart.refusal("{replicaCount: 0, persistence: " + persistence + "}"))
                    .contains("0 would delete all data");
        }
    }

    @Test
    void minimumIsLoweredBeforeScalingDown() {
        install("{replicaCount: 4, config: {cluster: {minimum-members: 3}}}");

        assertThat(Chart.refusal("replicaCount: 3")).contains("upgrade with replicaCount=4 first, then scale down");
        install("replicaCount: 4");
        assertThat(replicas("replicaCount: 3")).isEqualTo(3);
    }

    @Test
    void helm4KeepsTheCountOfKubectlUntilReplicaCountChanges() {
        scale(install("{}"), 5, "Apply");

        assertThat(replicas("{}")).isEqualTo(5);
        assertThat(replicas("replicaCount: 4")).isEqualTo(4);
    }

    @Test
    void helm3RestoresReplicaCount() {
        scale(install("{}"), 4, "Update");

        assertThat(replicas("{}")).isEqualTo(3);
    }

    @Test
    void upgradeStartsAStoppedCluster() {
        scale(install("{}"), 0, "Apply");

        assertThat(replicas("{}")).isEqualTo(3);
    }

    @Test
    void autoscalerCanUseOnlyConnectionsAndMessages() {
        Manifests manifests = Chart.render("autoscaling: {enabled: true, targetCPUUtilizationPercentage: 0,"
                + " targetConnections: 1000000, targetMessagesPerSecond: 5000}");

        assertThat(Manifests.maps(Manifests.at(manifests.get("HorizontalPodAutoscaler", Chart.NAME), "spec.metrics")))
                .extracting(metric -> Manifests.at(metric, "pods.metric.name") + "="
                        + Manifests.at(metric, "pods.target.averageValue"))
                .containsExactly("mqtt_connections=1000000", "mqtt_messages_per_second=5000");
    }

    @Test
    void releaseThatStartsWithTheAutoscalerNeverHasACount() {
        assertThat(replicas(AUTOSCALED)).isNull();

        scale(install(AUTOSCALED), 7, "Update");
        assertThat(replicas(AUTOSCALED)).isNull();

        FakeCluster.disconnect();
        assertThat(replicas(AUTOSCALED)).isNull();
    }

    /** Kubernetes would reset the count to 1 if its only owner removed it. */
    @Test
    void countIsRemovedOnlyAfterTheAutoscalerOwnsIt() {
        install("replicaCount: 5");
        assertThat(replicas(AUTOSCALED)).isEqualTo(5);

        Manifests autoscaled = install(AUTOSCALED);
        assertThat(replicas(AUTOSCALED)).isEqualTo(5);
        scale(autoscaled, 7, "Update");
        assertThat(replicas(AUTOSCALED))
                .as("Helm 3 removes the field regardless of its owner")
                .isEqualTo(7);
        scale(autoscaled, 7, "Apply");
        assertThat(replicas(AUTOSCALED)).isNull();
    }

    @Test
    void admissionPolicyAllowsAsManyNodesToLeaveAsThereAreBackups() {
        Manifests manifests = Chart.render(
                "{replicaCount: 5, scaleDownGuard: {enabled: true}, config: {cluster: {backup-count: 2}}}");

        Map<String, Object> policy = manifests.get("ValidatingAdmissionPolicy", "demo-covey.mq");
        assertThat(String.valueOf(Manifests.at(policy, "spec.validations.0.expression")))
                .endsWith("oldObject.spec.replicas - object.spec.replicas <= 2");
        assertThat(Manifests.at(policy, "spec.matchConstraints.resourceRules.0.resourceNames"))
                .isEqualTo(List.of(Chart.NAME));
        assertThat(Manifests.at(manifests.get("ValidatingAdmissionPolicyBinding", "demo-covey.mq"), "spec.policyName"))
                .isEqualTo("demo-covey.mq");
    }
}
