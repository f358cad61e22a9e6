package io.covey.broker;

import io.covey.bucket.DeduplicationId;
import io.covey.bucket.DropReport;
import io.covey.bucket.SharedCommand;
import io.covey.connection.SharedDeliveryCallback;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.ShardAddress;
import io.covey.routing.SharedRoute;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to Shared Subscriptions whose members are all transient [MQTT 5.0, 4.8.2]. The publisher's shard picks
 * a shard round-robin, weighted by its number of members, and that shard picks a member. A message is forwarded to
 * another shard if it finds no member, or if its member leaves without completing it. Confined to the shard's event
 * loop.
 */
final class SharedFanOut {
    /**
     * How often a message is forwarded before it is dropped and counted. Members may come and go faster than messages
     * travel.
     */
    static final int PASSES_MAX = 8;

    /** How many members of one shard are offered a message. */
    private static final int ATTEMPTS_MAX = 16;

    /** How many groups' round-robin positions are cached. An evicted group starts over. */
    private static final int TURNS_MAX = 65_536;

    private final Lanes lanes;
    private final Channels channels;
    private final LocalSubscriptions<ShardConnection> subscriptions;
    private final Routes routes;
    private final PublishDeduplicator recent = new PublishDeduplicator();
    private final TopicCache<RoundRobinCursor> turns = new TopicCache<>(TURNS_MAX);
    private @Nullable Tracer tracer;

    /** Provides the current routes. */
    interface Routes {
        /** Returns the Shared Subscriptions that match a topic. */
        List<SharedRoute> shared(String topic, boolean qosAbove0);
    }

    private static final class RoundRobinCursor {
        private int next;
    }

    /** A message in flight to a member of one group. It is also the receipt for the member that accepts it. */
    private final class ForwardedReceipt implements SharedDeliveryCallback {
        private final String filter;
        private final String publisher;
        private final Message message;
        private final int passes;

        private ForwardedReceipt(String filter, String publisher, Message message, int passes) {
            this.filter = filter;
            this.publisher = publisher;
            this.message = message;
            this.passes = passes;
        }

        @Override
        public void completed() {
            // Nothing waits for the completion.
        }

        @Override
        public void returned() {
            forward(this);
        }
    }

    SharedFanOut(Lanes lanes, Channels channels, LocalSubscriptions<ShardConnection> subscriptions, Routes routes) {
        this.lanes = lanes;
        this.channels = channels;
        this.subscriptions = subscriptions;
        this.routes = routes;
    }

    /** Sets the tracer for dropped messages, or null for none. */
    void setTracer(@Nullable Tracer now) {
        tracer = now;
    }

    /** Returns a full channel if all channels to this group's members are full, otherwise null. */
    @Nullable
    BackPressureSource blocked(SharedRoute route) {
        BackPressureSource full = null;
        for (ShardAddress shard : route.shards()) {
            full = shard.equals(lanes.self) ? null : channels.full(shard);
            if (full == null) {
                return null;
            }
        }
        return full;
    }

    /**
     * Sends a publication to one member of a group.
     *
     * @return the channel for which the publisher has to pause, or null
     */
    @Nullable
    BackPressureSource start(Publication publication, SharedRoute route) {
        if (route.shards().isEmpty()) {
            return null;
        }
        publication.matched++;
        DeduplicationId origin = publication.origin;
        int turn = origin == null ? turn(route.filter()) : (int) origin.number();
        ShardAddress chosen = chosen(route, turn, publication.message, null);
        if (chosen.equals(lanes.self)) {
            deliver(route.filter(), 0, publication.publisher, publication.message, origin);
            return null;
        }
        publication.channelled = true;
        return send(
                chosen, new ForwardedReceipt(route.filter(), publication.publisher, publication.message, 0), origin);
    }

    private @Nullable BackPressureSource send(
            ShardAddress shard, ForwardedReceipt passed, @Nullable DeduplicationId origin) {
        return channels.offer(
                shard,
                new ShardMessage.Publishes.PublishItem(
                        passed.publisher,
                        passed.message,
                        origin,
                        new ShardMessage.Publishes.SharedTarget(passed.filter, passed.passes, null)));
    }

    private int turn(String filter) {
        RoundRobinCursor turn = turns.get(filter);
        if (turn == null) {
            turn = new RoundRobinCursor();
            // Shards start at different members.
            turn.next = (int) (lanes.self.node() * 31 + lanes.self.shard());
            turns.put(filter, turn);
        }
        return turn.next++;
    }

    /** Returns the shard of the next member in round-robin order, skipping full channels and the excluded shard. */
    private ShardAddress chosen(SharedRoute route, int turn, Message message, @Nullable ShardAddress leftOut) {
        List<ShardAddress> shards = route.shards();
        int first = 0;
        int member = Math.floorMod(turn, route.memberCount());
        while (member >= route.members()[first]) {
            member -= route.members()[first];
            first++;
        }
        for (int i = 0; i < shards.size(); i++) {
            ShardAddress shard = shards.get((first + i) % shards.size());
            boolean own = shard.equals(lanes.self);
            boolean full = message.qos() != QoS.AT_MOST_ONCE && !own && channels.full(shard) != null;
            if (!full && !shard.equals(leftOut)) {
                return shard;
            }
        }
        ShardAddress preferred = shards.get(first);
        return preferred.equals(leftOut) ? shards.get((first + 1) % shards.size()) : preferred;
    }

    /** Delivers a publish from another shard to a member on this one. */
    void arrived(ShardMessage.Publishes.PublishItem item, ShardMessage.Publishes.SharedTarget share) {
        deliver(share.filter(), share.passes(), item.publisher(), item.message(), item.origin());
    }

    /** @param origin the deduplication number, checked on the message's first shard [exactly once], or null */
    private void deliver(
            String filter, int passes, String publisher, Message message, @Nullable DeduplicationId origin) {
        if (origin != null && passes == 0 && recent.isDuplicate(ofGroup(origin, filter))) {
            return;
        }
        ForwardedReceipt passed = new ForwardedReceipt(filter, publisher, message, passes);
        if (!delivered(passed)) {
            forward(passed);
        }
    }

    private static DeduplicationId ofGroup(DeduplicationId origin, String filter) {
        return new DeduplicationId(
                origin.source() + '\n' + filter, origin.incarnation(), origin.number(), origin.floor());
    }

    private boolean delivered(ForwardedReceipt passed) {
        boolean above0 = passed.message.qos() != QoS.AT_MOST_ONCE;
        LocalSubscriptions.SharedMember<ShardConnection> member =
                subscriptions.nextShared(passed.filter, above0, ShardConnection::canSendSharedNow);
        if (member != null && delivered(passed, member)) {
            return true;
        }
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            member = subscriptions.nextShared(passed.filter, above0, ShardConnection::isOpen);
            if (member == null) {
                return false;
            }
            if (delivered(passed, member)) {
                return true;
            }
        }
        return false;
    }

    private boolean delivered(ForwardedReceipt passed, LocalSubscriptions.SharedMember<ShardConnection> member) {
        Message message = passed.message;
        QoS qos = message.qos().min(member.subscription().qos()); // [MQTT-4.8.2-3]
        boolean retain = message.retain() && member.subscription().retainAsPublished();
        return member.session()
                .deliverShared(
                        passed,
                        new Delivery(message, qos, retain, member.subscriptionIds()),
                        lanes.loop.clusterMillis());
    }

    /** Passes a message to another member, if there is one. */
    private void forward(ForwardedReceipt passed) {
        boolean above0 = passed.message.qos() != QoS.AT_MOST_ONCE;
        SharedRoute route = route(passed, above0);
        if (route == null) {
            reportLoss(passed, DropReport.Cause.GROUP_ENDED);
            return;
        }
        if (above0 && route.partition() != SharedRoute.NO_PARTITION) {
            // The group has gained a persistent member.
            lanes.lane(route.partition())
                    .submit(
                            new SharedCommand.ReturnToGroup(passed.filter, "", 0, List.of(passed.message), false, null),
                            true,
                            result -> {});
            return;
        }
        int passes = passed.passes + 1;
        ForwardedReceipt next = new ForwardedReceipt(passed.filter, passed.publisher, passed.message, passes);
        if (passes <= PASSES_MAX) {
            if (delivered(next)) {
                return;
            }
            boolean others = route.shards().size() > (route.shards().contains(lanes.self) ? 1 : 0);
            if (others) {
                send(chosen(route, turn(passed.filter), passed.message, lanes.self), next, null);
                return;
            }
            if (subscriptions.nextShared(passed.filter, above0, connection -> true) == null) {
                reportLoss(passed, DropReport.Cause.GROUP_ENDED);
                return; // the last member has left, but the routes are not updated yet
            }
        }
        if (above0 || !awaitsReader(next)) {
            lanes.events.dropped(DropReason.SHARED_NO_ROOM, 1);
            reportLoss(next, DropReport.Cause.GROUP_FULL);
            if (tracer != null) {
                tracer.dropped(next.publisher, next.message, DropReason.SHARED_NO_ROOM);
            }
        }
    }

    private void reportLoss(ForwardedReceipt passed, DropReport.Cause cause) {
        if (passed.message.qos() != QoS.AT_MOST_ONCE) {
            lanes.events.lost(DropReport.of(passed.filter, cause, 0, passed.message));
        }
    }

    /**
     * Buffers a QoS 0 message for one of this shard's members when none is writable, within that connection's limits.
     */
    private boolean awaitsReader(ForwardedReceipt passed) {
        LocalSubscriptions.SharedMember<ShardConnection> member =
                subscriptions.nextShared(passed.filter, false, ShardConnection::isOpen);
        return member != null
                && member.session()
                        .deliverOffered(
                                passed,
                                new Delivery(
                                        passed.message,
                                        QoS.AT_MOST_ONCE,
                                        passed.message.retain()
                                                && member.subscription().retainAsPublished(),
                                        member.subscriptionIds()),
                                lanes.loop.clusterMillis());
    }

    private @Nullable SharedRoute route(ForwardedReceipt passed, boolean above0) {
        for (SharedRoute route : routes.shared(passed.message.topic(), above0)) {
            if (route.filter().equals(passed.filter)) {
                return route;
            }
        }
        return null;
    }
}
