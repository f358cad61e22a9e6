package io.covey.control;

import java.util.Collection;

/**
 * Decides whether a node that has started, or merged after a split brain, may vote on leases (ADR 0014). Its vote could
 * give a quorum to a side that another quorum has left behind. With few backups, such a side can have a stale replica
 * while all newer ones are still unreachable.
 *
 * @param quorum the votes that a lease needs
 * @param complete how many nodes are certain to include a replica of every acknowledged batch
 */
public record RejoinRule(int quorum, int complete) {
    /** Returns the rule for a cluster. Without backups, a partition has one replica, which cannot be stale. */
    public static RejoinRule of(int clusterSize, int quorum, int backups) {
        return new RejoinRule(quorum, backups == 0 ? quorum : clusterSize - backups);
    }

    /** Returns whether a quorum can lack acknowledged data. If not, every node may vote. */
    public boolean applies() {
        return complete > quorum;
    }

    /**
     * Returns whether the node may vote on this side. Members are identified by ids that change with each join.
     *
     * @param voters the members that vote already
     * @param compared how many members, including the voters and this one, have no newer replicas than the owners
     * @param lastQuorum the members of the last quorum in which this node voted; empty if that is unknown
     */
    public <T> boolean mayVote(Collection<T> voters, int compared, Collection<T> lastQuorum) {
        // A quorum that continued without these voters shares a node with any new one, and that node fails this test.
        boolean neverLeftBehind = !voters.isEmpty() && lastQuorum.containsAll(voters);
        return !applies() || voters.size() >= quorum || compared >= complete || neverLeftBehind; // [durable before ack]
    }
}
