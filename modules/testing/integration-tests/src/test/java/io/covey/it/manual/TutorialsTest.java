package io.covey.it.manual;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.it.BesideOthers;
import io.covey.it.ExternalTools;
import io.covey.it.repository.RepositoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each tutorial as it is printed. */
@Timeout(300)
@BesideOthers
@Tag("packaging")
class TutorialsTest {
    private static final String FOLDER = "docs/start/";

    /** {@code ComposeTest} and {@code scripts/kubernetes-test} run these, on the containers that they have. */
    private static final Set<String> IN_CONTAINERS = Set.of("sink-tutorial.md", "kubernetes-tutorial.md");

    @TempDir
    Path scratch;

    static List<String> tutorials() throws IOException {
        try (Stream<Path> pages = Files.list(RepositoryFiles.ROOT.resolve(FOLDER))) {
            return pages.map(page -> page.getFileName().toString())
                    .filter(name -> !IN_CONTAINERS.contains(name))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("tutorials")
    void printsWhatItShows(String tutorial) throws Exception {
        ExternalTools.requireMosquittoClients();
        ExternalTools.require("mosquitto", "openssl", "curl");
        try (Terminal terminal = new Terminal(scratch)) {
            terminal.follow(Page.read(FOLDER + tutorial));
        }
    }

    @Test
    void aFailedCommandOrMissingOutputIsNoticed() throws IOException {
        try (Terminal terminal = new Terminal(scratch)) {
            assertThatThrownBy(() -> terminal.follow(new Page("```sh\nfalse\necho a\n```\n```text\na\n```")))
                    .hasMessageContaining("the exit status");
            assertThatThrownBy(() -> terminal.follow(new Page("```sh\necho a\n```\n```text\nb\n```")))
                    .hasMessageContaining("subsequence");
        }
    }
}
