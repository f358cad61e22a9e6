package io.covey.broker.shared;

import io.covey.broker.delivery.HintRouter;
import io.covey.broker.lane.Lanes;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.model.QueueName;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The group members on this shard: forwards loans to them, merges their reports per queue, and runs their timer.
 * Confined to the shard's event loop.
 */
public final class GroupConsumers {
    /** The period in which rates are measured and delays are detected. No message waits for it unless one was lost. */
    static final int TICK_MILLIS = 100;

    /** The size at which a message to another shard is sent before the end of the turn. */
    private static final long BYTES_MAX = 256 << 10;

    final ShardAddress self;
    final EventLoop loop;
    final ShardClock clock;
    final Lanes lanes;
    final HintRouter hints;
    final SharedPolicies policies;
    final ShardStatus status;
    private final NodeLink link;
    private final Map<Long, LoanFeed> feeds = new HashMap<>();
    private final Map<QueueName, QueueReports> reports = new HashMap<>();
    private final Map<ShardAddress, List<LoanGrant>> outgoing = new LinkedHashMap<>();
    private long outgoingBytes;
    private long lastFeed;

    /** The connections that need the next tick. Idle ones cost nothing. */
    private List<SharedMemberships> active = new ArrayList<>();

    public GroupConsumers(
            ShardAddress self,
            EventLoop loop,
            ShardClock clock,
            ShardStatus status,
            NodeLink link,
            Lanes lanes,
            HintRouter hints,
            SharedPolicies policies) {
        this.self = self;
        this.loop = loop;
        this.clock = clock;
        this.status = status;
        this.link = link;
        this.lanes = lanes;
        this.hints = hints;
        this.policies = policies;
    }

    LoanFeed open(GroupConsumer consumer, QueueName queue) {
        QueueReports merged = reports.computeIfAbsent(queue, name -> new QueueReports(name, self, lanes.lane(name)));
        merged.feeds++;
        LoanFeed feed = new LoanFeed(++lastFeed, consumer, merged, this);
        feeds.put(feed.id, feed);
        return feed;
    }

    void close(LoanFeed feed, QueueReports merged) {
        feeds.remove(feed.id);
        if (--merged.feeds == 0) {
            reports.remove(merged.queue);
        }
    }

    /** Passes loans to their connections, on this or another shard. */
    public void granted(List<LoanGrant> grants) {
        for (int i = 0; i < grants.size(); i++) {
            LoanGrant grant = grants.get(i);
            if (!grant.shard().equals(self)) {
                forward(grant);
                continue;
            }
            LoanFeed feed = feeds.get(grant.feed());
            if (feed != null) {
                feed.granted(grant);
            }
        }
    }

    private void forward(LoanGrant grant) {
        if (outgoing.isEmpty()) {
            loop.atEndOfTurn(this::flush);
        }
        outgoing.computeIfAbsent(grant.shard(), shard -> new ArrayList<>()).add(grant);
        for (int i = 0; i < grant.messages().size(); i++) {
            outgoingBytes += grant.messages().get(i).sizeBytes();
        }
        if (outgoingBytes > BYTES_MAX) {
            flush();
        }
    }

    private void flush() {
        outgoing.forEach((shard, grants) -> link.send(shard, new ShardMessage.Loans(grants)));
        outgoing.clear();
        outgoingBytes = 0;
    }

    void awaitTick(SharedMemberships connection) {
        if (active.isEmpty()) {
            loop.schedule(TICK_MILLIS * 1_000L, this::tick);
        }
        active.add(connection);
    }

    private void tick() {
        List<SharedMemberships> due = active;
        active = new ArrayList<>();
        if (status.mayServe()) {
            due.forEach(SharedMemberships::tick);
        }
    }
}
