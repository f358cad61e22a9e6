package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Checks that existing configuration files keep their meaning. The list of keys changes only with a release. */
class ReleasedKeysTest {
    /** The defaults that the next release changes. The changelog lists each under its upgrade steps. */
    private static final Map<String, String> CHANGED =
            Map.of("cluster.encryption", "auto", "access.refused-publish", "dead-letter");

    /** The keys that the next release removes. */
    private static final Set<String> REMOVED = Set.of("mqtt.delayed.retry-timeout");

    @ParameterizedTest
    @CsvFileSource(resources = "/released-keys.tsv", delimiter = '\t', quoteCharacter = '\'')
    void aReleasedKeyExistsWithItsDefault(String key, String defaultValue) {
        assertThat(Settings.ALL)
                .filteredOn(setting -> setting.key().equals(key))
                .extracting(setting -> Objects.requireNonNullElse(setting.defaultValue(), ""))
                .isEqualTo(REMOVED.contains(key) ? List.of() : List.of(CHANGED.getOrDefault(key, defaultValue)));
    }
}
