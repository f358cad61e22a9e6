package io.covey.management.clients;

import io.covey.api.binding.OmitIfNull;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The latest connection of a client to one node, as nodes exchange it.
 *
 * @param connectedAt the cluster time
 * @param subscriptions the number of transient subscriptions, which no bucket stores; null if they were not counted
 */
record LatestConnection(
        String node,
        String clientId,
        boolean connected,
        long connectedAt,
        String user,
        String claimedUser,
        String authMethod,
        Map<String, String> attributes,
        String address,
        String listener,
        @Nullable String protocol,
        @OmitIfNull @Nullable Integer subscriptions) {
    /** Returns the more recent connection. An open one wins over a closed one, regardless of timestamps. */
    LatestConnection newer(LatestConnection other) {
        boolean isNewer = connected == other.connected ? connectedAt >= other.connectedAt : connected;
        return isNewer ? this : other;
    }
}
