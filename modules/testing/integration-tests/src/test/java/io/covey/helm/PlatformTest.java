package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What a platform demands of a chart: any field, no links, default-deny networks and quotas. */
@NullMarked
class PlatformTest {
    @Test
    void theDocumentedFieldsAreMerged() {
        String page = Chart.text("README.md");
        int start = page.indexOf("merge:\n");

        Manifests manifests = Chart.renderWithHooks(page.substring(start, page.indexOf("```", start))
                + "backup: {enabled: true, s3: {path: bucket, existingSecret: s3}}");

        assertThat(ManifestCheck.faults(manifests)).isEmpty();
        assertThat(manifests.container()).containsEntry("workingDir", "/tmp").containsKey("image");
        assertThat(Manifests.at(manifests.get("CronJob", Chart.NAME + "-backup"), "spec.timeZone"))
                .isEqualTo("Europe/Berlin");
        assertThat(Chart.refusal("merge: {Statefulset: {}}")).contains("StatefulSet");
    }

    @Test
    void namedItemsAreMergedOrAppendedAndOtherListsReplaced() {
        Manifests manifests = Chart.render("""
      merge:
        StatefulSet:
          spec:
            minReadySeconds: 0
            template:
              spec:
                containers:
                  - {name: covey, args: [start], env: [{name: A, value: "1"}], volumeMounts: [{name: tmp, mountPath: /b}]}
      """);

        assertThat(Manifests.at(manifests.statefulSet(), "spec.minReadySeconds"))
                .isEqualTo(0);
        assertThat(manifests.container()).containsEntry("args", List.of("start"));
        assertThat(manifests.variable("A") + manifests.variable("COVEY_CLUSTER__DRAIN_ON_STOP"))
                .isEqualTo("190");
        assertThat(Manifests.maps(manifests.container().get("volumeMounts")))
                .extracting(mount -> mount.get("mountPath"))
                .contains("/tmp", "/b");
    }

    @Test
    void theChartHasNoSymbolicLinks() throws IOException {
        try (Stream<Path> files = Files.walk(Chart.file(""))) {
            assertThat(files).noneMatch(Files::isSymbolicLink);
        }
    }

    @Test
    void hooksGetTheEgressRulesBeforeTheyRun() {
        Manifests manifests = Chart.renderWithHooks(
                "networkPolicy: {egress: {enabled: true, apiServer: [{ipBlock: {cidr: 10.0.0.1/32}}], rules: [{ports: [{port: 9092}]}]}}");
        Map<String, Object> hook = manifests.get("NetworkPolicy", Chart.NAME + "-hooks");

        assertThat(ManifestCheck.faults(manifests)).isEmpty();
        assertThat(hook.toString()).contains("pre-install,pre-upgrade", "port=53,", "10.0.0.1/32", "port=9092");
        assertThat(Manifests.at(manifests.get("NetworkPolicy", Chart.NAME + "-egress"), "spec.egress"))
                .isEqualTo(Manifests.at(hook, "spec.egress"));
    }

    @Test
    void theCheckNeedsLittleOfAQuotaButKnowsTheNodesHeap() {
        Object check = Manifests.at(
                Chart.renderWithHooks("resources: {limits: {memory: 1.5Gi, cpu: 4}}")
                        .get("Job", Chart.NAME + "-check"),
                "spec.template.spec.containers.0");

        assertThat(Manifests.at(check, "resources.limits")).isEqualTo(Map.of("memory", "256Mi", "cpu", "250m"));
        assertThat(check.toString()).contains("-XX:MaxRAM=1610612736 ");
    }

    @Test
    void theTokenOutlastsTheGracePeriod() {
        assertThat(Chart.render("terminationGracePeriodSeconds: 7200").pod().toString())
                .contains("expirationSeconds=36000");
    }
}
