package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import io.covey.observability.BrokerMetrics;
import io.covey.server.TestKeyStore;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagementCertificateTest {
    @Test
    void theExpiryIsAMetric(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("covey.p12");
        TestKeyStore.make(store, "localhost", 90);
        ManagementSettings settings = ManagementSettings.of(ConfigurationLoader.load(
                Map.of(
                        "management.certificate-file",
                        store.toString(),
                        "management.key-password",
                        TestKeyStore.PASSWORD),
                "test"));
        BrokerMetrics metrics = new BrokerMetrics();

        settings.registerMetrics(metrics);

        assertThat(settings.certificate()).isNotNull();
        assertThat(metrics.scrape()).contains("covey_certificate_expiry_seconds{listener=\"(management)\"}");
    }
}
