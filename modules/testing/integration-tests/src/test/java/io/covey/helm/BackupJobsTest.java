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
    private static final String OLDER = "demo-covey-20200101T020000Z.backup";
    private static final String NEWER = "demo-covey-20200102T020000Z.backup";

    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    private static PodShell withTwoBackups(Path directory) throws Exception {
        PodShell pod = new PodShell(directory);
        pod.write("backups/" + OLDER, "");
        pod.write("backups/" + NEWER, "");
        pod.write("backups/other-covey-20300101T020000Z.backup", "");
        return pod;
    }

    private static String restoreScript(String values) {
        Manifests manifests = Chart.renderWithHooks(values);
        assertThat(ManifestCheck.faults(manifests)).isEmpty();
        return String.valueOf(Manifests.at(
                manifests.get("Job", Chart.NAME + "-restore"), "spec.template.spec.containers.0.command.2"));
    }

    @Test
    void oldFilesOfTheReleaseAreDeletedOnlyAfterASuccessfulBackup(@TempDir Path directory) throws Exception {
        PodShell pod = withTwoBackups(directory);
        String script = String.valueOf(Manifests.at(
                Chart.render(BACKUP).get("CronJob", Chart.NAME + "-backup"),
                "spec.jobTemplate.spec.template.spec.containers.0.command.2"));

        assertThat(pod.run(script, "exit 2", Map.of()).status()).isEqualTo(2);
        assertThat(directory.resolve("backups").toFile().list()).hasSize(3).contains(OLDER);

        assertThat(pod.run(script, "touch \"$5\"", Map.of()).status()).isZero();
        assertThat(directory.resolve("backups").toFile().list())
                .hasSize(3)
                .contains(NEWER)
                .doesNotContain(OLDER);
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

        assertThat(withTwoBackups(directory)
                        .run(script, "echo \"$@\"", Map.of())
                        .output())
                .endsWith("restore --from " + NEWER
                        + " --data /data/node --node demo-covey-0 --cluster demo-covey --partitions 127\n");
    }

    @Test
    void restoreOfAMissingFileFailsAndListsTheVolume(@TempDir Path directory) throws Exception {
        String script = restoreScript("backup: {restore: yesterday, " + VOLUME + "}");

        PodShell.Outcome outcome = withTwoBackups(directory).run(script, "true", Map.of());

        assertThat(outcome.status()).isEqualTo(2);
        assertThat(outcome.output()).contains("'yesterday' was not found", OLDER);
    }

    @Test
    void emptyNodesWaitForTheRestoredOne(@TempDir Path directory) throws Exception {
        String covey =
                """
                [ "$1" = health ] || { echo started; exit; }
                [ -f "$0.up" ] && echo 'the cluster is not formed yet' || touch "$0.up"
                exit 1""";

        PodShell.Outcome outcome =
                new PodShell(directory).run(PodShell.startScript(Chart.render(RESTORE)), covey, Map.of());

        assertThat(outcome.output()).isEqualTo("covey: waiting for the restored node; node=demo-covey-0\nstarted\n");
    }

    @Test
    void restoreNeverReplacesAnExistingVolume() {
        FakeCluster.install(
                Manifests.parse("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-demo-covey-2}}"));

        assertThat(Chart.refusal(RESTORE)).contains("the volume claim data-demo-covey-2 exists");
    }
}
