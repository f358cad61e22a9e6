package io.covey.source.kafka;

import io.covey.source.log.RecordLog;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.TopicDescription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when a topic of a source is created, deleted or recreated, and measures the lag. The consumer itself would
 * continue in a recreated topic at the offsets of the old one. Confined to the source's thread.
 */
final class TopicWatch {

    /** The interval of checks while no records arrive, and of measurements. */
    static final int IDLE_MILLIS = 2_000;

    /** An internal error usually recurs with the first records, so a new connection reports it for this long. */
    private static final long PROBATION_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.source.TopicWatch");

    private final KafkaLog log;
    private final KafkaMetadata metadata;
    private final RecordLog.Listener listener;
    private final Map<String, String> ids;
    private final int partitionCount;
    private final String missing;
    private final String earlierError;

    private final LagMeter lag;
    private Map<String, TopicDescription> described;
    private long checkedNanos = System.nanoTime();
    private long measuredNanos;
    private CompletableFuture<?> measuring = CompletableFuture.completedFuture(null);
    private boolean healthy;
    private long healthyNanos;
    private volatile String measuringProblem = "";

    /**
     * Reads the current topics. Blocks.
     *
     * @param earlierError the internal error that has ended the previous connection, or the empty string
     */
    TopicWatch(KafkaLog log, KafkaMetadata metadata, RecordLog.Listener listener, String earlierError) {
        this.earlierError = earlierError;
        this.log = log;
        this.metadata = metadata;
        this.listener = listener;
        Map<String, TopicDescription> found = metadata.describeTopics();
        this.lag = new LagMeter(log.startsAtLatest, listener);
        this.described = found;
        this.ids = idsOf(found);
        this.partitionCount = found.values().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
        this.missing = metadata.problemOf(found);
        measure(found);
    }

    static Map<String, String> idsOf(Map<String, TopicDescription> topics) {
        Map<String, String> ids = new TreeMap<>();
        topics.forEach((name, topic) -> ids.put(name, String.valueOf(topic.topicId())));
        return ids;
    }

    /** Returns the id of each topic that existed at the start. */
    Map<String, String> existing() {
        return ids;
    }

    /** Returns the topics as of the last check. */
    Map<String, TopicDescription> described() {
        return described;
    }

    int partitionCount() {
        return partitionCount;
    }

    /** Clears the problem of the previous connection, because this one works. */
    void reportHealthy() {
        healthyNanos = healthy ? healthyNanos : System.nanoTime();
        healthy = true;
        if (!earlierError.isEmpty() && System.nanoTime() - healthyNanos < PROBATION_NANOS) {
            listener.checked(earlierError);
        } else {
            listener.checked(missing.isEmpty() ? measuringProblem : missing);
        }
    }

    /** Returns whether the topics are still the same. Queries Kafka, and blocks, if the last check is older than this. */
    boolean areUnchanged(int ageMillisMax) {
        long now = System.nanoTime();
        if (now - checkedNanos < TimeUnit.MILLISECONDS.toNanos(ageMillisMax)) {
            return true;
        }
        log.connection.reloadCredentials();
        Map<String, TopicDescription> found = metadata.describeTopics();
        checkedNanos = now;
        if (!idsOf(found).equals(ids)) {
            LOG.info(
                    "topics of a source were created or deleted, reconnecting; source={} topics={}",
                    log.name,
                    found.keySet());
            return false;
        }
        described = found;
        if (healthy) {
            reportHealthy();
        } else if (!measuringProblem.isEmpty()) { // the consumer waits silently for a coordinator
            listener.checked(measuringProblem);
        }
        if (measuring.isDone() && now - measuredNanos >= TimeUnit.MILLISECONDS.toNanos(IDLE_MILLIS) / 2) {
            measure(found);
        }
        return true;
    }

    /** Does not block, so that a partition without a leader is reported, and does not stop the others. */
    private void measure(Map<String, TopicDescription> found) {
        measuredNanos = System.nanoTime();
        measuring = metadata.requestCommitted()
                .thenAcceptBoth(metadata.ranges(found), (committed, ranges) -> lag.measured(found, committed, ranges))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        measuringProblem = "";

                    } else {
                        measuringProblem = "cannot read the offsets from "
                                + log.connection.reason(Objects.requireNonNullElse(failure.getCause(), failure));
                    }
                });
    }
}
