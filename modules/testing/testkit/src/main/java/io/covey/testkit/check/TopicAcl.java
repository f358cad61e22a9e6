package io.covey.testkit.check;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** The topics that the ACL denies to persistent subscribers. Their messages are withheld, and none may be lost. */
public final class TopicAcl {
    /** When each denial began, by client and topic. */
    private final Map<String, Map<String, Long>> denied = new HashMap<>();

    /** Subjects a client to this ACL. Call it before the client connects. */
    public void add(String client) {
        denied.put(client, new HashMap<>());
    }

    public boolean appliesTo(String client) {
        return denied.containsKey(client);
    }

    /** Denies a topic that is allowed, or allows one that is denied. */
    public void toggle(String client, String topic, long nowMicros) {

        denied.computeIfAbsent(client, first -> new HashMap<>())
                .compute(topic, (same, since) -> since == null ? Long.valueOf(nowMicros) : null);
    }

    /** Ends all denials, and returns whether there were any. */
    public boolean allowAll() {
        boolean any = denied.values().stream().anyMatch(topics -> !topics.isEmpty());

        denied.values().forEach(Map::clear);
        return any;
    }

    /** Returns a positive hash of the topics that are denied to a client. */
    public long fingerprint(String client) {
        return 1
                + Integer.toUnsignedLong(String.join(
                                " ",
                                new TreeSet<>(
                                        denied.getOrDefault(client, Map.of()).keySet()))
                        .hashCode());
    }

    public boolean allows(String client, String topic) {
        return deniedSinceMicros(client, topic) == History.NEVER;
    }

    /** Returns when the current denial began, or {@link History#NEVER}. */
    long deniedSinceMicros(String client, String topic) {
        return denied.getOrDefault(client, Map.of()).getOrDefault(topic, History.NEVER);
    }
}
