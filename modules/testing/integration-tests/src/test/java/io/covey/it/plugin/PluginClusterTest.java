package io.covey.it.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedTraffic;
import io.covey.it.Waiting;
import io.covey.it.sink.SinkKilledTest;
import io.covey.plugin.AuthResult;
import io.covey.plugin.Plugin;
import io.covey.plugin.PluginContext;
import io.covey.plugin.SinkResult;
import io.covey.plugin.SinkRow;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A plugin's sink on three nodes, of which one is killed and returns without the plugin. */
@Timeout(180)
@BesideOthers
class PluginClusterTest {
    private static final String RULE = "SELECT same(payload) AS p FROM \"" + NumberedTraffic.TOPICS + "/#\"";

    @TempDir
    Path directory;

    /** Appends a column of each row to a file that all nodes share. */
    public static final class Journal implements Plugin {
        @Override
        public void configure(PluginContext context) {
            context.registerAuthenticator(request -> {
                context.counter("clients").increment();
                return AuthResult.allow(null);
            });
            context.registerFunction("same", 1, 1, arguments -> arguments.get(0));
            context.registerSink("file", (name, options) -> {
                Path file = Path.of(options.string("output.path"));
                return rows -> {
                    for (SinkRow row : rows) {
                        Files.writeString(file, row.value("p") + "\n", StandardOpenOption.APPEND);
                    }
                    return SinkResult.delivered();
                };
            });
        }
    }

    /** Builds a jar whose checksum depends on the build's name, and returns the assignment that loads it. */
    private String install(String build) throws IOException {
        Path home = Files.createDirectory(directory.resolve(build));
        PluginJar.write(home.resolve("journal.jar"), Journal.class, build);
        return "plugins.journal.directory=" + home;
    }

    @Test
    void noRowIsLost() throws Exception {
        List<String> first = List.of(install("first"), "auth.plugins=journal");
        List<List<String>> settings =
                new ArrayList<>(List.of(first, first, List.of(install("second"), "auth.plugins=journal")));
        Path file = Files.createFile(directory.resolve("rows"));
        try (ClusterProcesses cluster = ClusterProcesses.start(3, settings::get);
                NumberedTraffic traffic = new NumberedTraffic()) {
            JsonObject sink = new JsonObject()
                    .put("sinks.s.type", "plugin")
                    .put("sinks.s.plugin", "journal/file")
                    .put("sinks.s.sql", RULE)
                    .put("sinks.s.options.output.path", file.toString());
            JsonObject response = new JsonObject(cluster.node(1).patch("/api/v1/configuration", sink.encode()));
            assertThat(response.getJsonArray("failed")).as(response.encode()).isEmpty();
            for (int i = 0; i < 3; i++) {
                traffic.publish("writer-" + i, 1, cluster.portsFrom(i));
            }
            traffic.awaitProgress(100);
            verifyManagement(cluster.node(1), file);

            cluster.node(0).kill();
            traffic.awaitProgress(100);
            settings.set(0, List.of());
            cluster.launch(0);
            Waiting.until(
                    "the node reports what it lacks",
                    () -> cluster.node(1).get("/api/v1/nodes").contains("the function same() is not supported"));
            assertThat(cluster.node(0).acceptsConnections()).isFalse();
            traffic.finishAndVerify(200);

            Waiting.atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                List<String> lines = Files.readAllLines(file);
                traffic.publishers().forEach(publisher -> SinkKilledTest.verify(publisher, lines, false));
            });
        }
    }

    private static void verifyManagement(NodeProcess node, Path file) throws Exception {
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
        assertThat(node.post("/api/v1/sinks/s/test", "{}")).contains("the plugin has opened and checked the sink");
        assertThat(node.post(
                        "/api/v1/rules/test",
                        new JsonObject()
                                .put("sql", RULE)
                                .put("topic", NumberedTraffic.TOPICS)
                                .put("payload", "echo")
                                .encode()))
                .contains("echo");
    }

    @Test
    void commandsLoadPluginsWithoutANode() throws Exception {
        String plugin = install("first");
        assertThat(CoveyCommand.run(
                        0,
                        "",
                        List.of(
                                "rule",
                                "test",
                                "--set",
                                plugin,
                                "--sql",
                                RULE,
                                "--topic",
                                NumberedTraffic.TOPICS,
                                "--payload",
                                "a")))
                .contains("{\"p\":\"a\"}");
        assertThat(CoveyCommand.run(0, "", List.of("check", "--start-plugins", "--set", plugin)))
                .contains("plugin started", "its authenticator is not used");
        assertThat(CoveyCommand.run(2, "", List.of("check", "--set", plugin + "-missing")))
                .contains("an existing directory")
                .hasLineCount(1);
    }
}
