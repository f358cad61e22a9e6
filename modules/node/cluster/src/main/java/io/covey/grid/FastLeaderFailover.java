package io.covey.grid;

import com.hazelcast.cluster.ClusterState;
import com.hazelcast.cluster.Member;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.hotrestart.NoopInternalHotRestartService;

/**
 * Speeds up the reassignment of partitions after Hazelcast's master has died. The new master pauses migrations until
 * the member list is agreed, and removes the dead member from the partition table just before it resumes them. Without
 * this class, the thread that assigns partitions would see the pause and sleep for 250 ms.
 */
final class FastLeaderFailover extends NoopInternalHotRestartService {
    private final Node node;

    FastLeaderFailover(Node node) {
        this.node = node;
    }

    @Override
    public void onMemberLeft(Member member, ClusterState clusterState) {
        if (node.isMaster()) {
            node.getPartitionService().resumeMigration(); // the member list is already agreed
        }
    }
}
