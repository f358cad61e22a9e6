package io.covey.broker.subscribe;

import io.covey.broker.delivery.Receiver;
import io.covey.broker.delivery.SystemTopics;
import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.retained.RetainedReads;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.TimerWheel;
import io.covey.broker.shared.SharedMemberships;
import io.covey.routing.Subscription;
import java.util.List;

/** Creates the short-lived state of SUBSCRIBEs, so that an idle connection holds none of its collaborators. */
public final class SubscribeFlows {

    private final ShardClock clock;
    private final TimerWheel wheel;
    private final ShardSubscriptions table;
    private final Lanes lanes;
    private final ShardLimits limits;
    private final RetainedReads retainedReads;
    private final SystemTopics systemTopics;

    public SubscribeFlows(
            ShardClock clock,
            TimerWheel wheel,
            ShardSubscriptions table,
            Lanes lanes,
            ShardLimits limits,
            RetainedReads retainedReads,
            SystemTopics systemTopics) {
        this.clock = clock;
        this.wheel = wheel;
        this.table = table;
        this.lanes = lanes;
        this.limits = limits;
        this.retainedReads = retainedReads;
        this.systemTopics = systemTopics;
    }

    SubscribeFlow create(
            ConnectionSubscriptions owner,
            SharedMemberships memberships,
            SubscribingClient connection,
            PublishPipeline pipeline,
            int packetId,
            List<Subscription> wanted) {
        return new SubscribeFlow(
                table,
                lanes,
                limits,
                retainedReads,
                systemTopics,
                owner,
                memberships,
                connection,
                pipeline,
                packetId,
                wanted);
    }

    /** Returns a time no earlier than the timestamp of any message that has arrived at this shard. */
    long nowMillis() {
        return clock.notBeforeArrivedMillis();
    }

    int partitionOfTopic(String topic) {
        return lanes.partitionOfTopic(topic);
    }

    RetainedDeduplicator deduplicator(Receiver connection) {
        return new RetainedDeduplicator(connection, clock, wheel, table);
    }
}
