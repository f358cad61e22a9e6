package io.covey.cluster.replication;

import com.hazelcast.core.HazelcastInstance;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.cluster.ReplicaSyncs;
import io.covey.grid.MemberOperation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the batches of one {@link OwnerBatchOperation} to the backups and responds to the sender. The partition
 * thread adds the batches. After {@link #begin}, the thread that receives the last backup response completes the
 * request.
 *
 * <p>A batch is reported as applied only if the owner's log and every backup have it, the replica assignment is
 * unchanged, and the owner's node holds its lease. [durable before ack, lease required to serve]
 */
final class Replication {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.Replication");

    private final MemberOperation request;
    private final PartitionHost host;
    private final PartitionLocator locator;
    private final HazelcastInstance here;
    private final BatchResponse[] answers;
    private final Applied[] applied;
    private final Map<PartitionLocator.ThreadLocation, BackupGroup> groups = new LinkedHashMap<>();

    /** A countdown: one for the sending thread, plus one per group of backups. */
    private final AtomicInteger awaited = new AtomicInteger(1);

    private final boolean largeAnswer;
    private boolean anyLarge;
    private boolean anyApplied;

    /** Whether the owner's log has the applied batches. Set before {@link #awaited} is counted down, read after. */
    private boolean written;

    /** An applied batch's partition, and the replica assignment at that time. */
    private record Applied(int partition, int assignmentVersion) {}

    /** The batches for one partition thread of a backup member, and the indexes of their responses. */
    private static final class BackupGroup {
        private final List<BackupBatchOperation.Part> parts = new ArrayList<>();
        private final List<Integer> indexes = new ArrayList<>();

        /** A bit for each part; written before {@link #awaited} is counted down, read after. */
        private volatile long held;
    }

    /**
     * @param count the number of batches in the request
     * @param largeAnswer whether the sender has reserved memory for a large response
     */
    Replication(MemberOperation request, PartitionHost host, PartitionLocator locator, int count, boolean largeAnswer) {
        this.largeAnswer = largeAnswer;
        this.request = request;
        this.host = host;
        this.locator = locator;
        here = request.localMember();
        answers = new BatchResponse[count];
        applied = new Applied[count];
    }

    /** Records the response to a batch that was not applied. */
    void onResponse(int index, BatchResponse answer) {
        answers[index] = answer;
    }

    /** Records an applied batch and queues it for the backups. */
    void applied(int index, OwnerBatchOperation.Part part, BatchOutcome.Applied outcome, int assignmentVersion) {
        boolean mustSync = host.storage().journal().mustSync(outcome.syncNeed());
        long replicas = ReplicaSyncs.NO_MEMBER;
        if (mustSync) {
            replicas = ReplicaSyncs.bitOf(here.getCluster().getLocalMember().getAddress());
        }
        anyApplied = true;
        anyLarge |= part.batch().isLarge();
        applied[index] = new Applied(part.partition(), assignmentVersion);
        for (int replica = 1; replica <= host.backupCount(); replica++) {
            // Skip unassigned backups. The owner has already rejected the batch if too few are assigned.
            PartitionLocator.ThreadLocation place = locator.replica(part.partition(), replica);
            if (place != null) {
                BackupGroup group = groups.computeIfAbsent(place, added -> new BackupGroup());
                group.parts.add(new BackupBatchOperation.Part(part.partition(), part.batch(), outcome.step()));
                group.indexes.add(index);
                if (mustSync) {
                    replicas |= ReplicaSyncs.bitOf(place.address());
                }
            }
        }
        answers[index] = new BatchResponse.Applied(outcome.result(), replicas);
    }

    /**
     * Flushes the applied batches to the log and sends them to the backups. Responds immediately if there are no
     * backups or the write fails.
     */
    void begin() {
        written = anyApplied && host.flush();
        if (!written) {
            end();
            return;
        }
        awaited.addAndGet(groups.size());
        groups.forEach((place, group) -> {
            var unused = locator.member()
                    .invokeOnce(place.address(), new BackupBatchOperation(group.parts, /* backReferences= */ anyLarge))
                    .whenCompleteAsync((held, failure) -> backedUp(group, held, failure), Runnable::run);
        });
        countDown();
    }

    private void backedUp(BackupGroup group, @Nullable Object held, @Nullable Throwable failure) {
        if (held == null) {
            LOG.debug("backup replicas did not respond; partitions={}", group.parts.size(), failure);
        } else {
            group.held = (long) locator.member().toObject(held);
        }
        countDown();
    }

    private void countDown() {
        if (awaited.decrementAndGet() == 0) {
            end();
        }
    }

    private void end() {
        groups.values().forEach(this::withdrawUnheld);
        for (int i = 0; i < answers.length; i++) {
            Applied outcome = applied[i];
            if (outcome != null
                    && !(written && host.isAssignmentCurrent(here, outcome.partition, outcome.assignmentVersion))) {
                answers[i] = new BatchResponse.Unconfirmed();
            }
        }
        request.respond(request.isLocalCall() ? answers : BatchResponses.toBytes(answers, largeAnswer));
    }

    private void withdrawUnheld(BackupGroup group) {
        for (int i = 0; i < group.indexes.size(); i++) {
            if ((group.held >>> i & 1) == 0) {
                answers[group.indexes.get(i)] = new BatchResponse.Unconfirmed();
            }
        }
    }
}
