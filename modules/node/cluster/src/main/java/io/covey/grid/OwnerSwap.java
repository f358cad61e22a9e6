package io.covey.grid;

import com.hazelcast.internal.partition.InternalPartition;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import com.hazelcast.internal.partition.impl.MigrationManager;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A migration in which the owner of a partition and one of its backups trade their roles. Hazelcast can run it, but
 * never plans it: it would drop one of the two replicas and copy it again.
 *
 * @param backup the replica index of the next owner
 */
public record OwnerSwap(int partition, int backup) {
    /** Both indexes change once. Hazelcast would count the destination's former index a second time. */
    private static final int VERSION_INCREMENT = 2;

    private static final PrivateField LOCK =
            new PrivateField(InternalPartitionServiceImpl.class, "partitionServiceLock");

    /**
     * Starts a swap if this member is the master and has no other migration to run. Does not block.
     *
     * @param choice returns the swap, or null. The partition table does not change meanwhile
     */
    public static void startIfIdle(GridMember here, Supplier<@Nullable OwnerSwap> choice) {
        InternalPartitionServiceImpl partitions =
                (InternalPartitionServiceImpl) here.engine().getPartitionService();
        MigrationManager migrations = partitions.getMigrationManager();
        Lock lock = (Lock) LOCK.of(partitions);
        if (!lock.tryLock()) {
            return;
        }
        try {
            // A later control task clears the queue, so the swap never runs with an outdated table.
            OwnerSwap swap =
                    partitions.isLocalMemberMaster() && !migrations.hasOnGoingMigration() ? choice.get() : null;
            if (swap != null) {
                InternalPartition row = partitions.getPartition(swap.partition, false);
                migrations.scheduleMigration(new MigrationInfo(
                                swap.partition,
                                row.getReplica(0),
                                row.getReplica(swap.backup),
                                0,
                                swap.backup,
                                swap.backup,
                                0)
                        .setPartitionVersionIncrement(VERSION_INCREMENT));
            }
        } finally {
            lock.unlock();
        }
    }
}
