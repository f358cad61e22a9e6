package io.covey.source.kafka;

import io.covey.source.log.Checkpoint;
import io.covey.source.log.RecordLog;
import io.covey.source.log.SourceStore;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.TopicDescription;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a source out of a consumer group in which another Covey cluster is live (ADR 0041). Each commit names its cluster,
 * and changes every few seconds. Members whose commits do not change may be dead, so the source only waits for those.
 * Confined to one thread; all methods block.
 */
final class GroupOwnership {
    /** For this long after joining, a newcomer checks whether another cluster has joined at the same time. */
    private static final long PROBATION_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final KafkaLog log;
    private final KafkaMetadata metadata;
    private final SourceStore store;
    private final Map<String, String> topicIds;
    /** The metadata that other clusters had committed at the last check; null before the first. */
    private @Nullable Set<String> foreign;

    private boolean hasOwnCommit;
    private long probationEndNanos;

    GroupOwnership(KafkaLog log, KafkaMetadata metadata, SourceStore store, Map<String, TopicDescription> topics) {
        this.log = log;
        this.metadata = metadata;
        this.store = store;
        this.topicIds = TopicWatch.idsOf(topics);
    }

    /** Returns what to append to the metadata of commits until the next heartbeat. */
    String signature() {
        return " " + store.clusterId() + " " + System.currentTimeMillis();
    }

    /** Returns whether the source may join. Otherwise it reports why not. */
    boolean mayJoin(RecordLog.Listener listener) {
        boolean occupied = isOccupied();
        boolean excluded = isExcluded();
        listener.stopped(
                excluded
                        ? "another Covey cluster was live in the consumer group " + log.group
                                + "; set another group, or stop that cluster and run covey sources " + log.name
                                + " --continue-from committed"
                        : "");
        if (occupied) {
            listener.checked("the consumer group " + log.group + " has members of another Covey cluster");
        }
        probationEndNanos = System.nanoTime() + (hasOwnCommit || foreign == null ? 0 : PROBATION_NANOS);
        return !occupied && !excluded;
    }

    boolean mayStay() {
        if (probationEndNanos - System.nanoTime() > 0) {
            readCommits();
        }
        return !isExcluded();
    }

    /** The exclusion is stored, or a restored copy would take the group while the original restarts or pauses. */
    private boolean isExcluded() {
        return !store.cached(log.storeKey()).isEmpty();
    }

    private boolean isOccupied() {
        return !readCommits().isEmpty() && !hasOwnCommit && metadata.hasMembers();
    }

    /** Returns the commits of other clusters, without mirrored ones, and excludes this cluster if one is new. */
    private Set<String> readCommits() {
        Set<String> now = new HashSet<>();
        metadata.committed().forEach((partition, commit) -> {
            Checkpoint stored = Checkpoint.parse(commit.metadata());
            if (stored != null && stored.topicId().equals(topicIds.get(partition.topic()))) {
                now.add(commit.metadata());
            }
        });
        hasOwnCommit = now.removeIf(each -> Checkpoint.clusterOf(each).equals(store.clusterId()));
        Set<String> before = Objects.requireNonNullElse(foreign, now);
        foreign = now;
        if (!isExcluded()
                && now.stream()
                        .anyMatch(each -> !before.contains(each)
                                && !Checkpoint.clusterOf(each).isEmpty())) {
            metadata.await(store.update(log.storeKey(), any -> "excluded"));
        }
        return now;
    }

    /** Ends an exclusion for the operator. Returns false if there is none. */
    boolean release(RecordLog.ContinueFrom choice) {
        if (isOccupied()) {
            throw new IllegalArgumentException(
                    "the consumer group " + log.group + " still has members of another Covey cluster");
        }
        if (!isExcluded()) {
            return false;
        }
        if (choice != RecordLog.ContinueFrom.COMMITTED) {
            throw new IllegalArgumentException("a source takes over a consumer group only from committed");
        }
        metadata.await(store.update(log.storeKey(), any -> ""));
        return true;
    }
}
