package io.covey.access;

import java.util.List;

/**
 * One rule: allows or denies some clients some operations on some topics.
 *
 * @param text the rule as the operator has written it
 * @param operations a set of {@link Operation}
 * @param partial whether it also allows a SUBSCRIBE whose filter matches topics that no rule allows. These are dropped on their way to the client
 */
record Rule(
        RuleLocation place,
        String text,
        boolean allow,
        ClientMatcher who,
        int operations,
        List<TopicPattern> topics,
        boolean partial) {

    /** The rule for the log and the command line. */
    String told() {
        return place + ": " + text;
    }
}
