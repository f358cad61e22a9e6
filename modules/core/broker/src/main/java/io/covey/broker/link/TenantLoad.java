package io.covey.broker.link;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * What a tenant uses on one or several shards, beyond what the buckets store.
 *
 * @param subscriptions those of transient sessions
 * @param publishingShards how many shards have had publishes of the tenant
 * @param limited a bit for each quota that has recently had an effect
 */
public record TenantLoad(
        String tenant, long subscriptions, long messageRate, long byteRate, int publishingShards, int limited) {

    public static TenantLoad none(String tenant) {
        return new TenantLoad(tenant, 0, 0, 0, 0, 0);
    }

    public TenantLoad plus(TenantLoad other) {
        return new TenantLoad(
                tenant,
                subscriptions + other.subscriptions,
                messageRate + other.messageRate,
                byteRate + other.byteRate,
                publishingShards + other.publishingShards,
                limited | other.limited);
    }

    static void write(ByteWriter out, TenantLoad load) {
        out.string(load.tenant)
                .varLong(load.subscriptions)
                .varLong(load.messageRate)
                .varLong(load.byteRate);
        out.varInt(load.publishingShards).varInt(load.limited);
    }

    static TenantLoad read(ByteReader in) {
        return new TenantLoad(in.string(), in.varLong(), in.varLong(), in.varLong(), in.varInt(), in.varInt());
    }
}
