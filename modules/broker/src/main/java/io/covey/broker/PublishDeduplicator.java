package io.covey.broker;

import io.covey.bucket.Origin;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Remembers which numbered publishes this shard has delivered, to recognise repeats [exactly once]. A publish comes again when a QoS 2 publisher goes on
 * with its session at another node, and when another node finishes an outbox. Owned by the shard's loop.
 *
 * <p>Memory is bounded: each publish names the lowest number that may still be repeated, and sources that have been silent longest are forgotten.
 */
final class PublishDeduplicator {
    /** Sources that are remembered; of those beyond, the longest unused one is forgotten. */
    static final int SOURCES_MAX = 8_192;

    private final Map<String, Seen> sources = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Seen> eldest) {
            return size() > SOURCES_MAX;
        }
    };

    /** The publishes of one source. */
    private static final class Seen {
        private final long incarnation;
        private final Set<Long> numbers = new HashSet<>();
        private long floor;

        private Seen(long incarnation) {
            this.incarnation = incarnation;
        }
    }

    /** Whether this publish has come before. Remembers it. */
    boolean isRepeat(Origin origin) {
        Seen seen = sources.get(origin.source());
        if (seen == null || seen.incarnation < origin.incarnation()) {
            seen = new Seen(origin.incarnation());
            sources.put(origin.source(), seen);
        } else if (seen.incarnation > origin.incarnation()) {
            return true; // of a session that has ended since
        }
        if (origin.floor() > seen.floor) {
            long floor = origin.floor();
            seen.floor = floor;
            seen.numbers.removeIf(number -> number < floor);
        }
        return origin.number() < seen.floor || !seen.numbers.add(origin.number());
    }
}
