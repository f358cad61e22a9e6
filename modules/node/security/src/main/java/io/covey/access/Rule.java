package io.covey.access;

import java.util.List;

/**
 * An ACL rule, which allows or denies a set of operations on a set of topics for matching clients.
 *
 * @param text the rule as it was written
 * @param operations a bit set of {@link Operation}
 * @param partial whether the rule also allows a SUBSCRIBE whose filter is wider than the allowed topics. Messages on
 *     the other topics are then denied at delivery
 */
record Rule(
        RuleLocation location,
        String text,
        boolean allow,
        ClientMatcher clients,
        int operations,
        List<TopicPattern> topics,
        boolean partial) {

    /** Returns the rule with its location, for the log and the command line. */
    String describe() {
        return location + ": " + text;
    }
}
