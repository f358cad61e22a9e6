package io.covey.control;

/**
 * The quorum and lease settings of a node.
 *
 * @param single whether the node is standalone, in which case it always holds its lease
 * @param configuredMembers the configured cluster size; the quorum is a majority of at least this many nodes
 * @param minimumMembers the minimum number of members required to serve clients
 * @param leaseMillis the duration of a lease
 * @param leaseRenewMillis the interval between lease renewals
 */
public record MembershipSettings(
        boolean single, int configuredMembers, int minimumMembers, int leaseMillis, int leaseRenewMillis) {
    /** The default settings of a standalone node. */
    public static final MembershipSettings SINGLE = new MembershipSettings(
            /* single= */ true,
            /* configuredMembers= */ 1,
            /* minimumMembers= */ 1,
            /* leaseMillis= */ 5_000,
            /* leaseRenewMillis= */ 1_000);

    /** Returns the default settings of a cluster node. */
    public static MembershipSettings clustered(int configuredMembers, int minimumMembers) {
        return new MembershipSettings(
                false, configuredMembers, minimumMembers, SINGLE.leaseMillis, SINGLE.leaseRenewMillis);
    }

    /** Returns the quorum until the nodes have agreed on the cluster size. */
    public int initialQuorum() {
        return Math.max(minimumMembers, configuredMembers / 2 + 1);
    }

    /** Returns a copy with the given lease duration, renewed five times per duration. */
    public MembershipSettings withLease(int millis) {
        return new MembershipSettings(single, configuredMembers, minimumMembers, millis, Math.max(1, millis / 5));
    }
}
