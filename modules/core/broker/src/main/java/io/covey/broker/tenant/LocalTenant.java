package io.covey.broker.tenant;

import io.covey.broker.link.TenantLoad;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.spi.TenantTraffic;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import org.jspecify.annotations.Nullable;

/**
 * Enforces one tenant's quotas on one shard. It decides by the cluster's usage as last measured, plus what this shard has
 * admitted since. Confined to the shard's event loop.
 */
public final class LocalTenant {
    /** Eviction cannot remove messages in flight, and lags behind a fast publisher. */
    private static final int EVICTING_FACTOR_MAX = 2;

    /** How many reports show that a quota has had an effect, so that a client that retries slowly stays visible. */
    private static final int LIMITED_REPORTS = 10;

    private static final TenantResource[] RESOURCES = TenantResource.values();

    /** How many reports it may take until the measured usage shows a deferred message. */
    private static final int DEFERRED_REPORTS = 5;

    private final Namespace namespace;
    private final TenantTraffic traffic;
    private final TenantThrottle throttle;
    private final long[] enforced;
    private final byte[] limitedReports = new byte[RESOURCES.length];
    private TenantQuota quota = TenantQuota.UNLIMITED;
    private TenantStatus cluster;
    private TenantLoad reported;
    private long transientSubscriptions;
    private long messages;
    private long bytes;
    private long bufferedBytes;
    private boolean deleted;
    private int pendingDeferrals;
    private int deferredReports;

    // The changes since the cluster's usage was measured.
    private long addedConnections;
    private long addedSessions;
    private long addedSubscriptions;

    /** @param enforced the shard's count of rejections and pauses, by resource */
    LocalTenant(String name, TenantThrottle throttle, long[] enforced, TenantTraffic traffic) {
        this.namespace = Namespace.of(name);
        this.traffic = traffic;
        this.throttle = throttle;
        this.enforced = enforced;
        this.cluster = TenantStatus.idle(name);
        this.reported = cluster.load();
    }

    boolean owns(String name) {
        return namespace.owns(name);
    }

    public String name() {
        return namespace.tenant();
    }

    public TenantTraffic traffic() {
        return traffic;
    }

    public boolean isDeleted() {
        return deleted;
    }

    /** Adjusts the size of its messages that wait for this shard's connections. */
    public void addBuffered(long added) {
        bufferedBytes += added;
    }

    /** Returns the quota of queued bytes, or {@link Long#MAX_VALUE} if there is none. */
    public long queuedBytesMax() {
        long bytesMax = quota.of(TenantResource.QUEUED_BYTES);
        return bytesMax == 0 ? Long.MAX_VALUE : bytesMax;
    }

    /** Returns the limit of one client's transient queue, so that a hung client cannot use up the tenant's quota. */
    public long transientQueueBytesMax() {
        long bytesMax = quota.of(TenantResource.QUEUED_BYTES);
        return bytesMax == 0 ? Long.MAX_VALUE : bytesMax / 2;
    }

    void update(TenantQuotas active, @Nullable TenantStatus measured) {
        quota = active.of(name());
        deleted = active.deleted().contains(name());
        cluster = measured == null ? TenantStatus.idle(cluster.tenant()) : measured;
        addedConnections = 0;
        addedSessions = 0;
        addedSubscriptions = 0;
        throttle.setRates(
                shareOf(TenantResource.MESSAGE_RATE, reported.messageRate()),
                shareOf(TenantResource.BYTE_RATE, reported.byteRate()));
    }

    /** Returns what the other shards leave of a rate, but at least an equal share. */
    private double shareOf(TenantResource rate, long own) {
        int others = Math.max(0, cluster.load().publishingShards() - reported.publishingShards());
        double limit = quota.of(rate);
        return limit == 0 ? 0 : Math.max(limit / (others + 1), limit - Math.max(0, cluster.used(rate) - own));
    }

    /** Returns the load since the previous call, which was this long ago. */
    TenantLoad report(long millis) {
        int limited = 0;
        for (TenantResource resource : RESOURCES) {
            if (limitedReports[resource.ordinal()] > 0) {
                limitedReports[resource.ordinal()]--;
                limited |= resource.bit();
            }
        }
        reported = new TenantLoad(
                cluster.tenant(),
                transientSubscriptions,
                Math.round(messages * 1_000.0 / millis),
                Math.round(bytes * 1_000.0 / millis),
                messages > 0 ? 1 : 0,
                limited,
                bufferedBytes,
                false);
        deferredReports = Math.max(0, deferredReports - 1);
        messages = 0;
        bytes = 0;
        return reported;
    }

    /** Returns whether this object holds nothing that a new one would lack. Call it after {@link #report}. */
    boolean isIdle() {
        return reported.equals(TenantLoad.none(cluster.tenant()))
                && (addedConnections | addedSessions | addedSubscriptions | pendingDeferrals | deferredReports) == 0
                && throttle.isIdle();
    }

    /** Records that a quota has rejected or delayed something, and returns a description for the log and the client. */
    public String enforce(TenantResource resource) {
        count(resource);
        return describe(resource);
    }

    /** Describes a quota that is reached. */
    public String describe(TenantResource resource) {
        return "the tenant " + cluster.tenant() + " has reached its quota of " + resource.label() + ", which is "
                + quota.of(resource);
    }

    private void count(TenantResource resource) {
        enforced[resource.ordinal()]++;
        limitedReports[resource.ordinal()] = LIMITED_REPORTS;
    }

    private boolean isReached(TenantResource resource, long added) {
        return quota.isReached(resource, cluster.used(resource) + added);
    }

    /** Returns the quota that a connection with a new session would exceed, or null. */
    public @Nullable TenantResource exceededByConnection(boolean persistent) {
        if (persistent && isReached(TenantResource.SESSIONS, addedSessions)) {
            return TenantResource.SESSIONS;
        }
        return isReached(TenantResource.CONNECTIONS, addedConnections) ? TenantResource.CONNECTIONS : null;
    }

    /** Counts a connection. Its session counts as new until the next measurement, if it may be. */
    public void connected(boolean mayCreateSession) {
        addedConnections++;
        addedSessions += mayCreateSession ? 1 : 0;
    }

    /** Returns how many more sessions or subscriptions the quota allows. */
    public long remaining(TenantResource resource) {
        long added = resource == TenantResource.SESSIONS ? addedSessions : addedSubscriptions;
        return quota.of(resource) == 0 ? Long.MAX_VALUE : quota.of(resource) - cluster.used(resource) - added;
    }

    /** Counts a session that is created in advance, until the next measurement. */
    public void prepared(int subscriptions) {
        addedSessions++;
        addedSubscriptions += subscriptions;
    }

    public void disconnected() {
        addedConnections--;
    }

    /** Counts a new subscription, or returns false if the quota is used up. */
    public boolean trySubscribe() {
        if (isReached(TenantResource.SUBSCRIPTIONS, addedSubscriptions)) {
            count(TenantResource.SUBSCRIPTIONS);
            return false;
        }
        addedSubscriptions++;
        return true;
    }

    /** Counts a subscription that a transient session has added. The buckets count the others. */
    public void subscribedTransient() {
        transientSubscriptions++;
    }

    public void unsubscribed(int count, boolean persistent) {
        addedSubscriptions -= count;
        transientSubscriptions -= persistent ? 0 : count;
    }

    /** Returns whether a message that may be queued must be rejected, and counts that. */
    public boolean rejectsQueued(boolean delayed) {
        return rejects(0, delayed, !cluster.aboveShareOf().isEmpty());
    }

    /** Like {@link #rejectsQueued}, without the deferred and delayed messages, which would otherwise wait for themselves. */
    public boolean rejectsAccepted() {
        SharedUse shared = cluster.shared();
        boolean fillsNode =
                cluster.load().fillsNode() && cluster.used(TenantResource.QUEUED_BYTES) > 2 * shared.deferredBytes();
        return rejects(
                shared.deferredBytes() + cluster.stored().delayedBytes(),
                false,
                fillsNode || !shared.filledQueue().isEmpty());
    }

    private boolean rejects(long exemptBytes, boolean delayed, boolean aboveShare) {
        if (isQuotaReached(exemptBytes, delayed)) {
            count(TenantResource.QUEUED_BYTES);
            return true;
        }
        enforced[TenantResource.QUEUED_BYTES.ordinal()] += aboveShare ? 1 : 0;
        return aboveShare;
    }

    private boolean isQuotaReached(long exemptBytes, boolean delayed) {
        long used = cluster.used(TenantResource.QUEUED_BYTES) - exemptBytes;
        return quota.isReached(
                TenantResource.QUEUED_BYTES, quota.evicts() && !delayed ? used / EVICTING_FACTOR_MAX : used);
    }

    /** Returns whether sinks must not queue the tenant's QoS 0 messages, which are otherwise delivered. */
    public boolean isQueueFull() {
        return isQuotaReached(0, false) || cluster.load().fillsNode();
    }

    /** Returns whether a message must follow earlier ones through the deferred queue [message ordering]. */
    public boolean isDeferring() {
        return pendingDeferrals > 0 || deferredReports > 0 || cluster.shared().deferring();
    }

    public boolean isDeferredFull() {
        return cluster.shared().deferredFull();
    }

    /** Counts an append to the deferred queue that starts (1) or is confirmed (-1). */
    public void countDeferral(int sign) {
        pendingDeferrals += sign;
        deferredReports = DEFERRED_REPORTS;
    }

    /** Returns whether retained messages may only be deleted or replaced. */
    public boolean isRetainedFull() {
        return isReached(TenantResource.RETAINED_BYTES, 0);
    }

    /** Charges a publish of one of the tenant's clients, or else returns what it must wait for. */
    public @Nullable BackPressureSource tryPublish(Message message) {
        TenantResource exhausted = throttle.exhausted();
        if (exhausted != null) {
            count(exhausted);
            return throttle;
        }
        int size = message.payload().length + message.topic().length();
        throttle.charge(size);
        messages++;
        bytes += size;
        return null;
    }
}
