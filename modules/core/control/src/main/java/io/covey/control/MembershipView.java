package io.covey.control;

import io.covey.bucket.model.FormatVersion;
import java.util.List;

/**
 * A snapshot of the cluster membership as seen by this node.
 *
 * @param number the view's version, incremented with each change
 * @param nodes the incarnations of all members, including this node
 * @param departed the incarnations that left most recently since this node joined, newest last. A node that left
 *     ungracefully is listed only after its lease has expired, since it may serve clients until then
 * @param formatVersion the cluster's {@link FormatVersion}; a node sends nothing that needs a newer one
 */
public record MembershipView(long number, List<Long> nodes, List<Long> departed, int formatVersion) {
    /** Creates a view of a cluster with the newest format version. */
    public MembershipView(long number, List<Long> nodes, List<Long> departed) {
        this(number, nodes, departed, FormatVersion.NEWEST);
    }
}
