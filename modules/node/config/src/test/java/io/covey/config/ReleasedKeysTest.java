package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Checks that existing configuration files keep their meaning. The list of keys changes only with a release. */
class ReleasedKeysTest {
    /** The defaults that the next release changes. The changelog lists each under its upgrade steps. */
    private static final Map<String, String> CHANGED =
            Map.of("cluster.encryption", "auto", "access.refused-publish", "dead-letter");

    @ParameterizedTest
    @CsvFileSource(resources = "/released-keys.tsv", delimiter = '\t', quoteCharacter = '\'')
    void aReleasedKeyExistsWithItsDefault(String key, String defaultValue) {
        assertThat(Settings.ALL)
                .filteredOn(setting -> setting.key().equals(key))
                .extracting(setting -> Objects.requireNonNullElse(setting.defaultValue(), ""))
                .containsExactly(CHANGED.getOrDefault(key, defaultValue));
    }
}
