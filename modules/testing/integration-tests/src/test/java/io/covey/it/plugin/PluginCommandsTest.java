package io.covey.it.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.CoveyCommand;
import io.covey.it.NumberedTraffic;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that load plugins themselves. */
@Timeout(180)
@BesideOthers
class PluginCommandsTest {
    private static final String RULE = "SELECT same(payload) AS p FROM \"" + NumberedTraffic.TOPICS + "/#\"";

    @TempDir
    Path directory;

    @Test
    void commandsLoadPluginsWithoutANode() throws Exception {
        String plugin = PluginJar.installJournal(directory, "first");
        assertThat(CoveyCommand.runAsProcess(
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
        assertThat(CoveyCommand.runAsProcess(0, "", List.of("check", "--start-plugins", "--set", plugin)))
                .contains("plugin started", "its authenticator is not used");
        assertThat(CoveyCommand.runAsProcess(2, "", List.of("check", "--set", plugin + "-missing")))
                .contains("an existing directory")
                .hasLineCount(1);
    }
}
