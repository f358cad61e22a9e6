package io.covey.broker.sparkplug;

import io.covey.broker.memory.ShardMemory;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.retained.RetainedMessages;
import io.covey.broker.runtime.ShardClock;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.SparkplugMetrics;
import io.covey.protocol.topic.SparkplugTopics;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the birth that names the aliases of a Sparkplug message, for rules and validations (ADR 0043). A cached birth
 * serves only one connection, because an edge node may have been reborn elsewhere before it connected here. Confined to
 * the shard's event loop.
 */
final class SparkplugBirths implements ShardMemory.Cache {
    static final long BYTES_MAX = 8 << 20;

    /** How long a connection that has not published the birth itself relies on a certificate, or on its absence. */
    private static final long FOUND_MILLIS = 10_000;

    private static final long ABSENT_MILLIS = 1_000;
    private static final int ENTRY_BYTES = 256;

    private final ShardClock clock;
    private final ShardMemory memory;
    private final RetainedMessages retained;
    private final Predicate<String> selectedBySink;

    /** By the topic of the certificate, least recently used first. */
    private final Map<String, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    /** A birth for one connection. It never expires if that connection has published it. */
    private record Cached(String clientId, long epoch, SparkplugMetrics metrics, long expiresAtMillis, long bytes) {}

    SparkplugBirths(ShardClock clock, ShardMemory memory, RetainedMessages retained, Predicate<String> selectedBySink) {
        this.clock = clock;
        this.memory = memory;
        this.retained = retained;
        this.selectedBySink = selectedBySink;
    }

    /** Returns whether a rule or a validation may need the birth of a message on this topic. */
    boolean isNeeded(String topic, boolean validated) {
        return SparkplugTopics.hasProtobufPayload(topic)
                && (validated || selectedBySink.test(topic))
                && !SparkplugTopics.isBirth(Namespace.local(topic))
                && SparkplugTopics.certificateOf(topic) != null;
    }

    /** Caches a birth that is being dispatched. */
    void record(SessionHandle connection, Message message) {
        put(certificateOf(message), connection, SparkplugMetrics.ofBirth(message.payload()), Message.NEVER);
    }

    /** Returns the declarations for a connection's message, or null if they are not cached. */
    @Nullable
    SparkplugMetrics cached(SessionHandle connection, Message message) {
        Cached entry = cache.get(certificateOf(message));
        return entry != null
                        && entry.epoch == connection.epoch()
                        && entry.clientId.equals(connection.clientId())
                        && clock.lastMillis() < entry.expiresAtMillis
                ? entry.metrics
                : null;
    }

    /** Reads the declarations from the certificate. A host's commands do not displace the edge node's entry. */
    void read(SessionHandle connection, Message message, Consumer<SparkplugMetrics> done) {
        String topic = certificateOf(message);
        retained.readOne(topic, birth -> {
            SparkplugMetrics metrics =
                    birth == null ? SparkplugMetrics.NONE : SparkplugMetrics.ofBirth(birth.payload());
            if (!SparkplugTopics.isCommand(Namespace.local(message.topic()))) {
                put(topic, connection, metrics, clock.nowMillis() + (birth == null ? ABSENT_MILLIS : FOUND_MILLIS));
            }
            done.accept(metrics);
        });
    }

    private static String certificateOf(Message message) {
        return Objects.requireNonNull(SparkplugTopics.certificateOf(message.topic()));
    }

    private void put(String topic, SessionHandle connection, SparkplugMetrics metrics, long expiresAtMillis) {
        long size = ENTRY_BYTES + 2L * (topic.length() + connection.clientId().length()) + metrics.bytes();
        Cached replaced =
                cache.put(topic, new Cached(connection.clientId(), connection.epoch(), metrics, expiresAtMillis, size));
        count(size - (replaced == null ? 0 : replaced.bytes));
        evict(bytes - BYTES_MAX);
    }

    @Override
    public void evict(long wanted) {
        long freed = 0;
        for (Iterator<Cached> oldest = cache.values().iterator(); freed < wanted && oldest.hasNext(); oldest.remove()) {
            freed += oldest.next().bytes;
        }
        if (freed > 0) {
            count(-freed);
        }
    }

    private void count(long added) {
        bytes += added;
        memory.addCached(added);
    }
}
