package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rendering by {@code helm template} and Argo CD, where the chart cannot distinguish installation from upgrade. */
class WithoutClusterAccessTest {
    private static final String USERS = "auth: {existingSecret: users}";
    private static final String REQUIRED = "COVEY_CLUSTER__SECRET_REQUIRED";

    @BeforeEach
    void disconnect() {
        FakeCluster.disconnect();
    }

    @AfterEach
    void reconnect() {
        FakeCluster.clear();
    }

    @Test
    void renderingIsRepeatableAndHasNoTestPod() {
        Manifests manifests = Chart.renderWithHooks(USERS);

        assertThat(Chart.renderWithHooks(USERS)).isEqualTo(manifests);
        assertThat(manifests.of("Pod")).isEmpty();
        assertThat(ManifestCheck.faults(manifests)).isEmpty();
    }

    @Test
    void kubernetesGeneratesTheClusterSecret() {
        Manifests manifests = Chart.render("{}");

        assertThat(manifests.get("Secret", Chart.NAME + "-cluster-token"))
                .containsEntry("type", "kubernetes.io/service-account-token")
                .doesNotContainKey("data");
        assertThat(Manifests.maps(Manifests.at(manifests.pod(), "spec.volumes")))
                .filteredOn(volume -> "cluster-secret".equals(volume.get("name")))
                .extracting(volume -> Manifests.at(volume, "secret.items.0"))
                .containsExactly(Map.of("key", "token", "path", "secret"));
        assertThat(manifests.variable(REQUIRED)).isEqualTo("true");
    }

    @Test
    void nodesAlsoAcceptASecretThatHelmGeneratedEarlier(@TempDir Path directory) throws Exception {
        PodShell pod = new PodShell(directory);
        Manifests manifests = Chart.render("{}");
        assertThat(pod.start(manifests, Map.of())).doesNotContain("FORMER_SECRET");

        pod.write("etc/covey/cluster-former/secret", "earlier");

        assertThat(pod.start(manifests, Map.of()))
                .contains("COVEY_CLUSTER__FORMER_SECRET_FILE=/etc/covey/cluster-former/secret\n");
    }

    @Test
    void theSecretIsRequiredAndTrafficIsEncryptedUnlessTheValuesSayOtherwise() {
        Manifests manifests = Chart.render(USERS);
        assertThat(manifests.variable(REQUIRED)).isEqualTo("true");
        assertThat(manifests.variable("COVEY_CLUSTER__ENCRYPTION")).isEqualTo("required");
        assertThat(Chart.render(USERS + "\nclusterSecret: {required: false}").variable("COVEY_CLUSTER_ENCRYPTION"))
                .isEqualTo("permissive");

        Manifests open = Chart.render(USERS + "\nclusterSecret: {enabled: false}");
        assertThat(open.variable(REQUIRED)).isEqualTo("false");
        assertThat(open.variable("COVEY_CLUSTER_ENCRYPTION")).isEqualTo("disabled");
    }

    @Test
    void argoCreatesThePullSecretBeforeTheCheckAndAllElseAfterIt() {
        Manifests manifests = Chart.renderWithHooks("""
                image: {pullSecrets: [{name: registry}]}
                networkPolicy: {egress: {enabled: true}}
                extraDeploy:
                  - {kind: ExternalSecret, metadata: {name: pull}, spec: {target: {name: registry}}}
                  - |
                    {kind: SecretStore, metadata: {name: vault, annotations: {argocd.argoproj.io/sync-wave: "-5"}}}
                    ---
                    {kind: Deployment, metadata: {name: registry}}
                """);
        Map<String, String> waves = new TreeMap<>();
        for (Map<String, Object> object : manifests.all()) {
            Object wave = Manifests.at(object, "metadata.annotations.argocd\\.argoproj\\.io/sync-wave");
            Object phase = Manifests.at(object, "metadata.annotations.argocd\\.argoproj\\.io/hook");
            if (wave != null || phase != null) {
                waves.put(
                        String.valueOf(object.get("kind")), phase == null ? String.valueOf(wave) : phase + " " + wave);
            }
        }

        assertThat(waves)
                .hasToString("{ConfigMap=Sync -2, ExternalSecret=-2, Job=Sync -1, NetworkPolicy=Sync -2, Role=Sync -2,"
                        + " RoleBinding=Sync -2, SecretStore=-5, ServiceAccount=Sync -2}");
        assertThat(manifests.get("Deployment", "registry")).isNotEmpty();
    }

    @Test
    void valuesThatNeedClusterAccessAreRejected() {
        assertThat(Chart.refusal("zone: {lookupNodes: true}")).contains("zone.lookupNodes: needs cluster access");
        assertThat(Chart.refusal("backup: {restore: latest, volume: {emptyDir: {}}}"))
                .contains("backup.restore: needs cluster access");
        assertThat(Chart.refusal("backup: {enabled: true, volume: {emptyDir: {}}}"))
                .contains("backup.credentialsSecret: missing");
    }
}
