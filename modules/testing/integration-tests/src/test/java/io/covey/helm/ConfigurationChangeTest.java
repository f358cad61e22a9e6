package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which changes of the configuration restart pods, and what keeps an invalid one from running pods. */
class ConfigurationChangeTest {
    private static final String SINK = "config: {sinks: {hook: {type: http, url: 'http://app/', topics: 'a/#'}}}";
    private static final String COVEY = "echo \"covey $*\" >&2";

    @TempDir
    Path root;

    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    private static String checksum(Manifests manifests) {
        return String.valueOf(Manifests.at(manifests.pod(), "metadata.annotations.checksum/config"));
    }

    @Test
    void aReloadableSettingReachesTheRunningPods() {
        Manifests before = Chart.render("{}");

        Manifests after = Chart.render("config: {mqtt: {topic-levels: 7, queue.messages: 5}, log.level: warn}");

        assertThat(after.pod()).isEqualTo(before.pod());
        assertThat(Manifests.at(after.get("ConfigMap", Chart.NAME), "data." + checksum(before) + "\\.yaml"))
                .isEqualTo(after.configuration());
    }

    @Test
    void anyOtherChangeIsKeptFromTheRunningPods() {
        String before = checksum(Chart.render("{}"));

        assertThat(checksum(Chart.render("config: {mqtt: {max-paket-size: 7}}")))
                .isNotEqualTo(before);
        assertThat(checksum(Chart.render(SINK))).isEqualTo(before);
        assertThat(checksum(Chart.render(SINK + "\nsinkSecrets: {hook: {password: {name: app, key: password}}}")))
                .as("old pods lack the password")
                .isNotEqualTo(before);
        assertThat(checksum(Chart.render("{hotReload: false, config: {log.level: warn}}")))
                .isNotEqualTo(checksum(Chart.render("hotReload: false")));
    }

    private static Manifests upgrade(String values) {
        Manifests next = Chart.render(values);
        assertThat(ManifestCheck.faults(next)).isEmpty();
        FakeCluster.clear();
        FakeCluster.install(next);
        return next;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "formatVersion: 15",
                "rebalance: auto",
                "auth: {anonymous: true}",
                "websocket: {enabled: true}",
                "config: {auth.http.url: 'http://a/', auth.sql.password-file: /etc/covey/chart/secrets/db}",
                "config: {log: {format: json, connections: true}, mqtt.receipt-topics: a}",
                "config: {listeners: {extra: {host: 0.0.0.0, port: 1884, proxy-protocol: true}}}",
                "{files: {base64: {a.desc: AAAA}}, config: {schemas: {a: {descriptor-file: /etc/covey/chart/files/a.desc}}}}",
                "{secretFiles: {values: {hub: x}}, config: {bridges.hub.password-file: /etc/covey/chart/secrets/hub}}"
            })
    void aRoutineChangeAndItsReversalRestartNoPod(String values) {
        Manifests before = upgrade("{}");

        Manifests after = upgrade(values);

        assertThat(after.configuration()).isNotEqualTo(before.configuration());
        assertThat(after.pod()).isEqualTo(before.pod());
        assertThat(Manifests.at(after.get("ConfigMap", Chart.NAME), "data." + checksum(before) + "\\.yaml"))
                .isEqualTo(after.configuration());
        assertThat(upgrade("{}").pod()).isEqualTo(before.pod());
    }

    @Test
    void theBackupAgeRestartsNoPodUnlessTheImageIsOlder() {
        String backup =
                "backup: {enabled: true, volume: {emptyDir: {}}, maxAge: %s}\nimage: {repository: own, tag: %s}";

        assertThat(upgrade(backup.formatted("2h", "latest")).pod())
                .isEqualTo(upgrade(backup.formatted("3h", "latest")).pod());
        assertThat(upgrade(backup.formatted("2h", "0.3.0")).pod())
                .isNotEqualTo(upgrade(backup.formatted("3h", "0.3.0")).pod());
    }

    @Test
    void aNewListenerIsServedByItsNumberAndAChangedOneRestartsThePods() {
        String listener = "config: {listeners: {extra: {host: 0.0.0.0, port: %d}}}";
        String first = checksum(upgrade("{}"));

        Manifests added = upgrade(listener.formatted(1885));
        assertThat(checksum(added)).isEqualTo(first);
        assertThat(Manifests.at(added.get("Service", Chart.NAME), "spec.ports.1.targetPort"))
                .isEqualTo(1885);

        Manifests changed = upgrade(listener.formatted(1884));
        assertThat(checksum(changed)).isNotEqualTo(first);
        assertThat(Manifests.at(changed.get("Service", Chart.NAME), "spec.ports.1.targetPort"))
                .isEqualTo("listener-1884");
        assertThat(upgrade(listener.formatted(1884)).pod()).isEqualTo(changed.pod());
        assertThat(checksum(upgrade("config: {listeners: {other: {port: 1886, tenant: first}}}")))
                .isNotEqualTo(checksum(changed));
    }

    @Test
    void aListenerThatReturnsChangedOrEnablesTheFirstTenantRestartsThePods() {
        String listener = "config: {listeners: {extra: {port: %d}}}";
        String tenant = "config: {listeners: {first: {port: 1886, tenant: first, enabled: %s}}}";
        String first = checksum(upgrade(listener.formatted(1884)));

        assertThat(checksum(upgrade("{}"))).isEqualTo(first);
        assertThat(checksum(upgrade(listener.formatted(1885)))).isNotEqualTo(first);
        assertThat(checksum(upgrade(tenant.formatted(false)))).isNotEqualTo(checksum(upgrade(tenant.formatted(true))));
    }

    @Test
    void theHookChecksTheNewFiles() {
        Manifests manifests = Chart.renderWithHooks(
                "{secretFiles: {values: {db: new}}, files: {text: {a.json: '{}'}, base64: {b: \"AA\\nAA\\n\"}}}");

        assertThat(ManifestCheck.faults(manifests)).isEmpty();
        for (String suffix : List.of("", "-check")) {
            assertThat(manifests.get("Secret", Chart.NAME + suffix + "-secret-files"))
                    .containsEntry("data", Map.of("db", "bmV3"));
            assertThat(manifests.get("ConfigMap", Chart.NAME + suffix + "-files"))
                    .containsEntry("data", Map.of("a.json", "{}"))
                    .containsEntry("binaryData", Map.of("b", "AAAA"));
        }
        assertThat(manifests.get("Job", Chart.NAME + "-check").toString())
                .contains("-check-secret-files", "-check-files");
    }

    @Test
    void podsThatAreYetToBeReplacedStillGetTheirLastUpdate() {
        Manifests reloaded = Chart.render("config: {log.level: warn}");
        FakeCluster.install(reloaded);

        Manifests restarted = Chart.render("config: {log.level: warn, node.event-loops: 2}");

        assertThat(Manifests.at(restarted.get("ConfigMap", Chart.NAME), "data." + checksum(reloaded) + "\\.yaml"))
                .isEqualTo(reloaded.configuration());
    }

    @Test
    void aRestartedContainerTakesOnlyAValidUpdate() throws IOException, InterruptedException {
        PodShell pod = new PodShell(root);
        Path own = pod.write("etc/covey/covey.yaml", "previous");
        Map<String, String> variables = Map.of(
                "COVEY_NODE_CONFIG_SOURCE", pod.write("update.yaml", "next").toString());
        String script = PodShell.startScript(Chart.render("{}"));

        assertThat(pod.run(script, "[ \"$1\" = start ]", variables).status()).isZero();
        assertThat(own).hasContent("previous");

        assertThat(pod.run(script, "true", variables).status()).isZero();
        assertThat(own).hasContent("next");
    }

    private static String checkScript(String values) {
        Manifests manifests = Chart.renderWithHooks(values);
        assertThat(ManifestCheck.faults(manifests)).isEmpty();
        return String.valueOf(
                Manifests.at(manifests.get("Job", Chart.NAME + "-check"), "spec.template.spec.containers.0.command.2"));
    }

    @Test
    void theHookChecksEverythingOnceTheSecretsExist() throws IOException, InterruptedException {
        PodShell pod = new PodShell(root);
        pod.write("etc/covey/check/start.sh", "exec covey \"$@\"");
        pod.write("etc/covey/auth/passwords", "");
        pod.write("etc/covey/cluster/..data", "");
        String script = checkScript("{}");

        assertThat(pod.run(script, COVEY, Map.of()).output())
                .contains("Secrets do not exist yet: demo-covey-cluster", "covey check --file-only");

        pod.write("etc/covey/cluster/secret", "");
        assertThat(pod.run(script, COVEY + "; exit 2", Map.of()))
                .isEqualTo(new PodShell.Outcome(
                        2, "covey check --config /etc/covey/check/covey.yaml --upgrade /etc/covey/check\n"));
    }

    @Test
    void theHookDoesNotDependOnTheOperatorsObjects() throws IOException, InterruptedException {
        String values = "envFrom: [{configMapRef: {name: created-by-this-upgrade}}]";
        PodShell pod = new PodShell(root);

        assertThat(Chart.renderWithHooks(values)
                        .get("Job", Chart.NAME + "-check")
                        .toString())
                .doesNotContain("created-by");
        assertThat(pod.run(checkScript(values), COVEY, Map.of()).output()).contains("covey check --file-only");
    }

    @Test
    void theCheckRequiresTheKeyOfEncryptedBackups() throws IOException, InterruptedException {
        PodShell pod = new PodShell(root);
        String script = checkScript("backup: {enabled: true, s3: {path: b/p, existingSecret: s3}}");
        String toVolume = checkScript("backup: {enabled: true, volume: {emptyDir: {}}}");

        assertThat(pod.run(script, COVEY, Map.of()).status()).isZero();
        pod.write("etc/covey/s3/AWS_ACCESS_KEY_ID", "x");
        assertThat(pod.run(script, COVEY, Map.of()).output()).contains("needs the key RCLONE_CRYPT_PASSWORD");
        assertThat(pod.run(toVolume, COVEY, Map.of()).status()).isZero();
    }
}
