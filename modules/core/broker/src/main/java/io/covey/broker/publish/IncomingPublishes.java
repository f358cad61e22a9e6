package io.covey.broker.publish;

import io.covey.broker.delivery.LocalDelivery;
import io.covey.broker.link.Channels;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.shared.SharedFanOut;
import io.covey.control.EventLoop;
import java.util.function.ToIntFunction;

/** Delivers the publishes that other shards send through channels. Confined to the shard's event loop. */
public final class IncomingPublishes {

    private final EventLoop loop;
    private final ShardStatus status;
    private final ShardClock clock;
    private final Channels channels;
    private final LocalDelivery local;
    private final SharedFanOut shared;
    private final ToIntFunction<ShardMessage.Publishes.PublishItem> deliver = this::deliver;
    private boolean sliceScheduled;

    public IncomingPublishes(
            EventLoop loop,
            ShardStatus status,
            ShardClock clock,
            Channels channels,
            LocalDelivery local,
            SharedFanOut shared) {
        this.loop = loop;
        this.status = status;
        this.clock = clock;
        this.channels = channels;
        this.local = local;
        this.shared = shared;
    }

    public void arrived(ShardMessage.Publishes publishes) {
        clock.nowMillis();
        if (channels.arrived(publishes, deliver)) {
            scheduleSlice();
        }
    }

    /** Continues in the next loop iteration, so that the loop polls its sockets first. */
    private void scheduleSlice() {
        if (!sliceScheduled) {
            sliceScheduled = true;
            loop.atEndOfTurn(() -> loop.submit(this::nextSlice));
        }
    }

    private void nextSlice() {
        sliceScheduled = false;
        clock.nowMillis();
        if (status.mayServe() && channels.nextSlice(deliver)) {
            scheduleSlice();
        }
    }

    /** Delivers a publish. Returns its receivers if it is a broadcast, otherwise 0. */
    private int deliver(ShardMessage.Publishes.PublishItem item) {
        clock.heardOf(item.message().publishedAtMillis());
        ShardMessage.Publishes.SharedTarget share = item.share();
        if (share == null) {
            int receivers = local.deliver(
                    item.message(), item.publisher(), item.origin(), item.willVersion(), clock.lastMillis());
            return receivers >= BroadcastThrottle.DIRECT_RECEIVERS_MIN ? receivers : 0;
        }
        shared.arrived(item, share);
        return 0;
    }
}
