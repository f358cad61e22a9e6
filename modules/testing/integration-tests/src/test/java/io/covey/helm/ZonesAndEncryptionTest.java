package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a node's zone comes from, and that no upgrade mixes nodes that cannot join each other. */
class ZonesAndEncryptionTest {
    private static final String ENCRYPTION = "COVEY_CLUSTER__ENCRYPTION";

    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    @Test
    void zoneIsThePodsLabelOrElseTheMachinesName(@TempDir Path directory) throws Exception {
        PodShell pod = new PodShell(directory);
        Manifests manifests = Chart.render("{}");

        assertThat(Manifests.maps(Manifests.at(manifests.container(), "env")))
                .extracting(
                        variable -> variable.get("name") + "=" + Manifests.at(variable, "valueFrom.fieldRef.fieldPath"))
                .contains("POD_ZONE=metadata.labels['topology.kubernetes.io/zone']", "MACHINE_NAME=spec.nodeName");
        assertThat(pod.start(manifests, Map.of("POD_ZONE", "west", "MACHINE_NAME", "m1")))
                .contains("COVEY_CLUSTER_ZONE=west\n");
        assertThat(pod.start(manifests, Map.of("POD_ZONE", "", "MACHINE_NAME", "m1")))
                .contains("COVEY_CLUSTER_ZONE=m1\n");
        assertThat(pod.start(Chart.render("zone: {enabled: false}"), Map.of())).doesNotContain("ZONE");
    }

    @Test
    void zoneCanBeLookedUpOnTheMachines(@TempDir Path directory) throws Exception {
        PodShell pod = new PodShell(directory);
        FakeCluster.install(
                Manifests.parse(
                        """
                {apiVersion: v1, kind: Node, metadata: {name: m1, labels: {topology.kubernetes.io/zone: east}}}
                ---
                {apiVersion: v1, kind: Node, metadata: {name: m2}}
                """));

        Manifests manifests = Chart.render("zone: {lookupNodes: true}");

        assertThat(pod.start(manifests, Map.of("MACHINE_NAME", "m1"))).contains("COVEY_CLUSTER_ZONE=east\n");
        assertThat(pod.start(manifests, Map.of("MACHINE_NAME", "m2")))
                .contains("COVEY_CLUSTER_ZONE=m2\n", "the zone of this machine is unknown");
        assertThat(manifests.pod()).isEqualTo(Chart.render("{}").pod());
    }

    @Test
    void newInstallationRequiresEncryptionAndKeepsIt() {
        Manifests installed = Chart.render("{}");
        FakeCluster.install(installed);

        assertThat(installed.variable(ENCRYPTION)).isEqualTo("required");
        assertThat(Chart.render("{}").variable(ENCRYPTION)).isEqualTo("required");
        assertThat(Chart.refusal("clusterEncryption: disabled")).contains("from required to disabled");
    }

    @Test
    void releaseOfAnEarlierChartBecomesPermissiveBeforeItCanRequireEncryption() {
        Manifests earlier = Chart.render("clusterEncryption: disabled");
        Manifests.map(earlier.get("ConfigMap", Chart.NAME).get("data")).remove("encryption");
        FakeCluster.install(earlier);
        assertThat(Chart.render("{}").variable("COVEY_CLUSTER_ENCRYPTION")).isEqualTo("permissive");
        assertThat(Chart.refusal("clusterEncryption: required"))
                .contains("first roll out clusterEncryption=permissive");

        Manifests permissive = Chart.render("clusterEncryption: permissive");
        FakeCluster.apply(permissive);
        assertThat(Chart.refusal("clusterEncryption: required")).contains("wait for the rollout");

        permissive
                .statefulSet()
                .put("status", Map.of("currentRevision", "b", "updateRevision", "b", "readyReplicas", 3));
        FakeCluster.install(permissive);
        assertThat(Chart.render("clusterEncryption: required").variable(ENCRYPTION))
                .isEqualTo("required");
    }

    /** The StatefulSet is deleted when the volumes grow, while its pods keep running. */
    @Test
    void releaseWithoutItsStatefulSetIsNotANewInstallation() {
        FakeCluster.install(
                new Manifests(Chart.render("clusterEncryption: disabled").of("ConfigMap")));

        assertThat(Chart.render("{}").variable(ENCRYPTION)).isEmpty();
    }

    @Test
    void shortSecretIsRejectedUnlessEncryptionIsDisabled() {
        FakeCluster.install(Manifests.parse(
                "{apiVersion: v1, kind: Secret, metadata: {name: short}, data: {secret: MDEyMzQ1Njc4OWFiY2RlZg==}}"));

        assertThat(Chart.render("{clusterSecret: {existingSecret: short}, clusterEncryption: disabled}")
                        .variable("COVEY_CLUSTER_ENCRYPTION"))
                .isEqualTo("disabled");
        assertThat(Chart.refusal("clusterSecret: {existingSecret: short}")).contains("at least 32 characters");
    }
}
