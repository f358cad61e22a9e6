package io.covey.it.repository;

import static io.covey.it.repository.RepositoryFiles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keeps each page short enough to read. Code blocks, link targets and generated pages do not count. */
@Tag("smoke")
@BesideOthers
class WordBudgetTest {
    private static final Pattern NOT_PROSE = Pattern.compile("(?ms)^ *```.*?^ *```|(?<=])\\([^)]*\\)");
    private static final Pattern WORD = Pattern.compile("\\S*[\\p{L}\\p{N}]\\S*");
    private static final Pattern GENERATED = Pattern.compile("<!-- Generated |Written by `scripts/conformance`");

    @ParameterizedTest
    @CsvSource({
        "docs/start, 1200",
        "docs/concepts, 1600",
        "docs/guides, 1200",
        "docs/reference, 3000",
        "ARCHITECTURE.md, 3000",
        "CONTRIBUTING.md, 999"
    })
    void everyPageIsShort(String part, long wordsMax) throws IOException {
        assertThat(pagesIn(ROOT.resolve(part)))
                .isNotEmpty()
                .allSatisfy(page -> assertThat(wordsIn(page)).as("%s", page).isLessThanOrEqualTo(wordsMax));
    }

    @Test
    void everyReleaseInTheChangelogIsShort() throws IOException {
        assertThat(Files.readString(ROOT.resolve("CHANGELOG.md")).split("\n## ", -1))
                .allSatisfy(release -> assertThat(words(release)).isLessThan(500));
    }

    @Test
    void onlyProseCounts() {
        assertThat(words("# A title\n\n| [one link](a.md) | `b` |\n|---|---|\n\n```sh\nnot these\n```\n"))
                .isEqualTo(5);
    }

    private static long wordsIn(Path page) throws IOException {
        String text = Files.readString(page);
        return GENERATED.matcher(text).find() ? 0 : words(text);
    }

    private static List<Path> pagesIn(Path part) throws IOException {
        return RepositoryFiles.all().stream()
                .filter(file -> file.startsWith(part) && RepositoryFiles.isMarkdown(file))
                .toList();
    }

    private static long words(String markdown) {
        return WORD.matcher(NOT_PROSE.matcher(markdown).replaceAll(""))
                .results()
                .count();
    }
}
