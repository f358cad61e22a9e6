package io.covey.server.reload;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A start takes a limit for lowered only if a record shows a higher one. */
@NullMarked
class RetentionRecordTest {
    private static final Configuration LIMITED = configuration(
            "mqtt.queue.messages=20",
            "mqtt.queue.overflow=drop-oldest",
            "mqtt.session.expiry.max=1h",
            "tenants.acme.queued-bytes=1MB",
            "tenants.acme.overflow=evict");

    private static Configuration configuration(String... assignments) {
        return ConfigurationLoader.load(null, Map.of(), List.of(assignments));
    }

    private static String recordOf(Configuration applied) {
        return RetentionRecord.decode("").after(applied).encode();
    }

    @Test
    void dataOfAnEarlierReleaseShowNoChange() {
        assertThat(RetentionRecord.lowered("", LIMITED)).isEmpty();
    }

    @Test
    void anUnchangedConfigurationLowersNothing() {
        assertThat(RetentionRecord.lowered(recordOf(LIMITED), LIMITED)).isEmpty();
    }

    @Test
    void theDefaultsAreRecordedToo() {
        assertThat(RetentionRecord.lowered(recordOf(configuration()), LIMITED))
                .containsEntry("mqtt.queue.messages", "0")
                .containsKeys("mqtt.session.expiry.max", "tenants.acme.queued-bytes");
    }
}
