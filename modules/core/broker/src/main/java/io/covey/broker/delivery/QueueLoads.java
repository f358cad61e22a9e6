package io.covey.broker.delivery;

import io.covey.broker.lane.Lanes;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.control.NodeLink;

/** Returns spilled messages to their buckets. Confined to the shard's event loop. */
public final class QueueLoads {
    private static final int SERVING_POLL_MICROS = 50_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final NodeLink link;

    public QueueLoads(EventLoop loop, ShardStatus status, Lanes lanes, NodeLink link) {
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.link = link;
    }

    /** Submits messages that were read from disk, and notifies their consumers once the bucket has confirmed them. */
    public void load(int partition, MaintenanceCommand.LoadSpilled load, Runnable confirmed) {
        if (!status.isOver()
                && !status.isServing()) { // a starting node must not deliver what a load assigns to a group
            loop.schedule(SERVING_POLL_MICROS, () -> load(partition, load, confirmed));
            return;
        }
        lanes.lane(partition).submit(load, true, result -> {
            notifyConsumers((Result.QueuesLoaded) result);
            confirmed.run();
        });
    }

    /** Has connections fetch what a bucket has dispatched to them without their request. */
    public void notifyConsumers(Result.QueuesLoaded loaded) {
        for (Result.QueuesLoaded.Consumer consumer : loaded.consumers()) {
            link.send(consumer.shard(), new ShardMessage.QueueLoaded(consumer.clientId(), consumer.epoch()));
        }
    }

    /** Has a connection skip the recalled messages that it has not sent yet. */
    public void withdraw(Result.Recalled.Withdrawn withdrawn) {
        Result.QueuesLoaded.Consumer consumer = withdrawn.consumer();
        link.send(
                consumer.shard(),
                new ShardMessage.Recalled(consumer.clientId(), consumer.epoch(), withdrawn.sequences()));
    }
}
