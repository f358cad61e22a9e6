package io.covey.cluster.membership;

import com.hazelcast.core.HazelcastInstance;
import io.covey.grid.GridMember;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Speeds up the election of the next oldest member when the leader fails together with other members. The candidate
 * asks all members to accept it. Members that died unnoticed never respond, and Hazelcast rechecks only every five
 * seconds, during which their partitions have no owner. This class cancels the request to a member as soon as it is
 * suspected.
 *
 * <p>Runs on the cluster thread.
 */
final class LeaderFailover {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.LeaderFailover");

    private final HazelcastInstance hazelcast;

    LeaderFailover(HazelcastInstance hazelcast) {
        this.hazelcast = hazelcast;
    }

    /** Call periodically. Has an effect only while this member is claiming leadership. */
    void poll() {
        try {
            GridMember.of(hazelcast).cancelClaimsToSuspects();
        } catch (RuntimeException transientFailure) {
            LOG.debug("cannot cancel requests to failed nodes; leader failover may be delayed", transientFailure);
        }
    }
}
