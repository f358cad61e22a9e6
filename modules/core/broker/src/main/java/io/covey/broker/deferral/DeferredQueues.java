package io.covey.broker.deferral;

import io.covey.broker.sink.SinkPort;
import io.covey.broker.tenant.TenantReport;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.control.NodeState;
import io.covey.control.Placement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Runs the workers of the tenants' deferred queues that the {@link Placement} gives this node. Confined to its shard's loop. */
public final class DeferredQueues {
    private final Supplier<SinkPort> ports;
    private final NodeState state;
    private final Placement placement = new Placement(2);
    private final Map<String, DeferredWorker> workers = new HashMap<>();
    private final Set<Integer> listing = new HashSet<>();

    public DeferredQueues(Supplier<SinkPort> ports, NodeState state) {
        this.ports = ports;
        this.state = state;
    }

    /** Retries what was rejected, and starts the missing workers. Call it after each measurement of the tenants. */
    public void measured(TenantReport report) {
        SinkPort port = ports.get();
        if (!port.mayServe() || !state.isConfigured()) {
            return;
        }
        workers.forEach(
                (tenant, worker) -> worker.tick(report.quotas().deleted().contains(tenant)));
        workers.values().removeIf(DeferredWorker::isClosed);
        for (SharedBacklog backlog : report.shared()) {
            int partition = Partitions.ofClient(backlog.consumer(), port.partitions());
            if (!SharedBacklog.tenantOfDeferred(backlog.consumer()).isEmpty() && listing.add(partition)) {
                port.listQueues(partition, queues -> {
                    listing.remove(partition);
                    queues.forEach(queue -> supervise(queue, port, report));
                });
            }
        }
    }

    private void supervise(Result.SinkQueueList.Queue queue, SinkPort port, TenantReport report) {
        String tenant = SharedBacklog.tenantOfDeferred(queue.id());
        DeferredWorker worker = workers.get(tenant);
        if (worker != null) {
            worker.reconcile(queue);
        } else if (!tenant.isEmpty()
                && queue.messages() > 0
                && !report.quotas().deleted().contains(tenant)
                && placement.shouldStart(queue.id(), Placement.rank(queue.id(), state), !queue.open(), state)) {
            workers.put(tenant, new DeferredWorker(port, queue));
        }
    }
}
