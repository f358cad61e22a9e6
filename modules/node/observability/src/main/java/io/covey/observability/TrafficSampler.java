package io.covey.observability;

import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Estimates the busiest topics and publishers of one shard in each of the last 60 minutes.
 *
 * <p>The first messages of each second are all counted. After that, each message is sampled with a probability that
 * keeps halving, and counts with the inverse weight. The estimates are unbiased, and a message that is not sampled
 * costs only a decrement and two comparisons.
 */
final class TrafficSampler {
    static final long MINUTE_MILLIS = 60_000;
    static final int MINUTES_MAX = 60;

    /** The number of names that a completed minute keeps. */
    static final int NAMES_KEPT = 100;

    /** Longer names are truncated, which bounds the memory. */
    static final int NAME_LENGTH_MAX = 256;

    /** The number of names in the current minute at which the less busy half is discarded. */
    private static final int NAMES_MAX = 2_048;

    private static final int SAMPLES_PER_STEP = 64;
    private static final int WEIGHT_MAX = 1 << 20;
    private static final long SECOND_MILLIS = 1_000;

    private final RandomGenerator random;

    // Confined to the shard's event loop.
    private long secondEndMillis;
    private int weight = 1;
    private int samples;
    private long countdown;

    // Guarded by this.
    private final ArrayDeque<Minute> completed = new ArrayDeque<>();
    private Minute current = new Minute(0, new HashMap<>(), new HashMap<>());

    /** An estimated number of messages and of their payload bytes. */
    record Volume(long messages, long bytes) {
        Volume plus(Volume other) {
            return new Volume(messages + other.messages, bytes + other.bytes);
        }
    }

    /** @param number the cluster time in whole minutes */
    record Minute(long number, Map<String, Volume> topics, Map<String, Volume> clients) {
        private Minute busiest() {
            return new Minute(number, first(topics, NAMES_KEPT), first(clients, NAMES_KEPT));
        }
    }

    TrafficSampler(RandomGenerator random) {
        this.random = random;
    }

    /** Counts a message. Call it on the shard's event loop. */
    void record(String clientId, Message message) {
        if (--countdown <= 0 || message.publishedAtMillis() >= secondEndMillis) {
            sample(clientId, message);
        }
    }

    private void sample(String clientId, Message message) {
        long nowMillis = message.publishedAtMillis();
        if (nowMillis >= secondEndMillis) {
            secondEndMillis = nowMillis + SECOND_MILLIS;
            weight = 1;
            samples = 0;
        }
        if (!TopicTraffic.isSelfTest(clientId)) {
            add(nowMillis / MINUTE_MILLIS, clientId, message);
        }
        if (++samples == SAMPLES_PER_STEP && weight < WEIGHT_MAX) {
            samples = 0;
            weight *= 2;
        }
        // A geometric distance, since a fixed one would always hit the same topic of a periodic pattern.
        countdown = weight == 1 ? 1 : 1 + (long) (Math.log1p(-random.nextDouble()) / Math.log1p(-1.0 / weight));
    }

    private synchronized void add(long minute, String clientId, Message message) {
        if (minute > current.number) {
            completed.addLast(current.busiest());
            completed.removeIf(old -> old.number <= minute - MINUTES_MAX);
            current = new Minute(minute, new HashMap<>(), new HashMap<>());
        }
        Volume volume = new Volume(weight, (long) weight * message.payload().length);
        add(current.topics, message.topic(), volume);
        add(current.clients, TopicTraffic.displayedId(clientId), volume);
    }

    private static void add(Map<String, Volume> volumes, String name, Volume volume) {
        volumes.merge(
                name.length() > NAME_LENGTH_MAX ? name.substring(0, NAME_LENGTH_MAX) + "…" : name,
                volume,
                Volume::plus);
        if (volumes.size() >= NAMES_MAX) {
            volumes.keySet().retainAll(first(volumes, NAMES_MAX / 2).keySet());
        }
    }

    private static Map<String, Volume> first(Map<String, Volume> volumes, int max) {
        Map<String, Volume> kept = new HashMap<>();
        volumes.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().messages))
                .limit(max)
                .forEach(entry -> kept.put(entry.getKey(), entry.getValue()));
        return kept;
    }

    /** Returns the minutes that had messages, including the current one. Thread-safe. */
    synchronized List<Minute> minutes() {
        List<Minute> all = new ArrayList<>(completed);
        all.add(current.busiest());
        return all;
    }
}
