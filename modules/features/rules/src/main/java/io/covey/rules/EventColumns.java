package io.covey.rules;

import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.EventTopics;
import java.util.Arrays;
import java.util.List;

/** Knows which of the fields that EMQX documents for its events are missing from Covey's. */
final class EventColumns {
    private EventColumns() {}

    /** Returns whether the filters select only client events, of which none has this field of EMQX. */
    static boolean isMissing(String name, List<String> topicFilters) {
        return topicFilters.stream().allMatch(filter -> EventTopics.isUnderEvents(filter) && isMissing(name, filter));
    }

    private static boolean isMissing(String name, String filter) {
        int interest = EventTopics.interestOf(EventTopics.canonical(filter));
        return Arrays.stream(EventKind.values())
                .filter(kind -> kind.isIn(interest))
                .allMatch(kind -> isMissing(name, kind));
    }

    private static boolean isMissing(String name, EventKind kind) {
        return switch (name) {
            case "id", "from_clientid", "from_username" ->
                kind != EventKind.ACKED && kind != EventKind.DELIVERY_DROPPED;
            case "payload", "flags" -> kind != EventKind.DROPPED;
            case "metadata",
                    "headers",
                    "mountpoint",
                    "pub_props",
                    "puback_props",
                    "conn_props",
                    "disconn_props",
                    "sub_props",
                    "unsub_props" -> true;
            default -> false;
        };
    }
}
