package io.covey.broker.subscribe;

import io.covey.broker.delivery.Receiver;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.TimerWheel;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a client from receiving a retained message twice around a SUBSCRIBE. A message published at about that time
 * may both arrive live and be found by the retained read. Messages are compared by topic, timestamp and payload. If
 * older live messages on the topic follow the one that was read, it is sent again in its place after them. A live copy
 * that an earlier subscription has caused is no duplicate. Confined to the shard's event loop.
 */
final class RetainedDeduplicator {
    /** How many live messages and how many read messages are tracked. Beyond that, a duplicate is possible. */
    private static final int MESSAGES_MAX = 1_024;

    /**
     * The longest that one fault keeps a live message in flight. A stalled node
     * delays messages for the 12 s until it is expelled, plus some seconds for its buckets to fail over.
     */
    private static final int IN_FLIGHT_MILLIS = 20_000;

    /** Overlapping faults delay a message for longer. One that is older than this when it is read may arrive twice. */
    static final int DELAYED_MILLIS = 60_000;

    /** The additional capacity for messages older than {@link #IN_FLIGHT_MILLIS}, so that they displace no recent ones. */
    private static final int DELAYED_MESSAGES_MAX = 256;

    private final Receiver connection;
    private final ShardClock clock;
    private final TimerWheel wheel;
    private final ShardSubscriptions table;
    /** Messages that arrived live, each with its arrival number. */
    private final Map<MessageIdentity, Long> arrived = new HashMap<>();

    /** Live messages that were duplicates on arrival and still wait in the connection, with their arrival numbers. */
    private final Map<MessageIdentity, Long> waitingDuplicates = new HashMap<>();

    /** The messages that reads have found, by topic. */
    private final Map<String, List<FoundMessage>> found = new HashMap<>();

    private final TimerWheel.Timer timer = new TimerWheel.Timer(this::forgetAll);
    private int foundCount;
    private long arrivals;

    /** Identifies a message. */
    private record MessageIdentity(String topic, long publishedAtMillis, long digest) {
        private static MessageIdentity of(Message message) {
            long digest = 0xCBF2_9CE4_8422_2325L;
            for (byte each : message.payload()) {
                digest = (digest ^ each & 0xFF) * 0x100_0000_01B3L;
            }
            return new MessageIdentity(message.topic(), message.publishedAtMillis(), digest);
        }
    }

    /** A message that reads have found. */
    private static final class FoundMessage {
        private final MessageIdentity identity;
        /** The filters of the new subscriptions that matched it. */
        private final List<String> filters = new ArrayList<>(1);
        /** The number of copies still to be sent. */
        private int due;
        /** Whether any subscription wanted a copy. */
        private boolean wanted;

        private FoundMessage(MessageIdentity identity) {
            this.identity = identity;
        }
    }

    RetainedDeduplicator(Receiver connection, ShardClock clock, TimerWheel wheel, ShardSubscriptions table) {
        this.connection = connection;
        this.clock = clock;
        this.wheel = wheel;
        this.table = table;
    }

    private @Nullable FoundMessage found(Message message) {
        List<FoundMessage> ofTopic = found.get(message.topic());
        if (ofTopic != null) {
            MessageIdentity identity = MessageIdentity.of(message);
            for (FoundMessage each : ofTopic) {
                if (each.identity.equals(identity)) {
                    return each;
                }
            }
        }
        return null;
    }

    private void forgetAll() {
        found.clear();
        foundCount = 0;
    }

    /** Returns the number of live arrivals so far. Callers compare it later to detect new ones. */
    long arrivals() {
        return arrivals;
    }

    /** Returns whether reads have found the message and all those copies have been sent. */
    boolean isDone(Message message) {
        FoundMessage known = found(message);
        return known != null && known.due == 0;
    }

    /** Records a live message that arrived during a SUBSCRIBE. */
    void arrived(Message message) {
        arrivals++;
        if (arrived.size() < MESSAGES_MAX) {
            arrived.put(MessageIdentity.of(message), arrivals);
        }
    }

    /**
     * Records a live message that arrived during a SUBSCRIBE after a read had sent it. It counts as arrived only if it is
     * sent again, because an older message waits ahead of it.
     */
    void arrivedAsDuplicate(Message message) {
        arrivals++;
        if (waitingDuplicates.size() < MESSAGES_MAX) {
            waitingDuplicates.put(MessageIdentity.of(message), arrivals);
        }
    }

    /**
     * Returns whether to send a message that was read for a new subscription: false if it has already arrived live.
     *
     * @param since the value of {@link #arrivals} when the SUBSCRIBE began
     */
    boolean wants(Message message, Subscription subscription, long since) {
        Long number = arrived.isEmpty() ? null : arrived.get(MessageIdentity.of(message));
        if (number != null && number > since && !isOneOfSeveralCopies(message, subscription)) {
            return false;
        }
        FoundMessage now = note(message, subscription);
        if (now != null) {
            now.due++;
            now.wanted = true;
        }
        return true;
    }

    /** Records that a message from a read is sent in addition to any live copy. */
    void sendsAnyway(Message message) {
        FoundMessage known = found(message);
        if (known != null) {
            known.due++;
        }
    }

    /** Records a message that was read for a new subscription that skips retained messages. */
    void skip(Message message, Subscription subscription) { // [MQTT-3.3.1-11]
        note(message, subscription);
    }

    private @Nullable FoundMessage note(Message message, Subscription subscription) {
        FoundMessage now = found(message);
        if ((now == null && foundCount >= capacityFor(message)) || isOneOfSeveralCopies(message, subscription)) {
            return null;
        }
        if (now == null) {
            now = new FoundMessage(MessageIdentity.of(message));
            found.computeIfAbsent(message.topic(), topic -> new ArrayList<>(1)).add(now);
            foundCount++;
        }
        if (!now.filters.contains(subscription.filter())) {
            now.filters.add(subscription.filter());
        }
        wheel.clear(timer);
        wheel.atLatest(timer, clock.lastMillis() + IN_FLIGHT_MILLIS);
        return now;
    }

    private int capacityFor(Message message) {
        long ageMillis = clock.lastMillis() - message.publishedAtMillis();
        if (ageMillis <= IN_FLIGHT_MILLIS) {
            return MESSAGES_MAX + DELAYED_MESSAGES_MAX;
        }
        return ageMillis <= DELAYED_MILLIS ? DELAYED_MESSAGES_MAX : 0;
    }

    /**
     * Returns whether the client gets separate copies of the message for this subscription and for another. They are
     * not deduplicated, because suppressing the wrong copy would leave one subscription without the message.
     */
    private boolean isOneOfSeveralCopies(Message message, Subscription subscription) {
        return subscription.separateCopy() && matchesOtherThan(List.of(subscription.filter()), message);
    }

    private boolean matchesOtherThan(List<String> filters, Message message) {
        for (Subscription each : table.subscriptions(connection)) {
            if (!filters.contains(each.filter())
                    && TopicFilters.matches(TopicFilters.plainFilter(each.filter()), message.topic())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether to suppress this message, because the client already has it or its subscription skips existing
     * retained messages.
     */
    boolean isDuplicateRetained(Message message) {
        FoundMessage known = found(message);
        Long arrival = waitingDuplicates.isEmpty() ? null : waitingDuplicates.remove(MessageIdentity.of(message));
        if (known == null) {
            if (arrival != null && arrived.size() < MESSAGES_MAX) {
                arrived.put(MessageIdentity.of(message), arrival);
            }
            forgetSentBefore(message);
            return false;
        }
        if (known.due > 0) {
            known.due--;
            return false;
        }
        // If another subscription also matches, the copy may be for that one.
        return !matchesOtherThan(known.filters, message);
    }

    /**
     * Handles a live message that was in flight while newer ones were read. Those must be sent again after it, so that
     * the client ends up with the topic's current value.
     */
    private void forgetSentBefore(Message older) {
        List<FoundMessage> ofTopic = found.get(older.topic());
        if (ofTopic != null) {
            foundCount -= ofTopic.size();
            ofTopic.removeIf(each ->
                    each.wanted && each.due == 0 && each.identity.publishedAtMillis() >= older.publishedAtMillis());
            foundCount += ofTopic.size();
            if (ofTopic.isEmpty()) {
                found.remove(older.topic());
            }
        }
    }

    /** Clears the live arrivals once no SUBSCRIBE is in flight. */
    void settled() {
        arrived.clear();
        waitingDuplicates.clear();
    }

    /** Returns whether nothing is tracked. */
    boolean isEmpty() {
        return arrived.isEmpty() && found.isEmpty();
    }

    /** Cancels the timer after the connection has closed. */
    void close() {
        wheel.clear(timer);
    }
}
