package io.covey.broker;

import io.covey.broker.lane.Lanes;
import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.control.BucketCommands;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Gives the node's control plane access to the buckets through one shard. Confined to the shard's event loop. */
final class ControlCommands implements BucketCommands {

    private final Lanes lanes;
    private final BucketGateway gateway;
    private final OutboxDelivery outbox;
    private final Map<Integer, WillBacklog> wills = new HashMap<>();

    ControlCommands(Lanes lanes, BucketGateway gateway, OutboxDelivery outbox) {
        this.lanes = lanes;
        this.gateway = gateway;
        this.outbox = outbox;
    }

    @Override
    public int partitionCount() {
        return lanes.count();
    }

    @Override
    public void submit(int partition, Command command, boolean urgent, Consumer<Result> confirmed) {
        lanes.lane(partition).submit(command, urgent, confirmed);
    }

    @Override
    public boolean exceedsLimits(int partition) {
        return gateway.exceedsLimits(partition);
    }

    @Override
    public long tickDueMillis(int partition) {
        return gateway.tickDueMillis(partition);
    }

    @Override
    public long lastWorkMillis() {
        return gateway.lastWorkMillis();
    }

    @Override
    public void publish(int partition, OutboxEntry entry, Runnable done) {
        outbox.publish(partition, entry, done);
    }

    @Override
    public void publishWills(int partition, long createdBeforeMillis) {
        wills.computeIfAbsent(partition, first -> new WillBacklog(partition, lanes, outbox))
                .publish(createdBeforeMillis);
    }
}
