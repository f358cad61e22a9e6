package io.covey.local;

import io.covey.bucket.model.MemoryShare;
import io.covey.protocol.pacing.LogThrottle;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what a full node or partition rejects, at most every few minutes per kind. Thread-safe. */
final class RejectionLog {
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.local.MemoryShares"); // a released name

    private final Map<MemoryShare, LogThrottle> shareWarnings = new EnumMap<>(MemoryShare.class);
    private final LogThrottle messageWarning = new LogThrottle(WARNING_NANOS);

    synchronized void rejectsShares(int bits, String key) {
        for (MemoryShare share : MemoryShare.values()) {
            if ((bits & share.bit()) != 0
                    && shareWarnings
                            .computeIfAbsent(share, first -> new LogThrottle(WARNING_NANOS))
                            .tryAcquire(System.nanoTime())) {
                LOG.warn(
                        "memory is full, rejecting more of one kind; share={}. See `covey status`, and delete data or raise {}",
                        share.name().toLowerCase(Locale.ROOT),
                        key);
            }
        }
    }

    synchronized void rejectsMessages(long bytes, long limit) {
        if (messageWarning.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "the memory limit is reached, rejecting messages; bytes={} mqtt.memory-limit={}. Raise the limit and"
                            + " the heap, add a node, or delete data",
                    bytes,
                    limit);
        }
    }
}
