package io.covey.server.reload;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.management.retention.RetentionKeys;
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

    @Test
    void aChangedPolicyIsKeptInsteadOfRemovingItsLimit() {
        Configuration rejecting =
                configuration("mqtt.queue.messages=20", "mqtt.session.expiry.max=1h", "tenants.acme.queued-bytes=1MB");

        assertThat(RetentionRecord.lowered(recordOf(rejecting), LIMITED))
                .isEqualTo(Map.of("mqtt.queue.overflow", "refuse", "tenants.acme.overflow", "reject"));
        assertThat(RetentionRecord.lowered(recordOf(LIMITED), rejecting)).isEmpty();
    }

    @Test
    void aTargetIsIdentifiedByItsWholeUrlWithoutTheCredentials() {
        Configuration first = sink("https://ann:old@hooks.example.com/customer-a?db=plant");

        assertThat(RetentionKeys.targets(sink("https://ann:new@hooks.example.com/customer-a?db=plant")))
                .isEqualTo(RetentionKeys.targets(first));
        for (String other : List.of("customer-b?db=plant", "customer-a?db=test")) {
            Configuration next = sink("https://ann:old@hooks.example.com/" + other);
            assertThat(RetentionKeys.targets(next)).isNotEqualTo(RetentionKeys.targets(first));
            assertThat(RetentionKeys.changes(first, next)).containsOnlyKeys("sinks.x.url");
            assertThat(RetentionKeys.changes(first, next).toString()).doesNotContain("old", "customer");
        }
    }

    private static Configuration sink(String url) {
        return configuration("sinks.x.type=http", "sinks.x.url=" + url);
    }
}
