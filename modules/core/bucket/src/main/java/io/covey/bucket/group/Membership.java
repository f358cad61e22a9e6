package io.covey.bucket.group;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import org.jspecify.annotations.Nullable;

/**
 * A session that belongs to a group.
 *
 * @param shard the shard of its connection, or null while it is offline
 * @param durable whether the session outlives the connection
 * @param qos the granted QoS of the subscription
 */
public record Membership(
        String clientId,
        long incarnation,
        long epoch,
        @Nullable ShardAddress shard,
        boolean durable,
        QoS qos) {
    private static final int BYTES = 128;

    public boolean isConnected() {
        return shard != null;
    }

    /** Returns whether the group keeps messages for this member, now or until it resumes its session. */
    boolean isReceiver() {
        return isConnected() || (durable && qos != QoS.AT_MOST_ONCE);
    }

    Membership offline() {
        return new Membership(clientId, incarnation, epoch, null, durable, qos);
    }

    long bytes() {
        return BYTES + 2L * clientId.length();
    }

    static void write(ByteWriter out, Membership member) {
        ShardAddress shard = member.shard;
        out.string(member.clientId)
                .varLong(member.incarnation)
                .varLong(member.epoch)
                .bool(shard != null);
        if (shard != null) {
            shard.write(out);
        }
        out.bool(member.durable).u8(member.qos.value());
    }

    static Membership read(ByteReader in) {
        return new Membership(
                in.string(),
                in.varLong(),
                in.varLong(),
                in.bool() ? ShardAddress.read(in) : null,
                in.bool(),
                QoS.of(in.u8()));
    }
}
