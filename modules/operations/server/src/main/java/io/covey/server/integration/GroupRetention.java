package io.covey.server.integration;

import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.vertx.core.json.JsonObject;

/**
 * The settings of a declared group that delete stored messages when they are lowered.
 *
 * @param historySeconds 0 for no history
 * @param historyBytes 0 for no history
 * @param ageSecondsMax 0 for no limit
 */
record GroupRetention(long historySeconds, long historyBytes, long ageSecondsMax) {

    static GroupRetention of(GroupDeclaration group) {
        GroupDeclaration.History history = group.history();
        return new GroupRetention(
                history == null ? 0 : history.seconds(),
                history == null ? 0 : history.bytesMax(),
                group.limits().secondsMax());
    }

    static GroupRetention of(JsonObject json) {
        return new GroupRetention(json.getLong("history"), json.getLong("historyBytes"), json.getLong("maxAge"));
    }

    JsonObject toJson() {
        return JsonObject.of("history", historySeconds, "historyBytes", historyBytes, "maxAge", ageSecondsMax);
    }

    /** Returns the retention that keeps whatever this one or the other keeps. */
    GroupRetention orLonger(GroupRetention other) {
        return new GroupRetention(
                Math.max(historySeconds, other.historySeconds),
                Math.max(historyBytes, other.historyBytes),
                ageSecondsMax == 0 || other.ageSecondsMax == 0 ? 0 : Math.max(ageSecondsMax, other.ageSecondsMax));
    }

    GroupDeclaration applyTo(GroupDeclaration group) {
        return new GroupDeclaration(
                group.name(),
                group.policy(),
                new QueueLimits(group.limits().messagesMax(), group.limits().bytesMax(), ageSecondsMax),
                group.overflow(),
                group.retries(),
                historySeconds == 0 ? null : new GroupDeclaration.History(historySeconds, historyBytes));
    }
}
