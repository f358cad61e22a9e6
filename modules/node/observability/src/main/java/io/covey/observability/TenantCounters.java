package io.covey.observability;

import io.covey.broker.spi.TenantTraffic;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/** The tenants' counters for billing, since the process started. Thread-safe. */
final class TenantCounters implements MultiCollector {
    /** Further tenants are counted together, under a name that no tenant can have. */
    private static final String OTHERS = "(others)";

    private final Map<String, Counters> tenants = new ConcurrentHashMap<>();
    private final Meters meters = new Meters();
    private volatile IntSupplier tenantsMax = () -> 0;

    private record Counters(LongAdder received, LongAdder receivedBytes, LongAdder sent, LongAdder sentBytes)
            implements TenantTraffic {
        @Override
        public void count(boolean isReceived, int payloadBytes) {
            (isReceived ? received : sent).increment();
            (isReceived ? receivedBytes : sentBytes).add(payloadBytes);
        }
    }

    /** Sets how many tenants get their own series. They keep them until the process exits. */
    void limit(IntSupplier max) {
        tenantsMax = max;
    }

    TenantTraffic of(String tenant) {
        return tenants.computeIfAbsent(
                tenants.size() < tenantsMax.getAsInt() || tenants.containsKey(tenant) ? tenant : OTHERS,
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
