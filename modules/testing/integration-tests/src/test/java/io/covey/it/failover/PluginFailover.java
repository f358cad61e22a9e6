package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.CoveyCommand;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedTraffic;
import io.covey.it.Waiting;
import io.covey.it.plugin.PluginJar;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A plugin's sink loses no row when a node is killed and returns without the plugin. */
@NullMarked
final class PluginFailover implements FailoverCheck {
    static final String SINK = "s";

    private final FailoverSite site;
    private final List<List<String>> nodeSettings;
    private final Path file;
    private final SinkLoad load;

    PluginFailover(FailoverSite site, List<List<String>> nodeSettings, Path file) throws IOException {
        this.site = site;
        this.nodeSettings = nodeSettings;
        this.file = Files.createFile(file);
        load = new SinkLoad(site, "plugin");
    }

    /** Returns the settings of each node, in a list that the check modifies. The third node has another build. */
    static List<List<String>> install(Path directory) throws IOException {
        List<String> first = List.of(PluginJar.installJournal(directory, "first"), "auth.plugins=journal");
        List<String> second = List.of(PluginJar.installJournal(directory, "second"), "auth.plugins=journal");
        return new ArrayList<>(List.of(first, first, second));
    }

    private String rule() {
        return "SELECT same(payload) AS p FROM \"" + load.filter() + "\"";
    }

    @Override
    public void prepare() throws Exception {
        site.addSink(SINK, "type=plugin", "plugin=journal/file", "sql=" + rule(), "options.output.path=" + file);
        load.start(1, 1, 1);
        load.traffic.awaitProgress(100);
        verifyManagement(site.node(1));
    }

    @Override
    public void afterKill(int victim) throws Exception {
        load.traffic.awaitProgress(100);
    }

    @Override
    public void verify(int victim) throws Exception {
        List<String> withPlugin = nodeSettings.set(victim, List.of());
        site.onClose(() -> {
            site.node(victim).kill();
            nodeSettings.set(victim, withPlugin);
        });
        site.cluster.launch(victim);
        Waiting.until(
                "the node reports what it lacks",
                () -> site.node(victim + 1).get("/api/v1/nodes").contains("the function same() is not supported"));
        assertThat(site.node(victim).acceptsConnections()).isFalse();
        load.traffic.finishAndVerify(200);

        Waiting.untilDone("the file has everything", () -> load.verifyAtLeastOnce(Files.readAllLines(file)));
    }

    private void verifyManagement(NodeProcess node) throws Exception {
        assertThat(CoveyCommand.run(
                        0, "", List.of("status", "--management", "http://127.0.0.1:" + node.managementPort())))
                .contains("Plugins of node3: journal unknown")
                .containsPattern("plugins.journal +content +node1, node2 \\| node3");
        assertThat(node.get("/metrics"))
                .contains(
                        "covey_plugin_info{plugin=\"journal\",version=\"unknown\"} 1",
                        "covey_plugin_events_total{name=\"clients\",plugin=\"journal\"}",
                        "covey_plugin_failures_total{kind=\"sink\",plugin=\"journal\",reason=\"error\"} 0",
                        "covey_plugin_stuck_calls{plugin=\"journal\"} 0",
                        "covey_plugin_slow_function_calls_total{function=\"same\",plugin=\"journal\"}");
        assertThat(node.get("/api/v1/configuration") + node.get("/api/v1/audit"))
                .doesNotContain(file.toString());
        assertThat(node.patch("/api/v1/configuration", "{\"plugins.other.directory\": \"x\"}"))
                .contains("cannot be changed at runtime");
        assertThat(node.post("/api/v1/sinks/" + SINK + "/test", "{}"))
                .contains("the plugin has opened and checked the sink");
        assertThat(node.post(
                        "/api/v1/rules/test",
                        new JsonObject()
                                .put("sql", rule())
                                .put("topic", NumberedTraffic.TOPICS + "/plugin")
                                .put("payload", "echo")
                                .encode()))
                .contains("echo");
    }
}
