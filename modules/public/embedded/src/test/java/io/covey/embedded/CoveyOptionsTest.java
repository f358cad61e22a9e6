package io.covey.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.config.MqttKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CoveyOptionsTest {
    @Test
    void aListMeansTheSameAsInAFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("covey.yaml"), """
                access: {rules: [allow all, deny all]}
                listeners: {tcp: {paths: ["/a,b", /c]}}
                mqtt: {receipt-topics: []}
                auth: {plugins: [one, two]}
                """);
        CoveyOptions options = new CoveyOptions()
                .set("access.rules", List.of("allow all", "deny all"))
                .set("listeners.tcp.paths", new String[] {"/a,b", "/c"})
                .set("mqtt.receipt-topics", Set.of())
                .set("auth.plugins", List.of("one", "two"));

        Configuration expected = ConfigurationLoader.load(file, Map.of(), List.of());
        Configuration actual = ConfigurationLoader.load(options.values(), "the test");

        assertThat(options.values().keySet())
                .allSatisfy(key -> assertThat(actual.text(key)).isEqualTo(expected.text(key)));
    }

    @Test
    void aValueOfTheWrongShapeIsRejected() {
        CoveyOptions options = new CoveyOptions();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.set("mqtt.max-packet-size", new int[] {1_000}))
                .withMessageStartingWith("mqtt.max-packet-size: a list is not allowed; expected a whole number");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.set("mqtt", Map.of("max-packet-size", 1_000)))
                .withMessageStartingWith("mqtt: a map is not allowed");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.set("auth.plugins", List.of(List.of("one"))))
                .withMessageStartingWith("auth.plugins: a nested list is not allowed");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options.set("auth.plugins", Arrays.asList("one", null)))
                .withMessageStartingWith("auth.plugins: null is not allowed");
        assertThat(options.values()).isEmpty();
    }

    @Test
    void durationsAndUnitsAreAccepted() {
        CoveyOptions options = new CoveyOptions()
                .set("mqtt.session.expiry.max", Duration.ofDays(7))
                .set("batch.lazy-linger", Duration.ofNanos(1_500_000))
                .set("mqtt.max-packet-size", "2MB");

        Configuration configuration = ConfigurationLoader.load(options.values(), "the test");

        assertThat(configuration.get(MqttKeys.SESSION_EXPIRY_MAX)).isEqualTo(Duration.ofDays(7));
        assertThat(configuration.text("batch.lazy-linger")).isEqualTo("1500");
        assertThat(configuration.get(MqttKeys.MAX_PACKET_SIZE)).isEqualTo(2 << 20);
    }
}
