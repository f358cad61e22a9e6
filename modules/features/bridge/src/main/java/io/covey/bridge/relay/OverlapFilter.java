package io.covey.bridge.relay;

import io.covey.bridge.runtime.Digests;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.packet.Publish;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Recognises the further copies that a remote broker sends when several subscriptions match a message [MQTT-3.3.4-5].
 * Such copies follow each other on their topic, have the same payload and differ in their Subscription Identifiers. A
 * message that is published twice repeats an identifier, so it is never taken for a copy. Owned by the event loop.
 */
final class OverlapFilter {
    private static final int TOPICS_MAX = 10_000;

    private record Copies(long digest, Set<Object> subscriptionIds) {}

    private final Map<String, Copies> lastByTopic = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Copies> eldest) {
            return size() > TOPICS_MAX;
        }
    };

    boolean isDuplicate(Publish packet) {
        if (!packet.properties().contains(Property.SUBSCRIPTION_IDENTIFIER)) {
            return false; // only overlapping subscriptions have identifiers
        }
        Set<Object> ids = packet.properties().entries().stream()
                .filter(entry -> entry.property() == Property.SUBSCRIPTION_IDENTIFIER)
                .map(Properties.Entry::value)
                .collect(Collectors.toCollection(HashSet::new));
        long digest = Digests.of(packet.payload());
        Copies last = lastByTopic.get(packet.topic());
        if (last != null && last.digest == digest && Collections.disjoint(last.subscriptionIds, ids)) {
            last.subscriptionIds.addAll(ids);
            return true;
        }
        lastByTopic.put(packet.topic(), new Copies(digest, ids));
        return false;
    }
}
