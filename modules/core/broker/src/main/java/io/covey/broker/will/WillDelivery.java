package io.covey.broker.will;

import io.covey.broker.publish.DispatchedWills;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import java.util.function.Consumer;

/**
 * Takes the wills in outboxes through their steps: {@link WillPublisher} orders them with the client's connections, and
 * {@link WillQueues} publishes them. Confined to the shard's event loop.
 */
public final class WillDelivery {
    private final WillPublisher wills;
    private final WillQueues queues;
    private final DispatchedWills dispatched;

    public WillDelivery(WillPublisher wills, WillQueues queues, DispatchedWills dispatched) {
        this.wills = wills;
        this.queues = queues;
        this.dispatched = dispatched;
    }

    /** Records a new outbox entry before the results of its batch are handled. */
    public void created(int partition, OutboxEntry entry) {
        wills.created(partition, entry);
    }

    /**
     * Publishes the will of an outbox entry.
     *
     * @param delivered runs when all receivers have the will
     * @param left runs instead if the will is left to the shard that now has the client
     */
    public void publish(
            int partition,
            long number,
            DeduplicationId origin,
            OutboxEffect.PublishWill will,
            Runnable delivered,
            Runnable left) {
        Consumer<Runnable> complete = outcome -> {
            outcome.run();
            wills.published(will.clientId(), partition, number);
        };
        WillQueues.DueWill due =
                new WillQueues.DueWill(will, origin, () -> complete.accept(delivered), () -> complete.accept(left));
        wills.publish(will.clientId(), partition, number, () -> queues.add(due));
    }

    /** Reports that this shard is done with a will's outbox entry. */
    public void removed(String clientId, DeduplicationId origin) {
        dispatched.finished(clientId, origin);
    }

    /** Drops all wills, because the incarnation is over. They stay in their outboxes. */
    public void close() {
        wills.close();
        queues.close();
    }
}
