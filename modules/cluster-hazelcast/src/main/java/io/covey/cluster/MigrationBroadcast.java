package io.covey.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.partition.ReplicaMigrationEvent;
import io.covey.grid.GridMember;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the oldest member tell the others about each replica that has moved, at once. Hazelcast itself tells the destination only; the others hear of
 * ten moves together, or when the last one is done. Until then they refuse requests for these partitions, or send them to where the partition was, so
 * the first partition to move would be unavailable for as long as all of them take.
 *
 * <p>The message is the one that Hazelcast sends every 15 s by itself. Called on Hazelcast's event threads.
 *
 * <p>This class also ends a pause that Hazelcast makes when a replica could not be moved, for example because its destination died. The pause takes
 * three to six seconds, in which nobody becomes the owner of what the dead member owned.
 */
final class MigrationBroadcast {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationBroadcast.class);

    /** For so long after a member's end no such pause is waited for: moves that concern the member fail one after the other. */
    private static final long UNPAUSED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HazelcastInstance hazelcast;
    private final MigrationThrottle pace;
    private volatile long memberLeftNanos = System.nanoTime() - UNPAUSED_NANOS;

    MigrationBroadcast(HazelcastInstance hazelcast, PartitionHost host) {
        this.hazelcast = hazelcast;
        this.pace = new MigrationThrottle(() -> host.areAllReplicasPresent(hazelcast));
        GridMember.of(hazelcast).watchMoves(pace);
    }

    /** A replica has moved. */
    void moved(ReplicaMigrationEvent event) {
        LOG.debug(
                "a replica has moved; partition={} replica={} millis={}",
                event.getPartitionId(),
                event.getReplicaIndex(),
                event.getElapsedTime());
        try {
            GridMember.of(hazelcast).tellPartitions();
        } catch (HazelcastInstanceNotActiveException stopped) {
            LOG.debug("a replica moved while the member stops");
        }
    }

    /** A member has left or died. */
    void memberLeft() {
        memberLeftNanos = System.nanoTime();
        pace.memberLeft();
        goOn();
    }

    /** To be called again and again: lets the oldest member go on with what is left to do after a member's end. From any thread. */
    void goOn() {
        if (System.nanoTime() - memberLeftNanos > UNPAUSED_NANOS) {
            return;
        }
        GridMember.of(hazelcast).resumeMoves();
    }
}
