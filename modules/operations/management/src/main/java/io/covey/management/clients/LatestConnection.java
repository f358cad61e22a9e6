package io.covey.management.clients;

import io.covey.api.binding.OmitIfNull;
import io.covey.bucket.model.seen.ConnectionOrigin;
import io.covey.bucket.model.seen.LastConnection;
import java.util.Map;
import java.util.function.UnaryOperator;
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
    /**
     * Returns the connection that a bucket has recorded. A node's history has all attributes and the transient
     * subscriptions, so it is preferred for the same connection, and used if there is no record.
     */
    static @Nullable LatestConnection of(
            String clientId,
            @Nullable LastConnection stored,
            @Nullable LatestConnection inHistory,
            UnaryOperator<String> redactUserName) {
        LatestConnection latest = choose(clientId, stored, inHistory);
        return latest == null ? null : latest.redacted(redactUserName);
    }

    private static @Nullable LatestConnection choose(
            String clientId, @Nullable LastConnection stored, @Nullable LatestConnection inHistory) {
        if (stored == null) {
            return inHistory;
        }
        ConnectionOrigin origin = stored.origin();
        if (inHistory != null && inHistory.address.equals(origin.address()) && inHistory.node.equals(origin.node())) {
            return inHistory;
        }
        ConnectionOrigin.Certificate certificate = origin.certificate();
        return new LatestConnection(
                origin.node(),
                clientId,
                stored.end() == null,
                origin.connectedAtMillis(),
                origin.user(),
                "",
                origin.authMethod(),
                certificate == null ? Map.of() : certificate.attributes(),
                origin.address(),
                origin.listener(),
                SessionViews.version(origin.protocolLevel()),
                inHistory == null || !inHistory.connected ? null : inHistory.subscriptions);
    }

    /** Applies the current redaction, which may be stricter than it was when the client connected. */
    private LatestConnection redacted(UnaryOperator<String> redactUserName) {
        return new LatestConnection(
                node,
                clientId,
                connected,
                connectedAt,
                redactUserName.apply(user),
                redactUserName.apply(claimedUser),
                authMethod,
                attributes,
                address,
                listener,
                protocol,
                subscriptions);
    }

    /** Returns the more recent connection. An open one wins over a closed one, regardless of timestamps. */
    LatestConnection newer(LatestConnection other) {
        boolean isNewer = connected == other.connected ? connectedAt >= other.connectedAt : connected;
        return isNewer ? this : other;
    }
}
