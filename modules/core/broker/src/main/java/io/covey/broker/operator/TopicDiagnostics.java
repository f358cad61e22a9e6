package io.covey.broker.operator;

import io.covey.protocol.Identity;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One shard's diagnostics for a client and a topic.
 *
 * @param hasConnection whether the client is connected to the shard
 * @param identity that of the connection
 * @param publishForbidden like {@code subscribeForbidden}, for publishing to the topic at QoS 1
 * @param subscribeForbidden the ACL rule that denies subscribing to the topic, or the empty string if no rule allows
 *     it; null if it is allowed or the client is not connected
 * @param receiveForbidden like {@code subscribeForbidden}, for receiving the topic's messages
 * @param sent the number of PUBLISH packets that the connection has been sent, on any topic
 * @param published whether the topic is in the shard's route cache. False proves nothing, since the cache is cleared
 *     when it is full and whenever routes change
 * @param publishedAlike published topics that differ from this one only in letter case and outer slashes
 */
public record TopicDiagnostics(
        boolean hasConnection,
        Identity identity,
        @Nullable String publishForbidden,
        @Nullable String subscribeForbidden,
        @Nullable String receiveForbidden,
        long sent,
        boolean published,
        Set<String> publishedAlike) {}
