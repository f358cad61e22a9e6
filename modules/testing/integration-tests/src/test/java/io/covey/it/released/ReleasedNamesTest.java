package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Users depend on the keys, metrics, routes, fields, commands, options and Helm values of every release. */
@Tag("smoke")
@BesideOthers
class ReleasedNamesTest {
    static List<Release> releases() throws IOException {
        return Release.with("names.txt");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everyReleasedNameStillExists(Release release) throws IOException {
        Set<String> current = PublicNames.ofThisBuild();

        assertThat(names(release))
                .extracting(name -> name.substring(0, name.indexOf(' ')))
                .containsOnly("key", "metric", "rest", "command", "helm");
        assertThat(names(release)).filteredOn(name -> !current.contains(name)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everyReleasedKeyHasARecordedDefault(Release release) throws IOException {
        List<String> recorded = Files.readAllLines(Release.KEYS).stream()
                .map(line -> "key " + line.substring(0, line.indexOf('\t')))
                .toList();

        assertThat(names(release)).filteredOn(name -> name.startsWith("key ")).isSubsetOf(recorded);
    }

    @Test
    void noRestNameOfTheFirstReleaseWasRemovedFromItsList() throws IOException {
        assertThat(names(new Release("0.1.0")))
                .filteredOn(name -> name.startsWith("rest "))
                .hasSize(1_253);
    }

    private static List<String> names(Release release) throws IOException {
        return Files.readAllLines(release.file("names.txt"));
    }
}
