package io.covey.broker.shared;

import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.SharedPolicy;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of this shard's members to the buckets of their Shared Subscriptions. Confined to the shard's
 * event loop.
 */
public final class GroupCommands {
    /**
     * The maximum number of a group's messages assigned to one member, regardless of its Receive Maximum. Other members
     * cannot process them meanwhile.
     */
    static final int ROOM_MAX = 256;

    private final ShardAddress self;
    private final Lanes lanes;
    private final SharedPolicies policies;
    private final ShardLimits limits;

    public GroupCommands(ShardAddress self, Lanes lanes, SharedPolicies policies, ShardLimits limits) {
        this.self = self;
        this.lanes = lanes;
        this.policies = policies;
        this.limits = limits;
    }

    /** Adds a member to a group, or marks it as online. */
    void join(
            GroupMember connection,
            Subscription subscription,
            long completed,
            @Nullable GroupClaim claim,
            Consumer<? super Result> joined) {
        String filter = subscription.filter();
        SharedPolicy policy = policies.policy(filter);
        submit(
                filter,
                new SharedCommand.Join(
                        filter,
                        connection.clientId(),
                        connection.session().incarnation(),
                        connection.session().epoch(),
                        self,
                        connection.persistent(),
                        subscription.qos(),
                        room(connection, policy),
                        completed,
                        policy,
                        packetBytesMax(connection),
                        claim),
                joined);
    }

    /**
     * Returns twice the client's Receive Maximum: one window in flight and one prefetched. An ordered group prefetches
     * nothing, because it could not take those messages back from a stalled member.
     */
    private static int room(GroupMember connection, SharedPolicy policy) {
        return Math.min(ROOM_MAX, (policy.strategy().isOrdered() ? 1 : 2) * connection.receiveMaximum());
    }

    /** Returns the client's Maximum Packet Size, unless the broker accepts no larger message anyway. */
    private int packetBytesMax(GroupMember connection) {
        OutboundDeliveries client = connection.deliveries();
        long limit = client == null ? Long.MAX_VALUE : client.packetBytesMax();
        return limit < limits.sessionSettings().packets().bytesMax() ? (int) limit : SharedCommand.Join.ANY_SIZE;
    }

    void submit(String filter, Command command, Consumer<? super Result> handler) {
        lanes.lane(lanes.partitionOfShared(filter)).submit(command, true, handler);
    }
}
