package io.covey.broker.delivery;

import io.covey.bucket.command.DeduplicationId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the numbered publishes that this shard has delivered, to drop duplicates [exactly once]. A publish is resent
 * when a QoS 2 publisher resumes its session on another node, or when another node completes an outbox. Confined to the
 * shard's event loop.
 *
 * <p>Memory is bounded: each publish carries the lowest number that may still be resent, and the least recently used
 * sources are evicted.
 */
public final class PublishDeduplicator {
    /** The maximum number of sources. Beyond it, the least recently used one is evicted. */
    static final int SOURCES_MAX = 8_192;

    private final Map<String, SourceRecord> sources = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, SourceRecord> eldest) {
            return size() > SOURCES_MAX;
        }
    };

    /** The publishes of one source. */
    private static final class SourceRecord {
        private final long incarnation;
        private final Set<Long> numbers = new HashSet<>();
        private long floor;

        /** The lowest number above all that have arrived. */
        private long end;

        private SourceRecord(long incarnation) {
            this.incarnation = incarnation;
        }
    }

    /** Records a publish and returns whether it is a duplicate. */
    public boolean isDuplicate(DeduplicationId origin) {
        SourceRecord seen = sources.get(origin.source());
        if (seen == null || origin.replaces(seen.incarnation, seen.end)) {
            seen = new SourceRecord(origin.incarnation());
            sources.put(origin.source(), seen);
        } else if (seen.incarnation > origin.incarnation()) {
            return true; // from a session that has since ended
        }
        seen.end = Math.max(seen.end, origin.number() + 1);
        if (origin.floor() > seen.floor) {
            long floor = origin.floor();
            seen.floor = floor;
            seen.numbers.removeIf(number -> number < floor);
        }
        return origin.number() < seen.floor || !seen.numbers.add(origin.number());
    }
}
