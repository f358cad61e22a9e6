package io.covey.bucket.session;

import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.SharedSubscriptionState;
import io.covey.bucket.queue.SpillIndex;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.FilterList;
import io.covey.routing.ReadScope;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a session that outlives its connections: subscriptions, queue and incoming QoS 2 messages. Transient
 * sessions have none.
 */
public final class DurableState {
    private static final int DURABLE_BYTES = 320;
    private static final int RECEIPT_BYTES = 16;

    // Most sessions of a fleet need neither object. These stand in for them, and are never modified.
    private static final SubscriptionMatch NO_MATCH = new SubscriptionMatch();
    private static final InboundQos2State NO_RECEIPTS = new InboundQos2State();

    private final SessionState session;
    private FilterList<Subscriber> subscribers = new FilterList<>();
    private SubscriptionMatch match = NO_MATCH;
    private final DeliveryQueue queue;
    private InboundQos2State receipts = NO_RECEIPTS;
    private List<SharedSubscriptionState> shares = List.of();

    /** Unsubscribed Shared Subscriptions that still have messages in the queue. */
    private List<SharedSubscriptionState> unsubscribed = List.of();

    private long subscriptionBytes;

    DurableState(SessionState session, MemoryAccount memoryAccount, SpillIndex spillIndex) {
        this.session = session;
        this.queue = new DeliveryQueue(memoryAccount, spillIndex, session.clientId());
    }

    public SessionState session() {
        return session;
    }

    public String clientId() {
        return session.clientId();
    }

    long incarnation() {
        return session.incarnation();
    }

    public DeliveryQueue queue() {
        return queue;
    }

    InboundQos2State receipts() {
        return receipts;
    }

    /** Restores the incoming QoS 2 state from a snapshot. */
    void restore(InboundQos2State restored) {
        receipts = restored.nextNumber() == NO_RECEIPTS.nextNumber() ? NO_RECEIPTS : restored;
    }

    /** Returns the incoming QoS 2 state for adding to it. */
    InboundQos2State growingReceipts() {
        receipts = receipts == NO_RECEIPTS ? new InboundQos2State() : receipts;
        return receipts;
    }

    /** Returns this session's subscriptions that match the message being queued. */
    public SubscriptionMatch match() {
        return match;
    }

    void setMatch(SubscriptionMatch borrowed) {
        match = borrowed;
    }

    /**
     * Adds or replaces a subscription. It keeps the topics of its earlier scope, so that a client that subscribes again
     * while the ACL is wrong loses nothing.
     *
     * @return whether the session was subscribed to this filter before
     */
    boolean subscribe(Subscription subscription, SubscriptionIndex index) {
        Subscriber present = subscribers.get(subscription.filter());
        if (present != null) {
            if (isShared(subscription.filter())) {
                present.replace(subscription); // [MQTT-3.8.4-3]
            } else {
                Subscription before = present.subscription();
                Subscription after = subscription.withScope(ReadScope.union(before.scope(), subscription.scope()));
                addSubscriptionBytes(after.scopeBytes() - before.scopeBytes(), index);
                index.replace(present, after); // [MQTT-3.8.4-3]
            }
            return true;
        }
        Subscriber subscriber = new Subscriber(this, subscription);
        subscribers.add(subscriber);
        index.countForTenant(queue.tenant(), 1);
        addSubscriptionBytes(Subscriber.bytesOf(subscription), index);
        if (isShared(subscription.filter())) {
            shares = with(shares, new SharedSubscriptionState(subscription.filter()));
            index.countShared(1);
        } else {
            index.add(subscriber);
        }
        return false;
    }

    /** Adds and counts a subscription from a snapshot, but leaves it to {@link SubscriptionIndex#insert}. */
    void restoreSubscription(Subscription subscription, SubscriptionIndex index) {
        if (isShared(subscription.filter())) {
            subscribe(subscription, index);
            return;
        }
        subscribers.add(new Subscriber(this, subscription));
        index.countForTenant(queue.tenant(), 1);
        addSubscriptionBytes(Subscriber.bytesOf(subscription), index);
        index.count(subscription, 1);
    }

    /** Adds a subscription of a dormant session, which the bucket already counts. */
    void addAccounted(Subscription subscription) {
        subscribers.add(new Subscriber(this, subscription));
        subscriptionBytes += Subscriber.bytesOf(subscription);
    }

    void forEachSubscriber(Consumer<Subscriber> action) {
        subscribers.forEach(action);
    }

    private void addSubscriptionBytes(long added, SubscriptionIndex index) {
        index.addExcessBytes(excessBytesWith(added) - excessBytesWith(0));
        subscriptionBytes += added;
    }

    /** Returns what the session would use of {@link MemoryShare#SUBSCRIPTIONS} with this much more. */
    long excessBytesWith(long added) {
        return Math.max(0, subscriptionBytes + added - MemoryShare.SESSION_SUBSCRIPTION_BYTES);
    }

    private static boolean isShared(String filter) {
        return TopicFilters.isShared(filter);
    }

    private static List<SharedSubscriptionState> with(List<SharedSubscriptionState> some, SharedSubscriptionState one) {
        List<SharedSubscriptionState> more = new ArrayList<>(some.size() + 1);
        more.addAll(some);
        more.add(one);
        return more;
    }

    /**
     * Removes a subscription.
     *
     * @return whether the session was subscribed to this filter before
     */
    boolean unsubscribe(String filter, SubscriptionIndex index) {
        Subscriber present = subscribers.remove(filter);
        if (present == null) {
            return false;
        }
        index.countForTenant(queue.tenant(), -1);
        addSubscriptionBytes(-Subscriber.bytesOf(present.subscription()), index);
        SharedSubscriptionState share = share(filter);
        if (share == null) {
            index.remove(present);
            return true;
        }
        index.countShared(-1);
        shares = new ArrayList<>(shares);
        shares.remove(share);
        if (share.hasEntries()) {
            unsubscribed =
                    with(withEntries(unsubscribed), share); // the client still gets the messages that are in the queue
        }
        return true;
    }

    private static List<SharedSubscriptionState> withEntries(List<SharedSubscriptionState> some) {
        return some.isEmpty()
                ? some
                : some.stream().filter(SharedSubscriptionState::hasEntries).toList();
    }

    public @Nullable Subscriber subscriber(String filter) {
        return subscribers.get(filter);
    }

    /** Returns this session's state for the given Shared Subscription, or null. */
    public @Nullable SharedSubscriptionState share(String filter) {
        for (int i = 0; i < shares.size(); i++) {
            if (shares.get(i).filter().equals(filter)) {
                return shares.get(i);
            }
        }
        return null;
    }

    /** Returns whether the session has, or had, Shared Subscriptions. */
    boolean hasShares() {
        return !shares.isEmpty() || !unsubscribed.isEmpty();
    }

    /** Returns whether the queue may {@linkplain DeliveryQueue#park park}. Those of bridges and sinks are few. */
    boolean mayPark() {
        return (session.kind() == SessionKind.CLIENT || session.kind() == SessionKind.WITHHELD)
                && !session.isMoving()
                && queue.ownLimits().equals(QueueLimits.BUCKET_DEFAULTS)
                && shares.isEmpty()
                && withEntries(unsubscribed).isEmpty();
    }

    /**
     * Returns the state of each current Shared Subscription, oldest first, followed by unsubscribed ones that still
     * have queued messages.
     */
    List<SharedSubscriptionState> shares() {
        List<SharedSubscriptionState> all = new ArrayList<>(shares);
        all.addAll(withEntries(unsubscribed));
        return all;
    }

    /**
     * Dispatches the messages of ordered groups for a new connection. It unlocks their keys when it has completed what it
     * got at CONNECT, so none may arrive later [message ordering].
     */
    void dispatchOrderedShares() {
        if (hasShares()) {
            shares().stream().filter(SharedSubscriptionState::isOrdered).forEach(queue::dispatchAll);
        }
    }

    /** Returns how many of {@link #shares} belong to current subscriptions. */
    int subscribedShares() {
        return shares.size();
    }

    /** Restores an unsubscribed Shared Subscription from a snapshot. */
    void restoreUnsubscribed(SharedSubscriptionState share) {
        unsubscribed = with(unsubscribed, share);
    }

    /** Returns the progress reports that are due for Shared Subscription groups, and marks them as reported. */
    public List<Result.ShareProgress> takeProgress() {
        List<Result.ShareProgress> due = List.of();
        for (int i = 0; i < shares.size(); i++) {
            due = withProgress(due, shares.get(i));
        }
        for (int i = 0; i < unsubscribed.size(); i++) {
            SharedSubscriptionState share = unsubscribed.get(i);
            // An ordered group still waits for these messages. It could not tell their count from a new share's.
            if (share.isOrdered() && share(share.filter()) == null) {
                due = withProgress(due, share);
            }
        }
        unsubscribed = withEntries(unsubscribed);
        return due;
    }

    /** Returns whether a group waits for a report, which no acknowledgement triggers if its messages have expired. */
    boolean hasProgressDue() {
        return !shares.isEmpty() && shares.stream().anyMatch(SharedSubscriptionState::isReportDue);
    }

    private static List<Result.ShareProgress> withProgress(
            List<Result.ShareProgress> due, SharedSubscriptionState share) {
        if (!share.markReportedIfDue()) {
            return due;
        }
        List<Result.ShareProgress> more = due.isEmpty() ? new ArrayList<>(1) : due;
        more.add(new Result.ShareProgress(share.filter(), share.completed()));
        return more;
    }

    /**
     * Returns how many messages of each Shared Subscription the session has completed. That includes unsubscribed ones
     * with queued messages, which a new connection must recognize as a group's.
     */
    List<Result.ShareProgress> progress() {
        if (shares.isEmpty() && unsubscribed.isEmpty()) {
            return List.of();
        }
        List<Result.ShareProgress> all = new ArrayList<>(shares.size());
        shares.forEach(share -> all.add(new Result.ShareProgress(share.filter(), share.completed())));
        for (SharedSubscriptionState share : unsubscribed) {
            if (share.hasEntries() && !isSubscribed(share.filter())) {
                all.add(new Result.ShareProgress(share.filter(), share.completed()));
            }
        }
        return List.copyOf(all);
    }

    boolean isSubscribed(String filter) {
        return subscribers.get(filter) != null;
    }

    /** Returns all subscriptions, oldest first. */
    public List<Subscription> subscriptions() {
        List<Subscription> list = new ArrayList<>(subscribers.size());
        subscribers.forEach(subscriber -> list.add(subscriber.subscription()));
        return list;
    }

    /** Returns the subscriptions whose scope is partial, oldest first. */
    List<Subscription> partialSubscriptions() {
        List<Subscription> list = subscriptions();
        list.removeIf(each -> !each.isPartial());
        return list;
    }

    public int subscriptionCount() {
        return subscribers.size();
    }

    public List<String> filters() {
        return subscriptions().stream().map(Subscription::filter).toList();
    }

    /** Removes all subscriptions and messages when the session is deleted. */
    void clear(SubscriptionIndex index) {
        subscribers.forEach(subscriber -> {
            if (isShared(subscriber.filter())) {
                index.countShared(-1);
            } else {
                index.remove(subscriber);
            }
        });
        index.countForTenant(queue.tenant(), -subscribers.size());
        subscribers = new FilterList<>();
        addSubscriptionBytes(-subscriptionBytes, index);
        queue.clear();
    }

    /** Returns the estimated size of this state in bytes, excluding queued messages. */
    long bytes() {
        return DURABLE_BYTES + subscriptionBytes + (long) RECEIPT_BYTES * receipts.size();
    }
}
