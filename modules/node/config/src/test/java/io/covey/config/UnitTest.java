package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks durations and sizes with a unit suffix. */
class UnitTest {
    private static final Map<Unit, String> SUFFIXES = Map.of(
            Unit.MICROSECONDS,
            "us",
            Unit.MILLISECONDS,
            "ms",
            Unit.SECONDS,
            "s",
            Unit.BYTES,
            "B",
            Unit.BYTES_PER_SECOND,
            "B");

    private static Configuration load(String key, String value) {
        return ConfigurationLoader.load(Map.of(key, value), "the test");
    }

    static Stream<Setting> durationsAndSizes() {
        return Settings.ALL.stream()
                .filter(setting -> SUFFIXES.containsKey(setting.range().unit()));
    }

    @ParameterizedTest
    @MethodSource("durationsAndSizes")
    void everyDurationAndSizeAcceptsASuffixWithinItsRange(Setting setting) {
        // Only the default listener needs no port.
        String key = setting.key().replace("listeners.*", "listeners.tcp").replace("*", "remote");
        String suffix = SUFFIXES.get(setting.range().unit());

        assertThat(load(key, setting.max() + suffix).number(key)).isEqualTo(setting.max());
        assertThatThrownBy(() -> load(key, (setting.max() + 1) + suffix)).isInstanceOf(ConfigurationException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "batch.linger, 500us, 500", "batch.linger, 2ms, 2000", "batch.linger, 500, 500",
        "auth.http.timeout, 250ms, 250", "auth.http.timeout, 1.5s, 1500", "auth.http.timeout, 250, 250",
        "mqtt.session.expiry.max, 30s, 30", "mqtt.session.expiry.max, 5m, 300", "mqtt.session.expiry.max, 12H, 43200",
        "mqtt.session.expiry.max, 7d, 604800", "mqtt.session.expiry.max, 2_000ms, 2", "mqtt.session.expiry.max, 0d, 0",
        "mqtt.queue.bytes, 512KB, 524288", "mqtt.queue.bytes, 2MB, 2097152", "mqtt.queue.bytes, 2 MiB, 2097152",
        "mqtt.queue.bytes, 1gb, 1073741824", "mqtt.queue.bytes, 1TB, 1099511627776", "mqtt.queue.bytes, 1.5KB, 1536",
        "mqtt.client.byte-rate, 1MB, 1048576"
    })
    void aValueIsShownAsABareNumberOfTheBaseUnit(String key, String written, String shown) {
        Configuration configuration = load(key, written);

        assertThat(configuration.describe()).contains(key + " = " + shown + "  # the test");
        assertThat(configuration.entries())
                .filteredOn(entry -> entry.key().equals(key))
                .extracting(Configuration.Entry::value)
                .containsExactly(shown);
    }

    @ParameterizedTest
    @CsvSource({
        "mqtt.connect-timeout, 1500ms",
        "mqtt.connect-timeout, 2MB",
        "mqtt.connect-timeout, 2h",
        "mqtt.connect-timeout, 2.0",
        "mqtt.connect-timeout, -1s",
        "mqtt.connect-timeout, s",
        "mqtt.connect-timeout, 1m30s",
        "mqtt.session.expiry.max, 18446744073709551617s",
        "mqtt.queue.bytes, 2m",
        "mqtt.queue.bytes, 1.1KB",
        "mqtt.memory-limit, 16777216TB",
        "mqtt.connections, 1KB",
        "mqtt.connection-rate, 5s"
    })
    void anInvalidValueIsRejected(String key, String written) {
        assertThatThrownBy(() -> load(key, written))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith(key + ": '" + written + "' (from the test) is not allowed");
    }

    @Test
    void theErrorNamesFileLineKeyValueAndTheAllowedValues(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("covey.yaml"), "mqtt:\n  connect-timeout: 2MB\n");

        assertThatThrownBy(() -> ConfigurationLoader.load(file, Map.of(), List.of()))
                .hasMessage("mqtt.connect-timeout: '2MB' (from " + file + " line 2) is not allowed; expected a whole"
                        + " number from 1 to 3600 (seconds), or the equivalent with a unit: us, ms, s, m, h, d");
    }

    @Test
    void everySourceAcceptsUnits(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("covey.yaml"), "mqtt:\n  session.expiry.max: 7d\n");

        Configuration configuration = ConfigurationLoader.load(
                file,
                Map.of("COVEY_MQTT__MAX_PACKET_SIZE", "2MB"),
                List.of("batch.linger=2ms", "cluster.lease=3s"),
                Map.of("mqtt.keep-alive-max", "5m"));

        assertThat(configuration.get(MqttKeys.SESSION_EXPIRY_MAX)).isEqualTo(Duration.ofDays(7));
        assertThat(configuration.get(MqttKeys.MAX_PACKET_SIZE)).isEqualTo(2 << 20);
        assertThat(configuration.micros(ClusterKeys.BATCH_LINGER)).isEqualTo(2_000);
        assertThat(configuration.millis(ClusterKeys.LEASE)).isEqualTo(3_000);
        assertThat(configuration.seconds(MqttKeys.KEEP_ALIVE_MAX)).isEqualTo(300);
    }
}
