package io.covey.observability;

import io.covey.broker.spi.TenantTraffic;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The tenants' counters for billing, since the process started. Thread-safe. */
final class TenantCounters implements MultiCollector {
    /** Further tenants are counted together, under a name that no tenant can have. */
    static final int TENANTS_MAX = 10_000;

    private static final String OTHERS = "(others)";

    private final Map<String, Counters> tenants = new ConcurrentHashMap<>();
    private final Meters meters = new Meters();

    private record Counters(LongAdder received, LongAdder receivedBytes, LongAdder sent, LongAdder sentBytes)
            implements TenantTraffic {
        @Override
        public void count(boolean isReceived, int payloadBytes) {
            (isReceived ? received : sent).increment();
            (isReceived ? receivedBytes : sentBytes).add(payloadBytes);
        }
    }

    TenantTraffic of(String tenant) {
        return tenants.computeIfAbsent(
                tenants.size() < TENANTS_MAX || tenants.containsKey(tenant) ? tenant : OTHERS,
                name -> new Counters(
                        meters.counter(Metric.TENANT_MESSAGES, name, "received"),
                                meters.counter(Metric.TENANT_PAYLOAD_BYTES, name, "received"),
                        meters.counter(Metric.TENANT_MESSAGES, name, "sent"),
                                meters.counter(Metric.TENANT_PAYLOAD_BYTES, name, "sent")));
    }

    @Override
    public MetricSnapshots collect() {
        return meters.collect();
    }
}
