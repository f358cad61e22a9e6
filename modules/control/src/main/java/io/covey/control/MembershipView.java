package io.covey.control;

import java.util.List;

/**
 * A snapshot of the cluster membership as seen by this node.
 *
 * @param number the view's version, incremented with each change
 * @param nodes the incarnations of all members, including this node
 * @param departed the incarnations that left most recently since this node joined, newest last. A node that left
 *     ungracefully is listed only after its lease has expired, since it may serve clients until then
 * @param featureLevel the lowest {@link FeatureLevel} among the members
 */
public record MembershipView(long number, List<Long> nodes, List<Long> departed, int featureLevel) {
    /** Creates a view in which all members run this release. */
    public MembershipView(long number, List<Long> nodes, List<Long> departed) {
        this(number, nodes, departed, FeatureLevel.CURRENT);
    }
}
