package io.covey.access;

import io.covey.config.AccessKeys;
import io.covey.config.Configuration;
import io.covey.protocol.topic.EventTopics;
import org.jspecify.annotations.Nullable;

/** What a client may do while no ACL rules are configured. */
enum WithoutRules {
    NOTHING,
    EVERYTHING,
    EVERYTHING_EXCEPT_EVENTS;

    /** Takes the place of the deciding rule in logs and check results. */
    static final String EVENTS_HIDDEN = "access.open-events: false";

    static WithoutRules of(Configuration configuration) {
        if (!configuration.get(AccessKeys.HTTP_URL).isEmpty()) {
            return NOTHING;
        }
        return configuration.get(AccessKeys.OPEN_EVENTS) ? EVERYTHING : EVERYTHING_EXCEPT_EVENTS;
    }

    /** Returns whether a topic or filter is denied. A wider filter such as {@code $SYS/#} is checked per message. */
    boolean hides(String topic) {
        return this == EVERYTHING_EXCEPT_EVENTS && EventTopics.isEvent(topic);
    }

    @Nullable
    String whyHidden(String topic) {
        return hides(topic) ? EVENTS_HIDDEN : null;
    }
}
