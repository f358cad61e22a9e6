package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.DeduplicationId;
import io.covey.bucket.OutboxEffect;
import io.covey.bucket.OutboxEntry;
import io.covey.bucket.QuotaReason;
import io.covey.bucket.RouteDelta;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.MatchScratch;
import io.covey.routing.RouteSink;
import io.covey.routing.RouteTable;
import io.covey.routing.ShardAddress;
import io.covey.routing.SharedRoute;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends each publish to all matching destinations: to buckets through lanes, to other shards through channels, and to
 * this shard's own connections. Confined to the shard's event loop.
 */
final class FanOut {
    /** The size of each of the two destination caches, for QoS 0 and for QoS 1 and 2. */
    private static final int REMEMBERED_TOPICS_MAX = 4_096;

    private static final int ALIKE_MAX = 10;
    private static final int[] NO_PARTITIONS = {};

    private final Lanes lanes;
    private final Channels channels;
    private final LocalSubscriptions<ShardConnection> subscriptions;
    private final SharedFanOut shared;
    private final SharedPolicies policies;
    private final SharedOffers loans;
    private final SinkAppends sinks;
    private final MatchScratch scratch = new MatchScratch();
    private final Collector collector = new Collector();
    private final PublishDeduplicator recent = new PublishDeduplicator();
    private final DispatchedWills wills;
    private final LocalSink local = new LocalSink();
    private final TopicCache<Destinations> qos0 = new TopicCache<>(REMEMBERED_TOPICS_MAX);
    private final TopicCache<Destinations> qosAbove0 = new TopicCache<>(REMEMBERED_TOPICS_MAX);
    private RouteTable table = RouteTable.EMPTY;

    /** The partitions in {@link #table} that have a subscription that queues QoS 0 messages. */
    private int[] qos0Partitions = NO_PARTITIONS;
    /** The latest publish timestamp received from another shard, by that node's clock. */
    private long newestArrivedMillis;

    private boolean delivering;
    private @Nullable DeduplicationId deliveringOrigin;
    private final List<ShardConnection> goneWhileDelivering = new ArrayList<>();

    /**
     * The destinations of a topic.
     *
     * @param numbered the appends for publishes that may be resent. These reach all Shared Subscriptions through their
     *     buckets, which deduplicate [exactly once]
     */
    private record Destinations(
            SharedAppends appends,
            SharedAppends numbered,
            List<ShardAddress> others,
            boolean own,
            List<SharedRoute> shared) {}

    /** Collects the destinations that the route table finds. */
    private final class Collector implements RouteSink {
        private int[] partitions = new int[8];
        private int count;
        private final List<ShardAddress> others = new ArrayList<>();
        private final List<SharedRoute> shared = new ArrayList<>();
        private boolean own;

        @Override
        public void partition(int partition) {
            if (count == partitions.length) {
                partitions = Arrays.copyOf(partitions, count * 2);
            }
            partitions[count++] = partition;
        }

        @Override
        public void shard(ShardAddress shard) {
            if (shard.equals(lanes.self)) {
                own = true;
            } else {
                others.add(shard);
            }
        }

        @Override
        public void shared(SharedRoute route) {
            shared.add(route);
        }

        private Destinations take(boolean above0) {
            int[] of = Arrays.copyOf(partitions, count);
            SharedAppends appends =
                    SharedAppends.of(of, shared, above0 ? FanOut.this::bucketOf : route -> SharedRoute.NO_PARTITION);
            SharedAppends numbered = shared.isEmpty() || !above0
                    ? appends
                    : SharedAppends.of(of, shared, route -> lanes.partitionOfShared(route.filter()));
            Destinations found = new Destinations(appends, numbered, List.copyOf(others), own, List.copyOf(shared));
            clear();
            return found;
        }

        private void clear() {
            count = 0;
            others.clear();
            shared.clear();
            own = false;
        }
    }

    /** Delivers one message to the connections whose subscriptions match. */
    private static final class LocalSink implements LocalSubscriptions.Sink<ShardConnection> {
        private @Nullable Message message;
        /** The last delivery of the message, reused because most subscribers receive an identical one. */
        private @Nullable Delivery last;
        /** Whether the message is the broker's own. Slow consumers do not receive those. */
        private boolean own;

        private long nowMillis;

        @Override
        public void deliver(ShardConnection session, QoS qos, boolean retainAsPublished, int[] subscriptionIds) {
            Message delivered = message;
            if (delivered != null
                    && (!own || session.canSendNow())
                    && !(qos == QoS.AT_MOST_ONCE && session.mayHaveHad(delivered))) {
                // [MQTT311-3.3.1-9]
                boolean retain = delivered.retain() && retainAsPublished; // [MQTT-3.3.1-12] [MQTT-3.3.1-13]
                session.deliver(delivery(delivered, qos, retain, subscriptionIds), nowMillis);
            }
        }

        private Delivery delivery(Message delivered, QoS qos, boolean retain, int[] subscriptionIds) {
            Delivery same = last;
            if (same == null
                    || same.message() != delivered
                    || same.qos() != qos
                    || same.retain() != retain
                    || same.subscriptionIds() != subscriptionIds) {
                same = new Delivery(delivered, qos, retain, subscriptionIds);
                last = same;
            }
            return same;
        }
    }

    FanOut(
            Lanes lanes,
            Channels channels,
            LocalSubscriptions<ShardConnection> subscriptions,
            SharedOffers loans,
            SinkAppends sinks,
            SharedPolicies policies) {
        this.sinks = sinks;
        this.policies = policies;
        this.loans = loans;
        this.lanes = lanes;
        this.channels = channels;
        this.subscriptions = subscriptions;
        this.wills = new DispatchedWills(lanes, channels, recent);
        this.shared = new SharedFanOut(
                lanes, channels, subscriptions, policies, (topic, above0) -> destinations(topic, above0).shared);
    }

    /** Sets the tracer for dropped messages, or null for none. */
    void setTracer(@Nullable Tracer tracer) {
        shared.setTracer(tracer);
    }

    /**
     * Sends a publication to all its destinations. If no bucket is among them, its owner is notified immediately that
     * it has finished.
     *
     * @return the overloaded lane or channel for which the publisher has to pause, or null
     */
    @Nullable
    BackPressureSource start(Publication publication, long nowMillis) {
        Message message = publication.message;
        boolean above0 = message.qos() != QoS.AT_MOST_ONCE;
        QuotaReason refusedBefore = publication.refused;
        BackPressureSource congested = sinks.start(publication);
        if (above0 && publication.refused != refusedBefore) {
            if (publication.outstanding == 0) {
                publication.owner.finished(publication);
            }
            return null; // a full sink: the publisher retries, so no one gets it now
        }
        Destinations to = destinations(message.topic(), above0);
        if (!wills.isEmpty()) {
            wills.precede(publication, to.others);
        }
        SharedAppends appends = publication.origin == null ? to.appends : to.numbered;
        int[] partitions = appends.partitions();
        publication.outstanding += partitions.length;
        if (partitions.length > 0) {
            Command.Append append = new Command.Append(message, publication.publisher, publication.origin);
            for (int i = 0; i < partitions.length; i++) {
                Lane lane = lanes.lane(partitions[i]);
                lane.submit(appends.withShared(append, i), true, publication);
                BackPressureSource full = lane.congestion();
                congested = full == null ? congested : full;
            }
        }
        if (to.own) {
            publication.matched++;
            deliver(message, publication.publisher, publication.origin, nowMillis);
        }
        for (int i = 0; i < to.others.size(); i++) {
            publication.matched++;
            publication.channelled = true;
            BackPressureSource busy = channels.offer(
                    to.others.get(i),
                    new ShardMessage.Publishes.PublishItem(publication.publisher, message, publication.origin, null));
            congested = busy == null ? congested : busy;
        }
        for (int i = 0; i < to.shared.size(); i++) {
            if (!appends.isThroughBucket(i)) {
                BackPressureSource busy = shared.start(publication, to.shared.get(i));
                congested = busy == null ? congested : busy;
            }
        }
        if (publication.outstanding == 0) {
            publication.owner.finished(publication);
        }
        return congested;
    }

    /** Like {@link #start}, for a will. Call {@link #willFinished} when its outbox has removed it. */
    void startWill(Publication will, long nowMillis) {
        List<ShardAddress> shards = destinations(will.message.topic(), will.message.qos() != QoS.AT_MOST_ONCE).others;
        start(will, nowMillis);
        wills.add(will, shards);
    }

    void willFinished(String clientId, DeduplicationId origin) {
        wills.finished(clientId, origin);
    }

    /** Returns the partitions that receive a numbered publish on this topic. */
    int[] partitions(String topic) {
        return destinations(topic, true).numbered.partitions();
    }

    /** Returns whether the topic is in this shard's destination cache, which is cleared whenever routes change. */
    boolean hasPublished(String topic) {
        return qos0.get(topic) != null || qosAbove0.get(topic) != null;
    }

    /** Returns cached topics that differ from this one only in letter case and outer slashes. */
    Set<String> publishedAlike(String topic) {
        Set<String> alike = new LinkedHashSet<>();
        String wanted = bare(topic);
        for (TopicCache<Destinations> memory : List.of(qos0, qosAbove0)) {
            for (String name : memory.names()) {
                boolean maybe = Math.abs(name.length() - topic.length()) <= 2 && alike.size() < ALIKE_MAX;
                if (maybe && !name.equals(topic) && bare(name).equalsIgnoreCase(wanted)) {
                    alike.add(name);
                }
            }
        }
        return alike;
    }

    private static String bare(String topic) {
        int from = topic.startsWith("/") ? 1 : 0;
        int to = topic.endsWith("/") ? topic.length() - 1 : topic.length();
        return topic.substring(from, Math.max(from, to));
    }

    /** Forwards a message that a group's bucket lends to a connection, on this or another shard. */
    void lend(int partition, OutboxEntry entry, OutboxEffect.OfferToConnection offer) {
        ShardMessage.Publishes.SharedOffer loan = new ShardMessage.Publishes.SharedOffer(
                partition, entry.number(), entry.lowest(), offer.clientId(), offer.epoch());
        if (offer.shard().equals(lanes.self)) {
            loans.lent(offer.filter(), loan, offer.message());
        } else {
            channels.offer(
                    offer.shard(),
                    new ShardMessage.Publishes.PublishItem(
                            "",
                            offer.message(),
                            null,
                            new ShardMessage.Publishes.SharedTarget(offer.filter(), 0, loan)));
        }
    }

    /**
     * Returns the full channel that blocks this message, or null. QoS 0 is never blocked, since a full channel drops
     * it.
     */
    @Nullable
    BackPressureSource blocked(Message message) {
        if (message.qos() == QoS.AT_MOST_ONCE) {
            return null;
        }
        Destinations to = destinations(message.topic(), true);
        for (int i = 0; i < to.others.size(); i++) {
            BackPressureSource full = channels.full(to.others.get(i));
            if (full != null) {
                return full;
            }
        }
        for (int i = 0; i < to.shared.size(); i++) {
            BackPressureSource full = to.appends.isThroughBucket(i) ? null : shared.blocked(to.shared.get(i));
            if (full != null) {
                return full;
            }
        }
        return null;
    }

    /**
     * Returns a time no earlier than any message that has arrived here, even if this node's clock lags after a pause.
     */
    long notBeforeArrivedMillis(long nowMillis) {
        return Math.max(nowMillis, newestArrivedMillis);
    }

    /** Records another shard's time, which may be ahead of this one's. */
    void heardOf(long millis) {
        newestArrivedMillis = Math.max(newestArrivedMillis, millis);
    }

    /** Delivers a publish that came from another shard. */
    void arrived(ShardMessage.Publishes.PublishItem item, long nowMillis) {
        heardOf(item.message().publishedAtMillis());
        ShardMessage.Publishes.SharedTarget share = item.share();
        if (share == null) {
            deliver(item.message(), item.publisher(), item.origin(), nowMillis);
        } else if (share.loan() == null) {
            shared.arrived(item, share);
        } else {
            loans.lent(share.filter(), share.loan(), item.message());
        }
    }

    /**
     * Delivers a publish to this shard's transient sessions, and at QoS 0 also to persistent ones.
     *
     * @param origin the deduplication number [exactly once], or null
     */
    void deliver(Message message, String publisher, @Nullable DeduplicationId origin, long nowMillis) {
        if (origin != null && recent.isDuplicate(origin)) {
            return;
        }
        local.message = message;
        local.nowMillis = nowMillis;
        delivering = true;
        deliveringOrigin = origin;
        subscriptions.match(message.topic(), message.qos(), publisher, !local.own, local);
        delivering = false;
        deliveringOrigin = null;
        local.message = null;
        local.last = null;
        if (!goneWhileDelivering.isEmpty()) {
            goneWhileDelivering.forEach(subscriptions::removeAll);
            goneWhileDelivering.clear();
        }
    }

    /** Returns the origin of the publish that is being delivered to this shard's connections, or null. */
    @Nullable
    DeduplicationId deliveringOrigin() {
        return deliveringOrigin;
    }

    /** Delivers one of the broker's own messages to this shard's connections. */
    void deliverOwn(Message message, long nowMillis) {
        local.own = true;
        deliver(message, "", null, nowMillis);
        local.own = false;
    }

    /**
     * Removes a connection's subscriptions. During a delivery, the removal is deferred until the delivery is complete.
     */
    void remove(ShardConnection connection) {
        if (delivering) {
            goneWhileDelivering.add(connection);
        } else {
            subscriptions.removeAll(connection);
        }
    }

    private Destinations destinations(String topic, boolean above0) {
        RouteTable newest = lanes.state.routes();
        if (newest != table) {
            table = newest;
            qos0.clear();
            qosAbove0.clear();
            qos0Partitions = partitionsOf(RouteDelta.QOS_0_MARKER);
        }
        TopicCache<Destinations> remembered = above0 ? qosAbove0 : qos0;
        Destinations found = remembered.get(topic);
        if (found == null) {
            int[] queueing = above0 || qos0Partitions.length == 0 ? NO_PARTITIONS : partitionsOf(topic);
            table.match(topic, above0, scratch, collector);
            for (int partition : queueing) {
                if (Arrays.binarySearch(qos0Partitions, partition) >= 0) {
                    collector.partition(partition);
                }
            }
            found = collector.take(above0);
            remembered.put(topic, found);
        }
        return found;
    }

    /** Returns the partition that distributes for a group. An ordered group's route may arrive after its members'. */
    private int bucketOf(SharedRoute route) {
        return policies.strategy(route.filter()).isOrdered()
                ? lanes.partitionOfShared(route.filter())
                : route.partition();
    }

    /** Returns the sorted partitions with persistent sessions that subscribe to a topic. */
    private int[] partitionsOf(String topic) {
        table.match(topic, true, scratch, collector);
        int[] partitions = Arrays.copyOf(collector.partitions, collector.count);
        collector.clear();
        Arrays.sort(partitions);
        return partitions;
    }
}
