package io.covey.control;

import java.util.List;

/**
 * The members that this node's cluster layer lists at a moment.
 *
 * @param number counts the changes that this node has seen
 * @param nodes incarnations of all members, this node included
 * @param departed the latest incarnations that left since this node joined, newest last. One that left without a word is named when its lease is over: until then it
 *     may serve its clients
 * @param featureLevel the lowest {@link FeatureLevel} among the members
 */
public record MembershipView(long number, List<Long> nodes, List<Long> departed, int featureLevel) {
    /** A view of members that are all of this release. */
    public MembershipView(long number, List<Long> nodes, List<Long> departed) {
        this(number, nodes, departed, FeatureLevel.CURRENT);
    }
}
