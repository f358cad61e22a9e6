package io.covey.broker;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one shard knows of a client and a topic.
 *
 * @param hasConnection whether the client is connected there
 * @param subscribeForbidden null where the client may subscribe to the topic or is not there; else the rule that forbids it, or the empty string
 * @param receiveForbidden the same about messages of the topic on their way to the client
 * @param published whether the shard remembers a publish to the topic. It remembers none from before the last change of routes
 * @param publishedAlike topics with publishes that differ from this one only in letter case and outer slashes
 */
public record TopicDiagnostics(
        boolean hasConnection,
        @Nullable String subscribeForbidden,
        @Nullable String receiveForbidden,
        boolean published,
        Set<String> publishedAlike) {}
