package io.covey.server.backend;

import io.covey.broker.Node;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.share.Shortage;
import io.covey.local.QueueSpill;
import java.util.List;
import java.util.function.Consumer;

/** Gives the maintenance of queues access to one incarnation of the node. */
record QueueSubmitter(Node node) implements QueueSpill.Submitter {
    @Override
    public void load(int partition, MaintenanceCommand.LoadSpilled command, Runnable confirmed) {
        node.load(partition, command, confirmed);
    }

    @Override
    public void evict(int partition, SpaceCommand.EvictQueues command, Consumer<Boolean> done) {
        node.evict(partition, command, done);
    }

    @Override
    public void announce(List<Shortage> shortages) {
        node.shortages(shortages);
    }
}
