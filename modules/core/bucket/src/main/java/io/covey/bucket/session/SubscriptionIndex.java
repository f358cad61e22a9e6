package io.covey.bucket.session;

import io.covey.bucket.broadcast.Audience;
import io.covey.bucket.memory.TenantLedger;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.FilterEntry;
import io.covey.routing.MatchSample;
import io.covey.routing.Subscription;
import io.covey.routing.TopicTrie;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Finds the persistent sessions of a bucket whose subscriptions match a topic. If several subscriptions of one session
 * match, they are merged, so that the session gets the message once [MQTT-3.3.4-2], except for those with
 * {@link Subscription#separateCopy}. Also counts the filters that are the bucket's routes.
 */
public final class SubscriptionIndex implements Consumer<FilterEntry> {
    public static final Comparator<DurableState> BY_INCARNATION = Comparator.comparingLong(DurableState::incarnation);
    private static final Comparator<Subscriber> BY_SESSION_AND_FILTER =
            Comparator.comparing(Subscriber::session, BY_INCARNATION).thenComparing(Subscriber::filter);

    /** Has a {@link Subscriber} for each decoded subscription, unless an {@link Audience.Route} stands for it. */
    private final TopicTrie<FilterEntry> trie = new TopicTrie<>();

    /** The routes of the audiences, which are also in {@link #trie}. */
    private final TopicTrie<Audience.Route> audienceRoutes = new TopicTrie<>();

    private final DormantSubscriptions dormant = new DormantSubscriptions();
    private final RouteCounts routes = new RouteCounts(trie, dormant);

    private final ArrayList<DurableState> matched = new ArrayList<>();
    private final ArrayList<Subscriber> separate = new ArrayList<>();
    private final ArrayList<Audience> audiences = new ArrayList<>();
    private final ArrayList<DurableState> offline = new ArrayList<>();
    private final ArrayList<SubscriptionMatch> matchPool = new ArrayList<>();
    private final TenantLedger tenants;
    private String publisher = "";
    private String matchedTopic = "";
    private QoS published = QoS.AT_LEAST_ONCE;
    private long matchNumber;

    /** Whether the last search found a subscription that does not queue the message by itself. */
    private boolean matchedAtQos0;

    private int size;
    private int sharedSize;
    private int partialSize;
    private long excessBytes;

    public SubscriptionIndex(TenantLedger tenants) {
        this.tenants = tenants;
    }

    /** Adjusts a tenant's count of subscriptions, shared or not. */
    void countForTenant(String tenant, int added) {
        tenants.add(tenant, TenantLedger.Item.SUBSCRIPTIONS, added);
    }

    /** Returns the number of non-shared subscriptions. */
    public int size() {
        return size;
    }

    /**
     * Returns how many Shared Subscriptions the sessions have. This index only counts them; {@code SharedGroups} finds
     * their members.
     */
    public int sharedSize() {
        return sharedSize;
    }

    /** Returns whether any subscription has a partial scope. */
    boolean hasPartialScopes() {
        return partialSize > 0;
    }

    /** Adjusts the count of Shared Subscriptions by a positive or negative number. */
    void countShared(int added) {
        sharedSize += added;
    }

    void addExcessBytes(long added) {
        excessBytes += added;
    }

    /** Returns what the sessions use of {@code MemoryShare.SUBSCRIPTIONS}. */
    public long excessBytes() {
        return excessBytes;
    }

    public RouteCounts routes() {
        return routes;
    }

    DormantSubscriptions dormant() {
        return dormant;
    }

    /** Adds the routes of the audiences whose first member a session from a snapshot is. */
    void restoreAudiences(DurableState session) {
        AudienceMembership.of(session).forEach(this::addRoutesIfNew);
    }

    private void addRoutesIfNew(Audience audience) {
        if (audience.size() == 1) {
            audience.routes().forEach(trie::add);
            audience.routes().forEach(audienceRoutes::add);
        }
    }

    /** Adds the subscriptions of a session from a snapshot to the trie, because it stays decoded. */
    void insert(DurableState session) {
        forEachOutsideAudiences(session, subscriber -> {
            if (!TopicFilters.isShared(subscriber.filter())) {
                trie.add(subscriber);
            }
        });
    }

    /** Moves the subscriptions of a session that becomes dormant out of the trie. The routes do not change. */
    void detach(DurableState session, boolean inserted) {
        forEachOutsideAudiences(session, subscriber -> {
            if (inserted) {
                trie.remove(subscriber);
            }
            dormant.add(subscriber.subscription(), session.session().slot);
        });
        clearMatch(); // it would keep the session's objects alive
    }

    /** Reverts {@link #detach} for the decoded session. */
    void attach(DurableState session) {
        forEachOutsideAudiences(session, subscriber -> {
            dormant.remove(subscriber.subscription(), session.session().slot);
            trie.add(subscriber);
        });
    }

    private static void forEachOutsideAudiences(DurableState session, Consumer<Subscriber> action) {
        List<Audience> joined = AudienceMembership.of(session);
        session.forEachSubscriber(subscriber -> {
            for (Audience audience : joined) {
                if (audience.hasFilter(subscriber.filter())) {
                    return;
                }
            }
            action.accept(subscriber);
        });
    }

    void add(Subscriber subscriber) {
        routes.touch(subscriber.filter());
        trie.add(subscriber);
        count(subscriber.subscription(), 1);
    }

    /**
     * Passes at least {@code max} of the subscriptions that match a topic to the consumer, with their client ids.
     * Returns the number of the others.
     */
    public int sample(String topic, int max, BiConsumer<String, Subscription> each) {
        int[] skipped = {0};
        MatchSample<FilterEntry> sample = new MatchSample<>(max, entry -> {
            if (entry instanceof Audience.Route route) {
                route.audience()
                        .clientIds(dormant.store()::clientIdAt)
                        .limit(max)
                        .forEach(clientId -> each.accept(clientId, route.subscription()));
                skipped[0] -= Math.min(max, route.audience().size()) - 1;
            } else if (entry instanceof Subscriber subscriber) {
                each.accept(subscriber.session().clientId(), subscriber.subscription());
            }
        });
        trie.match(topic, sample);
        Arrays.stream(dormant.candidates(topic))
                .distinct()
                .mapToObj(slot ->
                        Objects.requireNonNull(dormant.store().peek(slot).durable()))
                .forEach(session -> forEachOutsideAudiences(session, subscriber -> {
                    if (TopicFilters.matches(subscriber.filter(), topic)) {
                        sample.accept(subscriber);
                    }
                }));
        audienceRoutes.match(topic, route -> skipped[0] += route.audience().size() - 1);
        return sample.skipped() + skipped[0];
    }

    /** Returns whether a filter has an audience, or at least this many subscriptions. */
    boolean isPopular(String filter, int subscriptionsMin) {
        return hasAudience(filter) || trie.count(filter) + dormant.count(filter) >= subscriptionsMin;
    }

    boolean hasAudience(String filter) {
        return audienceRoutes.count(filter) > 0;
    }

    /** Lets an audience stand for the subscriptions of its new member. The bucket's routes do not change. */
    void joined(DurableState member, Audience audience) {
        addRoutesIfNew(audience);
        for (Audience.Route route : audience.routes()) {
            Subscriber subscriber = Objects.requireNonNull(member.subscriber(route.filter()));
            trie.remove(subscriber);
            if (!route.subscription().isPartial()) { // otherwise the member has its own subject
                subscriber.replace(route.subscription()); // an equal one, which all members share
            }
        }
    }

    /** Reverts {@link #joined} for a member that is about to leave. */
    void leaving(DurableState member, Audience audience) {
        for (Audience.Route route : audience.routes()) {
            trie.add(Objects.requireNonNull(member.subscriber(route.filter())));
            if (audience.size() == 1) {
                trie.remove(route);
                audienceRoutes.remove(route);
            }
        }
    }

    void remove(Subscriber subscriber) {
        routes.touch(subscriber.filter());
        trie.remove(subscriber);

        count(subscriber.subscription(), -1);
    }

    void count(Subscription subscription, int by) {
        size += by;
        partialSize += subscription.isPartial() ? by : 0;
        if (subscription.queuesQos0()) {
            routes.countQos0(by);
        }
    }

    /** Replaces the options of a subscription, because the session has subscribed to the same filter again. */
    void replace(Subscriber subscriber, Subscription subscription) {
        if (subscription.qos() == subscriber.subscription().qos()
                && subscription.queuesQos0() == subscriber.subscription().queuesQos0()
                && subscription.separateCopy() == subscriber.subscription().separateCopy()
                && subscription.isPartial() == subscriber.subscription().isPartial()) {
            subscriber.replace(subscription);
            return;
        }
        remove(subscriber);
        subscriber.replace(subscription);
        add(subscriber);
    }

    /**
     * Finds the sessions that must queue a message for this topic, and leaves each one's merged subscriptions in
     * {@link DurableState#match}. Sessions are sorted oldest first, because all replicas must queue in the same order
     * although their tries may iterate differently.
     *
     * @return a list that the next call overwrites
     */
    public List<DurableState> match(String topic, QoS qos, String publishingClientId) {
        published = qos;
        clearMatch();
        if (dormant.size() > 0) {
            for (int slot : dormant.candidates(topic)) {
                dormant.store().wake(slot);
            }
        }
        publisher = publishingClientId;
        matchedTopic = topic;
        matchNumber++;
        matchedAtQos0 = false;
        trie.match(topic, this);
        if (matched.size() > 1) {
            matched.sort(BY_INCARNATION);
        }
        if (separate.size() > 1) {
            separate.sort(BY_SESSION_AND_FILTER);
        }
        if (matchedAtQos0) {
            removeQos0Only();
        }
        return matched;
    }

    private void clearMatch() {
        matched.clear();
        separate.clear();
        audiences.clear();
        offline.clear();
    }

    /**
     * Returns the subscriptions that the last {@link #match} found and that must queue a copy of their own, grouped by
     * session and in the same order on all replicas. The next match overwrites the list.
     */
    public List<Subscriber> separate() {
        return separate;
    }

    /** Returns the audiences that the last {@link #match} found, unsorted, and once for each matching filter. */
    public List<Audience> audiences() {
        return audiences;
    }

    /** Returns the offline sessions that the last {@link #match} found at any QoS, like {@link #audiences}. */
    public List<DurableState> offline() {
        return offline;
    }

    /** Returns whether the last {@link #match} returned this session. */
    public boolean hasMatched(DurableState session) {
        return session.match().isOf(session, matchNumber) && session.match().queues(published);
    }

    @Override
    public void accept(FilterEntry entry) {
        if (entry instanceof Subscriber subscriber) {
            collect(subscriber);
        } else {
            audiences.add(((Audience.Route) entry).audience());
        }
    }

    private void collect(Subscriber subscriber) {
        DurableState session = subscriber.session();
        Subscription subscription = subscriber.subscription();
        if (subscription.noLocal() && session.clientId().equals(publisher)) { // [MQTT-3.8.3-3]
            return;
        }
        if (subscription.excludes(matchedTopic)) {
            return;
        }
        if (session.session().owner() == null) {
            offline.add(session);
        }
        boolean queues = subscription.queues(published);
        if (subscription.separateCopy()) {
            if (queues) {
                separate.add(subscriber);
            }
            return;
        }
        matchedAtQos0 |= !queues;
        SubscriptionMatch match = session.match();
        if (!match.isOf(session, matchNumber)) {
            if (matchPool.size() == matched.size()) {
                matchPool.add(new SubscriptionMatch());
            }
            match = matchPool.get(matched.size());
            match.lendTo(session);
            matched.add(session);
        }
        match.add(subscription, matchNumber);
    }

    /** Removes sessions that receive the message at QoS 0 and do not queue it. */
    private void removeQos0Only() {
        int kept = 0;
        for (int i = 0; i < matched.size(); i++) {
            DurableState session = matched.get(i);
            if (session.match().queues(published)) {
                matched.set(kept++, session);
            }
        }
        while (matched.size() > kept) {
            matched.remove(matched.size() - 1);
        }
    }
}
