package io.covey.broker.shared;

import io.covey.bucket.command.Result;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.QueueName;
import io.covey.connection.delivery.LentDeliveries;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.LocalSubscriptions;
import io.covey.routing.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One connection's subscription to a group (ADR 0008). Lent messages wait here until the client can take them, so that
 * they can still go to another member. Confined to the shard's event loop.
 */
final class GroupConsumer {

    /** The most messages that are prefetched for a fast client. */
    private static final int PREFETCH_MAX = 4_096;

    /** A member is busy when a message has waited for it this many ticks. */
    private static final int BUSY_TICKS = 2;

    /** How often a member joins again while its group does not know it, for example because the bucket was full. */
    private static final int REJOIN_TICKS = 10;

    private static final long UNKNOWN = -1;

    private final SharedMemberships owner;
    private final GroupMember connection;
    private final GroupConsumers shard;
    private final ArrayDeque<LentMessage> prefetched = new ArrayDeque<>(1);
    private final BoundLoans bound;

    private final ThrottledFeeds throttled = new ThrottledFeeds();
    final ConnectionLoans loans;
    final StallDetector stalls;
    /** The settings of the latest grant; null unless the group limits its retries. */
    GroupDeclaration.@Nullable Retries retries;

    private Subscription subscription;
    private int[] subscriptionIds;

    /** By part; null where a feed has to be attached. */
    private @Nullable LoanFeed[] feeds = new @Nullable LoanFeed[1];

    private int backloggedFeeds;

    /** The state flags of {@link LoanReport}. */
    private int flags;

    /** The messages that are sent or begun, and not completed. */
    private int inFlight;

    /** How many of those the client has skipped. */
    private int skipped;
    /** How many of those were published at QoS 2 and sent at QoS 1. */
    private int downgraded;

    /** The session's sequences below this one may be older messages of the group. */
    private long inheritedBelow = UNKNOWN;

    /** Whether the session has declined a transfer since the last tick, for example because its bucket is full. */
    private boolean paused;

    /** Whether the session's bucket has yet to store the subscription, and would decline a transfer. */
    boolean awaitsSession;

    // The messages that the client has handled in this tick and in the one before.
    private int handled;
    private int handledBefore;

    /** Whether {@link SharedMemberships#pump} includes this subscription. */
    private boolean active;

    private boolean ticking;
    private boolean hasTicked;
    private int failedAttaches;

    GroupConsumer(SharedMemberships owner, GroupMember connection, GroupConsumers shard, Subscription subscription) {
        this.owner = owner;
        this.connection = connection;
        this.shard = shard;
        this.bound = new BoundLoans(this, connection, shard);
        this.loans = owner.loans();
        this.stalls = new StallDetector(loans.stallTicks);
        this.subscription = subscription;
        this.subscriptionIds = LocalSubscriptions.idsOf(subscription);
    }

    Subscription subscription() {
        return subscription;
    }

    /** Applies the options of a repeated SUBSCRIBE to the messages that are not sent yet [MQTT-3.8.4-3]. */
    void replace(Subscription next) {
        boolean wasAtMostOnce = isAtMostOnce();
        subscription = next;
        subscriptionIds = LocalSubscriptions.idsOf(next);
        if (isAtMostOnce() != wasAtMostOnce) {
            forEachFeed(this::recall); // a declared group must get its prefetched jobs back
        }
    }

    boolean isAtMostOnce() {
        return subscription.qos() == QoS.AT_MOST_ONCE && shard.status.hasFormat(FormatVersion.KEPT_JOBS);
    }

    boolean isSubscribed() {
        return !has(LoanReport.LEAVING | LoanReport.CLOSED);
    }

    boolean isClosed() {
        return has(LoanReport.CLOSED);
    }

    /** Returns whether the group lends its messages to this member. */
    boolean isAttached() {
        return inheritedBelow != UNKNOWN;
    }

    int flags(LoanFeed feed) {
        return flags
                | (throttled.isStarved(feed) ? LoanReport.STARVED : 0)
                | (isAtMostOnce() ? LoanReport.AT_MOST_ONCE : 0);
    }

    private boolean has(int flag) {
        return (flags & flag) != 0;
    }

    private void set(int flag, boolean on) {
        if (has(flag) != on) {
            flags = on ? flags | flag : flags & ~flag;
            forEachFeed(feed -> feed.report(true));
        }
    }

    private void forEachFeed(Consumer<LoanFeed> action) {
        for (LoanFeed feed : feeds) {
            if (feed != null) {
                action.accept(feed);
            }
        }
    }

    // Attaching.

    /** Attaches to the group's queues. The tick retries if a queue has rejected that. */
    void attach() {
        for (int part = 0; part < feeds.length && isSubscribed(); part++) {
            if (feeds[part] != null) {
                continue;
            }
            wake();
            LoanFeed feed = shard.open(this, QueueName.ofGroup(subscription.filter(), part));
            feeds[part] = feed;
            // Before the first tick, the messages that the session returns may follow this command in the lane.
            LentDeliveries client = connection.lent();
            feed.attach(connection, hasTicked && client != null && client.isIdle());
        }
    }

    void attached() {
        if (inheritedBelow == UNKNOWN) {
            inheritedBelow = connection.persistent() ? connection.queue().nextSequence() : 0;
        }
    }

    void spread() {
        if (feeds.length == 1) {
            set(LoanReport.SPREAD, true);
            feeds = Arrays.copyOf(feeds, GroupLayout.PARTS + 1);
            attach();
        }
    }

    /** Forgets a feed that has ended, or whose queue does not exist. */
    void detached(LoanFeed feed) {
        setBacklogged(feed, false);
        feeds[feed.queue().part()] = null;
        take(prefetched, feed);
        inFlight -= take(bound.unsent, feed).size();
        wake();
    }

    /** Returns the unsent messages after UNSUBSCRIBE. The client may still complete the others [MQTT-3.10.4-3]. */
    void leave() {
        if (!isClosed()) {
            flags |= LoanReport.LEAVING;
            forEachFeed(this::recall);
            closeIfComplete();
        }
    }

    private void closeIfComplete() {
        if (has(LoanReport.LEAVING) && inFlight == 0) {
            close();
        }
    }

    /** Returns all messages that are not completed or transferred. */
    void close() {
        if (!isClosed()) {
            flags |= LoanReport.CLOSED;
            prefetched.clear();

            forEachFeed(LoanFeed::recallAll);
        }
    }

    // Flow control.

    /**
     * Returns how many messages of one queue this member may hold. In total, that is what the client can have in flight,
     * and what it handles in about one tick. Queues with a backlog divide that among them.
     */
    int window(LoanFeed feed) {
        if (has(LoanReport.OVERDUE) && has(LoanReport.BUSY)) {
            return 0;
        }
        if (stalls.isInTrial()) {
            return feed.held() + (stalls.awaitsTrialMessage() ? 1 : 0);
        }
        int total = Math.min(shard.policies.inFlightMax(), 2 * connection.receiveMaximum())
                + Math.min(PREFETCH_MAX, Math.max(handled, handledBefore));
        int queues = feed.backlogged ? backloggedFeeds : feeds.length;
        return (total + queues - 1) / queues;
    }

    void setBacklogged(LoanFeed feed, boolean now) {
        if (feed.backlogged != now) {
            feed.backlogged = now;
            backloggedFeeds += now ? 1 : -1;
            wake();
        }
    }

    void arrived(LoanFeed feed, long sequence, Message message, int tag) {
        boolean idle = inFlight == (has(LoanReport.OVERDUE) ? 0 : skipped) || stalls.awaitsTrialMessage();
        if (idle && prefetched.isEmpty()) {
            stalls.restart(loans.ticks);
        }
        throttled.delivered(feed);
        prefetched.add(new LentMessage(feed, sequence, message, tag, loans.ticks));
        wake();
    }

    private void send(LentMessage message, Delivery delivery, LentDeliveries client) {
        loans.sent(message);
        Delivery sent = delivery;
        if (retries != null && delivery.qos() != QoS.AT_MOST_ONCE) {
            Delivery counted = message.withCount(delivery);
            sent = client.fits(counted) ? counted : delivery; // [MQTT-3.1.2-24]
        }
        client.send(message, sent, shard.clock.nowMillis());
    }

    /** @param rejected whether the client has responded with an error */
    void completed(LentMessage message, boolean rejected) {
        stalls.completedOrder = Math.max(stalls.completedOrder, message.orderInGroup);
        if (message.state != LentMessage.State.TIMED_OUT) {
            if (stalls.isInTrial()) {
                forEachFeed(feed -> feed.report(true)); // with the usual window
            }
            release(message);
            handled++;
            stalls.completed(loans.ticks);
            if (rejected
                    && (shard.status.hasFormat(FormatVersion.KEPT_JOBS)
                            || (retries != null && retries.hasDeadLetters()))) {
                message.feed.fail(
                        message, new LoanReport.Failure(message.sequence, GroupDeadLetter.Cause.REJECTED, false));
                message.feed.report(true);
            } else {
                if (rejected) {
                    connection.rejected(subscription.filter(), message.message);
                }
                message.feed.complete(message);
            }
        }
        loans.responded(message);
    }

    /** Stops counting a sent message. */
    void release(LentMessage message) {
        inFlight--;
        skipped -= message.state == LentMessage.State.SKIPPED ? 1 : 0;
        downgraded -= message.isDowngraded() ? 1 : 0;
    }

    void skipped(LentMessage message) {
        skipped++;
        message.feed.skipped(message);
        connection.skipped(subscription.filter(), message.message.topic());
    }

    void begun(List<LentMessage> messages, Result.Settled.Outcome outcome) {
        bound.begun(messages, outcome);
    }

    boolean isTransferring(Message message) {
        return bound.isTransferring(message);
    }

    void declined(LentMessage message) {
        inFlight--;
        paused = true;
        message.feed.declined();
        if (isSubscribed()) {
            set(LoanReport.BUSY, true);
            recall(message.feed);
            wake();
        }
    }

    /** Returns a queue's unsent messages for an idle member, unless the client has caught up. */
    void yieldPrefetched(LoanFeed feed) {
        // A message that waits for its isolation would only start to wait again.
        List<LentMessage> unsent =
                take(prefetched, each -> has(LoanReport.BUSY) && each.feed == feed && !loans.isAwaited(each));
        if (!unsent.isEmpty()) {
            feed.recall(unsent);
        }
    }

    /** Returns all of a queue's unsent messages. */
    void recall(LoanFeed feed) {
        feed.recall(take(prefetched, feed));
    }

    private static List<LentMessage> take(ArrayDeque<LentMessage> from, LoanFeed feed) {
        return take(from, each -> each.feed == feed);
    }

    private static List<LentMessage> take(ArrayDeque<LentMessage> from, Predicate<LentMessage> wanted) {
        List<LentMessage> taken = new ArrayList<>();
        from.removeIf(each -> wanted.test(each) && taken.add(each));
        taken.forEach(each -> each.state = LentMessage.State.ENDED);
        return taken;
    }

    // Sending.

    /** Gives this and the connection's other subscriptions their turns. */
    void pumpAll() {
        if (!active) {
            active = true;
            owner.activate(this);
        }
        owner.pump();
    }

    /** Returns whether the client's packets no longer concern this subscription. */
    boolean retireIfIdle() {
        active = !isClosed()
                && (inFlight > 0
                        || !prefetched.isEmpty()
                        || has(LoanReport.BUSY | LoanReport.OVERDUE)
                        || !throttled.isEmpty()
                        || !has(LoanReport.RESUMED));
        return !active;
    }

    /** Sends what the client can take now. Returns whether it has sent anything. */
    boolean pump(LentDeliveries client) {
        if (!isAttached() || isClosed()) {
            return false;
        }
        if (connection.persistent()) {
            bound.follow(client);
        }
        if (!has(LoanReport.RESUMED)) {
            set(LoanReport.RESUMED, client.hasCompleted(0, inheritedBelow));
        }
        boolean sent = false;
        while (sendBound(client) || (!prefetched.isEmpty() && hasCapacity(client) && sendNext(client))) {
            sent = true;
        }
        if (has(LoanReport.BUSY | LoanReport.OVERDUE) && prefetched.isEmpty() && hasCapacity(client)) {
            set(LoanReport.BUSY, false);
        }
        if (has(LoanReport.OVERDUE)
                && (stalls.hasProgressedAt(loans.ticks) || inFlight == 0)
                && !has(LoanReport.BUSY)) {
            set(LoanReport.OVERDUE, false);
        }
        if (inFlight == skipped && prefetched.isEmpty() && throttled.requestOne()) {
            wake();
        }
        closeIfComplete();
        return sent;
    }

    /** Records why a queue lends nothing, unless the client could not take a message anyway. */
    void waitsFor(DeliveryWait wait) {
        LentDeliveries client = connection.lent();
        if (client != null && prefetched.isEmpty() && hasCapacity(client) && !has(LoanReport.OVERDUE)) {
            connection.queue().waitsFor(wait);
        }
    }

    /** Notes that only the delivery budget keeps a message of this queue from the member. */
    void throttled(LoanFeed feed) {
        throttled.add(feed);
        wake();
    }

    private boolean hasCapacity(LentDeliveries client) {
        return !paused
                && !awaitsSession
                && !awaitsDowngraded()
                && !loans.blocks(this)
                && (stalls.isInTrial()
                        ? stalls.awaitsTrialMessage()
                        : inFlight - skipped < shard.policies.inFlightMax())
                && client.quota() > bound.unsent.size()
                && client.hasSentBelow(inheritedBelow);
    }

    /**
     * Returns whether the client has raised its QoS to 2 and has yet to acknowledge messages sent at QoS 1. After a
     * reconnect, its session would resend later messages before the group redelivers those.
     */
    private boolean awaitsDowngraded() { // [MQTT-4.6.0-6]
        return downgraded > 0 && subscription.qos() == QoS.EXACTLY_ONCE && connection.persistent();
    }

    /** Returns whether the member needs a place of the Receive Maximum, and has less than half of them. */
    boolean wantsPlace(LentDeliveries client) {
        boolean waits = bound.unsent.isEmpty()
                ? !prefetched.isEmpty() || has(LoanReport.BUSY)
                : !bound.unsent.element().isTransferred();
        return waits
                && 2 * (inFlight - bound.unsent.size()) < connection.receiveMaximum()
                && client.hasSentBelow(inheritedBelow);
    }

    /** Sends the next message that is not transferred, once its queue has bound it to this member. */
    private boolean sendBound(LentDeliveries client) {
        LentMessage next = bound.unsent.peek();
        Delivery delivery = next == null ? null : next.delivery;
        if (next == null || delivery == null || next.state != LentMessage.State.BOUND || client.quota() <= 0) {
            return false;
        }
        if (accepts(delivery, client)) {
            send(bound.unsent.remove(), delivery, client);
            bound.follow(client);
        } else {
            List<LentMessage> unsent = take(bound.unsent, each -> each.feed == next.feed && !each.isTransferred());
            inFlight -= unsent.size();
            unsent.addAll(take(prefetched, next.feed));
            reject(unsent, client);
        }
        return true;
    }

    private boolean sendNext(LentDeliveries client) {
        LentMessage next = bound.nextSendable(prefetched, subscription.qos());
        if (next == null || loans.delays(next)) {
            return false;
        }
        Delivery delivery = delivery(next.message);
        if (next.feed.hasRegainedAccess(client, false)) {
            recall(next.feed); // older messages may have been set aside
        } else if (!accepts(delivery, client)) {
            reject(take(prefetched, next.feed), client);
        } else {
            prefetched.remove(next);
            stalls.taken();
            inFlight++;
            if (delivery.qos() != QoS.AT_LEAST_ONCE) {
                bound.begin(next, delivery);
            } else {
                next.delivery = delivery;
                downgraded += next.isDowngraded() ? 1 : 0;
                send(next, delivery, client);
            }
        }
        return true;
    }

    private boolean accepts(Delivery delivery, LentDeliveries client) {
        return client.mayReceive(subscription.filter(), delivery.message().topic()) && client.fits(delivery);
    }

    /** Returns a message that the client cannot take, with the later ones of its queue, which must not overtake it. */
    private void reject(List<LentMessage> unsent, LentDeliveries client) {
        LoanFeed feed = unsent.get(0).feed;
        unsent.forEach(each -> feed.rejections().examine(delivery(each.message), client));
        handled += unsent.size();
        feed.recall(unsent);
    }

    private Delivery delivery(Message message) {
        QoS qos = message.qos().min(subscription.qos()); // [MQTT-4.8.2-3]
        boolean retain = message.retain() && subscription.retainAsPublished(); // [MQTT-3.3.1-12] [MQTT-3.3.1-13]
        return new Delivery(message, qos, retain, subscriptionIds);
    }

    // The timer.

    /** Requests the next tick. */
    void wake() {
        if (!ticking && !isClosed()) {
            ticking = true;
            owner.awaitTick(this);
        }
    }

    void tick() {
        ticking = false;
        LentDeliveries client = connection.lent();
        if (client == null || isClosed()) {
            return;
        }
        hasTicked = true;
        handledBefore = handled;
        handled = 0;
        paused = false;
        if (feeds[QueueName.HOME] == null && ++failedAttaches % REJOIN_TICKS == 0 && isSubscribed()) {
            owner.rejoin(subscription);
        }
        attach();
        throttled.withdrawRequest();
        bound.followAll(client);

        pumpAll();
        detectDelay(client);
        boolean pending = inFlight > 0
                || !throttled.isEmpty()
                || !prefetched.isEmpty()
                || handledBefore > 0
                || has(LoanReport.BUSY);
        for (LoanFeed feed : feeds) {
            if (feed != null) {
                if (feed.hasRegainedAccess(client, true)) {
                    recall(feed);
                }
                pending |= feed.tick(connection, prefetched.isEmpty() && hasCapacity(client));
            }
        }
        if (pending) {
            wake();
        }
    }

    private void detectDelay(LentDeliveries client) {
        LentMessage oldest = prefetched.peek();
        if (oldest != null && loans.ticks - oldest.sinceTick >= BUSY_TICKS) {
            set(LoanReport.BUSY, true);
        }
        if (oldest != null && (loans.blocks(this) || loans.isAwaited(oldest))) {
            connection.queue().waitsFor(DeliveryWait.of(DeliveryWait.Cause.ISOLATION));
        }
        if (stalls.checkStalled(loans.ticks, inFlight - skipped, oldest != null) && !has(LoanReport.OVERDUE)) {
            flags |= LoanReport.OVERDUE;
            stalls.scheduleTrial(loans.ticks);
            forEachFeed(this::recall);
        } else if (has(LoanReport.OVERDUE) && oldest != null && has(LoanReport.BUSY)) {
            forEachFeed(this::recall);
        } else if (has(LoanReport.OVERDUE) && stalls.isTrialDue(loans.ticks) && mayTry(client)) {
            stalls.beginTrial(loans.ticks);
            loans.stream().filter(each -> each.feed.consumer == this).forEach(each -> each.feed.overdue(each));
            set(LoanReport.OVERDUE | LoanReport.BUSY, false);
        }
    }

    private boolean mayTry(LentDeliveries client) {
        return isSubscribed() && prefetched.isEmpty() && bound.unsent.isEmpty() && client.quota() > 0;
    }
}
