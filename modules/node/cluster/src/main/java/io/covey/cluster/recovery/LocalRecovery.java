package io.covey.cluster.recovery;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.IndeterminateOperationStateException;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.membership.ReplicaInventory;
import io.covey.cluster.replication.HazelcastBuckets;
import io.covey.cluster.replication.PartitionHost;
import io.covey.grid.GridMember;
import io.covey.storage.RecoveredReplica;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Saves the copy of a partition after a full restart, where its owner and backups have the chosen replica, or one
 * that lacks only its last batches, on their own disks. Confined to the thread of {@link Formation}; methods block.
 */
final class LocalRecovery {
    /** Partitions without buckets migrate in milliseconds, but Hazelcast starts only after a delay. */
    private static final long PLACEMENT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final HazelcastBuckets buckets;
    private final ReplicaInventories inventories;
    private final PartitionHost host;
    private final GridMember here;
    private @Nullable Long firstCheckNanos;

    LocalRecovery(HazelcastBuckets buckets, ReplicaInventories inventories) {
        this.buckets = buckets;
        this.inventories = inventories;
        this.host = PartitionHost.of(buckets.member());
        this.here = GridMember.of(buckets.member());
    }

    /** Returns whether large replicas should wait, because the members are still getting their partitions back. */
    boolean awaitsPlacement() {
        long now = System.nanoTime();
        long since = firstCheckNanos == null ? now : firstCheckNanos;
        firstCheckNanos = since;
        return now - since < PLACEMENT_NANOS_MAX
                && host.storage().copies().stream().anyMatch(ClusterStorage::isReusable)
                && (holders() < Math.min(members().size(), buckets.partitionCount()) || here.isMigrating());
    }

    private Set<Member> members() {
        return buckets.member().getCluster().getMembers();
    }

    private int holders() {
        Set<Member> holders = new HashSet<>();
        for (int partition = 0; partition < buckets.partitionCount(); partition++) {
            for (int index = 0; index <= host.backupCount(); index++) {
                Member holder = here.replica(partition, index);
                if (holder != null) {
                    holders.add(holder);
                }
            }
        }
        return holders.size();
    }

    /** Returns whether the owner and the backups now have this member's version. If not, the caller must send a copy. */
    boolean tryActivate(int partition, ReplicaVersion version) {
        RecoveredReplica own = host.storage().copies().get(partition);
        List<AppliedBatch> missing = List.of();
        // A backup cannot decline without a timeout, so the inventories are checked first.
        for (Member holder : host.chunkExchange().replicas(here, partition)) {
            ReplicaInventory disk = inventories.of(holder);
            ReplicaInventory.Copy copy =
                    disk == null || disk.left() ? null : disk.copies().get(partition);
            if (copy == null || copy.state() != ReplicaInventory.Copy.SOUND) {
                return false;
            }
            if (!copy.version().equals(version.version())) {
                List<AppliedBatch> ofHolder = own.batchesAfter(copy.version());
                if (ofHolder == null) {
                    return false;
                }
                missing = ofHolder.size() > missing.size() ? ofHolder : missing;
            }
        }
        try {
            return buckets.map()
                    .executeOnKey(
                            buckets.key(partition), new ActivateReplicaProcessor(partition, version, missing, false));
        } catch (IndeterminateOperationStateException backupDiffers) {
            return false;
        }
    }
}
