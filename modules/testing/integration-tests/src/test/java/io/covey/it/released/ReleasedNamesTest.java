package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A key, metric, route, field, command, option or Helm value of the latest release is not removed unannounced. */
@Tag("smoke")
@BesideOthers
class ReleasedNamesTest {
    @Test
    void everyRemovedNameIsInTheChangelog() throws IOException {
        Release release = Release.latest();
        String changelog = Files.readString(Release.ROOT.resolve("CHANGELOG.md"));
        String changes = changelog.substring(0, changelog.indexOf("\n## " + release.version() + "\n"));

        assertThat(names())
                .extracting(name -> name.substring(0, name.indexOf(' ')))
                .containsOnly("key", "metric", "rest", "command", "helm");
        assertThat(unannounced(names(), PublicNames.ofThisBuild(), changes))
                .as("removed names that CHANGELOG.md does not have in backticks")
                .isEmpty();
    }

    @Test
    void aRemovalIsAnnouncedByItsOwnNameOrByItsParent() {
        List<String> released = List.of(
                "command kick",
                "command kick --end",
                "command top",
                "command top --max",
                "key a.b",
                "rest GET /a response.b",
                "rest GET /a response.b[].c");
        Set<String> current = Set.of("command kick");

        assertThat(unannounced(released, current, "`covey kick --end`, `covey top`, `a.b`, `b` of `GET /a`"))
                .isEmpty();
        assertThat(unannounced(released, current, "`covey kick --endless`, top, `a.b.c`, `b` of `GET /other`"))
                .containsExactly("command kick --end", "command top", "key a.b", "rest GET /a response.b");
    }

    @Test
    void everyReleasedKeyHasARecordedDefault() throws IOException {
        List<String> recorded = Files.readAllLines(Release.KEYS).stream()
                .map(line -> "key " + line.substring(0, line.indexOf('\t')))
                .toList();

        assertThat(names()).filteredOn(name -> name.startsWith("key ")).isSubsetOf(recorded);
    }

    /** Returns the removed names that the text lacks, without the options and fields of a removed parent. */
    private static List<String> unannounced(List<String> released, Set<String> current, String changes) {
        List<String> removed =
                released.stream().filter(name -> !current.contains(name)).toList();
        return removed.stream()
                .filter(name ->
                        removed.stream().noneMatch(parent -> name.matches(Pattern.quote(parent) + "[ .\\[=].*")))
                .filter(name ->
                        changes.lines().noneMatch(line -> spellings(name).allMatch(line::contains)))
                .toList();
    }

    /** Returns what one line of the changelog must have. For a REST field, that is its route and its own name. */
    private static Stream<String> spellings(String name) {
        String[] words = name.split(" ");
        List<String> parts = switch (words[0]) {
            case "command" -> List.of(name.replaceFirst("command", "covey"));
            case "rest" ->
                words.length == 3
                        ? List.of(words[1] + " " + words[2])
                        : List.of(words[1] + " " + words[2], words[3].replaceAll(".*[.?=]", ""));
            default -> List.of(words[1]);
        };
        return parts.stream().map(part -> "`" + part + "`");
    }

    private static List<String> names() throws IOException {
        return Files.readAllLines(Release.latest().file("names.txt"));
    }
}
