package io.covey.broker.subscribe;

import io.covey.broker.delivery.SystemTopics;
import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.OrderingBarrier;
import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.retained.RetainedReads;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.shared.SharedMemberships;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.BridgeStateTopics;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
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
final class SubscribeFlow {
    /**
     * The maximum number of concurrent reads while they find messages. Enough for one wildcard filter in every
     * partition.
     */
    private static final int READS_MAX = 32;
    /**
     * How many more reads may run concurrently while they find nothing. Few topics have a retained message, and a
     * SUBSCRIBE may have thousands of filters.
     */
    private static final int EMPTY_READS_MAX = 2_000;
    /** A chunk is full at this many messages or bytes. Pages that are already being read may exceed it. */
    private static final int CHUNK_MESSAGES_MAX = 1_000;

    private static final long CHUNK_BYTES_MAX = 1 << 20;
    private static final int[] NO_IDS = {};

    private final ShardSubscriptions table;
    private final Lanes lanes;
    private final ShardLimits limits;
    private final RetainedReads retainedReads;
    private final SystemTopics systemTopics;
    private final ConnectionSubscriptions owner;
    private final SharedMemberships memberships;
    private final SubscribingClient connection;
    private final PublishPipeline pipeline;
    final RetainedBarrier barrier;
    private final int packetId;
    private final List<Subscription> requested;

    /** The requested subscriptions that are within the shard's limit. */
    private List<Subscription> subscriptions;
    /** Releases the client's later publishes. */
    private Runnable active = () -> {};

    private int awaitingRoutes;
    /** The number of live retained messages that had arrived when the SUBSCRIBE began. */
    private final long arrivalsBefore;

    private boolean answered;
    /** Shared Subscriptions that were rejected because their buckets are full. */
    private final Set<String> refused = new LinkedHashSet<>();

    /** Lets the joined groups deliver, once the subscriptions are stored. */
    private final List<Runnable> joined = new ArrayList<>(0);

    private boolean enqueuing;

    /** The length of the session's queue in the bucket's last response. */
    private int queued;

    private int enqueuedMessages;
    private long enqueuedBytes;

    /** Subscriptions that want retained messages. Those before {@code planned} have been or are being read. */
    private final List<Subscription> toRead = new ArrayList<>();

    private int planned;
    /** The partitions still to read for the subscription before {@code planned}. */
    private BitSet plannedPartitions = new BitSet(0);

    /** Reads that must continue, because they found more than one page. */
    private final ArrayDeque<RetainedRead> continued = new ArrayDeque<>();

    private int reading;
    /** The number of consecutive reads that found nothing. */
    private int emptyReads;

    private final ArrayDeque<FoundMessage> found = new ArrayDeque<>();
    private long foundBytes;

    /** A read of the retained messages in one partition that match one subscription. */
    private final class RetainedRead implements RetainedReads.Reader {
        private final Subscription subscription;
        private final int partition;
        private final String after;

        RetainedRead(Subscription subscription, int partition, String after) {
            this.subscription = subscription;
            this.partition = partition;
            this.after = after;
        }

        /** Postpones the read if other reads have filled the chunk meanwhile. */
        @Override
        public boolean begins() {
            if (connection.session().isOpen() && !isChunkFull()) {
                return true;
            }
            reading--;
            continued.addFirst(this);
            if (reading == 0 && connection.session().isOpen()) {
                answer();
            }
            return false;
        }

        @Override
        public void page(Result.RetainedPage page) {
            found(this, page);
        }
    }

    /** A retained message and the subscription that it is for. */
    private record FoundMessage(Message message, Subscription subscription) {
        private QoS qos() {
            return message.qos().min(subscription.qos());
        }

        private int[] subscriptionIds() {
            return subscription.subscriptionId() == 0 ? NO_IDS : new int[] {subscription.subscriptionId()};
        }
    }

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
        this.systemTopics = systemTopics;
        this.owner = owner;
        this.memberships = memberships;
        this.connection = connection;
        this.pipeline = pipeline;
        this.barrier = new RetainedBarrier(pipeline);
        this.arrivalsBefore = owner.arrivals();
        this.packetId = packetId;
        this.requested = subscriptions;
        this.subscriptions = subscriptions;
    }

    void start() {
        List<Subscription> passingOver = subscriptions.stream()
                .filter(each -> each.retainHandling() == 2 && passesOver(each.filter()))
                .toList();
        if (passingOver.isEmpty()) {
            begin();
            return;
        }
        Runnable looked = pipeline.holdBackAll();
        reading = passingOver.size();
        for (Subscription each : passingOver) {
            retainedReads.read(lanes.partitionOfTopic(each.filter()), each.filter(), "", page -> {
                owner.passOver(page.messages(), each);
                reading--;
                if (reading == 0) {
                    begin();
                    looked.run();
                }
            });
        }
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
        subscriptions = connection.persistent() ? requested : table.withinLimit(connection, requested);
        awaitingRoutes = connection.persistent() ? 2 : 1;
        if (connection.session().isOpen()) {
            joinGroups(); // a disconnected client joins when it reconnects
        }
        if (connection.persistent()) {
            active = pipeline.holdBack(OrderingBarrier.BUCKETS_MILLIS_MAX);
            connection
                    .session()
                    .lane()
                    .submit(
                            new Command.Subscribe(
                                    connection.clientId(), connection.session().epoch(), subscriptions),
                            true,
                            new Lane.RouteWaiter(this::stored, this::routesLive));
        } else {
            List<Boolean> existed = new ArrayList<>(subscriptions.size());
            for (Subscription subscription : subscriptions) {
                existed.add(table.add(connection, subscription));
            }
            planReads(existed);
            active = pipeline.holdBack(OrderingBarrier.ROUTES_MILLIS_MAX);
            table.announceRoutes(this::routesLive);
        }
    }

    private void joinGroups() {
        for (Subscription subscription : subscriptions) {
            String filter = subscription.filter();
            if (TopicFilters.isShared(filter)) {
                awaitingRoutes++;
                joined.add(memberships.join(subscription, () -> refused.add(filter), this::routesLive));
            }
        }
    }

    private void stored(Result result) {
        Runnable atBucket = active;
        if (result instanceof Result.SubscriptionsChanged) {
            active = pipeline.holdBack(OrderingBarrier.ROUTES_MILLIS_MAX);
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
            joined.forEach(Runnable::run);
            planReads(changed.existed());
            table.announceRoutes(this::routesLive);
        } else if (result instanceof Result.QuotaExceeded) {
            subscriptions.forEach(subscription -> memberships.leave(subscription.filter()));
            connection.subscribed(packetId, Collections.nCopies(subscriptions.size(), ReasonCode.QUOTA_EXCEEDED));
            owner.done(this);
        } else {
            connection.session().superseded();
        }
    }

    private void planReads(List<Boolean> existed) {
        for (int i = 0; i < subscriptions.size(); i++) {
            Subscription subscription = subscriptions.get(i);
            boolean wanted = subscription.retainHandling() == 0 // [MQTT-3.3.1-9] [MQTT-3.8.4-4] [MQTT311-3.3.1-6]
                    || subscription.retainHandling() == 1 && !existed.get(i); // [MQTT-3.3.1-10]
            // [MQTT-3.3.1-11] where it is 2: passOver
            // A Shared Subscription gets none [MQTT 5.0, 4.8.2]
            if (wanted && SystemTopics.areAllOf(subscription.filter())) {
                systemTopics
                        .matching(subscription.filter())
                        .forEach(message -> found.add(new FoundMessage(message, subscription)));
                if (BridgeStateTopics.mayMatch(subscription.filter())) {
                    toRead.add(subscription); // the states of other brokers' bridges are stored in the buckets
                }
            } else if (wanted && !TopicFilters.isShared(subscription.filter())) {
                toRead.add(subscription);
            }
        }
    }

    /** Returns whether there is another read. Must not be called before all nodes know the routes. */
    private boolean hasMoreToRead() {
        while (plannedPartitions.isEmpty() && planned < toRead.size()) {
            plannedPartitions = retainedReads.partitions(toRead.get(planned++).filter());
        }
        return !continued.isEmpty() || !plannedPartitions.isEmpty();
    }

    /** Returns the next read. There must be one. */
    private RetainedRead nextRead() {
        RetainedRead more = continued.poll();
        if (more != null) {
            return more;
        }
        int partition = plannedPartitions.nextSetBit(0);
        plannedPartitions.clear(partition);
        return new RetainedRead(toRead.get(planned - 1), partition, "");
    }

    private void routesLive() {
        awaitingRoutes--;
        if (awaitingRoutes == 0) {
            if (connection.session().isOpen() && hasMoreToRead()) {
                barrier.searching();
            }
            read();
            active.run();
        }
    }

    private void read() {
        if (!connection.session().isOpen()) {
            return;
        }
        while (reading < readsMax() && hasMoreToRead() && !isChunkFull()) {
            RetainedRead read = nextRead();
            reading++;
            retainedReads.read(read.partition, read.subscription.filter(), read.after, read);
        }
        if (reading == 0) {
            answer();
        }
    }

    /** Returns whether reads of retained messages are in flight. */
    boolean isReading() {
        return reading > 0;
    }

    /** Adds the topics of the retained messages that were read but not yet sent. */
    void addWaitingTopics(Set<String> topics) {
        found.forEach(each -> topics.add(each.message.topic()));
    }

    /** Returns the limit of concurrent reads. It is lower for a small queue, which has to hold a page from each. */
    private int readsMax() {
        int finding = Math.max(1, Math.min(READS_MAX, limits.queueLimits().messagesMax() / CHUNK_MESSAGES_MAX));
        return finding + Math.min(emptyReads, EMPTY_READS_MAX);
    }

    private boolean isChunkFull() {
        return found.size()
                        >= Math.min(
                                CHUNK_MESSAGES_MAX,
                                Math.max(1, limits.queueLimits().messagesMax() / 4))
                || foundBytes >= CHUNK_BYTES_MAX;
    }

    private void found(RetainedRead read, Result.RetainedPage page) {
        reading--;
        List<Message> messages = page.messages();
        emptyReads = messages.isEmpty() ? emptyReads + 1 : 0;
        for (int i = 0; i < messages.size(); i++) {
            if (!systemTopics.publishes(messages.get(i).topic())) {
                found.add(new FoundMessage(messages.get(i), read.subscription));
                foundBytes += messages.get(i).sizeBytes();
            }
        }
        if (!found.isEmpty() && connection.session().isOpen()) {
            barrier.found();
        }
        if (page.more()) {
            continued.addFirst(new RetainedRead(read.subscription, read.partition, page.after()));
        }
        read();
    }

    /**
     * Adds the QoS 1 and 2 messages to the session's queue. SUBACK follows the confirmation, so that a node failure
     * cannot lose them.
     */
    private void answer() {
        List<Command.EnqueueRetained.Item> items = connection.persistent() ? takeQueued() : List.of();
        if (items.isEmpty()) {
            deliver(null);
            return;
        }
        enqueuing = true;
        connection
                .session()
                .lane()
                .submit(
                        new Command.EnqueueRetained(
                                connection.clientId(), connection.session().epoch(), items),
                        true,
                        this::deliver);
    }

    private List<Command.EnqueueRetained.Item> takeQueued() {
        List<Command.EnqueueRetained.Item> items = new ArrayList<>();
        long bytes = 0;
        for (int i = found.size(); i > 0; i--) {
            FoundMessage next = found.remove();
            if (next.qos() == QoS.AT_MOST_ONCE || !fitsQueue(items.size(), bytes + next.message.sizeBytes())) {
                found.add(next);
            } else if (owner.wantsRetained(next.message, next.subscription, arrivalsBefore)) {
                // unlessOutdated: the queue may hold a newer value that this shard has not seen.
                items.add(new Command.EnqueueRetained.Item(
                        next.message, next.qos(), true, next.subscriptionIds(), true)); // [MQTT-3.3.1-8]
                enqueuedMessages++;
                enqueuedBytes += next.message.sizeBytes();
                bytes += next.message.sizeBytes();
            }
        }
        return items;
    }

    /**
     * Returns whether another message fits in this enqueue command. A page of retained messages may be larger than the
     * whole queue.
     */
    private boolean fitsQueue(int others, long bytes) {
        NodeSettings.QueueSettings queue = limits.queueLimits().forRetained();
        return others == 0 || others < queue.messagesMax() / 4 && bytes <= queue.bytesMax() / 4;
    }

    private void deliver(@Nullable Result enqueued) {
        enqueuing = false;
        if (!connection.session().isOpen()) {
            return;
        }
        if (!answered) {
            answered = true;
            if (!refused.isEmpty()) {
                owner.withdraw(List.copyOf(refused));
            }
            connection.subscribed(packetId, reasons());
        }
        if (enqueued != null) {
            connection.enqueued(enqueued);
        }
        deliverDirectly();
    }

    private List<ReasonCode> reasons() { // [MQTT-3.9.3-1]
        List<ReasonCode> reasons = new ArrayList<>(requested.size());
        int next = 0;
        for (Subscription each : requested) {
            boolean fits =
                    next < subscriptions.size() && subscriptions.get(next).equals(each);
            next += fits ? 1 : 0;
            boolean granted = fits && !refused.contains(each.filter());
            reasons.add(granted ? ReasonCode.granted(each.qos()) : ReasonCode.QUOTA_EXCEEDED);
        }
        return reasons;
    }

    /**
     * Sends the messages that bypass the queue while the client has capacity. Call again when the client or the queue
     * has more.
     */
    void deliverDirectly() {
        if (reading > 0 || enqueuing || !answered) {
            return;
        }
        while (!found.isEmpty() && connection.session().isOpen()) {
            FoundMessage next = found.element();
            if (connection.persistent() && next.qos() != QoS.AT_MOST_ONCE) {
                if (queueHasCapacity()) {
                    answer();
                }
                return;
            }
            if (!connection.canSendNow(next.qos())) {
                return;
            }
            found.remove();
            if (owner.wantsRetained(next.message, next.subscription, arrivalsBefore)) {
                // [MQTT-3.3.1-8] [MQTT311-3.3.1-8]
                connection.deliverRetained(new Delivery(next.message, next.qos(), true, next.subscriptionIds()));
            }
        }
        foundBytes = 0;
        if (!hasMoreToRead()) {
            owner.done(this);
        } else if (queueHasCapacity()) {
            read();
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
    private boolean queueHasCapacity() {
        NodeSettings.QueueSettings queue = limits.queueLimits().forRetained();
        return queued == 0
                || queued <= queue.messagesMax() / 4
                        && queued * (enqueuedBytes / Math.max(1, enqueuedMessages)) <= queue.bytesMax() / 4;
    }
}
