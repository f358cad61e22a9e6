package io.covey.management;

import io.covey.bucket.Result.SessionLine;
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
     * @param contact the client's latest connection, or null if it is in no node's history
     * @param clusterMillis the current cluster time, the time base of the session's timestamps
     */
    static JsonObject summary(SessionLine line, @Nullable JsonObject contact, long clusterMillis) {
        JsonObject json =
                new JsonObject().put("clientId", line.clientId()).put("state", line.connected() ? "connected" : "away");
        putContact(json, contact, clusterMillis);
        return json.put("disconnectedAt", time(line.disconnectedAtMillis(), clusterMillis))
                .put("expirySeconds", line.expirySeconds() == NEVER_SECONDS ? null : line.expirySeconds())
                .put(
                        "subscriptions",
                        contact == null
                                ? line.subscriptions()
                                : contact.getInteger(SUBSCRIPTIONS, line.subscriptions()))
                .put("queueMessages", line.queueMessages())
                .put("queueBytes", line.queueBytes())
                .put("dropped", line.droppedByQueueLimit());
    }

    static void putContact(JsonObject json, @Nullable JsonObject contact, long clusterMillis) {
        for (String name : new String[] {"user", "address", "listener", "protocol", "node"}) {
            String value = contact == null ? null : contact.getString(name);
            json.put(name, value == null || value.isEmpty() ? null : value);
        }
        json.put("contactKnown", contact != null);
        json.put("connectedAt", contact == null ? null : time(contact.getLong("connectedAt"), clusterMillis));
    }

    /** Converts a cluster timestamp to this machine's clock, in ISO 8601. Returns null for a negative timestamp. */
    static @Nullable String time(long millis, long clusterMillis) {
        return millis < 0
                ? null
                : Instant.ofEpochMilli(millis - clusterMillis + System.currentTimeMillis())
                        .toString();
    }
}
