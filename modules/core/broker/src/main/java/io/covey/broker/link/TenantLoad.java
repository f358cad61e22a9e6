package io.covey.broker.link;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * What a tenant uses on one or several shards, beyond what the buckets store.
 *
 * @param subscriptions those of transient sessions
 * @param publishingShards how many shards have had publishes of the tenant
 * @param limited a bit for each quota that has recently had an effect
 * @param bufferedBytes its messages that wait for connections outside the buckets
 * @param fillsNode whether it has more than its fair share of a node's space for queues
 */
public record TenantLoad(
        String tenant,
        long subscriptions,
        long messageRate,
        long byteRate,
        int publishingShards,
        int limited,
        long bufferedBytes,
        boolean fillsNode) {
    /** The bit in {@link #limited} that announces the last two components. */
    private static final int EXTENDED = 1 << 20;

    /** Returns this load with other values for its last two components. */
    public TenantLoad with(long buffered, boolean fills) {
        return new TenantLoad(tenant, subscriptions, messageRate, byteRate, publishingShards, limited, buffered, fills);
    }

    public static TenantLoad none(String tenant) {
        return new TenantLoad(tenant, 0, 0, 0, 0, 0, 0, false);
    }

    public TenantLoad plus(TenantLoad other) {
        return new TenantLoad(
                tenant,
                subscriptions + other.subscriptions,
                messageRate + other.messageRate,
                byteRate + other.byteRate,
                publishingShards + other.publishingShards,
                limited | other.limited,
                bufferedBytes + other.bufferedBytes,
                fillsNode || other.fillsNode);
    }

    static void write(ByteWriter out, TenantLoad load) {
        out.string(load.tenant)
                .varLong(load.subscriptions)
                .varLong(load.messageRate)
                .varLong(load.byteRate);
        boolean extended = load.bufferedBytes != 0 || load.fillsNode;
        out.varInt(load.publishingShards).varInt(load.limited | (extended ? EXTENDED : 0));
        if (extended) {
            out.varLong(load.bufferedBytes).bool(load.fillsNode);
        }
    }

    static TenantLoad read(ByteReader in) {
        String tenant = in.string();
        long subscriptions = in.varLong();
        long messageRate = in.varLong();
        long byteRate = in.varLong();
        int shards = in.varInt();
        int bits = in.varInt();
        TenantLoad load =
                new TenantLoad(tenant, subscriptions, messageRate, byteRate, shards, bits & ~EXTENDED, 0, false);
        return (bits & EXTENDED) == 0 ? load : load.with(in.varLong(), in.bool());
    }
}
