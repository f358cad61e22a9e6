package io.covey.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.config.MqttKeys;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CoveyOptionsTest {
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
