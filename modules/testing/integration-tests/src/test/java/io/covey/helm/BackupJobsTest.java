package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scheduled backup and the restore at installation, whose scripts run against a directory. */
class BackupJobsTest {
    private static final String VOLUME = "volume: {persistentVolumeClaim: {claimName: backups}}";
    private static final String BACKUP = "backup: {enabled: true, keep: 2, " + VOLUME + "}";
    private static final String RESTORE = "backup: {restore: latest, " + VOLUME + "}";

    /** The start of a script in place of {@code covey}, whose help has the options of this release. */
    private static final String CURRENT = "[ $2 != --help ] || exec echo --store\n";

    /** The start of a script in place of Covey 0.3, which has neither {@code --store} nor {@code --upgrade}. */
    private static final String OLDER = "[ $2 != --help ] || exec echo --file-only\n";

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
        assertThat(new PodShell(directory)
                        .run(script, CURRENT + "echo \"$@\"", Map.of())
                        .output())
                .startsWith("backup --prefix demo-covey --store /backups --keep 2 ");
    }

    @Test
    void anOlderImageBacksUpToAVolumeAndDeletesOnlyAfterASuccess(@TempDir Path directory) throws Exception {
        String script = String.valueOf(Manifests.at(
                Chart.render(BACKUP).get("CronJob", Chart.NAME + "-backup"),
                "spec.jobTemplate.spec.template.spec.containers.0.command.2"));
        PodShell pod = new PodShell(directory);
        Path oldest = pod.write("backups/demo-covey-20200101T020000Z.backup", "");
        Path older = pod.write("backups/demo-covey-20200102T020000Z.backup", "");
        Path newest = pod.write("backups/demo-covey-20200103T020000Z.backup", "");

        assertThat(pod.run(script, OLDER + "exit 1", Map.of()).status()).isOne();
        assertThat(oldest).exists();
        assertThat(pod.run(script, OLDER + "[ $2 = --to ] && touch $3", Map.of())
                        .status())
                .isZero();
        assertThat(older).doesNotExist();
        assertThat(newest).exists();
    }

    @Test
    void anOlderImageRestoresFromAVolumeButRunsNoDrill(@TempDir Path directory) throws Exception {
        PodShell pod = new PodShell(directory);
        String covey = OLDER + "echo \"$@\"";
        String latest = restoreScript(RESTORE);
        pod.write("data/restore.log", "");
        assertThat(pod.run(latest, covey, Map.of()).status()).as("no file").isNotZero();

        String first = "demo-covey-20200101T020000Z.backup";
        pod.write("backups/" + first, "");
        pod.write("backups/demo-covey-20200102T020000Z.backup", "");
        assertThat(pod.run(latest, covey, Map.of()).output())
                .startsWith("restore --from /backups/demo-covey-20200102T020000Z.backup --data ");
        assertThat(pod.run(restoreScript(RESTORE.replace("latest", first)), covey, Map.of())
                        .output())
                .startsWith("restore --from /backups/" + first);
        assertThat(pod.run(restoreScript(RESTORE.replace("latest", "latest, drill: true")), covey, Map.of())
                        .output())
                .endsWith("set a newer image.tag\n");
    }

    @Test
    void generatedTokenSurvivesAnUpgradeAndLeavesLocalAccessOpen() {
        Manifests first = Chart.render(BACKUP);
        FakeCluster.install(first);

        assertThat(Chart.render(BACKUP).get("Secret", Chart.NAME + "-backup"))
                .isEqualTo(first.get("Secret", Chart.NAME + "-backup"));
        assertThat(first.configuration()).contains("tokens-file: ", "trust-local: true");
    }

    @Test
    void restoreTakesTheNewestFileOfTheReleaseAndThePartitionCountOfTheConfiguration(@TempDir Path directory)
            throws Exception {
        String script = restoreScript(RESTORE + "\nconfig: {cluster: {partitions: 127}}");

        PodShell pod = new PodShell(directory);
        Path log = pod.write("data/restore.log", "");

        PodShell.Outcome outcome = pod.run(script, CURRENT + "echo \"$@\"; exit 2", Map.of());

        assertThat(outcome.status()).isEqualTo(2);
        assertThat(outcome.output())
                .startsWith("restore --prefix demo-covey --store /backups --from latest --config "
                        + "/etc/covey/restore/covey.yaml --data /data/node"
                        + " --node demo-covey-0 --cluster demo-covey --partitions 127");
        assertThat(log).isNotEmptyFile();
    }

    @Test
    void aDrillFromObjectStorageClaimsNothingOfProduction() {
        String values = ValueSets.of("monitoring")
                + """
    backup: {enabled: true, restore: latest, drill: true, s3: {path: b/p, existingSecret: s3}, %s}
    service: {type: LoadBalancer, annotations: {hostname: mqtt.example}}
    merge: {Service: {spec: {externalName: mqtt.example}}}
    websocket: {enabled: true}
    clusterSecret: {existingSecret: of-production}
    ingress: {enabled: true, host: mqtt.example}
    """
                        .formatted(VOLUME);

        Manifests manifests = Chart.renderWithHooks(values);

        assertThat(restoreScript(values)).contains("--store :s3:b/p ", " --drill ");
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
        String covey =
                """
                [ "$1" = health ] || { echo started; exit; }
                [ -f "$0.up" ] && echo 'the cluster is not formed yet' || touch "$0.up"
                exit 1""";

        PodShell.Outcome outcome = new PodShell(directory)
                .run(PodShell.startScript(Chart.render(RESTORE)), covey, Map.of("POD_ZONE", "a"));

        assertThat(outcome.output()).isEqualTo("covey: waiting for the restored node; node=demo-covey-0\nstarted\n");
    }

    @Test
    void restoreNeverReplacesAnExistingVolume() {
        FakeCluster.install(
                Manifests.parse("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-demo-covey-2}}"));

        assertThat(Chart.refusal(RESTORE)).contains("the volume claim data-demo-covey-2 exists");
    }
}
