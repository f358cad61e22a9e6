package io.covey.it.repository;

import static io.covey.it.repository.RepositoryFiles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JUnit accepts any tag, so a misspelt one would silently put a test into the wrong tier. */
@Tag("smoke")
@BesideOthers
class TestTagsTest {
    /** The tags that are not in {@code suite.tags}. Only RouteIntakeTest reads {@code joining}, to choose its fixture. */
    private static final String OTHER_TAGS = "gate|slow|smoke|sampled|timed|beside-others|joining";

    private static final Pattern TAG = Pattern.compile("@(?:org\\.junit\\.jupiter\\.api\\.|Arch)?Tag\\(([^)]*)\\)");

    private final String pom = Files.readString(ROOT.resolve("pom.xml"));
    private final String allowed =
            find(Pattern.compile("<suite.tags>(.*?)<"), pom).get(0) + "|" + OTHER_TAGS;

    TestTagsTest() throws IOException {}

    @Test
    void everyTagIsKnown() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : find(Pattern.compile("<module>(.*?)<"), pom)) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src"))) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }

        assertThat(sources).isNotEmpty();
        for (Path source : sources) {
            assertThat(unknownTags(Files.readString(source)))
                    .as("unknown tags in %s; expected a literal out of %s", ROOT.relativize(source), allowed)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Tag(\"fault\")", "ArchTag(\"Slow\")", "Tag(SLOW)", "org.junit.jupiter.api.Tag(\"smokes\")"})
    void aMisspeltTagIsReported(String annotation) {
        assertThat(unknownTags("@" + annotation)).hasSize(1);
    }

    private List<String> unknownTags(String source) {
        return find(TAG, source).stream()
                .filter(argument -> !argument.matches("\"(" + allowed + ")\""))
                .toList();
    }

    private static List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
