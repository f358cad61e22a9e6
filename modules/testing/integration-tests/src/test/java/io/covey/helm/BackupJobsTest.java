package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scheduled backup and the restore at installation, whose scripts run against a directory. */
class BackupJobsTest {
    private static final String VOLUME = "volume: {persistentVolumeClaim: {claimName: backups}}";
    private static final String BACKUP = "backup: {enabled: true, keep: 2, " + VOLUME + "}";
    private static final String RESTORE = "backup: {restore: latest, " + VOLUME + "}";

    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    private static String restoreScript(String values) {
        Manifests manifests = Chart.renderWithHooks(values);
        assertThat(ManifestCheck.faults(manifests)).isEmpty();
        return String.valueOf(Manifests.at(
                manifests.get("Job", Chart.NAME + "-restore"), "spec.template.spec.containers.0.command.2"));
    }

    @Test
    void aBackupHasADeadlineARetentionAndAnExpectedAge(@TempDir Path directory) throws Exception {
        Manifests manifests = Chart.render(BACKUP);
        Object job = Manifests.at(manifests.get("CronJob", Chart.NAME + "-backup"), "spec.jobTemplate.spec");
        String script = String.valueOf(Manifests.at(job, "template.spec.containers.0.command.2"));

        assertThat(Manifests.at(job, "activeDeadlineSeconds")).isEqualTo(14_400);
        assertThat(manifests.configuration()).contains("backup-max-age: 30h");
        assertThat(new PodShell(directory).run(script, "echo \"$@\"", Map.of()).output())
                .startsWith("backup --prefix demo-covey --store /backups --keep 2 ");
    }

    @Test
    void generatedTokenSurvivesAnUpgradeAndLeavesLocalAccessOpen() {
        Manifests first = Chart.render(BACKUP);
        FakeCluster.install(first);

        assertThat(Chart.render(BACKUP).get("Secret", Chart.NAME + "-backup"))
                .isEqualTo(first.get("Secret", Chart.NAME + "-backup"));
        assertThat(first.configuration()).contains("tokens-file: ").doesNotContain("trust-local");
    }

    @Test
    void restoreTakesTheNewestFileOfTheReleaseAndThePartitionCountOfTheConfiguration(@TempDir Path directory)
            throws Exception {
        String script = restoreScript(RESTORE + "\nconfig: {cluster: {partitions: 127}}");

        PodShell pod = new PodShell(directory);
        Path log = pod.write("data/restore.log", "");

        PodShell.Outcome outcome = pod.run(script, "echo \"$@\"; exit 2", Map.of());

        assertThat(outcome.status()).isEqualTo(2);
        assertThat(outcome.output())
                .startsWith("restore --prefix demo-covey --store /backups --from latest --config "
                        + "/etc/covey/restore/covey.yaml --data /data/node"
                        + " --node demo-covey-0 --cluster demo-covey --partitions 127");
        assertThat(log).isNotEmptyFile();
    }

    @Test
    void aDrillFromObjectStorageClaimsNothingOfProduction() {
        String values = ValueSets.of("monitoring") + """
    backup: {enabled: true, restore: latest, drill: true, s3: {path: b/p, existingSecret: s3}, %s}
    service: {type: LoadBalancer, annotations: {hostname: mqtt.example}}
    merge: {Service: {spec: {externalName: mqtt.example}}}
    websocket: {enabled: true}
    clusterSecret: {existingSecret: of-production}
    ingress: {enabled: true, host: mqtt.example}
    """.formatted(VOLUME);

        Manifests manifests = Chart.renderWithHooks(values);

        assertThat(restoreScript(values)).contains("--store :crypt: ", " --drill ");
        assertThat(manifests.variable("COVEY_NODE__DRILL")).isEqualTo("true");
        assertThat(manifests.toString())
                .doesNotContain(
                        "of-production",
                        "CronJob",
                        "LoadBalancer",
                        "mqtt.example",
                        "namespace=monitoring",
                        "claimName=backups");
        assertThat(manifests.get("Job", Chart.NAME + "-restore").toString()).contains("hook-succeeded");
    }

    private static Object restorePod(String values) {
        return Manifests.at(Chart.renderWithHooks(values).get("Job", Chart.NAME + "-restore"), "spec.template");
    }

    /** Runs the restore with the variables of its Secret, which those of the container override, as in Kubernetes. */
    private static PodShell.Outcome restoreFromS3(Path directory, String s3, Map<String, String> secret)
            throws Exception {
        Object container = Manifests.at(
                restorePod("backup: {restore: latest, s3: {path: b/p, existingSecret: s3, " + s3 + "}}"),
                "spec.containers.0");
        Map<String, String> variables = new HashMap<>(secret);
        Manifests.maps(Manifests.at(container, "env"))
                .forEach(variable -> variables.put((String) variable.get("name"), (String) variable.get("value")));
        PodShell pod = new PodShell(directory);
        pod.write("data/restore.log", "");
        return pod.run(
                String.valueOf(Manifests.at(container, "command.2")), "echo \"$@\"; env | grep ^RCLONE_", variables);
    }

    @Test
    void theSecretChoosesProviderEndpointAndRegion(@TempDir Path directory) throws Exception {
        Map<String, String> secret =
                Map.of("RCLONE_S3_PROVIDER", "Ceph", "RCLONE_S3_ENDPOINT", "http://a", "RCLONE_S3_REGION", "north");

        assertThat(restoreFromS3(directory, "encrypt: false", secret).output().lines())
                .contains("RCLONE_S3_PROVIDER=Ceph", "RCLONE_S3_ENDPOINT=http://a", "RCLONE_S3_REGION=north");
        assertThat(restoreFromS3(directory, "encrypt: false, endpoint: 'http://b', region: south", secret)
                        .output()
                        .lines())
                .contains("RCLONE_S3_PROVIDER=Ceph", "RCLONE_S3_ENDPOINT=http://b", "RCLONE_S3_REGION=south");
        assertThat(restoreFromS3(directory, "encrypt: false", Map.of("RCLONE_S3_ENDPOINT", "http://a"))
                        .output()
                        .lines())
                .contains("RCLONE_S3_PROVIDER=Other");
        assertThat(restoreFromS3(directory, "encrypt: false", Map.of()).output().lines())
                .contains("RCLONE_S3_PROVIDER=AWS", "RCLONE_S3_ENV_AUTH=true", "RCLONE_S3_NO_CHECK_BUCKET=true");
    }

    @Test
    void encryptionNeverFallsBackToPlaintext(@TempDir Path directory) throws Exception {
        assertThat(restoreFromS3(directory, "", Map.of("RCLONE_CRYPT_PASSWORD", "x"))
                        .output())
                .contains("--store :crypt: ", "RCLONE_CRYPT_REMOTE=:s3:b/p\n");
        assertThat(restoreFromS3(directory, "", Map.of()))
                .isEqualTo(
                        new PodShell.Outcome(
                                2,
                                "covey: backup.s3.encrypt needs the key RCLONE_CRYPT_PASSWORD in the Secret s3; for unencrypted files, set it to false\n"));
        assertThat(Chart.refusal("backup: {enabled: true, s3: {path: b/p}}"))
                .contains("RCLONE_CRYPT_PASSWORD", "outside Kubernetes");
        FakeCluster.install(Manifests.parse("{apiVersion: v1, kind: Secret, metadata: {name: s3}, data: {A: eA==}}"));
        assertThat(Chart.refusal("backup: {enabled: true, s3: {path: b/p, existingSecret: s3}}"))
                .contains("RCLONE_CRYPT_PASSWORD");
    }

    @Test
    void theRestoreGetsTheHold() {
        assertThat(Manifests.maps(Manifests.at(restorePod(RESTORE + "\nformatVersion: 15"), "spec.containers.0.env")))
                .containsExactly(Map.of("name", "COVEY_CLUSTER_FORMAT_VERSION", "value", "15"));
    }

    @Test
    void aMeshInjectsANativeSidecarOrNone() {
        String metadata = "spec.jobTemplate.spec.template.metadata";
        Object backup = Manifests.at(Chart.render(BACKUP, "1.29.0").get("CronJob", Chart.NAME + "-backup"), metadata);
        Object early = Manifests.at(Chart.render(BACKUP, "1.28.0").get("CronJob", Chart.NAME + "-backup"), metadata);

        assertThat(List.of(backup, Manifests.at(restorePod(RESTORE), "metadata")))
                .allSatisfy(pod -> assertThat(Manifests.map(Manifests.at(pod, "annotations")))
                        .containsEntry("sidecar.istio.io/nativeSidecar", "true")
                        .containsEntry("config.linkerd.io/proxy-enable-native-sidecar", "true"));
        assertThat(Manifests.at(early, "annotations")).isEqualTo(Map.of("linkerd.io/inject", "disabled"));
        assertThat(Manifests.map(Manifests.at(early, "labels"))).containsEntry("sidecar.istio.io/inject", "false");
    }

    @Test
    void anUpgradeKeepsTheWaitUntilTheRestoredClusterIsReady() {
        Manifests restoring = Chart.render(RESTORE);
        FakeCluster.install(restoring);
        assertThat(PodShell.startScript(Chart.render("{}"))).contains("waiting for the restored node");

        restoring
                .statefulSet()
                .put("status", Map.of("currentRevision", "b", "updateRevision", "b", "readyReplicas", 3));
        FakeCluster.install(restoring);
        assertThat(PodShell.startScript(Chart.render("{}"))).doesNotContain("waiting for the restored node");
    }

    @Test
    void theCheckOfACorrectionDoesNotWaitForTheRestoredNode(@TempDir Path directory) throws Exception {
        FakeCluster.install(Chart.render(RESTORE));
        String script = String.valueOf(
                Manifests.at(Chart.renderWithHooks("{}").get("ConfigMap", Chart.NAME + "-check"), "data.start\\.sh"));

        PodShell.Outcome outcome = new PodShell(directory)
                .run("set -- check\n" + script.replace("sleep 2", "exit 1"), "[ $1 = check ]", Map.of("POD_ZONE", "a"));

        assertThat(outcome).isEqualTo(new PodShell.Outcome(0, ""));
    }

    @Test
    void aReplacedVolumeDoesNotWaitForTheRestoreAgain(@TempDir Path directory) throws Exception {
        PodShell pod = new PodShell(directory);
        String script = PodShell.startScript(Chart.render(RESTORE)).replace("sleep 2", "exit 1");

        assertThat(pod.run(script, "[ $1 = start ]", Map.of("COVEY_NODE__NAME", "demo-covey-0"))
                        .status())
                .isZero();
        assertThat(pod.run(script, "case $4 in demo-covey-0.*) exit 1; esac", Map.of())
                        .status())
                .as("the first pod is down")
                .isZero();
    }

    @Test
    void emptyNodesWaitForTheRestoredOne(@TempDir Path directory) throws Exception {
        String covey = """
                [ "$1" = health ] || { echo started; exit; }
                [ -f "$0.up" ] && echo 'the cluster is not formed yet' || touch "$0.up"
                exit 1""";

        PodShell.Outcome outcome = new PodShell(directory)
                .run(PodShell.startScript(Chart.render(RESTORE)), covey, Map.of("POD_ZONE", "a"));

        assertThat(outcome.output()).isEqualTo("covey: waiting for the restored node; node=demo-covey-0\nstarted\n");
    }

    /** Helm's library renders only installations, and no hooks. */
    private static Path copyThatRendersUpgrades(Path directory) throws Exception {
        try (Stream<Path> templates = Files.walk(Chart.copyTo(directory).resolve("templates"))) {
            for (Path file : templates.filter(Files::isRegularFile).toList()) {
                Files.writeString(
                        file,
                        Files.readString(file)
                                .replace(".Release.IsInstall", "false")
                                .replace("helm.sh/hook\":", "x\":")
                                .replace("helm.sh/hook:", "x:"));
            }
        }
        return directory;
    }

    @Test
    void anUpgradeRepeatsOnlyARestoreThatHasFailed(@TempDir Path directory) throws Exception {
        Path chart = copyThatRendersUpgrades(directory);
        String claim =
                "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-demo-covey-%d, annotations: {%s}}}";
        FakeCluster.install(Manifests.parse(claim.formatted(0, "helm.sh/hook: pre-install")));

        Manifests retry = Chart.renderFrom(chart, RESTORE);

        assertThat(retry.get("Job", Chart.NAME + "-restore").toString()).contains("pre-upgrade");
        assertThat(retry.of("PersistentVolumeClaim")).isEmpty();
        assertThat(PodShell.startScript(retry)).contains("waiting for the restored node");

        FakeCluster.install(new Manifests(List.of(retry.statefulSet())));
        assertThat(Chart.renderFrom(chart, RESTORE).toString()).doesNotContain(Chart.NAME + "-restore");

        FakeCluster.clear();
        FakeCluster.install(Manifests.parse(claim.formatted(0, "")));
        assertThat(Chart.renderFrom(chart, RESTORE).toString())
                .as("a node's claim")
                .doesNotContain(Chart.NAME + "-restore");
    }

    @Test
    void anUpgradeAfterAFailedDrillStartsNeitherAnEmptyClusterNorProduction(@TempDir Path directory) throws Exception {
        Path chart = copyThatRendersUpgrades(directory);
        String drill = RESTORE.replace("latest", "latest, drill: true");
        Map<String, Object> claim = Chart.renderWithHooks(drill).get("PersistentVolumeClaim", "data-demo-covey-0");
        assertThat(claim.toString()).contains("covey/drill=true");
        FakeCluster.install(Manifests.parse("""
                {apiVersion: v1, kind: PersistentVolumeClaim,
                 metadata: {name: data-demo-covey-0, annotations: {helm.sh/hook: pre-install, covey/drill: "true"}}}"""));

        assertThatThrownBy(() -> Chart.renderFrom(chart, "{}")).hasMessageContaining("backup.restore: missing");
        assertThatThrownBy(() -> Chart.renderFrom(chart, RESTORE)).hasMessageContaining("backup.drill: missing");
        assertThat(Chart.renderFrom(chart, drill).toString()).contains(Chart.NAME + "-restore");
    }

    @Test
    void aRestoreThatWasStoppedBeforeItFormedStillWaitsForTheRestoredNode() {
        Manifests stopped = Chart.render(RESTORE + "\nreplicaCount: 0");
        stopped.statefulSet().put("status", Map.of("currentRevision", "a", "updateRevision", "a"));
        FakeCluster.install(stopped);

        assertThat(PodShell.startScript(Chart.render("{}"))).contains("waiting for the restored node");
    }

    @Test
    void restoreNeverReplacesAnExistingVolume() {
        FakeCluster.install(
                Manifests.parse("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-demo-covey-2}}"));

        assertThat(Chart.refusal(RESTORE)).contains("the volume claim data-demo-covey-2 exists");
    }
}
