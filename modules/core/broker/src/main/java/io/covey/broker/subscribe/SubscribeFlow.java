package io.covey.broker.subscribe;

import io.covey.broker.delivery.SystemTopics;
import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.retained.RetainedReads;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.shared.SharedMemberships;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.subscribe.RetainedSearch.FoundMessage;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.protocol.Delivery;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Executes one SUBSCRIBE: stores it, propagates its routes, and sends SUBACK and the retained messages. Confined to the
 * shard's event loop.
 *
 * <table><caption>Steps</caption>
 * <tr><td>store</td><td>a persistent session's bucket confirms the subscriptions</td></tr>
 * <tr><td>announce</td><td>every node that may serve clients learns the routes [routes active before SUBACK]</td></tr>
 * <tr><td>read</td><td>retained messages are read until none are left or a chunk is full</td></tr>
 * <tr><td>respond</td><td>SUBACK is sent once. The chunk is delivered at the client's pace, or added to the persistent
 * session's queue. More is read when there is capacity</td></tr></table>
 */
final class SubscribeFlow implements RetainedSearch.Listener {

    private final ShardSubscriptions table;
    private final Lanes lanes;
    private final ShardLimits limits;
    private final RetainedReads retainedReads;
    private final RetainedSearch search;
    private final RetainedBackOff backOff;
    private final ConnectionSubscriptions owner;
    private final SharedMemberships memberships;
    private final SubscribingClient connection;
    private final PublishPipeline pipeline;
    final RetainedBarrier barrier;
    final RetainedProgress progress;
    private final int packetId;
    private final List<Subscription> requested;

    /** The requested subscriptions that are within the shard's limit and the tenant's quota. */
    private List<Subscription> subscriptions;
    /** Releases the client's later publishes. */
    private Runnable active = () -> {};

    private int awaitingRoutes;
    /** The retained messages to pass over and the owners of groups that are being read, before the first step. */
    private int lookups;
    /** The number of live retained messages that had arrived when the SUBSCRIBE began. */
    private final long arrivalsBefore;

    private final long begunMillis;

    private boolean answered;
    /** The Shared Subscriptions whose groups have rejected the client, with the reason. */
    private final Map<String, ReasonCode> refused = new LinkedHashMap<>();

    /** Lets the joined groups deliver, once the subscriptions are stored. */
    private final List<Runnable> joined = new ArrayList<>(0);

    /** The responses to the chunks that were queued before SUBACK. Their messages follow it. */
    private final List<Result> beforeAnswer = new ArrayList<>(0);

    /** Whether live messages no longer wait for the retained ones. */
    private boolean overtaken;

    private boolean enqueuing;

    /** The messages that the session's bucket has neither queued nor rejected yet. */
    private List<FoundMessage> chunk = List.of();

    /** The length of the session's queue in the bucket's last response. */
    private int queued;

    private int enqueuedMessages;
    private long enqueuedBytes;

    SubscribeFlow(
            ShardSubscriptions table,
            Lanes lanes,
            ShardLimits limits,
            RetainedReads retainedReads,
            SystemTopics systemTopics,
            ConnectionSubscriptions owner,
            SharedMemberships memberships,
            SubscribingClient connection,
            PublishPipeline pipeline,
            int packetId,
            List<Subscription> subscriptions) {
        this.table = table;
        this.lanes = lanes;
        this.limits = limits;
        this.retainedReads = retainedReads;
        this.owner = owner;
        this.memberships = memberships;
        this.connection = connection;
        this.pipeline = pipeline;
        this.barrier = new RetainedBarrier(owner.loop, pipeline, owner, () -> owner.letOvertake(this));
        this.progress = new RetainedProgress(lanes, connection);
        this.search = new RetainedSearch(limits, retainedReads, systemTopics, connection, progress, this);
        this.backOff = new RetainedBackOff(owner.loop);
        this.arrivalsBefore = owner.arrivals();
        this.begunMillis = owner.nowMillis();
        this.packetId = packetId;
        this.requested = subscriptions;
        this.subscriptions = subscriptions;
    }

    void start() {
        List<Subscription> passingOver = subscriptions.stream()
                .filter(each -> each.retainHandling() == 2 && passesOver(each.filter()))
                .toList();
        List<Subscription> owned = isOfOperator()
                ? List.of()
                : subscriptions.stream().filter(memberships::dependsOnOwner).toList();
        lookups = passingOver.size() + owned.size();
        if (lookups == 0) {
            begin();
            return;
        }
        Runnable looked = pipeline.holdBackAll();
        for (Subscription each : owned) {
            memberships.checkOwner(each, admitted -> {
                if (!admitted) {
                    refused.put(each.filter(), ReasonCode.NOT_AUTHORIZED);
                }
                lookedUp(looked);
            });
        }
        for (Subscription each : passingOver) {
            retainedReads.read(lanes.partitionOfTopic(each.filter()), each.filter(), "", page -> {
                owner.passOver(page.messages(), each);
                lookedUp(looked);
            });
        }
    }

    /** Continues the retained messages of an earlier connection's SUBSCRIBEs, without a SUBACK. Nothing waits for them. */
    void resume(List<Result.RetainedCursor> cursors) {
        overtaken = true;
        barrier.release();
        progress.resume(cursors);
        search.resume(subscriptions);
        Lane.RouteWaiter waiter = new Lane.RouteWaiter(
                result -> {
                    Result.SessionDescription session = ((Result.SessionDescribed) result).session();
                    queued = session == null
                            ? 0
                            : session.queue().messages() - session.queue().inFlight();
                },
                () -> {
                    answered = true;
                    deliverDirectly();
                });
        connection.session().lane().submit(new Command.DescribeSession(connection.clientId()), true, waiter);
    }

    private void lookedUp(Runnable all) {
        if (--lookups == 0) {
            begin();
            all.run();
        }
    }

    /** Returns whether an operator or {@code mqtt.auto-subscribe} has asked for this, without a packet. */
    private boolean isOfOperator() {
        return packetId <= 0;
    }

    /**
     * Returns whether to read the retained message of a subscription that skips it, in order to recognize it if it also
     * arrives live. Wildcard filters are excluded, since that would cost as much as a normal retained read.
     */
    private boolean passesOver(String filter) { // [MQTT-3.3.1-11]
        return connection.session().isOpen()
                && !TopicFilters.hasWildcard(filter)
                && !TopicFilters.isShared(filter)
                && table.subscription(connection, filter) == null;
    }

    private void begin() {
        if (!connection.session().isOpen() && !connection.persistent()) {
            return; // the session has ended
        }
        subscriptions = table.withinLimit(
                connection,
                refused.isEmpty()
                        ? requested
                        : requested.stream()
                                .filter(each -> !refused.containsKey(each.filter()))
                                .toList());
        awaitingRoutes = connection.persistent() ? 2 : 1;
        if (connection.session().isOpen()) {
            joinGroups(); // a disconnected client joins when it reconnects
        }
        if (connection.persistent()) {
            active = pipeline.holdBack(PublishWait.SUBSCRIPTION_STORE);
            boolean withCursors = table.keepsCursors(connection);
            connection
                    .session()
                    .lane()
                    .submit(
                            new Command.Subscribe(
                                    connection.clientId(), connection.session().epoch(), subscriptions, withCursors),
                            true,
                            new Lane.RouteWaiter(result -> stored(result, withCursors), this::routesLive));
        } else {
            List<Boolean> existed = new ArrayList<>(subscriptions.size());
            for (Subscription subscription : subscriptions) {
                existed.add(table.add(connection, subscription));
            }
            search.plan(subscriptions, existed);
            active = pipeline.holdBack(PublishWait.ROUTES);
            table.announceRoutes(this::routesLive);
        }
    }

    private void joinGroups() {
        for (Subscription subscription : subscriptions) {
            String filter = subscription.filter();
            if (TopicFilters.isShared(filter)) {
                awaitingRoutes++;
                joined.add(memberships.join(
                        subscription, isOfOperator(), reason -> refused.put(filter, reason), this::routesLive));
            }
        }
    }

    private void stored(Result result, boolean withCursors) {
        Runnable atBucket = active;
        if (result instanceof Result.SubscriptionsChanged) {
            active = pipeline.holdBack(PublishWait.ROUTES);
        }
        atBucket.run();
        if (!connection.session().isOpen()) {
            awaitingRoutes--; // this shard's routes are no longer announced
            return;
        }
        if (result instanceof Result.SubscriptionsChanged changed) {
            for (Subscription subscription : subscriptions) {
                table.add(connection, subscription);
            }
            table.scopes.widen(connection, subscriptions); // a sweep may have passed the session since the check
            joined.forEach(Runnable::run);
            search.plan(subscriptions, changed.existed());
            if (withCursors) {
                progress.begin(subscriptions, changed.existed());
            }
            table.announceRoutes(this::routesLive);
        } else if (result instanceof Result.QuotaExceeded) {
            subscriptions.forEach(subscription -> memberships.leave(subscription.filter()));
            subscriptions.stream().limit(1).forEach(first -> table.reportRejected(connection, first));
            owner.subscribed(packetId, Collections.nCopies(requested.size(), ReasonCode.QUOTA_EXCEEDED));
            owner.done(this);
        } else {
            connection.session().superseded();
        }
    }

    private void routesLive() {
        awaitingRoutes--;
        if (awaitingRoutes == 0) {
            progress.routesLive(owner.nowMillis());
            if (connection.session().isOpen() && search.hasMoreToRead()) {
                barrier.searching();
            }
            search.read();
            active.run();
        }
    }

    @Override
    public void firstPageRead(Subscription subscription, int partition, long version) {
        if (version != 0) {
            owner.read(new ReadVersion(subscription.filter(), partition, version, begunMillis));
        }
    }

    @Override
    public void chunkRead() {
        answer();
    }

    /** Returns whether reads of retained messages are in flight. */
    boolean isReading() {
        return lookups > 0 || search.isReading();
    }

    /** Adds the topics of the retained messages that were read but not yet sent. */
    void addWaitingTopics(Set<String> topics) {
        search.addWaitingTopics(topics);
        chunk.forEach(each -> topics.add(each.message().topic()));
    }

    /** Returns whether a live message with this topic must wait for the retained messages. */
    boolean precedes(String topic) {
        return !overtaken && search.covers(topic);
    }

    void releaseMemory() {
        search.releaseMemory();
        backOff.cancel();
    }

    /** Returns whether this SUBSCRIBE has one of the filters. */
    boolean hasAny(Set<String> filters) {
        return !progress.isResumed() && requested.stream().anyMatch(each -> filters.contains(each.filter()));
    }

    boolean hasOneFilter() {
        return requested.size() == 1;
    }

    void letOvertake() {
        overtaken = true;
    }

    /**
     * Adds the QoS 1 and 2 messages to the session's queue. SUBACK follows the confirmation, so that a node failure
     * cannot lose them.
     */
    private void answer() {
        chunk = connection.persistent() ? takeQueued() : List.of();
        if (chunk.isEmpty()) {
            deliver(null);
            return;
        }
        enqueuing = true;
        // unlessOutdated: the queue may hold a newer value that this shard has not seen. [MQTT-3.3.1-8]
        List<Command.EnqueueRetained.Item> items = chunk.stream()
                .map(each -> new Command.EnqueueRetained.Item(
                        each.message(), each.qos(), true, each.subscriptionIds(), true))
                .toList();
        List<Result.RetainedCursor> cursors = progress.takeAdvanced();
        connection
                .session()
                .lane()
                .submit(
                        new Command.EnqueueRetained(
                                connection.clientId(), connection.session().epoch(), items, cursors),
                        true,
                        result -> enqueued(result, cursors));
    }

    /** SUBACK does not wait for a rejected chunk, because the client may have to consume its backlog to free memory. */
    private void enqueued(Result result, List<Result.RetainedCursor> cursors) {
        boolean rejected = result instanceof Result.QuotaExceeded;
        if (!rejected) {
            backOff.accepted();
        } else if (connection.session().isOpen()) {
            progress.revert(cursors);
            search.putBack(chunk);
            backOff.rejected(this::deliverDirectly);
        }
        chunk = List.of();
        deliver(rejected ? null : result);
    }

    private List<FoundMessage> takeQueued() {
        List<FoundMessage> items = new ArrayList<>();
        long bytes = 0;
        boolean full = false; // a cursor must not pass a message that has to wait
        for (int i = search.size(); i > 0; i--) {
            FoundMessage next = search.take();
            boolean direct = next.qos() == QoS.AT_MOST_ONCE;
            full |= !direct && !fitsQueue(items.size(), bytes + next.message().sizeBytes());
            if (direct || full) {
                search.add(next);
                continue;
            }
            progress.pass(next);
            if (isWanted(next)) {
                items.add(next);
                enqueuedMessages++;
                enqueuedBytes += next.message().sizeBytes();
                bytes += next.message().sizeBytes();
            }
        }
        return items;
    }

    private boolean isWanted(FoundMessage found) {
        String topic = found.message().topic();
        if (found.subscription().excludes(topic) && !connection.permissions().mayReceive(topic)) {
            return false;
        }
        if (found.rejected()) {
            return progress.isOwed(found) && !owner.isObsolete(found.message(), found.subscription());
        }
        return progress.isOwed(found)
                && owner.wantsRetained(
                        found.message(),
                        found.subscription(),
                        arrivalsBefore,
                        search.hasReplaced(found.subscription()));
    }

    /**
     * Returns whether another message fits in this enqueue command. A page of retained messages may be larger than the
     * whole queue.
     */
    private boolean fitsQueue(int others, long bytes) {
        NodeSettings.QueueSettings queue = limits.queueLimits().forRetained();
        return others == 0
                || others < Math.min(backOff.messagesMax(), queue.messagesMax() / 4) && bytes <= queue.bytesMax() / 4;
    }

    private void deliver(@Nullable Result enqueued) {
        enqueuing = false;
        if (!connection.session().isOpen()) {
            return;
        }
        if (!answered && enqueued instanceof Result.Dispatched dispatched && queuesMoreFirst(dispatched)) {
            beforeAnswer.add(enqueued);
            search.read();
            return;
        }
        enqueuing = true; // the dispatched messages go before the next chunk, and before live ones
        if (!answered) {
            answered = true;
            if (!refused.isEmpty()) {
                owner.withdraw(List.copyOf(refused.keySet()));
            }
            owner.subscribed(packetId, reasons());
            beforeAnswer.forEach(connection::enqueued);
            beforeAnswer.clear();
        }
        if (enqueued != null) {
            connection.enqueued(enqueued);
        }
        enqueuing = false;
        deliverDirectly();
    }

    /** Returns whether to queue another chunk before SUBACK. A client that loses its connection after that never gets it. */
    private boolean queuesMoreFirst(Result.Dispatched dispatched) {
        // The client acknowledges nothing meanwhile, so the dispatched messages count too.
        return search.hasMoreToRead()
                && !search.isChunkFull()
                && queueHasCapacity(Math.max(dispatched.waiting(), enqueuedMessages));
    }

    private List<ReasonCode> reasons() { // [MQTT-3.9.3-1]
        List<ReasonCode> reasons = new ArrayList<>(requested.size());
        int next = 0;
        for (Subscription each : requested) {
            boolean fits =
                    next < subscriptions.size() && subscriptions.get(next).equals(each);
            next += fits ? 1 : 0;
            reasons.add(refused.getOrDefault(
                    each.filter(), fits ? ReasonCode.granted(each.qos()) : ReasonCode.QUOTA_EXCEEDED));
        }
        return reasons;
    }

    /**
     * Sends the messages that bypass the queue while the client has capacity. Call again when the client or the queue
     * has more.
     */
    void deliverDirectly() {
        if (search.isReading() || enqueuing || !answered) {
            return;
        }
        if (connection.hasLeft() || progress.isCancelled()) {
            owner.done(this);
            return;
        }
        sendFound();
        barrier.setWaitsForClient(!search.isReading() && !enqueuing);
    }

    private void sendFound() {
        while (search.size() > 0 && connection.session().isOpen()) {
            FoundMessage next = search.first();
            if (connection.persistent() && next.qos() != QoS.AT_MOST_ONCE) {
                if (queueHasCapacity(queued) && !backOff.isWaiting()) {
                    answer();
                }
                return;
            }
            if (!connection.canSendNow(next.qos())) {
                return;
            }
            search.take();
            if (isWanted(next)) {
                // [MQTT-3.3.1-8] [MQTT311-3.3.1-8]
                connection.deliverRetained(new Delivery(next.message(), next.qos(), true, next.subscriptionIds()));
            }
        }
        if (!search.hasMoreToRead()) {
            if (search.size() == 0) {
                progress.finish();
            }
            owner.done(this);
        } else if (queueHasCapacity(queued)) {
            search.read();
        }
    }

    /** Updates the known length of the session's queue. */
    void queued(int waiting) {
        queued = waiting;
        deliverDirectly();
    }

    /**
     * Returns whether the session's queue can take another chunk. It may be at most a quarter full, to leave space for
     * live messages.
     */
    private boolean queueHasCapacity(int length) {
        NodeSettings.QueueSettings queue = limits.queueLimits().forRetained();
        return length == 0
                || length <= queue.messagesMax() / 4
                        && length * (enqueuedBytes / Math.max(1, enqueuedMessages)) <= queue.bytesMax() / 4;
    }
}
