package io.covey.broker.subscribe;

import io.covey.broker.delivery.SystemTopics;
import io.covey.broker.retained.RetainedReads;
import io.covey.broker.runtime.ShardLimits;
import io.covey.bucket.command.Result;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.BridgeStateTopics;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads the retained messages for one SUBSCRIBE, a chunk at a time. Confined to the shard's event loop. */
final class RetainedSearch {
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

    /** With more filters than this, every live message counts as matching one. */
    private static final int MATCHED_FILTERS_MAX = 64;

    private final ShardLimits limits;
    private final RetainedReads retainedReads;
    private final SystemTopics systemTopics;
    private final SubscribingClient connection;

    private final RetainedProgress progress;
    private final Listener listener;

    /** Subscriptions that want retained messages. Those before {@code planned} have been or are being read. */
    private final List<Subscription> toRead = new ArrayList<>();

    /** The filters that the session had before this SUBSCRIBE. */
    private final Set<String> replaced = new HashSet<>(0);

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

    /** Whether the found messages count in the memory account. */
    private boolean charged = true;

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
                listener.chunkRead();
            }
            return false;
        }

        @Override
        public void page(Result.RetainedPage page, long version) {
            if (after.isEmpty() && (page.more() || !page.messages().isEmpty()) && !hasReplaced(subscription)) {
                listener.firstPageRead(subscription, partition, version);
            }
            page(page);
        }

        @Override
        public void page(Result.RetainedPage page) {
            found(this, page);
        }
    }

    /**
     * A retained message and the subscription that it is for.
     *
     * @param rejected whether the session's bucket has rejected it, after it had passed deduplication
     */
    record FoundMessage(Message message, Subscription subscription, boolean rejected) {
        FoundMessage(Message message, Subscription subscription) {
            this(message, subscription, false);
        }

        QoS qos() {
            return message.qos().min(subscription.qos());
        }

        int[] subscriptionIds() {
            return subscription.subscriptionId() == 0 ? NO_IDS : new int[] {subscription.subscriptionId()};
        }
    }

    /** Follows a search. */
    interface Listener {
        /** Receives the version of a partition that may have messages for a new subscription. */
        void firstPageRead(Subscription subscription, int partition, long version);

        /** Runs when a chunk is full or nothing is left, and no read is in flight. */
        void chunkRead();
    }

    RetainedSearch(
            ShardLimits limits,
            RetainedReads retainedReads,
            SystemTopics systemTopics,
            SubscribingClient connection,
            RetainedProgress progress,
            Listener listener) {
        this.limits = limits;
        this.retainedReads = retainedReads;
        this.systemTopics = systemTopics;
        this.connection = connection;

        this.listener = listener;
        this.progress = progress;
    }

    /** Selects the subscriptions that get retained messages. */
    void plan(List<Subscription> subscriptions, List<Boolean> existed) {
        for (int i = 0; i < subscriptions.size(); i++) {
            Subscription subscription = subscriptions.get(i);
            boolean wanted = subscription.retainHandling() == 0 // [MQTT-3.3.1-9] [MQTT-3.8.4-4] [MQTT311-3.3.1-6]
                    || subscription.retainHandling() == 1 && !existed.get(i); // [MQTT-3.3.1-10]
            if (wanted && existed.get(i)) {
                replaced.add(subscription.filter());
            }
            // [MQTT-3.3.1-11] where it is 2: SubscribeFlow.passesOver
            // A Shared Subscription gets none [MQTT 5.0, 4.8.2]
            if (wanted && SystemTopics.areAllOf(subscription.filter())) {
                systemTopics
                        .matching(subscription.filter())
                        .forEach(message -> add(new FoundMessage(message, subscription)));
                if (BridgeStateTopics.mayMatch(subscription.filter())) {
                    toRead.add(subscription); // the states of other brokers' bridges are stored in the buckets
                }
            } else if (wanted && !TopicFilters.isShared(subscription.filter())) {
                toRead.add(subscription);
            }
        }
    }

    /** Selects the subscriptions whose search an earlier connection has begun. */
    void resume(List<Subscription> subscriptions) {
        toRead.addAll(subscriptions);
        subscriptions.forEach(each -> replaced.add(each.filter()));
    }

    /** Returns whether a subscription that gets retained messages has replaced one with the same filter. */
    boolean hasReplaced(Subscription subscription) {
        return replaced.contains(subscription.filter());
    }

    /** Returns whether there is another read. Must not be called before all nodes know the routes. */
    boolean hasMoreToRead() {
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
        Subscription subscription = toRead.get(planned - 1);
        return new RetainedRead(subscription, partition, progress.after(subscription.filter(), partition));
    }

    /** Reads the next chunk. */
    void read() {
        if (!connection.session().isOpen()) {
            return;
        }
        while (reading < readsMax() && hasMoreToRead() && !isChunkFull()) {
            RetainedRead read = nextRead();
            reading++;
            retainedReads.read(read.partition, read.subscription.filter(), read.after, read);
        }
        if (reading == 0) {
            listener.chunkRead();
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

    boolean isChunkFull() {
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
            FoundMessage message = new FoundMessage(messages.get(i), read.subscription);
            if (!systemTopics.publishes(messages.get(i).topic()) && progress.isOwed(message)) {
                add(message);
            }
        }

        if (page.more()) {
            continued.addFirst(new RetainedRead(read.subscription, read.partition, page.after()));
        }
        read();
    }

    /** Returns the number of messages that were read and not taken. */
    int size() {
        return found.size();
    }

    FoundMessage first() {
        return found.element();
    }

    FoundMessage take() {
        FoundMessage first = found.remove();
        foundBytes -= first.message.sizeBytes();
        if (charged) {
            connection.memory().releaseRetained(first.message);
        }
        return first;
    }

    void add(FoundMessage message) {
        found.add(message);
        charge(message);
    }

    /** Puts the messages of a rejected chunk in front of the others. */
    void putBack(List<FoundMessage> chunk) {
        for (FoundMessage each : chunk.reversed()) {
            found.addFirst(new FoundMessage(each.message, each.subscription, true));
            charge(each);
        }
    }

    private void charge(FoundMessage message) {
        foundBytes += message.message.sizeBytes();
        charged &= found.size() > 1 || connection.session().isOpen();
        if (charged) {
            connection.memory().holdRetained(message.message);
        }
    }

    /** Releases the memory of the messages that will not be sent. */
    void releaseMemory() {
        if (charged) {
            charged = false;
            found.forEach(each -> connection.memory().releaseRetained(each.message));
        }
    }

    /** Returns whether a live message with this topic may belong to a subscription that is searched. */
    boolean covers(String topic) {
        return toRead.size() > MATCHED_FILTERS_MAX
                || toRead.stream().anyMatch(each -> TopicFilters.matches(each.filter(), topic));
    }
}
