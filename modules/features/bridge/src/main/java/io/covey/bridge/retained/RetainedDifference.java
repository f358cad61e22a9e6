package io.covey.bridge.retained;

import io.covey.bridge.runtime.Digests;
import io.covey.bridge.settings.TopicRule;

/**
 * The digests of one topic's retained message on both sides of a bridge.
 *
 * @param direction the direction of the rule that matches the topic
 * @param local the local digest, or {@link Digests#NONE} if there is no message
 * @param remote the remote digest, or {@link Digests#NONE} if no message was found
 * @param last the digest when both sides were last in sync
 */
record RetainedDifference(TopicRule.Direction direction, long local, long remote, long last) {
    /** The side whose retained message replaces the other's. */
    enum Winner {
        LOCAL,
        REMOTE,
        /** Each side keeps its own message. */
        NEITHER;

        Winner opposite() {
            return this == LOCAL ? REMOTE : this == REMOTE ? LOCAL : NEITHER;
        }
    }

    /** Returns the side that changed the message. If both did, the configured conflict policy decides. */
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
