package io.covey.grid;

import com.hazelcast.cluster.ClusterState;
import com.hazelcast.cluster.Member;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.hotrestart.NoopInternalHotRestartService;

/**
 * Has the partitions of a leading member that died find owners at once. Whoever leads next pauses all moves until the members are agreed on, and takes the dead one
 * off the table of partitions a moment before it ends that pause. The thread that assigns partitions would see the pause then, and sleep for a quarter of a second.
 */
final class FastLeaderFailover extends NoopInternalHotRestartService {
    private final Node node;

    FastLeaderFailover(Node node) {
        this.node = node;
    }

    @Override
    public void onMemberLeft(Member member, ClusterState clusterState) {
        if (node.isMaster()) {
            node.getPartitionService().resumeMigration(); // the members are agreed on
        }
    }
}
