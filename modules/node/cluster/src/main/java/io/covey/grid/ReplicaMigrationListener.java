package io.covey.grid;

import com.hazelcast.cluster.Address;
import org.jspecify.annotations.Nullable;

/** Receives replica migration events on the master's migration thread. */
public interface ReplicaMigrationListener {
    /**
     * Called before a migration, which starts when this method returns.
     *
     * @param destination the member that gets a replica, or null if the migration only removes one
     * @param replicaIndex the destination's new index: 0 for the owner
     */
    void beforeMigration(int partition, @Nullable Address destination, int replicaIndex);

    /** Called after a migration has been committed or rolled back. */
    void afterMigration();
}
