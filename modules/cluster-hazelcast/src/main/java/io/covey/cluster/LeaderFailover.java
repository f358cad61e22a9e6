package io.covey.cluster;

import com.hazelcast.core.HazelcastInstance;
import io.covey.grid.GridMember;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the next oldest member lead at once where the leading member dies together with others. Whoever is to lead asks all members first whether they
 * agree. Members that died, but were not missed when they were asked, never answer, and Hazelcast looks for that only every five seconds. For so long
 * nobody would take over what the dead members had owned. So this class takes the question back as soon as a member is missed.
 *
 * <p>Called on the cluster's thread.
 */
final class LeaderFailover {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderFailover.class);

    private final HazelcastInstance hazelcast;

    LeaderFailover(HazelcastInstance hazelcast) {
        this.hazelcast = hazelcast;
    }

    /** To be called again and again. Does something only while this member has begun to lead and the others have not all agreed. */
    void look() {
        try {
            GridMember.of(hazelcast).giveUpMissed();
        } catch (RuntimeException notNow) {
            LOG.debug("the next oldest member may have to wait for the dead", notNow);
        }
    }
}
