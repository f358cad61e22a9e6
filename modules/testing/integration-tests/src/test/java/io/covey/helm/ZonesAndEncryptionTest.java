package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.cli.Main;
import io.covey.cli.kubernetes.ZoneLookup;
import java.nio.file.Path;
import java.time.Duration;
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
    void beforeKubernetes135ThePodLooksUpItsZoneOnce(@TempDir Path directory) throws Exception {
        Manifests manifests = Chart.render("persistence: {enabled: false}", "1.34.0");
        PodShell pod = new PodShell(directory);
        pod.write("tmp/other", "");
        String script = PodShell.startScript(manifests);
        String covey = "if [ $1 = start ]; then echo zone=$COVEY_CLUSTER_ZONE; else %s; fi";
        Map<String, String> variables = Map.of("MACHINE_NAME", "m1", "COVEY_CLUSTER__HOST", "10.0.0.7");

        assertThat(manifests.get("Role", Chart.NAME).toString()).contains("endpointslices");
        assertThat(manifests.container().toString()).contains("kubernetes-api");
        assertThat(References.broken(manifests)).isEmpty();
        assertThat(pod.run(script, covey.formatted("exit 2"), variables).output())
                .contains("the zone of this machine is unknown", "zone=m1\n");
        String[] lines = pod.run(script, covey.formatted("echo $*; echo east >$8"), variables)
                .output()
                .split("\n", -1);
        assertThat(Main.commandLine()
                        .parseArgs(lines[0].split(" ", -1))
                        .subcommand()
                        .subcommand()
                        .<String>matchedOptionValue("--address", ""))
                .isEqualTo("10.0.0.7");
        assertThat(lines[1]).isEqualTo("zone=east");
        assertThat(pod.run(script, covey.formatted("echo again"), variables).output())
                .isEqualTo("zone=east\n");
    }

    @Test
    void theZoneIsThatOfThePodsEndpoint() throws Exception {
        String path = "/apis/discovery.k8s.io/%s/namespaces/mq/endpointslices";
        FakeCluster.serve(path.formatted("v1"), """
                {"kind": "EndpointSliceList", "items": [
                  {"endpoints": null},
                  {"endpoints": [{"addresses": ["10.0.0.70"], "zone": "west"}, {"addresses": ["10.0.0.8"]}]},
                  {"endpoints": [{"addresses": ["10.0.0.7"], "zone": "east"}]}]}""");
        FakeCluster.serve(path.formatted("v1beta1"), """
                {"kind": "EndpointSliceList", "items": [
                  {"endpoints": [{"addresses": ["10.0.0.7"], "topology": {"topology.kubernetes.io/zone": "north"}}]}]}""");
        ZoneLookup lookup = new ZoneLookup(FakeCluster.api(), "v1", "nodes");

        assertThat(lookup.zoneOf("10.0.0.7", Duration.ZERO)).isEqualTo("east");
        assertThat(lookup.zoneOf("10.0.0.8", Duration.ZERO)).isEmpty();
        assertThatThrownBy(() -> lookup.zoneOf("10.0.0.9", Duration.ZERO))
                .hasMessageContaining("has no endpoint 10.0.0.9");
        assertThat(new ZoneLookup(FakeCluster.api(), "v1beta1", "nodes").zoneOf("10.0.0.7", Duration.ZERO))
                .isEqualTo("north");
    }

    @Test
    void zoneCanBeLookedUpOnTheMachines(@TempDir Path directory) throws Exception {
        PodShell pod = new PodShell(directory);
        FakeCluster.install(Manifests.parse("""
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
        assertThat(Chart.render("{}").variable("COVEY_CLUSTER_ENCRYPTION")).isEqualTo("permissive");

        permissive
                .statefulSet()
                .put("status", Map.of("currentRevision", "b", "updateRevision", "b", "readyReplicas", 3));
        FakeCluster.install(permissive);
        assertThat(Chart.render("{}").variable(ENCRYPTION)).isEqualTo("required");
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
