package io.covey.broker.tenant;

import io.covey.broker.lane.Lanes;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.tenant.FairShare;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.bucket.tenant.TenantUsage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * What the tenants have in all buckets. An unavailable partition keeps its last values, so a failover neither lifts a
 * quota nor counts data twice. Confined to the event loop of its lanes.
 */
final class StoredUsage {
    /** Eviction continues down to this share of the quota, so that the next messages do not start it again. */
    private static final double EVICT_TO = 0.9;

    private final Lanes lanes;
    private final List<Result.TenantUsages> partitions;
    private final boolean[] reading;
    private final Map<String, TenantUsage> totals = new HashMap<>();
    private int trimming;

    StoredUsage(Lanes lanes) {
        this.lanes = lanes;
        this.partitions =
                new ArrayList<>(Collections.nCopies(lanes.count(), new Result.TenantUsages(0, List.of(), List.of())));
        this.reading = new boolean[lanes.count()];
    }

    /** Reads every partition that is not being read, and runs the callback after each response. */
    void read(Runnable responded) {
        for (int i = 0; i < reading.length; i++) {
            int partition = i;
            if (!reading[partition]) {
                reading[partition] = true;
                lanes.poll(
                        partition,
                        new MaintenanceCommand.ReadTenants(
                                partitions.get(partition).digest()),
                        result -> {
                            reading[partition] = false;
                            replace(partition, (Result.TenantUsages) result);
                            responded.run();
                        });
            }
        }
    }

    private void replace(int partition, Result.TenantUsages read) {
        if (read.digest() != partitions.get(partition).digest()) {
            read.tenants().forEach(usage -> totals.merge(usage.tenant(), usage, (sum, more) -> sum.plus(more, 1)));
            partitions.set(partition, read).tenants().forEach(this::subtract);
        }
    }

    private void subtract(TenantUsage usage) {
        totals.computeIfPresent(usage.tenant(), (tenant, sum) -> {
            TenantUsage rest = sum.plus(usage, -1);
            return rest.isEmpty() ? null : rest;
        });
    }

    /** Returns the partitions whose latest read has no response yet. */
    List<Integer> pending() {
        return IntStream.range(0, reading.length)
                .filter(i -> reading[i])
                .boxed()
                .toList();
    }

    Map<String, TenantUsage> totals() {
        return totals;
    }

    /** Returns the queues without a tenant that have messages of tenants. The parts of a group are one. */
    List<SharedBacklog> shared() {
        Map<String, SharedBacklog> all = new TreeMap<>();
        partitions.forEach(
                each -> each.shared().forEach(part -> all.merge(part.consumer(), part, SharedBacklog::plus)));
        return List.copyOf(all.values());
    }

    /** Evicts from these tenants' largest queues, unless an earlier eviction is still in flight. */
    void trim(Set<String> tenants, TenantQuotas quotas) {
        if (tenants.isEmpty() || trimming > 0) {
            return;
        }
        Map<String, long[]> queued = new TreeMap<>();
        for (int partition = 0; partition < reading.length; partition++) {
            for (TenantUsage usage : partitions.get(partition).tenants()) {
                if (tenants.contains(usage.tenant())) {
                    queued.computeIfAbsent(usage.tenant(), first -> new long[reading.length])[partition] =
                            usage.queuedBytes();
                }
            }
        }
        queued.forEach((tenant, bytes) -> trim(tenant, bytes, quotas.of(tenant).of(TenantResource.QUEUED_BYTES)));
    }

    private void trim(String tenant, long[] bytes, long quota) {
        TenantUsage total = totals.get(tenant);
        long kept = FairShare.of(
                LongStream.of(bytes), (long) (quota * EVICT_TO) - (total == null ? 0 : total.delayedBytes()));
        for (int partition = 0; partition < bytes.length; partition++) {
            if (bytes[partition] > kept) {
                trimming++;
                lanes.lane(partition)
                        .submit(new MaintenanceCommand.TrimTenant(tenant, kept, quota), true, result -> trimming--);
            }
        }
    }
}
