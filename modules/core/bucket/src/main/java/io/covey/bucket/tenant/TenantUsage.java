package io.covey.bucket.tenant;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * What one tenant has in one bucket.
 *
 * @param sessions the persistent sessions
 * @param subscriptions those of the persistent sessions
 * @param queuedBytes the messages of its sessions and groups, in memory and on disk, once per queue
 */
public record TenantUsage(
        String tenant,
        long connections,
        long sessions,
        long subscriptions,
        long retainedBytes,
        long queuedBytes,
        long delayedBytes) {

    /** Returns this usage with another one added, or with a sign of -1 subtracted. */
    public TenantUsage plus(TenantUsage other, int sign) {
        return new TenantUsage(
                tenant,
                connections + sign * other.connections,
                sessions + sign * other.sessions,
                subscriptions + sign * other.subscriptions,
                retainedBytes + sign * other.retainedBytes,
                queuedBytes + sign * other.queuedBytes,
                delayedBytes + sign * other.delayedBytes);
    }

    public boolean isEmpty() {
        return (connections | sessions | subscriptions | retainedBytes | queuedBytes | delayedBytes) == 0;
    }

    public static void write(ByteWriter out, TenantUsage usage) {
        out.string(usage.tenant)
                .varLong(usage.connections)
                .varLong(usage.sessions)
                .varLong(usage.subscriptions);
        out.varLong(usage.retainedBytes).varLong(usage.queuedBytes).varLong(usage.delayedBytes);
    }

    public static TenantUsage read(ByteReader in) {
        return new TenantUsage(
                in.string(), in.varLong(), in.varLong(), in.varLong(), in.varLong(), in.varLong(), in.varLong());
    }
}
