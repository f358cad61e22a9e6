package io.covey.routing;

import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of all sessions connected to one shard, and the shard routes derived from them. Confined to the
 * shard's event loop. A {@link Sink} must not change subscriptions.
 *
 * @param <S> the type of a connected session
 */
public final class LocalSubscriptions<S extends Subscriber> {
    private static final int[] NO_IDS = {};

    private final TopicTrie<Entry<S>> trie = new TopicTrie<>();
    private final SharedMembers<Entry<S>> shared = new SharedMembers<>();
    private final IdentityHashMap<S, SessionSubscriptions<S>> sessions = new IdentityHashMap<>();
    /** The subscription counts of each Shared Subscription filter. */
    private final Map<String, SharedFlagCounts> sharedWants = new HashMap<>();
    /** The filters changed since the last {@link #takeRouteChanges}, each mapped to its last announced route flags. */
    private Map<String, Integer> touched = new LinkedHashMap<>();

    private long version;
    /** The number of non-shared subscriptions of transient sessions. */
    private int transients;

    private int sharedTransients;
    private long transientBytes;

    private final List<SessionSubscriptions<S>> matched = new ArrayList<>();
    private final List<Entry<S>> separate = new ArrayList<>();
    private final Consumer<Entry<S>> merge = this::merge;
    private String publisher = "";

    /** Receives the deliveries of a publish. */
    public interface Sink<S> {
        /**
         * Delivers the publish to one session.
         *
         * @param qos the QoS of the delivery: the highest one granted, but at most that of the publish
         * @param retainAsPublished whether the session gets the RETAIN flag of the publish
         * @param subscriptionIds the Subscription Identifiers of all matching subscriptions; not to be modified
         */
        void deliver(S session, QoS qos, boolean retainAsPublished, int[] subscriptionIds);
    }

    /** One subscription of one session. */
    private static final class Entry<S extends Subscriber> implements FilterEntry {
        private final SessionSubscriptions<S> held;
        private final int filterHash;
        private Subscription subscription;

        private Entry(SessionSubscriptions<S> held, Subscription subscription) {
            this.held = held;
            this.subscription = subscription;
            this.filterHash = subscription.filter().hashCode();
        }

        @Override
        public int filterHash() {
            return filterHash;
        }

        @Override
        public String filter() {
            return subscription.filter();
        }

        /**
         * Returns the route flags of this subscription. Persistent sessions get QoS 1 and 2 messages through their
         * bucket instead.
         */
        @Override
        public int wants() {
            boolean throughBucket = held.session.persistent() && subscription.qos() != QoS.AT_MOST_ONCE;
            return throughBucket ? ShardRoute.WANTS_QOS_0 : ShardRoute.WANTS_QOS_0 | ShardRoute.WANTS_QOS_ABOVE_0;
        }
    }

    /** The subscriptions of one session, plus scratch state for merging those that match during {@link #match}. */
    private static final class SessionSubscriptions<S extends Subscriber> {
        private final S session;
        private final FilterList<Entry<S>> entries = new FilterList<>();
        private long transientBytes;
        private boolean isMatched;
        private boolean queuesQos0;
        private QoS qos = QoS.AT_MOST_ONCE;
        private boolean retainAsPublished;
        private int[] subscriptionIds = NO_IDS;

        private SessionSubscriptions(S session) {
            this.session = session;
        }
    }

    /** Counts the subscriptions to one Shared Subscription filter by route flag. */
    private static final class SharedFlagCounts {
        private int wantQos0;
        private int wantQosAbove0;

        private void count(int wants, int by) {
            wantQos0 += (wants & ShardRoute.WANTS_QOS_0) != 0 ? by : 0;
            wantQosAbove0 += (wants & ShardRoute.WANTS_QOS_ABOVE_0) != 0 ? by : 0;
        }

        private int flags() {
            int flags = (wantQos0 > 0 ? ShardRoute.WANTS_QOS_0 : 0)
                    | (wantQosAbove0 > 0 ? ShardRoute.WANTS_QOS_ABOVE_0 : 0);
            return ShardRoute.withMembers(flags, wantQos0);
        }
    }

    /**
     * Adds a subscription, or replaces the session's one with the same filter [MQTT-3.8.4-3] [MQTT311-3.8.4-3].
     *
     * @return whether the session was subscribed to this filter before
     */
    public boolean add(S session, Subscription subscription) {
        SessionSubscriptions<S> held = sessions.get(session);
        if (held == null) {
            held = new SessionSubscriptions<>(session);
            sessions.put(session, held);
        }
        Entry<S> present = held.entries.get(subscription.filter());
        if (present != null) {
            unlink(present);
            present.subscription = subscription;
            link(present);
            return true;
        }
        Entry<S> entry = new Entry<>(held, subscription);
        held.entries.add(entry);
        link(entry);
        countTransient(held, subscription.filter(), 1);
        return false;
    }

    private void link(Entry<S> entry) {
        String filter = entry.filter();
        touched.putIfAbsent(filter, flags(filter));
        if (TopicFilters.isShared(filter)) {
            shared.add(filter, entry);
            sharedWants.computeIfAbsent(filter, name -> new SharedFlagCounts()).count(entry.wants(), 1);
        } else {
            trie.add(entry);
        }
    }

    private void unlink(Entry<S> entry) {
        String filter = entry.filter();
        touched.putIfAbsent(filter, flags(filter));
        if (TopicFilters.isShared(filter)) {
            shared.remove(filter, entry);
            sharedWants.computeIfPresent(filter, (name, wants) -> {
                wants.count(entry.wants(), -1);
                return wants.wantQos0 == 0 ? null : wants; // every subscription has the QoS 0 flag
            });
        } else {
            trie.remove(entry);
        }
    }

    /** Returns the flags of the shard's route for this filter; 0 means that no session has the filter. */
    private int flags(String filter) {
        if (TopicFilters.isShared(filter)) {
            SharedFlagCounts wants = sharedWants.get(filter);
            return wants == null ? 0 : wants.flags();
        }
        return trie.wants(filter);
    }

    /** Removes the session's subscription with this filter. Returns false if there is none. */
    public boolean remove(S session, String filter) {
        SessionSubscriptions<S> held = sessions.get(session);
        Entry<S> entry = held == null ? null : held.entries.remove(filter);
        if (held == null || entry == null) {
            return false;
        }
        if (held.entries.isEmpty()) {
            sessions.remove(session);
        }
        unlink(entry);
        countTransient(held, filter, -1);
        return true;
    }

    /** Removes all subscriptions of a session, because its connection has ended. */
    public void removeAll(S session) {
        SessionSubscriptions<S> held = sessions.remove(session);
        if (held == null) {
            return;
        }
        held.entries.forEach(entry -> {
            unlink(entry);
            countTransient(held, entry.filter(), -1);
        });
    }

    private void countTransient(SessionSubscriptions<S> held, String filter, int by) {
        if (held.session.persistent()) {
            return;
        }
        long bytes = by * bytesOf(filter);
        held.transientBytes += bytes;
        transientBytes += bytes;
        if (TopicFilters.isShared(filter)) {
            sharedTransients += by;
        } else {
            transients += by;
        }
    }

    /**
     * Delivers a publish to all transient sessions with a matching subscription, and to persistent ones if the delivery
     * is of QoS 0. Persistent sessions get QoS 1 and 2 through their buckets.
     *
     * <p>If several subscriptions of a session match, the session gets one delivery at the highest granted QoS
     * [MQTT-3.3.4-2] with all Subscription Identifiers [MQTT-3.3.4-4]. The standard does not say which Retain As
     * Published option counts then; here one of them is enough. A No Local subscription does not match publishes of its
     * own client [MQTT-3.8.3-3]. A subscription with {@link Subscription#separateCopy} gets a delivery of its own.
     *
     * @param publisher the publisher's client id
     */
    public void match(String topic, QoS qos, String publisher, Sink<? super S> sink) {
        match(topic, qos, publisher, true, sink);
    }

    /**
     * Like {@link #match(String, QoS, String, Sink)}.
     *
     * @param routed whether buckets get the message too, and so deliver it to subscriptions that queue QoS 0
     */
    public void match(String topic, QoS qos, String publisher, boolean routed, Sink<? super S> sink) {
        this.publisher = publisher;
        trie.match(topic, merge);
        for (int i = 0; i < matched.size(); i++) {
            SessionSubscriptions<S> held = matched.get(i);
            QoS effective = qos.min(held.qos);
            int[] ids = held.subscriptionIds;
            boolean queued = held.session.persistent() && (effective != QoS.AT_MOST_ONCE || held.queuesQos0 && routed);
            held.isMatched = false;
            held.queuesQos0 = false;
            held.subscriptionIds = NO_IDS;
            if (!queued) {
                sink.deliver(held.session, effective, held.retainAsPublished, ids);
            }
        }
        matched.clear();
        if (!separate.isEmpty()) {
            deliverSeparately(qos, routed, sink);
        }
    }

    private void deliverSeparately(QoS qos, boolean routed, Sink<? super S> sink) { // [MQTT-3.3.4-5]
        for (int i = 0; i < separate.size(); i++) {
            S session = separate.get(i).held.session;
            Subscription subscription = separate.get(i).subscription;
            QoS effective = qos.min(subscription.qos());
            if (!session.persistent() || effective == QoS.AT_MOST_ONCE && !(subscription.queuesQos0() && routed)) {
                sink.deliver(session, effective, subscription.retainAsPublished(), idsOf(subscription));
            }
        }
        separate.clear();
    }

    /**
     * Selects the next member of a Shared Subscription in round-robin order [MQTT 5.0, 4.8.2], or returns null if none
     * is eligible.
     *
     * @param filter the filter with its {@code $share/name/} prefix
     */
    public @Nullable SharedMember<S> nextShared(String filter, Predicate<? super S> suitable) {
        Entry<S> entry = shared.next(filter, member -> suitable.test(member.held.session));
        return entry == null ? null : new SharedMember<>(entry.held.session, entry.subscription);
    }

    /** Returns the member of a group that has the highest weight, or null if the group has none on this shard. */
    public @Nullable SharedMember<S> heaviestShared(String filter, ToLongFunction<? super S> weight) {
        Entry<S> best = null;
        for (Entry<S> entry : shared.of(filter)) {
            if (best == null || weight.applyAsLong(entry.held.session) > weight.applyAsLong(best.held.session)) {
                best = entry;
            }
        }
        return best == null ? null : new SharedMember<>(best.held.session, best.subscription);
    }

    /** A member of a Shared Subscription. */
    public record SharedMember<S>(S session, Subscription subscription) {
        /** Returns the Subscription Identifier, or an empty array. */
        public int[] subscriptionIds() {
            return idsOf(subscription);
        }
    }

    /** Returns the Subscription Identifier, or an empty array. */
    public static int[] idsOf(Subscription subscription) {
        return subscription.subscriptionId() == 0 ? NO_IDS : new int[] {subscription.subscriptionId()};
    }

    private void merge(Entry<S> entry) {
        SessionSubscriptions<S> held = entry.held;
        Subscription subscription = entry.subscription;
        if (subscription.noLocal() && publisher.equals(held.session.clientId())) {
            return; // [MQTT-3.8.3-3]
        }
        if (subscription.separateCopy()) {
            separate.add(entry);
            return;
        }
        if (!held.isMatched) {
            held.isMatched = true;
            held.qos = subscription.qos();
            held.retainAsPublished = subscription.retainAsPublished();
            matched.add(held);
        } else {
            held.qos = held.qos.value() >= subscription.qos().value() ? held.qos : subscription.qos();
            held.retainAsPublished |= subscription.retainAsPublished();
        }
        held.queuesQos0 |= subscription.queuesQos0();
        if (subscription.subscriptionId() > 0) {
            held.subscriptionIds = with(held.subscriptionIds, subscription.subscriptionId());
        }
    }

    private static int[] with(int[] ids, int id) {
        int[] longer = Arrays.copyOf(ids, ids.length + 1);
        longer[ids.length] = id;
        return longer;
    }

    /**
     * Returns the routes changed since the last call, and increments {@link #version} if there are any. Flags of 0 mean
     * that the route was removed.
     */
    public List<ShardRoute> takeRouteChanges() {
        if (touched.isEmpty()) {
            return List.of();
        }
        Map<String, Integer> announced = touched;
        touched = new LinkedHashMap<>(); // a cleared map would keep its large table
        List<ShardRoute> changes = new ArrayList<>(announced.size());
        announced.forEach((filter, before) -> {
            int flags = flags(filter);
            if (flags != before) {
                changes.add(new ShardRoute(filter, flags));
            }
        });
        version += changes.isEmpty() ? 0 : 1;
        return changes;
    }

    /** Returns the version of the shard's routes after the last {@link #takeRouteChanges}. */
    public long version() {
        return version;
    }

    /** Returns the session's subscriptions, oldest first. */
    public List<Subscription> subscriptions(S session) {
        SessionSubscriptions<S> held = sessions.get(session);
        if (held == null) {
            return List.of();
        }
        List<Subscription> all = new ArrayList<>(held.entries.size());
        held.entries.forEach(entry -> all.add(entry.subscription));
        return all;
    }

    /** Returns the session's subscription with this filter, or null. */
    public @Nullable Subscription subscription(S session, String filter) {
        SessionSubscriptions<S> held = sessions.get(session);
        Entry<S> entry = held == null ? null : held.entries.get(filter);
        return entry == null ? null : entry.subscription;
    }

    /**
     * Passes each matching subscription of a transient session to the consumer, including Shared Subscriptions. Scans
     * all shared filters of the shard.
     */
    public void findTransient(String topic, BiConsumer<S, Subscription> each) {
        Consumer<Entry<S>> found = entry -> {
            if (!entry.held.session.persistent()) {
                each.accept(entry.held.session, entry.subscription);
            }
        };
        trie.match(topic, found);
        shared.match(topic, found);
    }

    /** Estimates the heap that a subscription takes on its shard and in the route table. */
    public static long bytesOf(String filter) {
        return 128 + 2L * filter.length() + 32L * TopicFilters.levels(filter);
    }

    /** Returns the size of the subscriptions of all transient sessions; see {@link #bytesOf}. */
    public long transientBytes() {
        return transientBytes;
    }

    /** Returns one session's part of {@link #transientBytes()}. */
    public long transientBytes(S session) {
        SessionSubscriptions<S> held = sessions.get(session);
        return held == null ? 0 : held.transientBytes;
    }

    /** Returns how many Shared Subscriptions transient sessions have. */
    public int sharedTransients() {
        return sharedTransients;
    }

    /** Returns the number of non-shared subscriptions of transient sessions. */
    public int transients() {
        return transients;
    }

    /** Returns the number of non-shared subscriptions of all sessions. */
    public int size() {
        return trie.size();
    }
}
