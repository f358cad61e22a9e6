package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The chart's alert rules are those of deploy/prometheus, and what it scrapes is what they ask for. */
class MonitoringTest {
    private static final Path RULES = Chart.repository("deploy/prometheus/rules");

    @Test
    void releasedArchiveHasRulesAndDashboardAlsoWhenUnpacked(@TempDir Path directory) throws Exception {
        String values = ValueSets.of("monitoring");
        Path archive = Path.of(run(Chart.repository("scripts/release").toString(), "--chart", directory.toString()));
        run("tar", "-xzf", archive.toString(), "-C", directory.toString());
        Manifests expected = Chart.render(values);

        for (Path chart : List.of(archive, directory.resolve("covey"))) {
            Manifests rendered = Chart.renderFrom(chart, values);
            assertThat(rendered.of("PrometheusRule")).isEqualTo(expected.of("PrometheusRule"));
            assertThat(rendered.of("ConfigMap")).hasSize(2).isEqualTo(expected.of("ConfigMap"));
        }
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }

    @Test
    void grafanaDashboardQueriesOnlyTheNodesOfTheRelease() throws IOException {
        Map<String, Object> map = Chart.render(ValueSets.of("monitoring")).get("ConfigMap", Chart.NAME + "-dashboard");
        String source = Files.readString(Chart.repository("deploy/grafana/dashboards/covey.json"))
                .replace("job=\\\"covey\\\"", "job=\\\"demo-covey\\\", namespace=\\\"mq\\\"");

        String json = String.valueOf(Manifests.at(map, "data.mq-demo-covey\\.json"));
        JsonObject dashboard = JsonParser.parseString(json).getAsJsonObject();

        assertThat(json).contains("demo-covey\\\", namespace=").doesNotContain("job=\\\"covey");
        assertThat(dashboard.get("panels"))
                .isEqualTo(JsonParser.parseString(source).getAsJsonObject().get("panels"));
        assertThat(dashboard.get("uid").getAsString()).matches("covey-[0-9a-f]{16}");
        assertThat(Manifests.at(map, "metadata.labels.grafana_dashboard")).isEqualTo("1");
    }

    @Test
    void everyRuleIsThereAndAsksForTheNodesOfTheRelease() throws IOException {
        Manifests manifests = Chart.render(ValueSets.of("monitoring"));

        String expected = Files.readString(RULES.resolve("covey.yml"))
                .replace("job=\"covey\"", "job=\"demo-covey\",namespace=\"mq\"");
        Map<String, Object> rules =
                Manifests.map(new Load(LoadSettings.builder().build()).loadFromString(expected));
        Map<String, Object> rendered = manifests.get("PrometheusRule", Chart.NAME);
        assertThat(Manifests.maps(Manifests.at(rendered, "spec.groups")))
                .filteredOn(group -> !group.get("name").equals("covey-pods"))
                .isEqualTo(rules.get("groups"));
        assertThat(Manifests.maps(Manifests.at(rendered, "spec.groups")))
                .allSatisfy(group -> assertThat(Manifests.maps(group.get("rules")))
                        .isNotEmpty()
                        .allSatisfy(rule ->
                                assertThat(String.valueOf(rule.get("expr"))).contains("job=\"demo-covey\"")));
    }

    @Test
    void everyAlertKeepsItsClusterLabelsAndHasADocumentedSeverity() {
        assertThat(alerts("prometheusRule: {enabled: true}")).allSatisfy((name, rule) -> {
            assertThat(String.valueOf(rule.get("expr")))
                    .doesNotContainPattern("\\b(sum|min|max|count|avg|stddev) ?\\(")
                    .doesNotContainPattern("\\b(by|on) \\((?!namespace, job)");
            assertThat(Manifests.at(rule, "labels.severity")).isIn("page", "warning");
        });
    }

    @Test
    void valuesAddLabelsRenameSeveritiesAndDisableAlerts() {
        Map<String, Map<String, Object>> alerts = alerts("""
                replicaCount: 5
                prometheusRule:
                  enabled: true
                  alertLabels: {team: iot}
                  severities: {page: critical}
                  disabled: [CoveySlowReaders]
                """);

        assertThat(alerts).doesNotContainKey("CoveySlowReaders");
        assertThat(alerts.get("CoveyNoQuorum")).containsEntry("labels", Map.of("severity", "critical", "team", "iot"));
        assertThat(alerts.get("CoveyPodsMissing"))
                .containsEntry("labels", Map.of("severity", "warning", "team", "iot"))
                .containsEntry("expr", "count by (namespace, job) (up{job=\"demo-covey\",namespace=\"mq\"}) < 5");
        assertThat(Chart.refusal("prometheusRule: {enabled: true, disabled: [SlowReaders]}"))
                .contains("prometheusRule.disabled: 'SlowReaders' is not an alert", "CoveySlowReaders");
    }

    private static Map<String, Map<String, Object>> alerts(String values) {
        return Manifests.maps(Manifests.at(Chart.render(values).get("PrometheusRule", Chart.NAME), "spec.groups"))
                .stream()
                .flatMap(group -> Manifests.maps(group.get("rules")).stream())
                .collect(Collectors.toMap(rule -> String.valueOf(rule.get("alert")), rule -> rule));
    }

    @Test
    void scrapedNodesHaveTheJobOfTheRules() {
        Map<String, Object> monitor = Chart.render(ValueSets.of("monitoring")).get("ServiceMonitor", Chart.NAME);

        assertThat(Manifests.at(monitor, "spec.endpoints.0.relabelings"))
                .isEqualTo(List.of(Map.of("targetLabel", "job", "replacement", "demo-covey")));
        assertThat(Manifests.at(monitor, "spec.namespaceSelector.matchNames")).isEqualTo(List.of("mq"));
        assertThat(Manifests.at(monitor, "metadata.namespace")).isEqualTo("monitoring");
    }
}
