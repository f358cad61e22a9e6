package io.covey.management;

import io.covey.bucket.Result.SessionSummary;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Serializes clients to JSON as specified in the OpenAPI document. */
final class ClientJson {
    private static final long NEVER_SECONDS = 0xFFFF_FFFFL;

    /** The endpoint field with the number of transient subscriptions, which the client's bucket does not store. */
    static final String SUBSCRIPTIONS = "subscriptions";

    private ClientJson() {}

    /**
     * Builds a client's list entry.
     *
     * @param endpoint the client's latest connection, or null if it is in no node's history
     * @param clusterMillis the current cluster time, the time base of the session's timestamps
     */
    static JsonObject summary(SessionSummary line, @Nullable JsonObject endpoint, long clusterMillis) {
        JsonObject json =
                new JsonObject().put("clientId", line.clientId()).put("state", line.connected() ? "connected" : "away");
        putEndpoint(json, endpoint, clusterMillis);
        return json.put("disconnectedAt", time(line.disconnectedAtMillis(), clusterMillis))
                .put("expirySeconds", line.expirySeconds() == NEVER_SECONDS ? null : line.expirySeconds())
                .put(
                        "subscriptions",
                        endpoint == null
                                ? line.subscriptions()
                                : endpoint.getInteger(SUBSCRIPTIONS, line.subscriptions()))
                .put("queueMessages", line.queueMessages())
                .put("queueBytes", line.queueBytes())
                .put("dropped", line.droppedByQueueLimit());
    }

    static void putEndpoint(JsonObject json, @Nullable JsonObject endpoint, long clusterMillis) {
        for (String name : new String[] {"user", "address", "listener", "protocol", "node"}) {
            String value = endpoint == null ? null : endpoint.getString(name);
            json.put(name, value == null || value.isEmpty() ? null : value);
        }
        json.put("contactKnown", endpoint != null);
        json.put("connectedAt", endpoint == null ? null : time(endpoint.getLong("connectedAt"), clusterMillis));
    }

    /** Converts a cluster timestamp to this machine's clock, in ISO 8601. Returns null for a negative timestamp. */
    static @Nullable String time(long millis, long clusterMillis) {
        return millis < 0
                ? null
                : Instant.ofEpochMilli(millis - clusterMillis + System.currentTimeMillis())
                        .toString();
    }
}
