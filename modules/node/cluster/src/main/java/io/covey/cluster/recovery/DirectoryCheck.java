package io.covey.cluster.recovery;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.covey.cluster.ClusterFormat;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.ForeignDirectoryException;
import io.covey.cluster.MemberNames;
import io.covey.cluster.membership.RemovedNodes;

/** Decides whether this member may join the cluster with its data directory. Thread-safe; methods block. */
final class DirectoryCheck {
    private final HazelcastInstance hazelcast;
    private final IMap<String, Object> marks;
    private final ClusterSettings settings;
    private final ClusterStorage storage;
    private final RecoveryPoints points;
    private volatile boolean nameChecked;

    DirectoryCheck(
            HazelcastInstance hazelcast, ClusterSettings settings, ClusterStorage storage, RecoveryPoints points) {
        this.hazelcast = hazelcast;
        this.marks = hazelcast.getMap(ClusterMaps.CLUSTER);
        this.settings = settings;
        this.storage = storage;
        this.points = points;
    }

    /**
     * Checks that joining discards no data: a member replaces the buckets on its disk with those of the cluster, which is
     * safe only if the cluster descends from them. Saves the replicas that have diverged.
     *
     * @throws ForeignDirectoryException if the cluster was formed, or is forming, without this disk's data, or if
     *     {@link #checkNode} fails
     */
    void run() {
        checkNode();
        ClusterFormat.checkVersion(marks);
        if (storage.isRestored() && marks.get(ClusterMaps.FORMATION) != null) {
            throw new ForeignDirectoryException("storage.directory was restored from a backup, but the cluster was"
                    + " formed without it; this node does not join, and its data is unchanged. To use the backup, stop"
                    + " all nodes, move the directories of the other nodes away and start this node first. To keep the"
                    + " cluster's current data instead, start this node with an empty directory");
        }
        if (marks.get(Formation.ID) instanceof String formation) {
            requireSame(formation);
            requireNotRemoved(RemovedNodes.in(marks));
        }
        if (ClusterMaps.isFormed(hazelcast)) {
            storage.quarantine(points::hasDiverged);
        }
    }

    /** Throws if another member has this node's name, or has recorded its removal. Does not need the cluster map. */
    void checkNode() {
        if (!nameChecked) {
            MemberNames.requireUnique(hazelcast, settings.timing());
            nameChecked = true;
        }
        requireNotRemoved(RemovedNodes.onDisks(hazelcast.getCluster().getMembers(), storage.formation()));
    }

    /** In a recovery, the stale disk of a removed node could count in place of one with newer data. */
    private void requireNotRemoved(RemovedNodes removed) {
        String node = storage.node();
        if (!storage.hasLeft() && removed.isObsolete(node, storage.agreed())) {
            throw new ForeignDirectoryException("storage.directory: the node " + node + " was removed from the cluster"
                    + " while it was down, so this data is obsolete; the other nodes have all of it. To add the node"
                    + " again, start it with an empty directory. On Kubernetes: kubectl delete pvc data-" + node
                    + " --wait=false; kubectl delete pod " + node);
        }
    }

    void requireSame(String formation) {
        String mine = storage.formation();
        if (!mine.isEmpty() && !mine.equals(formation)) {
            throw new ForeignDirectoryException("storage.directory belongs to another formation of this cluster; this"
                    + " node does not join. To use its data, stop the running nodes, move their directories away and"
                    + " start the nodes of this formation first. To keep the cluster's current data instead, start"
                    + " this node with an empty directory");
        }
    }
}
