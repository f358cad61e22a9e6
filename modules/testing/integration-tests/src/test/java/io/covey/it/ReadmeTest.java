package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.manual.Page;
import io.covey.it.manual.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of README.md and of the first examples of two guides, and compares their output with the documented one. */
@Timeout(300)
@BesideOthers
class ReadmeTest {
    @TempDir
    Path scratch;

    @BeforeAll
    static void requireClients() throws IOException, InterruptedException {
        ExternalTools.requireMosquittoClients();
    }

    private static Page quickStart() throws IOException {
        return Page.read("README.md").section("Quick start");
    }

    /** Returns the quick start's command that runs a node in an existing clone. */
    static String startCommand() throws IOException {
        String command = quickStart().blocks("sh").get(0).strip();
        assertThat(command).isEqualTo("scripts/covey start");
        return command;
    }

    private static String startNode(Terminal terminal, String command) throws Exception {
        Path output = terminal.start(command);
        Waiting.untilDone(
                "the node is ready", () -> assertThat(output).content().contains("covey ready"));
        return Files.readString(output);
    }

    /** Asserts that the lines which the page shows were printed in order, ignoring numbers. */
    private static void assertPrinted(Page page, String printed) {
        assertThat(printed.lines().map(ReadmeTest::withoutNumbers))
                .containsSubsequence(
                        page.output().stream().map(ReadmeTest::withoutNumbers).toList());
    }

    private static String withoutNumbers(String line) {
        return line.replaceAll("\\d+", "0");
    }

    @Test
    void oneNodeServesThisMachineAndIsBackedUp() throws Exception {
        List<String> commands = quickStart().blocks("sh");
        assertThat(commands).hasSize(2);
        try (Terminal terminal = new Terminal(scratch)) {
            String ready = startNode(terminal, startCommand());
            assertPrinted(quickStart(), ready + terminal.run(commands.get(1)));
            terminal.interrupt();

            Page backup = Page.read("docs/guides/operate/backup.md").section("Back up stopped nodes");
            assertPrinted(backup, terminal.run(backup.script() + "test -d data2"));
        }
    }

    /** ComposeTest runs the first command, and scripts/kubernetes-test the tutorial's installation. */
    @Test
    void theClusterCommandsAreTheTestedOnes() throws IOException {
        List<String> blocks = Page.read("README.md").section("Run a cluster").blocks("sh");

        assertThat(blocks.get(0)).startsWith("scripts/compose up ");
        assertThat(Path.of(System.getProperty("covey.root"), "docs/start/kubernetes-tutorial.md"))
                .content()
                .contains(blocks.get(1).strip().lines().toList());
    }

    @Test
    void theChineseReadmeHasTheSameCommands() throws IOException {
        assertThat(Page.read("README.zh-CN.md").script().replaceAll(" +# .*", ""))
                .isEqualTo(Page.read("README.md").script().replaceAll(" +# .*", ""));
    }

    /** The password is typed into a pipe, as there is no terminal. */
    @Test
    void onlyTheUsersOfAPasswordFileAreAccepted() throws Exception {
        List<String> commands = Page.read("docs/guides/secure/authentication.md")
                .section("Password file")
                .script()
                .replaceAll(" +# .*", "")
                .lines()
                .toList();
        assertThat(commands).hasSize(3);
        try (Terminal terminal = new Terminal(scratch)) {
            terminal.run(commands.get(0) + " --password-stdin <<<secret");
            startNode(terminal, commands.get(1));

            String publish = commands.get(2) + " -q 1";
            terminal.run(publish);
            assertThat(terminal.run("! " + publish.replace("-P secret", "-P other")))
                    .contains("refused");
        }
    }
}
