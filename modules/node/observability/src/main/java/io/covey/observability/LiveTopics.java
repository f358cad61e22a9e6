package io.covey.observability;

import io.covey.bucket.retained.TopicOrder;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The message count, rate and recent values of each topic that is published on one shard. Only the shard's event loop
 * writes. Other threads read without locks, and may see a topic's counters a message apart.
 */
public final class LiveTopics {
    /** Longer payloads are truncated. */
    public static final int PAYLOAD_BYTES_MAX = 4_096;

    /** The length to which payloads are truncated while half of the memory limit is used by payloads. */
    static final int SHORT_PAYLOAD_BYTES = 64;

    /** The estimated size of a topic without its name, including two short payloads. */
    static final int TOPIC_BYTES = 450;

    /** The most values kept per topic. */
    static final int VALUES_MAX = 20;

    /** The number of values that {@link #TOPIC_BYTES} covers. Further ones are charged to the payloads' memory. */
    private static final int VALUES_MIN = 2;

    /** The estimated size of a value with a short payload. */
    private static final int VALUE_BYTES = 200;

    /** The estimated size of an MQTT 5 property without its content. */
    private static final int PROPERTY_BYTES = 100;

    private static final long WINDOW_MILLIS = 10_000;

    private final Map<String, Topic> topics = new HashMap<>();
    private final ConcurrentNavigableMap<String, Topic> sorted = new ConcurrentSkipListMap<>(TopicOrder.LEVEL_BY_LEVEL);
    private final LongAdder skippedTotal;

    /** Histories stop growing when only this much is free, which leaves space for the last values of other topics. */
    private final long payloadBytesReserved;

    private long topicBytesFree;
    private long payloadBytesFree;
    private long skipped;

    /**
     * One message.
     *
     * @param payload the start of the payload
     * @param bytes the size of the whole payload
     * @param properties empty if they are larger than a payload may be here
     */
    @SuppressWarnings("ArrayRecordComponent") // shared with the message, to avoid a copy
    public record Value(
            byte[] payload, int bytes, long atMillis, QoS qos, boolean retain, String clientId, Properties properties) {
        private int longPayloadBytes() {
            return (payload.length > SHORT_PAYLOAD_BYTES ? payload.length : 0) + bytesOf(properties);
        }
    }

    /**
     * A name in the topic tree. The count and the rate include deeper levels.
     *
     * @param below the number of topics in deeper levels
     * @param rate messages per second over the last ten seconds
     * @param last the last message of the topic that ends with this name, or null if there was none
     */
    public record Branch(
            String name,
            int below,
            long messages,
            double rate,
            @Nullable Value last) {}

    /** The statistics of one topic. */
    private static final class Topic {
        /** The oldest first. Copied on write, so that readers see the values in order. */
        private volatile Value[] values;

        private long messages;
        private long window;
        private int inWindow;
        private int inPreviousWindow;

        private Topic(Value first) {
            values = new Value[] {first};
            count(first.atMillis);
        }

        private Value last() {
            Value[] current = values;
            return current[current.length - 1];
        }

        private void count(long atMillis) {
            long now = atMillis / WINDOW_MILLIS;
            if (now != window) {
                inPreviousWindow = now == window + 1 ? inWindow : 0;
                inWindow = 0;
                window = now;
            }
            inWindow++;
            messages++;
        }

        /** Estimates the messages per second over the last ten seconds. */
        private double rate(long nowMillis) {
            long age = nowMillis / WINDOW_MILLIS - window;
            double overlap = 1 - (double) (nowMillis % WINDOW_MILLIS) / WINDOW_MILLIS;
            double count = age <= 0 ? inWindow + overlap * inPreviousWindow : age == 1 ? overlap * inWindow : 0;
            return count * 1_000 / WINDOW_MILLIS;
        }
    }

    /**
     * @param bytesMax the memory limit, half for topics and half for payloads
     * @param skippedTotal counts the messages of topics that exceed the limit
     */
    LiveTopics(long bytesMax, LongAdder skippedTotal) {
        this.topicBytesFree = bytesMax / 2;
        this.payloadBytesFree = bytesMax / 2;
        this.payloadBytesReserved = payloadBytesFree / 2;
        this.skippedTotal = skippedTotal;
    }

    /** Counts a message. Call it on the shard's event loop. */
    void record(String clientId, Message message) {
        Topic topic = topics.get(message.topic());
        if (topic == null) {
            add(clientId, message);
            return;
        }
        Value[] before = topic.values;
        int dropped = 0;
        if (before.length >= (payloadBytesFree > payloadBytesReserved ? VALUES_MAX : VALUES_MIN)) {
            dropped = 1;
            payloadBytesFree += before[0].longPayloadBytes();
        } else if (before.length >= VALUES_MIN) {
            payloadBytesFree -= VALUE_BYTES;
        }
        Value[] after = Arrays.copyOfRange(before, dropped, before.length + 1);
        after[after.length - 1] = value(clientId, message);
        topic.values = after;
        topic.count(message.publishedAtMillis());
    }

    private void add(String clientId, Message message) {
        if (TopicTraffic.isSelfTest(clientId)) {
            return;
        }
        long bytes = TOPIC_BYTES + 2L * (message.topic().length() + clientId.length());
        if (bytes > topicBytesFree) {
            skipped++;
            skippedTotal.increment();
            return;
        }
        topicBytesFree -= bytes;
        Topic topic = new Topic(value(clientId, message));
        topics.put(message.topic(), topic);
        sorted.put(message.topic(), topic);
    }

    private Value value(String clientId, Message message) {
        byte[] payload = message.payload();
        int max = payloadBytesFree >= PAYLOAD_BYTES_MAX ? PAYLOAD_BYTES_MAX : SHORT_PAYLOAD_BYTES;
        Value value = new Value(
                payload.length <= max ? payload : Arrays.copyOf(payload, max),
                payload.length,
                message.publishedAtMillis(),
                message.qos(),
                message.retain(),
                clientId,
                max == PAYLOAD_BYTES_MAX && bytesOf(message.properties()) <= max
                        ? message.properties()
                        : Properties.EMPTY);
        payloadBytesFree -= value.longPayloadBytes();
        return value;
    }

    private static int bytesOf(Properties properties) {
        return properties.isEmpty()
                ? 0
                : properties.sizeBytes() + PROPERTY_BYTES * properties.entries().size();
    }

    /** Returns the number of messages whose topics exceeded the memory limit. */
    public long skipped() {
        return skipped;
    }

    /**
     * Lists the first names of one topic level.
     *
     * @param prefix the preceding levels, each followed by a slash
     * @param from the first name to list
     */
    public List<Branch> level(String prefix, String from, int max, long nowMillis) {
        List<Branch> branches = new ArrayList<>();
        String first = sorted.ceilingKey(prefix + from);
        while (first != null && first.startsWith(prefix) && branches.size() < max) {
            int slash = first.indexOf('/', prefix.length());
            String path = slash < 0 ? first : first.substring(0, slash);
            String end = path + '\0'; // sorts after all topics below the path
            Topic own = sorted.get(path);
            int below = 0;
            long messages = 0;
            double rate = 0;
            for (Topic topic : sorted.subMap(path, end).values()) {
                below += topic == own ? 0 : 1;
                messages += topic.messages;
                rate += topic.rate(nowMillis);
            }
            branches.add(new Branch(
                    path.substring(prefix.length()), below, messages, rate, own == null ? null : own.last()));
            first = sorted.ceilingKey(end);
        }
        return branches;
    }

    /** Lists the first topics that contain a string, ignoring case. Each branch is one topic, with its whole name. */
    public List<Branch> search(String part, int max, long nowMillis) {
        String wanted = part.toLowerCase(Locale.ROOT);
        return sorted.entrySet().stream()
                .filter(entry -> entry.getKey().toLowerCase(Locale.ROOT).contains(wanted))
                .limit(max)
                .map(entry -> {
                    Topic topic = entry.getValue();
                    return new Branch(entry.getKey(), 0, topic.messages, topic.rate(nowMillis), topic.last());
                })
                .toList();
    }

    /** Returns the recent values of a topic, the oldest first. */
    public List<Value> values(String name) {
        Topic topic = sorted.get(name);
        return topic == null ? List.of() : List.of(topic.values);
    }
}
