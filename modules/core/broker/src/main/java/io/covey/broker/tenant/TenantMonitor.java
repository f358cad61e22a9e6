package io.covey.broker.tenant;

import io.covey.broker.lane.Lanes;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.link.TenantLoad;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.control.NodeState;
import io.covey.routing.ShardAddress;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Measures the tenants once a second: reads all buckets, exchanges the shards' loads with the other nodes, and gives
 * the sums to this node's shards. It does nothing until it has quotas. Confined to the event loop of the first shard,
 * except where a method says otherwise.
 */
public final class TenantMonitor {
    /** The shard that runs this class on every node. */
    public static final int SHARD = 0;

    private static final int PERIOD_MICROS = 1_000_000;

    /** A node that has not measured yet enforces nothing, so it starts as soon as it can. */
    private static final int FIRST_MICROS = 20_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final NodeState state;
    private final NodeLink link;
    private final StoredUsage stored;
    private final Map<Long, List<TenantLoad>> nodes = new HashMap<>();
    private final Map<ShardTenants, ShardTenants.Report> reports = new HashMap<>();
    private List<ShardTenants> shards = List.of();
    private final Consumer<TenantReport> measured;
    private volatile Supplier<QueueSpace> space = () -> QueueSpace.UNLIMITED;
    private Set<String> fillingNode = Set.of();

    private volatile TenantQuotas quotas = TenantQuotas.UNLIMITED;
    private Set<String> evicting = Set.of();
    private int awaitedShards;
    private boolean published = true;
    private volatile @Nullable TenantReport report;

    public TenantMonitor(
            EventLoop loop,
            ShardStatus status,
            NodeState state,
            NodeLink link,
            Lanes lanes,
            Consumer<TenantReport> measured) {
        this.measured = measured;
        this.loop = loop;
        this.status = status;
        this.state = state;
        this.link = link;
        this.stored = new StoredUsage(lanes);
    }

    /** Sets the quotas of these shards, and starts measuring at the first call. Thread-safe. */
    public void limit(List<ShardTenants> ofNode, TenantQuotas changed) {
        loop.submit(() -> {
            boolean isFirst = shards.isEmpty();
            shards = ofNode;
            quotas = changed;
            TenantReport last = report;
            shards.forEach(shard -> shard.update(changed, last == null ? Map.of() : last.tenants()));
            if (isFirst) {
                tick();
            }
        });
    }

    /** Returns the latest measurement, or null if there is none yet. Thread-safe. */
    public @Nullable TenantReport report() {
        return report;
    }

    /** Returns the active quotas. Thread-safe. */
    public TenantQuotas quotas() {
        return quotas;
    }

    /** Sets the source of this node's space for queues, which must not block. Thread-safe. */
    public void measureSpace(Supplier<QueueSpace> ofNode) {
        space = ofNode;
    }

    public void received(ShardMessage.TenantLoads loads) {
        nodes.put(loads.from(), loads.loads());
    }

    private void tick() {
        if (status.isOver()) {
            return;
        }
        boolean measures = status.takesClients();
        loop.schedule(measures || report != null ? PERIOD_MICROS : FIRST_MICROS, this::tick);
        if (!measures) {
            return;
        }
        if (!published) {
            publish(); // without what a stalled partition or shard owes
        }
        published = false;
        stored.read(this::publishIfComplete);
        if (awaitedShards == 0) {
            awaitedShards = shards.size();
            shards.forEach(shard -> shard.report(own -> loop.submit(() -> reported(shard, own))));
        }
    }

    private void reported(ShardTenants shard, ShardTenants.Report own) {
        reports.put(shard, own);
        if (--awaitedShards > 0 || status.isOver()) {
            return;
        }
        Map<String, TenantLoad> sums = new HashMap<>();
        for (ShardTenants each : shards) {
            reports.getOrDefault(each, own).loads().forEach(load -> sums.merge(load.tenant(), load, TenantLoad::plus));
        }
        fillingNode.forEach(name -> sums.merge(name, TenantLoad.none(name).with(0, true), TenantLoad::plus));
        ShardMessage.TenantLoads loads = new ShardMessage.TenantLoads(state.node(), List.copyOf(sums.values()));
        received(loads);
        for (long node : state.members().nodes()) {
            if (node != state.node()) {
                link.send(new ShardAddress(node, SHARD), loads);
            }
        }
        publishIfComplete();
    }

    private void publishIfComplete() {
        if (published || awaitedShards > 0 || !stored.pending().isEmpty()) {
            return;
        }
        publish();
        // Eviction is idempotent, so it does not matter if two nodes disagree about who does it.
        if (Collections.min(state.members().nodes()) == state.node()) {
            stored.trim(evicting, quotas);
        }
    }

    private void publish() {
        published = true;
        nodes.keySet().retainAll(state.members().nodes());
        Map<String, TenantStatus> all = new HashMap<>();
        stored.totals()
                .forEach(
                        (name, usage) -> all.put(name, new TenantStatus(usage, TenantLoad.none(name), SharedUse.NONE)));
        nodes.values().forEach(loads -> loads.forEach(load -> add(load, all)));
        List<SharedBacklog> shared = stored.shared();
        QueueSpace ofNode = space.get();
        SharedUse.of(shared, ofNode.deferredBytesMax()).forEach((name, use) -> add(name, use, all));

        fillingNode = ofNode.aboveFairShare(all);
        fillingNode.forEach(name -> add(TenantLoad.none(name).with(0, true), all));
        evicting = all.values().stream()
                .filter(this::mustEvict)
                .map(TenantStatus::tenant)
                .collect(Collectors.toSet());
        Map<String, TenantStatus> tenants = Collections.unmodifiableMap(all);
        TenantReport now = new TenantReport(tenants, quotas, stored.pending(), enforced(), shared);
        report = now;
        shards.forEach(shard -> shard.update(quotas, tenants));
        loop.submit(() -> measured.accept(now)); // after this shard has the new usage
    }

    private static void add(String tenant, SharedUse use, Map<String, TenantStatus> all) {
        TenantStatus before = all.computeIfAbsent(tenant, TenantStatus::idle);
        all.put(
                tenant,
                new TenantStatus(before.stored(), before.load(), before.shared().plus(use)));
    }

    private static void add(TenantLoad load, Map<String, TenantStatus> all) {
        TenantStatus known = all.get(load.tenant());
        TenantStatus before = known == null ? TenantStatus.idle(load.tenant()) : known;
        all.put(load.tenant(), new TenantStatus(before.stored(), before.load().plus(load), before.shared()));
    }

    private boolean mustEvict(TenantStatus tenant) {
        TenantQuota quota = quotas.of(tenant.tenant());
        return state.isConfigured()
                && quota.evicts()
                && quota.isReached(TenantResource.QUEUED_BYTES, tenant.ownQueuedBytes());
    }

    private Map<TenantResource, Long> enforced() {
        Map<TenantResource, Long> counts = new EnumMap<>(TenantResource.class);
        for (TenantResource resource : TenantResource.values()) {
            reports.values()
                    .forEach(each -> counts.merge(resource, each.enforced().get(resource.ordinal()), Long::sum));
        }
        return counts;
    }
}
