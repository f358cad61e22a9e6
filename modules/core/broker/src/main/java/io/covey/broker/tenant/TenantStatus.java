package io.covey.broker.tenant;

import io.covey.broker.link.TenantLoad;
import io.covey.bucket.tenant.TenantUsage;

/** What a tenant uses in the whole cluster: the sums of all buckets and of all shards. */
public record TenantStatus(TenantUsage stored, TenantLoad load, SharedUse shared) {
    /** Returns the status of a tenant without clients and data. */
    public static TenantStatus idle(String tenant) {
        return new TenantStatus(new TenantUsage(tenant, 0, 0, 0, 0, 0, 0), TenantLoad.none(tenant), SharedUse.NONE);
    }

    public String tenant() {
        return stored.tenant();
    }

    long ownQueuedBytes() {
        return stored.queuedBytes() + stored.delayedBytes();
    }

    /** Names the nearly full queue or limit of which the tenant has more than its fair share, or returns "". */
    public String aboveShareOf() {
        return load.fillsNode() && shared.filledQueue().isEmpty() ? "a node's space for queues" : shared.filledQueue();
    }

    public long used(TenantResource resource) {
        return switch (resource) {
            case CONNECTIONS -> stored.connections();
            case SESSIONS -> stored.sessions();
            case SUBSCRIPTIONS -> stored.subscriptions() + load.subscriptions();
            case RETAINED_BYTES -> stored.retainedBytes();
            case QUEUED_BYTES -> ownQueuedBytes() + shared.bytes() + load.bufferedBytes();
            case MESSAGE_RATE -> load.messageRate();
            case BYTE_RATE -> load.byteRate();
        };
    }

    /** Returns the highest used share of any quota. A quota that is being enforced counts as used up. */
    double pressure(TenantQuota quota) {
        double highest = aboveShareOf().isEmpty() && shared.deferredMessages() == 0 ? 0 : 1;
        for (TenantResource resource : TenantResource.values()) {
            if (quota.of(resource) > 0) {
                double share = isLimited(resource, quota) ? 1 : (double) used(resource) / quota.of(resource);
                highest = Math.max(highest, share);
            }
        }
        return highest;
    }

    /** Returns whether a quota is used up, or has rejected, delayed or evicted something in the last seconds. */
    public boolean isLimited(TenantResource resource, TenantQuota quota) {
        return (load.limited() & resource.bit()) != 0 || quota.isReached(resource, used(resource));
    }
}
