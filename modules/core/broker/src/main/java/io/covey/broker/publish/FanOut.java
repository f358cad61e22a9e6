package io.covey.broker.publish;

import io.covey.broker.delivery.HintRouter;
import io.covey.broker.delivery.LocalDelivery;
import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.link.Channels;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.memory.ShardMemory;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.shared.SharedAppends;
import io.covey.broker.shared.SharedFanOut;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.tenant.Remainder;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.SharedRoute;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends each publish to all matching destinations: to buckets through lanes, to other shards through channels, and to
 * this shard's own connections. Confined to the shard's event loop.
 */
public final class FanOut {

    /** Fewer copies of a message for groups fit the reserve of the memory account. */
    private static final long UNRESERVED_BYTES_MAX = 1 << 20;

    /** A group's entry of a message. A large payload is shared. */
    private static final int ENTRY_BYTES = 128;

    private final RouteCache routes;
    private final Lanes lanes;
    private final Channels channels;
    private final LocalDelivery local;
    private final SharedFanOut shared;
    private final SpreadAppends spread;
    private final HintRouter hints;
    private final Sinks sinks;
    private final DispatchedWills wills;
    private final BroadcastThrottle broadcasts;
    private final ShardMemory memory;

    /** Appends the output of rules to the queues of sinks. */
    public interface Sinks {
        /**
         * Submits the rows of a publication, which then waits for them. Rejects the publication if a sink is full.
         *
         * @return the overloaded lane for which the publisher has to pause, or null
         */
        @Nullable
        BackPressureSource start(Publication publication);
    }

    public FanOut(
            RouteCache routes,
            Lanes lanes,
            Channels channels,
            LocalDelivery local,
            SharedFanOut shared,
            SpreadAppends spread,
            HintRouter hints,
            Sinks sinks,
            DispatchedWills wills,
            BroadcastThrottle broadcasts,
            ShardMemory memory) {
        this.memory = memory;
        this.routes = routes;
        this.lanes = lanes;
        this.channels = channels;
        this.local = local;
        this.shared = shared;
        this.spread = spread;
        this.hints = hints;
        this.sinks = sinks;
        this.wills = wills;
        this.broadcasts = broadcasts;
    }

    /**
     * Sends a publication to all its destinations.
     *
     * @return the overloaded lane or channel for which the publisher has to pause, or null
     */
    @Nullable
    BackPressureSource start(Publication publication, RouteCache.Destinations to, long nowMillis) {
        if (!to.shared().isEmpty() && publication.releaseCopies == null && bytesToReserve(publication, to) > 0) {
            publication.reject(QuotaReason.NODE);
            return null;
        }
        BackPressureSource congested = sinks.start(publication);
        if (publication.refused != null && publication.message.qos() != QoS.AT_MOST_ONCE) {
            return null; // a full sink: the publisher retries, so no one gets it now
        }
        for (int i = 0; i < publication.hooks.length; i++) {
            publication.hooks[i].afterSinks();
        }
        wills.dispatching(publication, to.others());
        SharedAppends appends = publication.origin == null ? to.appends() : to.numbered();
        if (appends.partitions().length > 0) {
            congested = either(congested, toBuckets(publication, appends));
        }
        if (to.own()) {
            publication.matched++;
            int receivers = local.deliver(
                    publication.message, publication.publisher, publication.origin, publication.willVersion, nowMillis);
            broadcasts.delivered(publication, receivers);
        }
        if (!to.others().isEmpty()) {
            congested = either(congested, toShards(publication, to.others()));
        }
        return to.shared().isEmpty() ? congested : either(congested, toGroups(publication, to, appends));
    }

    /**
     * Reserves memory for the groups' copies of a message, which could exceed the memory limit many times [bounded
     * resources]. Returns true if the publication is suspended until others are confirmed. {@link #start} rejects one
     * that does not fit even alone.
     */
    boolean suspendsForCopies(Publication publication, RouteCache.Destinations to) {
        long bytes = bytesToReserve(publication, to);
        if (bytes > 0 && memory.tryReserve(bytes)) {
            publication.releaseCopies = () -> memory.addReserved(-bytes);
        } else if (bytes > 0 && memory.isReservedByOthers(bytes)) {
            memory.retryLater(publication.suspend());
            return true;
        }
        return false;
    }

    private static long bytesToReserve(Publication publication, RouteCache.Destinations to) {
        Message message = publication.message;
        long bytes = (long) to.shared().size()
                * (ENTRY_BYTES + (Message.isLarge(message.payload()) ? 0 : message.sizeBytes()));
        return bytes <= UNRESERVED_BYTES_MAX || message.qos() == QoS.AT_MOST_ONCE ? 0 : bytes;
    }

    private static @Nullable BackPressureSource either(
            @Nullable BackPressureSource earlier, @Nullable BackPressureSource later) {
        return later == null ? earlier : later;
    }

    private @Nullable BackPressureSource toBuckets(Publication publication, SharedAppends appends) {
        int[] partitions = appends.partitions();
        broadcasts.appending(publication, partitions.length);
        publication.outstanding += partitions.length;
        BackPressureSource congested = null;
        Command.Append append = new Command.Append(
                publication.message, publication.publisher, publication.origin, List.of(), publication.fence);
        for (int i = 0; i < partitions.length; i++) {
            int partition = partitions[i];
            Lane lane = lanes.lane(partition);
            Command.Append command = appends.withShared(append, i);
            if (publication.hooks.length == 0 && command.shared().isEmpty()) {
                lane.submit(command, true, publication);
            } else {
                Command.Append sent = publication.restrict(partition, command);
                lane.submit(
                        sent,
                        true,
                        result -> spread.completed(
                                publication, publication.fromBucket(partition, sent.shared(), result)));
            }
            congested = either(congested, lane.congestion());
        }
        return congested;
    }

    private @Nullable BackPressureSource toShards(Publication publication, List<ShardAddress> shards) {
        publication.matched += shards.size();
        publication.channelled = true;
        ShardMessage.Publishes.PublishItem item = new ShardMessage.Publishes.PublishItem(
                publication.publisher, publication.message, publication.origin, null, publication.willVersion);
        BackPressureSource congested = null;
        boolean acknowledged = publication.message.qos() != QoS.AT_MOST_ONCE && publication.owner.acknowledges();
        for (int i = 0; i < shards.size(); i++) {
            ShardAddress shard = shards.get(i);
            congested = either(congested, channels.offer(shard, item));
            if (acknowledged && channels.isOnOtherNode(shard)) { // this node's shards fail together
                publication.unconfirmedShards++;
                channels.whenReceived(shard, publication::shardConfirmed);
            }
        }
        return congested;
    }

    /** Sends a publication to the groups that its appends do not name. */
    private @Nullable BackPressureSource toGroups(
            Publication publication, RouteCache.Destinations to, SharedAppends appends) {
        BackPressureSource congested = null;
        for (int i = 0; i < to.shared().size(); i++) {
            if (to.appends().isSpread(i)) {
                congested = either(
                        congested, spread.start(publication, to.shared().get(i).filter()));
            } else if (!appends.isThroughBucket(i)) {
                congested =
                        either(congested, startShared(publication, to.shared().get(i)));
            }
        }
        return congested;
    }

    /** Sends a deferred publication only to the queues that lack it. The partition count must be unchanged. */
    public void startRemainder(Publication publication, Remainder remainder) {
        for (Remainder.InBucket bucket : remainder.buckets()) {
            publication.addDestination();
            Command append =
                    new Command.Append(publication.message, publication.publisher, publication.origin, bucket.groups());
            lanes.lane(bucket.partition())
                    .submit(
                            append,
                            true,
                            result -> spread.completed(
                                    publication, publication.fromBucket(bucket.partition(), bucket.groups(), result)));
        }
        boolean replay = publication.source == MessageSource.KAFKA;
        remainder.parts().forEach(part -> spread.sendToPart(publication, part.queue(), part.generation(), replay));
    }

    private @Nullable BackPressureSource startShared(Publication publication, SharedRoute route) {
        if (route.shards().isEmpty()) {
            return null;
        }
        publication.matched++;
        ShardAddress chosen = shared.choose(route, publication.publisher, publication.message, publication.origin);
        publication.channelled |= !shared.isLocal(chosen);
        return shared.start(chosen, route.filter(), publication.publisher, publication.message, publication.origin);
    }

    /** Forwards a publication that a bucket has queued to the connected subscribers. */
    void sendHints(Publication publication, Result.Appended appended) {
        hints.appended(publication.message, appended.recipients());
    }

    /** Runs the callback, possibly immediately, once the other shards have all publications so far, or have left. */
    void whenReceived(Runnable arrived) {
        channels.whenReceived(arrived);
    }

    /** Sends the pending hints, so that a message in a channel cannot overtake them. */
    void flushHints() {
        hints.flush();
    }

    /** Runs the callback later, once the responsive shards have all publications so far. */
    public void afterChannels(Runnable received) {
        broadcasts.afterChannels(received);
    }

    /** Returns whether a QoS 0 message on this topic has receivers that bypass the buckets. */
    boolean hasDirectReceivers(String topic) {
        RouteCache.Destinations to = routes.destinations(topic, false);
        return to.own() || !to.others().isEmpty() || !to.shared().isEmpty();
    }

    /** Returns the destinations of a numbered publish on this topic. */
    RouteCache.Destinations destinations(String topic) {
        return routes.destinations(topic, true);
    }

    /** Notifies this shard and others that a publisher resends nothing below the floor of an id. */
    void advanceWatermark(DeduplicationId watermark, boolean own, Collection<ShardAddress> others) {
        if (own) {
            local.advanceWatermark(watermark);
        }
        ShardMessage.Publishes.PublishItem marker =
                new ShardMessage.Publishes.PublishItem("", DispatchedWills.MARKER, watermark, null);
        others.forEach(shard -> channels.offerMarker(shard, marker));
    }

    /**
     * Returns the full channel that blocks this message, or null. QoS 0 is never blocked, since a full channel drops
     * it.
     */
    @Nullable
    BackPressureSource fullChannel(Message message, RouteCache.Destinations to) {
        if (message.qos() == QoS.AT_MOST_ONCE) {
            return null;
        }
        for (int i = 0; i < to.others().size(); i++) {
            BackPressureSource full = channels.full(to.others().get(i));
            if (full != null) {
                return full;
            }
        }
        return null;
    }
}
