package io.covey.bridge;

/**
 * The retained message of one topic on the two sides of a bridge, as digests.
 *
 * @param direction of the rule that is about the topic
 * @param local {@link Digests#NONE} where this cluster has none
 * @param remote {@link Digests#NONE} where the bridge has found none at the remote broker
 * @param last what both sides had when they were last the same
 */
record RetainedDifference(TopicRule.Direction direction, long local, long remote, long last) {
    /** Whose message both sides are to have. */
    enum Winner {
        LOCAL,
        REMOTE,
        /** Each side keeps its own. */
        NEITHER;

        Winner opposite() {
            return this == LOCAL ? REMOTE : this == REMOTE ? LOCAL : NEITHER;
        }
    }

    /** A side that has changed the message wins. Where both have, the operator decides. */
    Winner winner(boolean remoteWinsConflicts) {
        boolean localChanged = local != last && direction != TopicRule.Direction.IN;
        boolean remoteChanged = remote != last && direction != TopicRule.Direction.OUT;
        if (localChanged && remoteChanged) {
            return remoteWinsConflicts ? Winner.REMOTE : Winner.LOCAL;
        }
        return localChanged ? Winner.LOCAL : remoteChanged ? Winner.REMOTE : Winner.NEITHER;
    }

    /**
     * Decides for a topic of which the bridge has found no message at the remote broker. That proves a deletion only if
     * the bridge has read this very message there in the same session, and can still read the rule's topics: an ACL or
     * a restart hides messages just as well.
     *
     * @param readable whether the bridge has just read another retained message under the same rule
     */
    Winner winnerIfAbsent(SyncState.Evidence evidence, boolean readable) {
        boolean unchanged = local == last;
        if (local == Digests.NONE && (unchanged || readable)) {
            return Winner.NEITHER;
        }
        if (unchanged && evidence == SyncState.Evidence.READ && readable && direction != TopicRule.Direction.OUT) {
            return Winner.REMOTE;
        }
        boolean missing = !unchanged || evidence == SyncState.Evidence.NONE;
        return missing && direction != TopicRule.Direction.IN ? Winner.LOCAL : Winner.NEITHER;
    }
}
