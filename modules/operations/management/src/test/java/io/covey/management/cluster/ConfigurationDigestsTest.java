package io.covey.management.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.binding.ApiJson;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigurationDigestsTest {
    @TempDir
    Path directory;

    private static ConfigurationDigests node(Map<String, String> overrides, String... assignments) {
        Configuration configuration = ConfigurationLoader.load(null, Map.of(), List.of(assignments), overrides);
        return new ConfigurationDigests(() -> configuration);
    }

    private static ConfigurationDigests node(String... assignments) {
        return node(Map.of(), assignments);
    }

    private static List<String> differences(ConfigurationDigests... nodes) {
        SortedMap<String, Map<String, Object>> all = new TreeMap<>();
        for (ConfigurationDigests node : nodes) {
            node.refresh();
            all.put("n" + (all.size() + 1), node.snapshot().byKey());
        }
        return ConfigurationDigests.differences(all).stream()
                .map(ApiJson::toJson)
                .map(each -> each.getString("key") + " " + each.getString("kind") + " "
                        + each.getJsonArray("groups").encode().replace("\"", ""))
                .toList();
    }

    @Test
    void groupsTheNodesThatAgreeOnAKey() {
        assertThat(differences(
                        node("auth.sql.password=one"), node("auth.sql.password=two"), node("auth.sql.password=one")))
                .containsExactly("auth.sql.password value [[n1,n3],[n2]]");
    }

    @Test
    void reportsAPluginOrAnOptionThatANodeLacks() {
        assertThat(differences(
                        node("plugins.p.directory=d", "plugins.p.options.log.output-file=x"),
                        node("plugins.p.directory=d"),
                        node()))
                .containsExactly(
                        "plugins.p presence [[n1,n2],[n3]]", "plugins.p.options.log.output-file value [[n1],[n2]]");
    }

    @Test
    void ignoresKeysThatAreMeantToDiffer() {
        ConfigurationDigests one =
                node("node.name=a", "management.certificate-file=a.crt", "management.key-file=a.key");
        ConfigurationDigests other = node(
                "node.name=b",
                "management.certificate-file=b.crt",
                "management.key-file=b.key",
                "management.port=20001",
                "listeners.tcp.port=20002",
                "cluster.host=127.0.0.2",
                "cluster.zone=east",
                "storage.directory=elsewhere");

        assertThat(differences(one, other)).isEmpty();
        assertThat(one.snapshot().summary()).isEqualTo(other.snapshot().summary());
    }

    @Test
    void comparesFilesByContentAndNoticesAnEdit() throws IOException {
        Path first = Files.writeString(directory.resolve("first"), "allow publish a\n");
        Path second = Files.writeString(directory.resolve("second"), "allow publish a\n");
        ConfigurationDigests one = node("access.file=" + first);
        ConfigurationDigests other = node("access.file=" + second);
        assertThat(differences(one, other)).isEmpty();

        Files.writeString(second, "allow publish a/#\n");

        assertThat(differences(one, other)).containsExactly("access.file content [[n1],[n2]]");
    }

    @Test
    void aBridgeThatANodeLacksIsOneDifference() {
        assertThat(differences(node("bridges.cloud.address=127.0.0.1:20003", "bridges.cloud.topics=a out 1"), node()))
                .containsExactly("bridges.cloud presence [[n1],[n2]]");
    }

    @Test
    void anOverrideHidesTheFilesEvenBeforeAllNodesHaveIt() {
        assertThat(differences(node(Map.of("log.level", "debug")), node("log.level=warn")))
                .isEmpty();
    }

    @Test
    void aKeyThatAnotherReleaseLacksIsNoDifference() {
        ConfigurationDigests node = node();
        node.refresh();
        Map<String, Object> older = new HashMap<>(node.snapshot().byKey());
        older.remove("log.level");

        assertThat(ConfigurationDigests.differences(
                        new TreeMap<>(Map.of("new", node.snapshot().byKey(), "old", older))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.file", "listeners.tcp.socket-file", "listeners.tcp.chain-file", "plugins.p.directory"})
    void ignoresTheFilesThatBelongToOneNode(String key) throws IOException {
        ConfigurationDigests one = node(key + "=" + Files.writeString(directory.resolve("one"), "1"));
        ConfigurationDigests other = node(key + "=" + Files.writeString(directory.resolve("other"), "2"));
        assertThat(differences(one, other)).isEmpty();
        assertThat(one.snapshot().summary()).isEqualTo(other.snapshot().summary());
    }
}
