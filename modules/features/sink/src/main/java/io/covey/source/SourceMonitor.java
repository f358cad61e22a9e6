package io.covey.source;

import io.covey.protocol.pacing.LogThrottle;
import io.covey.source.log.SourceRecord;
import io.covey.targets.Reasons;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the events of one source on this node. It outlives reloads and incarnations. Each kind of warning is
 * logged at most once per interval. Thread-safe.
 */
final class SourceMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(SourceMonitor.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    final LongAdder received = new LongAdder();
    final LongAdder published = new LongAdder();
    final LongAdder unmatched = new LongAdder();
    final LongAdder retried = new LongAdder();

    private final String name;
    private final Map<SkipReason, LongAdder> skipped = new EnumMap<>(SkipReason.class);
    private final LogThrottle failureLog = new LogThrottle(LOG_INTERVAL_NANOS);
    private final LogThrottle deadLetterLog = new LogThrottle(LOG_INTERVAL_NANOS);
    private final LogThrottle dropLog = new LogThrottle(LOG_INTERVAL_NANOS);

    private long deadLettered;
    private long dropped;
    private long lost;
    private volatile SourceStatus.DeadLetters deadLetters = SourceStatus.DeadLetters.NONE;

    SourceMonitor(String name) {
        this.name = name;
        Stream.of(SkipReason.values()).forEach(reason -> skipped.put(reason, new LongAdder()));
    }

    void skipped(SkipReason reason) {
        Objects.requireNonNull(skipped.get(reason)).increment();
    }

    synchronized void failing(String reason, long nowMillis) {
        if (failureLog.tryAcquire(TimeUnit.MILLISECONDS.toNanos(nowMillis))) {
            LOG.warn("source cannot continue, retrying; source={} reason={}", name, Reasons.line(reason));
        }
    }

    synchronized void deadLettered(Step step, long nowMillis) {
        deadLettered++;
        if (deadLetterLog.tryAcquire(TimeUnit.MILLISECONDS.toNanos(nowMillis))) {
            LOG.warn(
                    "source moved a record to its dead-letter queue; source={} {} total={}; fix the cause and replay the"
                            + " dead letters, whose errors this lists: covey sources {} --dead-letters",
                    name,
                    describe(step),
                    deadLettered,
                    name);
        }
    }

    synchronized void dropped(Step step, long nowMillis) {
        dropped++;
        if (dropLog.tryAcquire(TimeUnit.MILLISECONDS.toNanos(nowMillis))) {
            LOG.warn(
                    "source dropped a failed record above dead-letter-bytes; source={} {} total={}",
                    name,
                    describe(step),
                    dropped);
        }
    }

    /** Omits the error, which may quote the record. */
    private static String describe(Step step) {
        SourceRecord record = step.record();
        return "topic=" + record.topic() + " partition=" + record.partition() + " offset=" + record.offset();
    }

    synchronized void lost(String topic, int partition, long offsets) {
        lost += offsets;
        LOG.warn(
                "Kafka deleted records before the source read them; source={} topic={} partition={} offsets={}; raise"
                        + " the topic's retention",
                name,
                topic,
                partition,
                offsets);
    }

    boolean areDeadLettersFull() {
        return deadLetters.full();
    }

    SourceStatus.DeadLetters deadLetters() {
        return deadLetters;
    }

    void setDeadLetters(SourceStatus.DeadLetters now) {
        deadLetters = now;
    }

    synchronized SourceStatus.Counters counters() {
        Map<SkipReason, Long> reasons = new EnumMap<>(SkipReason.class);
        skipped.forEach((reason, count) -> reasons.put(reason, count.sum()));
        return new SourceStatus.Counters(
                received.sum(), published.sum(), unmatched.sum(), reasons, retried.sum(), deadLettered, dropped, lost);
    }
}
