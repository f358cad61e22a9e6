package io.covey.it.dashboard;

import static io.covey.it.repository.RepositoryFiles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds the first plugin of docs/guides/integrate/plugins.md with the documented commands, and operates it in the dashboard. */
@Timeout(180)
@BesideOthers
@Tag("integrations")
class DashboardPluginsTest {
    @TempDir
    Path directory;

    @Test
    void listsPluginsAndEditsTheirSinks() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        buildDocumentedPlugin();
        try (ClusterProcesses cluster = ClusterProcesses.start(2, this::settings);
                DashboardBrowser browser = DashboardBrowser.open(cluster.node(0), "en-US")) {
            browser.go("overview");
            browser.awaitText("The plugin extra is missing on some nodes");
            assertThat(browser.find("table[aria-label=Plugins]").getText())
                    .containsSubsequence("extra", "node2", "extra/file", "journal", "node1, node2", "journal/file");
            browser.go("node?id=node1");
            browser.awaitText("Owned partitions");
            assertThat(browser.text()).contains("journal/file").doesNotContain("extra/file");

            addSink(browser);
            browser.named("readings").click();
            browser.awaitText("journal/file");
            browser.named("Edit").click();
            assertThat(browser.find("textarea[name=options]").getDomProperty("value"))
                    .isEqualTo("separator=****");
            browser.type("Topics", "plant/#");
            save(browser);
            assertSeparator(cluster.node(0), "=>");

            browser.named("Edit").click();
            browser.type("Options", "");
            save(browser);
            assertSeparator(cluster.node(0), " ");
            browser.named("Edit").click();
            assertThat(browser.find("textarea[name=options]").getDomProperty("value"))
                    .isEmpty();
            assertThat(browser.complaints()).isEmpty();
        }
    }

    private static void addSink(DashboardBrowser browser) {
        browser.go("sinks");
        browser.named("Add a sink").click();
        browser.type("Name", "readings");
        browser.find("dialog option[value=plugin]").click();
        browser.type("Plugin", "journal/file");
        browser.type("Topics", "other/#");
        for (String invalid : List.of("no value", "separator=****")) {
            browser.type("Options", invalid);
            browser.named("Test connection").click();
            browser.awaitText("Invalid option: " + invalid);
        }
        browser.type("Options", "separator = =>");
        browser.named("Test connection").click();
        browser.awaitText("The test passed");
        save(browser);
    }

    private static void save(DashboardBrowser browser) {
        browser.named("Save").click();
        browser.named("Close").click();
    }

    private void assertSeparator(NodeProcess node, String separator) {
        String response = node.post("/api/v1/publish", "{\"topic\": \"plant/pump\", \"payload\": \"on\", \"qos\": 1}");
        Waiting.atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(directory.resolve("readings.log"))
                        .as(response)
                        .exists()
                        .content()
                        .contains(separator + "{"));
    }

    private List<String> settings(int node) {
        List<String> settings = new ArrayList<>();
        for (String name : node == 0 ? List.of("journal") : List.of("journal", "extra")) {
            settings.add("plugins." + name + ".directory=" + directory.resolve("plugins/journal"));
            settings.add("plugins." + name + ".options.token-file=" + directory.resolve("token"));
            settings.add("plugins." + name + ".options.output=" + directory);
        }
        return settings;
    }

    private void buildDocumentedPlugin() throws IOException, InterruptedException {
        Files.writeString(directory.resolve("Journal.java"), firstBlock("java"));
        Path log = directory.resolve("build.log");
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", firstBlock("sh").replace("/opt/covey/lib", "\"$DIST\""))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        shell.environment().put("DIST", System.getProperty("covey.dist"));
        assertThat(shell.start().waitFor()).as(Files.readString(log)).isZero();
    }

    private static String firstBlock(String language) throws IOException {
        String page = Files.readString(ROOT.resolve("docs/guides/integrate/plugins.md"));
        int start = page.indexOf('\n', page.indexOf("```" + language));
        return page.substring(start, page.indexOf("```", start));
    }
}
