package io.covey.broker;

import io.covey.protocol.Message;
import io.covey.protocol.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client from getting a retained message twice around a SUBSCRIBE. A message that is published at about that time may come as a new message and
 * be found by the read of retained ones, too. Messages are compared by topic, time and payload. Where older messages of the topic come behind the one that was
 * read, that one comes again in its place among them. Owned by the shard's loop.
 */
final class RetainedDeduplicator {
    /** Messages remembered of either kind; beyond, one may come twice. */
    private static final int MESSAGES_MAX = 1_024;

    /**
     * How long a published message may take to get here. An older one that a read finds does not come again. A node that stands still holds messages up for
     * 12 s, until the others go on without it, and then its buckets need some seconds to be back.
     */
    static final int UNDER_WAY_MILLIS = 20_000;

    private final ShardConnection connection;
    private final Shard shard;
    /** Messages that came as new ones, each with its number among them. */
    private final Map<Identity, Long> arrived = new HashMap<>();

    /** By topic, messages that reads have found. */
    private final Map<String, List<Found>> found = new HashMap<>();

    private final TimerWheel.Timer timer = new TimerWheel.Timer(this::forgetAll);
    private int foundCount;
    private long arrivals;

    /** Tells messages apart. */
    private record Identity(String topic, long publishedAtMillis, long digest) {
        private static Identity of(Message message) {
            long digest = 0xCBF2_9CE4_8422_2325L;
            for (byte each : message.payload()) {
                digest = (digest ^ each & 0xFF) * 0x100_0000_01B3L;
            }
            return new Identity(message.topic(), message.publishedAtMillis(), digest);
        }
    }

    /** A message that reads have found. */
    private static final class Found {
        private final Identity identity;
        /** The new subscriptions that it was found for. */
        private final List<String> filters = new ArrayList<>(1);
        /** Copies that are to be sent. */
        private int due;
        /** Whether copies were to be sent. */
        private boolean wanted;

        private Found(Identity identity) {
            this.identity = identity;
        }
    }

    RetainedDeduplicator(ShardConnection connection, Shard shard) {
        this.connection = connection;
        this.shard = shard;
    }

    private @Nullable Found found(Message message) {
        List<Found> ofTopic = found.get(message.topic());
        if (ofTopic != null) {
            Identity identity = Identity.of(message);
            for (Found each : ofTopic) {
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

    /** How many messages came as new ones so far; compared later to know which came since. */
    long arrivals() {
        return arrivals;
    }

    /** Whether reads have found the message and the client has been sent as many copies as they found. */
    boolean isDone(Message message) {
        Found known = found(message);
        return known != null && known.due == 0;
    }

    /** A message came as a new one while a SUBSCRIBE is under way. */
    void arrived(Message message) {
        arrivals++;
        if (arrived.size() < MESSAGES_MAX) {
            arrived.put(Identity.of(message), arrivals);
        }
    }

    /**
     * Whether a message that was found for a new subscription is to be sent: not where it has come already.
     *
     * @param since the {@link #arrivals} when the SUBSCRIBE began
     */
    boolean wants(Message message, Subscription subscription, long since) {
        Long number = arrived.isEmpty() ? null : arrived.get(Identity.of(message));
        if (number != null && number > since) {
            return false;
        }
        Found now = note(message, subscription);
        if (now != null) {
            now.due++;
            now.wanted = true;
        }
        return true;
    }

    /** The message was found for a new subscription that does not want it. */
    void passOver(Message message, Subscription subscription) { // [MQTT-3.3.1-11]
        note(message, subscription);
    }

    private @Nullable Found note(Message message, Subscription subscription) {
        Found now = found(message);
        if (now == null) {
            boolean isOld = shard.lastMillis() - message.publishedAtMillis() > UNDER_WAY_MILLIS;
            if (isOld || foundCount >= MESSAGES_MAX) {
                return null;
            }
            now = new Found(Identity.of(message));
            found.computeIfAbsent(message.topic(), topic -> new ArrayList<>(1)).add(now);
            foundCount++;
        }
        if (!now.filters.contains(subscription.filter())) {
            now.filters.add(subscription.filter());
        }
        shard.wheel.clear(timer);
        shard.wheel.atLatest(timer, shard.lastMillis() + UNDER_WAY_MILLIS);
        return now;
    }

    /** Whether the client must not get this message: it has got it, or did not want messages that were there before it subscribed. */
    boolean isSurplus(Message message) {
        Found known = found(message);
        if (known == null) {
            forgetSentBefore(message);
            return false;
        }
        if (known.due > 0) {
            known.due--;
            return false;
        }
        // Where another subscription matches, too, the copy may be for that one.
        for (Subscription each : shard.subscriptions.subscriptions(connection)) {
            if (!known.filters.contains(each.filter())
                    && TopicFilters.matches(TopicFilters.plainFilter(each.filter()), message.topic())) {
                return false;
            }
        }
        return true;
    }

    /**
     * The client gets this message, which was on its way while newer ones were read. So these have to come again behind it: the client must end with the value that
     * the topic has.
     */
    private void forgetSentBefore(Message older) {
        List<Found> ofTopic = found.get(older.topic());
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

    /** No SUBSCRIBE is under way any more. */
    void settled() {
        arrived.clear();
    }

    /** Whether nothing is remembered. */
    boolean isEmpty() {
        return arrived.isEmpty() && found.isEmpty();
    }

    /** The connection is over. */
    void close() {
        shard.wheel.clear(timer);
    }
}
