package io.covey.observability;

import io.covey.bucket.model.SelfTestClient;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * What is published on this node, by topic and by client. The last hour is always sampled. Exact statistics per topic
 * are collected only between {@link #watch} and {@link #stopWatching}. Thread-safe.
 */
public final class TopicTraffic {
    /** The longest period that {@link #rates} covers. */
    public static final int MINUTES_MAX = TrafficSampler.MINUTES_MAX;

    /** The prefix of the client ids under which the REST API publishes. */
    public static final String OPERATOR_PREFIX = SelfTestClient.id("operator/");

    private static final long LIVE_BYTES_MAX = 128L << 20;
    private static final long SYSTEM_BYTES_MAX = 4L << 20;
    private static final String SYSTEM_PUBLISHER = "$SYS";
    private static final int HEAP_FRACTION = 16;

    /** The start rate is averaged over this fraction of a period. */
    private static final int WINDOW_FRACTION = 6;

    private final List<Recorder> recorders = new CopyOnWriteArrayList<>();
    private final LongAdder skipped;
    private final Map<String, Message> systemMessages = new HashMap<>();
    private @Nullable LiveTopics system;

    /** Records the messages of one shard, on its event loop. */
    static final class Recorder {
        private final TrafficSampler sampler = new TrafficSampler(new SplittableRandom());
        private volatile @Nullable LiveTopics live;

        void record(String clientId, Message message) {
            sampler.record(clientId, message);
            LiveTopics watched = live;
            if (watched != null) {
                watched.record(clientId, message);
            }
        }
    }

    /**
     * The estimated traffic of a topic or client in a period.
     *
     * @param startRate messages per second in the first sixth of the period
     * @param endRate messages per second in the current and the previous minute
     */
    public record Rates(long messages, long bytes, double startRate, double endRate) {
        public Rates plus(Rates other) {
            return new Rates(
                    messages + other.messages,
                    bytes + other.bytes,
                    startRate + other.startRate,
                    endRate + other.endRate);
        }

        /** Returns the increase in messages per second. */
        public double growth() {
            return endRate - startRate;
        }
    }

    TopicTraffic(LongAdder skipped) {
        this.skipped = skipped;
    }

    Recorder newRecorder() {
        Recorder recorder = new Recorder();
        recorders.add(recorder);
        return recorder;
    }

    static boolean isSelfTest(String clientId) {
        return SelfTestClient.matches(clientId) && !clientId.startsWith(OPERATOR_PREFIX);
    }

    /** Returns the client id to show, which is empty for the REST API. */
    public static String displayedId(String clientId) {
        return SelfTestClient.matches(clientId) ? "" : clientId;
    }

    /** Starts collecting exact statistics unless that is under way, and returns those of each shard. */
    public synchronized List<LiveTopics> watch() {
        long bytesMax = Math.min(LIVE_BYTES_MAX, Runtime.getRuntime().maxMemory() / HEAP_FRACTION);
        List<LiveTopics> all = new ArrayList<>();
        for (Recorder recorder : recorders) {
            LiveTopics live = recorder.live;
            if (live == null) {
                live = new LiveTopics(bytesMax / recorders.size(), skipped);
                recorder.live = live;
            }
            all.add(live);
        }
        return all;
    }

    /** Starts collecting the statistics of this node's {@code $SYS} topics from their current values, and returns them. */
    public synchronized LiveTopics watchSystem() {
        if (system == null) {
            LiveTopics started = new LiveTopics(SYSTEM_BYTES_MAX, skipped);
            systemMessages.values().forEach(message -> started.record(SYSTEM_PUBLISHER, message));
            system = started;
        }
        return system;
    }

    /** Records those of this node's {@code $SYS} messages that have changed, as a subscriber would receive them. */
    public synchronized void recordSystem(List<Message> messages) {
        for (Message message : messages) {
            Message before = systemMessages.get(message.topic());
            if (before == null || !Arrays.equals(before.payload(), message.payload())) {
                systemMessages.put(message.topic(), message);
                if (system != null) {
                    system.record(SYSTEM_PUBLISHER, message);
                }
            }
        }
    }

    /** Discards the exact statistics. */
    public synchronized void stopWatching() {
        recorders.forEach(recorder -> recorder.live = null);
        system = null;
    }

    /**
     * Returns the rates of the busiest topics or clients. The period ends now, and starts on a whole minute.
     *
     * @param minutes the length of the period, including the current minute
     * @param nowMillis the cluster time
     */
    public Map<String, Rates> rates(boolean ofClients, int minutes, long nowMillis) {
        long now = nowMillis / TrafficSampler.MINUTE_MILLIS;
        long first = now - minutes + 1;
        int window = Math.max(1, minutes / WINDOW_FRACTION);
        double startSeconds = window * 60.0;
        double endSeconds = 60 + nowMillis % TrafficSampler.MINUTE_MILLIS / 1_000.0;
        Map<String, Rates> all = new HashMap<>();
        for (Recorder recorder : recorders) {
            for (TrafficSampler.Minute minute : recorder.sampler.minutes()) {
                if (minute.number() >= first) {
                    double start = minute.number() < first + window ? 1 / startSeconds : 0;
                    double end = minute.number() >= now - 1 ? 1 / endSeconds : 0;
                    (ofClients ? minute.clients() : minute.topics())
                            .forEach((name, volume) -> all.merge(
                                    name,
                                    new Rates(
                                            volume.messages(),
                                            volume.bytes(),
                                            start * volume.messages(),
                                            end * volume.messages()),
                                    Rates::plus));
                }
            }
        }
        return all;
    }
}
