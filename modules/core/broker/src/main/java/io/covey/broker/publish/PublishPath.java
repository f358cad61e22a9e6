package io.covey.broker.publish;

import io.covey.broker.delivery.SlowConsumerThrottle;
import io.covey.broker.retained.RetainedWrites;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.DeduplicationId;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import org.jspecify.annotations.Nullable;

/**
 * The stages that the messages of all publishers pass. Read this class from top to bottom to follow a publish.
 * Confined to the shard's event loop.
 *
 * <table><caption>Stages</caption>
 * <tr><td>admit</td><td>{@link Admission} validates the message, and features attach their {@link StageHook}s</td></tr>
 * <tr><td>order</td><td>it waits in its owner's queue for what the publisher has started earlier</td></tr>
 * <tr><td>retain</td><td>the topic's bucket stores it, if it has RETAIN</td></tr>
 * <tr><td>pace</td><td>it waits until its destinations have capacity</td></tr>
 * <tr><td>dispatch</td><td>{@link FanOut} sends it to sinks, buckets, shards and groups</td></tr>
 * <tr><td>confirm</td><td>the buckets respond, and the owner acknowledges it or handles its rejection</td></tr></table>
 *
 * <p>The owner is a {@link PublishPipeline} for a connection, and an {@link InternalPublisher} for everything else. A
 * publication that cannot advance has one {@link PublishWait}.
 */
public final class PublishPath {
    final ShardClock clock;
    final FanOut fanOut;
    private final RouteCache routes;
    private final RetainedWrites retained;
    private final BroadcastThrottle broadcasts;
    private final SlowConsumerThrottle slowConsumers;

    public PublishPath(
            ShardClock clock,
            RouteCache routes,
            RetainedWrites retained,
            BroadcastThrottle broadcasts,
            SlowConsumerThrottle slowConsumers,
            FanOut fanOut) {
        this.clock = clock;
        this.routes = routes;
        this.retained = retained;
        this.broadcasts = broadcasts;
        this.slowConsumers = slowConsumers;
        this.fanOut = fanOut;
    }

    /** Takes the first publication of a queue as far as it can go. Returns false if it has to wait in the queue. */
    boolean advance(Publication publication) {
        if (publication.suspended) {
            return false;
        }
        publication.wait = prepare(publication);
        if (publication.wait != null) {
            return false;
        }
        if (!publication.isAccepted() || publication.isDelayed()) {
            skipFanOut(publication);
            return true;
        }
        Message message = publication.message;
        RouteCache.Destinations to = routes.destinations(message.topic(), message.qos() != QoS.AT_MOST_ONCE);
        publication.wait = pace(publication, to);
        if (publication.wait != null) {
            return false;
        }
        dispatch(publication, to);
        return true;
    }

    /** Runs the stages order and retain. Returns what the publication waits for, or null. */
    private @Nullable PublishWait prepare(Publication publication) {
        PublishWait wait = publication.owner.order(publication);
        for (int i = 0; i < publication.hooks.length && wait == null; i++) {
            wait = publication.hooks[i].beforeRetaining();
        }
        if (wait != null || publication.stage == Publication.Stage.READY) {
            return wait;
        }
        retain(publication);
        return publication.stage == Publication.Stage.RETAINING ? PublishWait.RETAINED_STORE : null;
    }

    /** Stores a publication as its topic's retained message, unless that has begun or the message is rejected. */
    void retain(Publication publication) {
        if (publication.stage == Publication.Stage.UNRETAINED && publication.isAccepted()) {
            publication.stage = Publication.Stage.RETAINING;
            OnRejection onRejection = publication.owner.onRetainedRejection(publication);
            DeduplicationId id = publication.retainsAgain ? null : publication.origin;
            int partition = publication.owner.retainedPartition(publication.message.topic(), retained);
            long selected = publication.source == MessageSource.REST
                    ? publication.owner.selectedRetainedMillis(publication.message.topic())
                    : ClientConnection.ANY_RETAINED;
            if (selected == ClientConnection.ANY_RETAINED) {
                retained.store(partition, publication.message, id, onRejection, publication); // [MQTT-3.3.1-5]
            } else {
                retained.deleteUnchanged(partition, publication.message, selected, publication);
            }
        }
    }

    /** Runs the stage pace. Returns what the publication waits for, or null. */
    private @Nullable PublishWait pace(Publication publication, RouteCache.Destinations to) {
        BackPressureSource full = fanOut.fullChannel(publication.message, to);
        if (full != null) {
            publication.owner.pause(full);
            return PublishWait.CHANNEL_FULL;
        }
        if (slowConsumers.blocks(publication.message.topic()) && waitsForSlowConsumers(publication)) {
            // Reading continues, because the publisher may be that consumer, and must be able to acknowledge.
            slowConsumers.await(publication.suspend());
            return PublishWait.SLOW_CONSUMER;
        }
        PublishWait wait = publication.owner.beforeDispatch(publication);
        for (int i = 0; i < publication.hooks.length && wait == null; i++) {
            wait = publication.hooks[i].beforeDispatch();
        }
        return wait == null
                        && (broadcasts.suspends(publication, to)
                                || (!to.shared().isEmpty() && fanOut.suspendsForCopies(publication, to)))
                ? PublishWait.BROADCAST_WINDOW
                : wait;
    }

    /**
     * Returns whether pausing this publisher helps a full transient queue. A will would delay its client's next
     * connection, and a publisher for all tenants must not be slowed down for one [tenant isolation].
     */
    private static boolean waitsForSlowConsumers(Publication publication) {
        return publication.message.qos() != QoS.AT_MOST_ONCE
                && BroadcastThrottle.isCounted(publication)
                && !publication.isDeferrable();
    }

    /** Runs the stage dispatch, and the stage confirm if no bucket has to respond. */
    private void dispatch(Publication publication, RouteCache.Destinations to) {
        publication.stage = Publication.Stage.DISPATCHED;
        publication.owner.dequeue(publication);
        boolean fansOut = true;
        for (int i = 0; i < publication.hooks.length && fansOut; i++) {
            fansOut = publication.hooks[i].dispatch();
        }
        BackPressureSource congested = fansOut ? fanOut.start(publication, to, clock.lastMillis()) : null;
        publication.finishIfConfirmed();
        publication.owner.dispatched(publication, congested);
    }

    /** Removes a publication from its queue that is rejected or dropped, or that its owner stores for later. */
    private static void skipFanOut(Publication publication) {
        publication.stage = Publication.Stage.DISPATCHED;
        publication.owner.dequeue(publication);
        publication.finishIfConfirmed();
    }
}
