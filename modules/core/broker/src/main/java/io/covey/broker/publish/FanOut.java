package io.covey.broker.publish;

import io.covey.broker.delivery.HintRouter;
import io.covey.broker.delivery.LocalDelivery;
import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.link.Channels;
import io.covey.broker.link.ShardMessage;
import io.covey.broker.retained.RetainedWrites;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.shared.LegacyGroups;
import io.covey.broker.shared.SharedAppends;
import io.covey.broker.shared.SharedFanOut;
import io.covey.broker.tenant.Remainder;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.SharedRoute;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends each publish to all matching destinations: to buckets through lanes, to other shards through channels, and to
 * this shard's own connections. Confined to the shard's event loop.
 */
public final class FanOut {

    private final RouteCache routes;
    private final Lanes lanes;
    private final RetainedWrites retained;
    private final Channels channels;
    private final LocalDelivery local;
    private final SharedFanOut shared;
    private final LegacyGroups legacy;
    private final SpreadAppends spread;
    private final HintRouter hints;
    private final Sinks sinks;
    private final DispatchedWills wills;
    private final BroadcastThrottle broadcasts;
    private final TrackedPublishes tracked;
    private final Deferrals deferrals;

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
            RetainedWrites retained,
            Channels channels,
            LocalDelivery local,
            SharedFanOut shared,
            LegacyGroups legacy,
            SpreadAppends spread,
            HintRouter hints,
            Sinks sinks,
            DispatchedWills wills,
            BroadcastThrottle broadcasts,
            TrackedPublishes tracked,
            Deferrals deferrals) {
        this.deferrals = deferrals;
        this.tracked = tracked;
        this.routes = routes;
        this.lanes = lanes;
        this.retained = retained;
        this.channels = channels;
        this.local = local;
        this.shared = shared;
        this.legacy = legacy;
        this.spread = spread;
        this.hints = hints;
        this.sinks = sinks;
        this.wills = wills;
        this.broadcasts = broadcasts;
    }

    /** Stores a publication as its topic's retained message, unless that is in flight. Its owner gets the result. */
    public void retain(Publication publication) {
        if (!publication.retaining) {
            publication.retaining = true;
            OnRejection onRejection = publication.owner.onRetainedRejection(publication);
            retained.store(publication.message, publication.origin, onRejection, publication); // [MQTT-3.3.1-5]
        }
    }

    /**
     * Sends a publication to all its destinations. If no bucket is among them, its owner is notified immediately that
     * it has finished.
     *
     * @return the overloaded lane or channel for which the publisher has to pause, or null
     */
    public @Nullable BackPressureSource start(Publication publication, long nowMillis) {
        return start(publication, nowMillis, false);
    }

    /** Like {@link #start}, and counts the receivers of a broadcast. Check {@link #throttles} first. */
    public @Nullable BackPressureSource startCounted(Publication publication, long nowMillis) {
        return start(publication, nowMillis, true);
    }

    /** Returns whether a publication has to wait for its publisher's earlier broadcasts, or for its {@link DeferralPath}. */
    public boolean throttles(Publication publication) {
        if (deferrals.needsPath(publication)) {
            return true;
        }
        BroadcastThrottle.Window window = broadcasts.find(publication.publisher);
        if (window == null) {
            return false;
        }
        Message message = publication.message;
        RouteCache.Destinations to = routes.destinations(message.topic(), message.qos() != QoS.AT_MOST_ONCE);
        return window.blocks(message, to.appends().partitions().length);
    }

    /** Runs the callback once, when a publication for which {@link #throttles} has just returned true may start. */
    public void whenUnthrottled(Publication publication, Runnable resume) {
        if (deferrals.needsPath(publication)) {
            deferrals.choosePaths(publication, resume);
        } else {
            Objects.requireNonNull(broadcasts.find(publication.publisher)).await(resume);
        }
    }

    private @Nullable BackPressureSource start(Publication publication, long nowMillis, boolean counted) {
        Message message = publication.message;
        boolean above0 = message.qos() != QoS.AT_MOST_ONCE;
        Deferrals.Attempt deferral = publication.deferral;
        if (deferral != null) {
            deferral.start();
        }
        if (publication.discarded || (deferral != null && !deferral.fansOut())) {
            publication.addDestination();
            publication.confirmed(null);
            return null;
        }
        QuotaReason refusedBefore = publication.refused;
        BackPressureSource congested = sinks.start(publication);

        if (above0 && publication.refused != refusedBefore) {
            if (publication.outstanding == 0 && !publication.postponesCompletion()) {
                publication.owner.finished(publication);
            }
            return null; // a full sink: the publisher retries, so no one gets it now
        }
        publication.tracking = message.isTracked() ? tracked.begin(publication) : null;
        RouteCache.Destinations to = routes.destinations(message.topic(), above0);
        if (!wills.isEmpty()) {
            wills.precede(publication, to.others());
        }
        SharedAppends appends = publication.origin == null ? to.appends() : to.numbered();
        if (counted) {
            broadcasts.appending(publication, appends.partitions().length);
        }
        BackPressureSource full = append(publication, appends);
        congested = full == null ? congested : full;
        if (to.own()) {
            publication.matched++;
            int receivers = local.deliver(message, publication.publisher, publication.origin, nowMillis);
            if (counted) {
                broadcasts.delivered(publication, receivers);
            }
        }
        for (int i = 0; i < to.others().size(); i++) {
            publication.matched++;
            publication.channelled = true;
            BackPressureSource busy = channels.offer(
                    to.others().get(i),
                    new ShardMessage.Publishes.PublishItem(publication.publisher, message, publication.origin, null));
            congested = busy == null ? congested : busy;
        }
        for (int i = 0; i < to.shared().size(); i++) {
            BackPressureSource busy = null;
            if (to.appends().isSpread(i)) {
                busy = spread.start(publication, to.shared().get(i).filter());
            } else if (!appends.isThroughBucket(i)) {
                busy = startShared(publication, to.shared().get(i));
            }
            congested = busy == null ? congested : busy;
        }
        if (publication.outstanding == 0 && !publication.postponesCompletion()) {
            publication.owner.finished(publication);
        }
        return congested;
    }

    private @Nullable BackPressureSource append(Publication publication, SharedAppends appends) {
        int[] partitions = appends.partitions();
        if (partitions.length == 0) {
            return null;
        }
        publication.outstanding += partitions.length;
        BackPressureSource congested = null;
        Command.Append append = new Command.Append(
                publication.message, publication.publisher, publication.origin, List.of(), publication.fence());
        Deferrals.Attempt deferral = publication.deferral;
        for (int i = 0; i < partitions.length; i++) {
            Lane lane = lanes.lane(partitions[i]);
            Command.Append command = appends.withShared(append, i);
            if (deferral != null) {
                int partition = partitions[i];
                lane.submit(
                        command,
                        true,
                        result ->
                                spread.completed(publication, deferral.appended(partition, command.shared(), result)));
            } else if (command.shared().isEmpty()) {
                lane.submit(command, true, publication);
            } else {
                lane.submit(command, true, result -> spread.completed(publication, result));
            }
            BackPressureSource full = lane.congestion();
            congested = full == null ? congested : full;
        }
        return congested;
    }

    /** Sends a deferred publication to the queues that lack it. Returns false if it needs a {@link #start} instead. */
    public boolean startRemainder(Publication publication, Remainder remainder) {
        if (publication.discarded || remainder.partitions() != lanes.count()) {
            return false;
        }
        for (Remainder.InBucket bucket : remainder.buckets()) {
            publication.addDestination();
            Command append =
                    new Command.Append(publication.message, publication.publisher, publication.origin, bucket.groups());
            lanes.lane(bucket.partition()).submit(append, true, result -> spread.completed(publication, result));
        }
        remainder.parts().forEach(part -> spread.sendToPart(publication, part.queue(), part.generation()));
        return true;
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
    public void sendHints(Publication publication, Result.Appended appended) {
        hints.appended(publication.message, appended.recipients());
    }

    /** Runs the callback, possibly immediately, once the other shards have all publications so far, or have left. */
    public void whenReceived(Runnable arrived) {
        channels.whenReceived(arrived);
    }

    /** Like {@link #start}, for a will. Call {@link #willFinished} when its outbox has removed it. */
    public void startWill(Publication will, long nowMillis) {
        List<ShardAddress> shards = routes.destinations(will.message.topic(), will.message.qos() != QoS.AT_MOST_ONCE)
                .others();
        start(will, nowMillis);
        wills.add(will, shards);
    }

    public void willFinished(String clientId, DeduplicationId origin) {
        wills.finished(clientId, origin);
    }

    /** Sends the pending hints, so that a message in a channel cannot overtake them. */
    void flushHints() {
        hints.flush();
    }

    /** Runs the callback later, once the responsive shards have all publications so far. */
    void afterChannels(Runnable received) {
        broadcasts.afterChannels(received);
    }

    /** Returns whether a QoS 0 message on this topic has receivers that bypass the buckets. */
    boolean hasDirectReceivers(String topic) {
        RouteCache.Destinations to = routes.destinations(topic, false);
        return to.own() || !to.others().isEmpty() || !to.shared().isEmpty();
    }

    /** Returns the partitions that receive a numbered publish on this topic. */
    int[] partitions(String topic) {
        return routes.destinations(topic, true).numbered().partitions();
    }

    /**
     * Returns the full channel that blocks this message, or null. QoS 0 is never blocked, since a full channel drops
     * it.
     */
    public @Nullable BackPressureSource blocked(Message message) {
        if (message.qos() == QoS.AT_MOST_ONCE) {
            return null;
        }
        RouteCache.Destinations to = routes.destinations(message.topic(), true);
        for (int i = 0; i < to.others().size(); i++) {
            BackPressureSource full = channels.full(to.others().get(i));
            if (full != null) {
                return full;
            }
        }
        for (int i = 0; i < to.shared().size(); i++) {
            BackPressureSource full = to.appends().isThroughBucket(i)
                    ? null
                    : legacy.blocked(to.shared().get(i));
            if (full != null) {
                return full;
            }
        }
        return null;
    }
}
