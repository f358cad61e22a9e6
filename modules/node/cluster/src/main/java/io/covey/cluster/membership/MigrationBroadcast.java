package io.covey.cluster.membership;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.partition.ReplicaMigrationEvent;
import io.covey.cluster.placement.MigrationThrottle;
import io.covey.cluster.replication.PartitionHost;
import io.covey.grid.GridMember;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the oldest member publish the partition table after every migration. Hazelcast itself notifies only the
 * destination, and the others after ten migrations or the last one. Until then they reject or misroute requests, so the
 * first partition would be unavailable until all have migrated.
 *
 * <p>The message is the one that Hazelcast sends every 15 s anyway. Runs on Hazelcast's event threads.
 *
 * <p>This class also cancels the pause of three to six seconds that Hazelcast takes after a failed migration, for
 * example when the destination died. During that pause, the dead member's partitions would have no owner.
 */
final class MigrationBroadcast {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.MigrationBroadcast");

    /**
     * Pauses are cancelled for this long after a member leaves, because its pending migrations fail one after another.
     */
    private static final long UNPAUSED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HazelcastInstance hazelcast;
    private final MigrationThrottle pace;
    private volatile long memberLeftNanos = System.nanoTime() - UNPAUSED_NANOS;

    MigrationBroadcast(HazelcastInstance hazelcast, PartitionHost host) {
        this.hazelcast = hazelcast;
        this.pace = new MigrationThrottle(
                () -> host.areAllWritable(hazelcast),
                (partition, destination, index) ->
                        host.replicas().prepare(GridMember.of(hazelcast), partition, destination, index));
        GridMember.of(hazelcast).setMigrationListener(pace);
    }

    /** Publishes the partition table after a migration. */
    void moved(ReplicaMigrationEvent event) {
        LOG.debug(
                "replica migrated; partition={} replica={} millis={}",
                event.getPartitionId(),
                event.getReplicaIndex(),
                event.getElapsedTime());
        try {
            GridMember.of(hazelcast).publishPartitionTable();
        } catch (HazelcastInstanceNotActiveException stopped) {
            LOG.debug("migration event ignored: the node is stopping");
        }
    }

    /** Resumes migrations after a member has left or failed. */
    void memberLeft() {
        memberLeftNanos = System.nanoTime();
        pace.memberLeft();
        resumeMigrations();
    }

    /** Resumes paused migrations on the oldest member if a member left recently. Call periodically, from any thread. */
    void resumeMigrations() {
        if (System.nanoTime() - memberLeftNanos > UNPAUSED_NANOS) {
            return;
        }
        GridMember.of(hazelcast).resumeMigrations();
    }
}
