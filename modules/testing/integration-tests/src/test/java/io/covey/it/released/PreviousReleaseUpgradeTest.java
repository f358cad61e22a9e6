package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ExternalTools;
import io.covey.it.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Builds the previous release from the Git history, then upgrades and rolls back a cluster of it under load. */
@Tag("search")
class PreviousReleaseUpgradeTest {
    @Test
    void aRollingUpgradeAndItsRollbackLoseNothing() throws Exception {
        assertThat(upgrade("previous")).contains("becomes TO", "becomes FROM", "tenant acme", "all promises kept");
    }

    private static String upgrade(String... arguments) throws Exception {
        ExternalTools.require("git", "mvn");
        ExternalTools.missing(Files.exists(Release.ROOT.resolve(".git")) ? null : "the Git history is missing");
        // Marks this build as current. Otherwise the script could rebuild the jars that other tests are using.
        Files.setLastModifiedTime(Path.of("target/harness-lib"), FileTime.from(Instant.now()));
        Path log = NodeProcess.work().resolve("upgrade-test.log");
        List<String> command = new ArrayList<>(
                List.of(Release.ROOT.resolve("scripts/upgrade-test").toString()));
        command.addAll(List.of(arguments));

        Process script = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean exited = script.waitFor(20, TimeUnit.MINUTES);
            String output = Files.readString(log);
            System.out.println(output);

            assertThat(exited).as(output).isTrue();
            assertThat(script.exitValue()).as(output).isZero();
            return output;
        } finally {
            script.descendants().forEach(ProcessHandle::destroyForcibly);
            script.destroyForcibly();
        }
    }
}
