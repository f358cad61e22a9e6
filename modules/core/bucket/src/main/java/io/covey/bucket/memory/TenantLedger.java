package io.covey.bucket.memory;

import io.covey.bucket.tenant.TenantSizes;
import io.covey.bucket.tenant.TenantUsage;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** Counts what each tenant has in a bucket. It is derived from the bucket's data, and not part of a snapshot. */
public final class TenantLedger {
    private static final int ITEMS = Item.values().length;
    private static final long[] NOTHING = new long[ITEMS];

    /** Has no entry for a tenant without data. */
    private final Map<String, long[]> tenants = new HashMap<>();

    /** The messages of tenants in queues without a tenant, by client id or group. Has no empty entries. */
    private final Map<String, TenantSizes> shared = new HashMap<>();

    /** The components of a {@link TenantUsage}. */
    public enum Item {
        CONNECTIONS,
        SESSIONS,
        SUBSCRIPTIONS,
        RETAINED_BYTES,
        QUEUED_BYTES,
        DELAYED_BYTES
    }

    /** Adjusts a count of a tenant. Does nothing for the empty string. */
    public void add(String tenant, Item item, long added) {
        if (!tenant.isEmpty()) {
            long[] counts = tenants.computeIfAbsent(tenant, first -> new long[ITEMS]);
            counts[item.ordinal()] += added;
            if (counts[item.ordinal()] == 0 && Arrays.equals(counts, NOTHING)) {
                tenants.remove(tenant);
            }
        }
    }

    /** Like {@link #add}, for the tenant of a client id or topic. */
    public void addFor(String name, Item item, long added) {
        add(Namespace.tenantOf(name), item, added);
    }

    /** Counts a message in memory that enters (1) or leaves (-1) the queue of a session or group, unless that has a tenant. */
    public void addShared(String consumer, Message message, long queueBytes, int sign) {
        if (Namespace.isScoped(message.topic()) && !Namespace.isOfTenant(consumer)) {
            TenantSizes sizes = shared.computeIfAbsent(consumer, first -> new TenantSizes());
            sizes.add(Namespace.tenantOf(message.topic()), sign, sign * queueBytes);
            removeIfEmpty(consumer, sizes);
        }
    }

    /** Counts the messages of a run that enter (1) or leave (-1) a queue without a tenant. */
    public void addShared(String consumer, TenantSizes run, int sign) {
        if (!run.isEmpty()) {
            TenantSizes sizes = shared.computeIfAbsent(consumer, first -> new TenantSizes());
            sizes.addAll(run, sign);
            removeIfEmpty(consumer, sizes);
        }
    }

    private void removeIfEmpty(String consumer, TenantSizes sizes) {
        if (sizes.isEmpty()) {
            shared.remove(consumer);
        }
    }

    /** Returns what tenants have in queues without a tenant, by client id or group. It must not be modified. */
    public Map<String, TenantSizes> shared() {
        return shared;
    }

    public boolean isEmpty() {
        return tenants.isEmpty();
    }

    /** Returns whether a tenant has any data. */
    public boolean has(String tenant) {
        return tenants.containsKey(tenant);
    }

    public long get(String tenant, Item item) {
        return tenants.getOrDefault(tenant, NOTHING)[item.ordinal()];
    }

    /** Returns a count of all tenants, in no particular order. */
    public LongStream all(Item item) {
        return tenants.values().stream().mapToLong(counts -> counts[item.ordinal()]);
    }

    /** Returns a hash of all counts, which is 0 if there are none. */
    public long digest() {
        long sum = 0;
        for (Map.Entry<String, long[]> tenant : tenants.entrySet()) {
            long hash = tenant.getKey().hashCode();
            for (long count : tenant.getValue()) {
                hash = (hash ^ (hash >>> 29) ^ count) * 0xBF58_476D_1CE4_E5B9L;
            }
            sum += hash ^ (hash >>> 32);
        }
        return sum;
    }

    public List<TenantUsage> list() {
        return tenants.entrySet().stream()
                .map(tenant -> usage(tenant.getKey(), tenant.getValue()))
                .toList();
    }

    private static TenantUsage usage(String tenant, long[] counts) {
        return new TenantUsage(tenant, counts[0], counts[1], counts[2], counts[3], counts[4], counts[5]);
    }
}
