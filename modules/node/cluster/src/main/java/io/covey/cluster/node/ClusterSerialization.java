package io.covey.cluster.node;

import com.hazelcast.nio.serialization.DataSerializableFactory;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.covey.cluster.HighestVersionMergePolicy;
import io.covey.cluster.TypeIds;
import io.covey.cluster.link.FrameOperation;
import io.covey.cluster.recovery.ActivateReplicaProcessor;
import io.covey.cluster.recovery.CompareReplicasProcessor;
import io.covey.cluster.recovery.FormationProcessor;
import io.covey.cluster.replication.BackupBatchOperation;
import io.covey.cluster.replication.ChunkQuery;
import io.covey.cluster.replication.EnsureReplicaProcessor;
import io.covey.cluster.replication.OwnerBatchOperation;
import io.covey.cluster.replication.PayloadQuery;
import io.covey.cluster.replication.ReplicaQuery;
import io.covey.cluster.replication.SnapshotQuery;
import io.covey.cluster.replication.SyncOperation;
import io.covey.cluster.replication.SyncReplicaProcessor;

/** Creates the objects that members send each other, by their {@link TypeIds}. */
final class ClusterSerialization implements DataSerializableFactory {
    @Override
    public IdentifiedDataSerializable create(int typeId) {
        return switch (typeId) {
            case TypeIds.FORMATION_PROCESSOR -> new FormationProcessor();
            case TypeIds.MERGE_POLICY -> new HighestVersionMergePolicy();
            case TypeIds.FORMATION_BACKUP -> new FormationProcessor.Backup();
            case TypeIds.RESTORE_PROCESSOR, TypeIds.KEPT_PROCESSOR, TypeIds.CHUNKS_PROCESSOR ->
                new EnsureReplicaProcessor(typeId);
            case TypeIds.ACTIVATE_PROCESSOR, TypeIds.CATCH_UP_PROCESSOR -> new ActivateReplicaProcessor(typeId);
            case TypeIds.SYNC_OPERATION -> new SyncOperation();
            case TypeIds.MEMBER_BATCHES, TypeIds.MEMBER_BATCHES_WITH_LARGE_ANSWER -> new OwnerBatchOperation(typeId);
            case TypeIds.MEMBER_BACKUPS -> new BackupBatchOperation();
            case TypeIds.FOLLOW_PROCESSOR -> new SyncReplicaProcessor();
            case TypeIds.LOOK_PROCESSOR -> new CompareReplicasProcessor();
            case TypeIds.PAYLOAD_QUERY -> new PayloadQuery();
            case TypeIds.CHUNK_QUERY -> new ChunkQuery();
            case TypeIds.FRAME -> new FrameOperation();
            case TypeIds.SNAPSHOT_QUERY -> new SnapshotQuery();
            case TypeIds.REPLICA_QUERY -> new ReplicaQuery();
            default -> throw new IllegalArgumentException("unknown serialization type id " + typeId);
        };
    }
}
