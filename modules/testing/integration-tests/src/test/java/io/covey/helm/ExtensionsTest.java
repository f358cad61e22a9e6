package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators add to the chart, and its use as a subchart. */
class ExtensionsTest {
    @Test
    void containersAndObjectsOfTheOperatorAreAdded() {
        Manifests manifests = Chart.render(ValueSets.of("everything"));

        assertThat(Manifests.at(manifests.pod(), "spec.initContainers.0.securityContext"))
                .isEqualTo(manifests.container().get("securityContext"));
        assertThat(Manifests.at(manifests.pod(), "spec.containers.1.securityContext"))
                .isEqualTo(Map.of("runAsUser", 7));
        assertThat(Manifests.at(manifests.container(), "envFrom.0.secretRef.name"))
                .isEqualTo("more");
        assertThat(manifests.of("ConfigMap"))
                .extracting(map -> Manifests.at(map, "metadata.name"))
                .contains("demo-map", "demo-text");
    }

    @Test
    void documentedValuesInstallAPlugin() throws IOException {
        String page = Files.readString(Chart.repository("docs/guides/integrate/plugins.md"));
        int start = page.indexOf("# values.yaml");

        Manifests manifests = Chart.render(page.substring(start, page.indexOf("```", start)));

        assertThat(ManifestCheck.faults(manifests)).isEmpty();
        assertThat(References.broken(manifests)).isEmpty();
        assertThat(manifests.container()).containsEntry("image", "registry.example/covey-journal:1");
        assertThat(manifests.configuration())
                .contains("directory: /opt/covey/plugins/journal", "token-file: /run/journal/token", "password-file:")
                .containsPattern("plugins:\\s+- journal");
        assertThat(Manifests.maps(manifests.container().get("volumeMounts")))
                .contains(Map.of("name", "journal", "mountPath", "/run/journal", "readOnly", true));
    }

    @Test
    void subchartFollowsItsConditionAndTheGlobalRegistry(@TempDir Path parent) throws IOException {
        Chart.copyTo(parent.resolve("charts/covey"));
        Files.writeString(parent.resolve("Chart.yaml"), """
                apiVersion: v2
                name: app
                version: 1.0.0
                dependencies: [{name: covey, version: '>=0.0.0-0', condition: covey.enabled}]
                """);

        Manifests manifests = Chart.renderFrom(parent, """
                global: {imageRegistry: mirror.example:5000, imagePullSecrets: [pull]}
                covey: {enabled: true, image: {repository: example.com/iot/covey, tag: "7"}}
                """);

        assertThat(manifests.container()).containsEntry("image", "mirror.example:5000/iot/covey:7");
        assertThat(Manifests.at(manifests.pod(), "spec.imagePullSecrets")).isEqualTo(List.of(Map.of("name", "pull")));
        assertThat(Chart.renderFrom(parent, "covey: {enabled: false}").all()).isEmpty();
    }
}
