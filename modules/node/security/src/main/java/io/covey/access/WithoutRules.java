package io.covey.access;

import io.covey.config.AccessKeys;
import io.covey.config.Configuration;
import io.covey.protocol.topic.EventTopics;

/**
 * What applies to a client that has no rules of its own, while no node-wide rule is configured.
 *
 * @param alwaysAllowed whether such a client is allowed although other rules exist
 * @param seesEvents whether it may receive client events
 */
record WithoutRules(boolean alwaysAllowed, boolean seesEvents) {
    /** Takes the place of the deciding rule in logs and check results. */
    static final String EVENTS_HIDDEN = "none; client events need an ACL rule, or access.open-events: true";

    static WithoutRules of(Configuration configuration) {
        return new WithoutRules(
                configuration.get(AccessKeys.ALLOW_WITHOUT_RULES), configuration.get(AccessKeys.OPEN_EVENTS));
    }

    /** Returns whether a topic or filter is denied. A wider filter such as {@code $SYS/#} is checked per message. */
    boolean hides(String topic) {
        return !seesEvents && EventTopics.isEvent(topic);
    }
}
