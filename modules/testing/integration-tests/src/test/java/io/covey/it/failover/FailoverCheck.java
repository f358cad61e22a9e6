package io.covey.it.failover;

import org.jspecify.annotations.NullMarked;

/** One feature's load and assertions around a kill that it shares with other features. The phases run in this order. */
@NullMarked
interface FailoverCheck {

    /** Configures the feature and starts its load, on three healthy nodes. */
    default void prepare() throws Exception {}

    /** Puts work in flight on the node that is about to be killed. */
    default void beforeKill(int victim) throws Exception {}

    /** Checks that the other nodes continue. */
    default void afterKill(int victim) throws Exception {}

    /** Checks the outcome, after all features have failed over. It may restart the victim. */
    default void verify(int victim) throws Exception {}
}
