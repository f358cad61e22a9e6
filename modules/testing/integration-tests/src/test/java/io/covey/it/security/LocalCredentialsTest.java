package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.CoveyCommand;
import io.covey.it.DashboardBrowser;
import io.covey.it.NodeProcess;
import io.covey.testkit.LoopbackPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node at default settings requires credentials from its own host exactly while it restricts anything. */
@Timeout(240)
@BesideOthers
class LocalCredentialsTest {
    @TempDir
    static Path directory;

    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        node = NodeProcess.start("first", ports[0], ports[1], directory.resolve("data"), List.of());
        node.awaitReady();
    }

    @AfterAll
    static void stop() throws Exception {
        node.terminate();
    }

    /** Runs a command that does not know the node's data directory. */
    private static String covey(String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("--management", "127.0.0.1:" + node.managementPort()));
        return CoveyCommand.run(0, "secret\n", command);
    }

    private static int statusWithoutCredentials() throws Exception {
        return node.getWithoutCredentials("/api/v1/retained").statusCode();
    }

    @Test
    void everyStoredRestrictionClosesThePortAndCommandsKeepWorking() throws Exception {
        List<List<String>> changes = List.of(
                List.of("users,add,ann,--password-stdin", "users,delete,ann"),
                List.of("tokens,create,reader", "tokens,delete,reader"),
                List.of("acl,add,allow all public", "acl,reset"),
                List.of("roles,set,meter,--rule,allow public", "roles,delete,meter"));
        for (List<String> change : changes) {
            assertThat(statusWithoutCredentials()).as("before " + change).isEqualTo(200);
            covey(change.get(0).split(","));

            assertThat(statusWithoutCredentials()).as(change.get(0)).isEqualTo(401);
            assertThat(node.getWithoutCredentials("/metrics").statusCode()).isEqualTo(200);
            covey(
                    "backup",
                    "--to",
                    directory.resolve("backup-" + changes.indexOf(change)).toString());
            covey(change.get(1).split(","));
        }
        assertThat(statusWithoutCredentials())
                .as("after the loss of the last rule")
                .isEqualTo(401);
    }

    @Test
    void aBrowserSignsInWithALinkOrAToken() throws Exception {
        String token = covey("tokens", "create", "browser", "--monitor").strip();
        try (DashboardBrowser browser = DashboardBrowser.open(node.managementPort(), "en-US")) {
            browser.driver.get(covey("dashboard").strip());
            browser.named("Sign out").click();
            browser.awaitText("Authentication required");

            browser.type("API token", token);
            browser.named("Sign in").click();

            browser.awaitText("Sign out");
            assertThat(browser.text()).contains("browser");
            assertThat(node.log()).doesNotContain(token).doesNotContain("code=");
        } finally {
            covey("tokens", "delete", "browser");
        }
    }
}
