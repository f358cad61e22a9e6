package io.covey.it.repository;

import static io.covey.it.repository.RepositoryFiles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the index of {@code scripts} has one row for each script, apart from the parts in {@code lib}. */
@Tag("smoke")
@BesideOthers
class ScriptIndexTest {
    private static final Path INDEX = ROOT.resolve("scripts/README.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| \\[`([^`]+)`]");

    @Test
    void theIndexListsEveryScript() throws IOException {
        List<String> rows = ROW.matcher(Files.readString(INDEX))
                .results()
                .map(row -> row.group(1))
                .toList();

        assertThat(rows).as("the rows of %s", INDEX).containsExactlyInAnyOrderElementsOf(scripts());
    }

    private static List<String> scripts() throws IOException {
        try (Stream<Path> files = Files.list(ROOT.resolve("scripts"))) {
            return files.filter(file -> Files.isRegularFile(file) && !file.equals(INDEX))
                    .map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith("."))
                    .toList();
        }
    }
}
