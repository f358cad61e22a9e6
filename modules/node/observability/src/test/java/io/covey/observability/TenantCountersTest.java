package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TenantCountersTest {
    @Test
    void countersAddUpOverShardsAndTheirNumberIsBounded() {
        try (BrokerMetrics metrics = new BrokerMetrics()) {
            metrics.addTenants(new TenantMetrics(() -> null, () -> 100), () -> 2);
            for (int i = 0; i < 100 + 3; i++) {
                metrics.ofShard(0).trafficOf("t" + i).count(true, 10);
            }
            metrics.ofShard(1).trafficOf("t0").count(true, 5);
            metrics.ofShard(1).trafficOf("t0").count(false, 7);

            assertThat(metrics.scrape().lines().filter(line -> !line.contains("tenant=\"t") || line.contains("\"t0\"")))
                    .contains(
                            "covey_tenant_payload_bytes_total{direction=\"received\",tenant=\"t0\"} 15.0",
                            "covey_tenant_messages_total{direction=\"sent\",tenant=\"t0\"} 1.0",
                            "covey_tenant_messages_total{direction=\"received\",tenant=\"(others)\"} 3.0",
                            "covey_tenant_fallbacks_total 2.0");
        }
    }
}
