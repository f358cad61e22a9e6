package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Checks that existing configuration files keep their meaning. The list of keys changes only with a release. */
class ReleasedKeysTest {
    /** The defaults that the next release changes. The changelog lists each under its upgrade steps. */
    private static final Map<String, String> CHANGED = Map.ofEntries(
            Map.entry("auth.bind-sessions", "true"),
            Map.entry("management.trust-local", "auto"),
            Map.entry("cluster.encryption", "permissive"),
            Map.entry("cluster.backup-count", "auto"),
            Map.entry("mqtt.connect-timeout", "90"),
            Map.entry("storage.durability", "fsync"),
            Map.entry("mqtt.queue.transient-messages", "0"),
            Map.entry("mqtt.queue.transient-bytes", "0"),
            Map.entry("validations.*.mqtt3-action", "dead-letter"),
            Map.entry("access.refused-publish", "reject"),
            Map.entry("mqtt.queue.overflow", "refuse"),
            Map.entry("mqtt.memory-overflow", "refuse"));

    @ParameterizedTest
    @CsvFileSource(resources = "/released-keys.tsv", delimiter = '\t', quoteCharacter = '\'')
    void aReleasedKeyExistsWithItsDefault(String key, String defaultValue) {
        assertThat(Settings.ALL)
                .filteredOn(setting -> setting.key().equals(key))
                .extracting(setting -> Objects.requireNonNullElse(setting.defaultValue(), ""))
                .containsExactly(CHANGED.getOrDefault(key, defaultValue));
    }
}
