package io.covey.management.clients;

import io.covey.api.ClientsApi.ClientContact;
import io.covey.api.ClientsApi.ClientSummary;
import io.covey.api.SessionsApi.SessionView;
import io.covey.bucket.command.Result.SessionSummary;
import io.covey.management.query.ClusterTime;
import org.jspecify.annotations.Nullable;

/** Joins a session with its client's latest connection, which is null if it is in no node's history. */
final class ClientViews {
    private ClientViews() {}

    static ClientSummary summary(SessionSummary line, @Nullable LatestConnection latest, long clusterMillis) {
        return new ClientSummary(
                line.clientId(),
                state(line.connected()),
                contact(latest, clusterMillis),
                ClusterTime.toInstantOrNull(line.disconnectedAtMillis(), clusterMillis),
                SessionViews.expiry(line.expirySeconds()),
                latest == null || latest.subscriptions() == null ? line.subscriptions() : latest.subscriptions(),
                line.queueMessages(),
                line.queueBytes(),
                line.droppedByQueueLimit());
    }

    static ClientSummary summary(SessionView session, @Nullable LatestConnection latest, long clusterMillis) {
        return new ClientSummary(
                session.clientId(),
                state(session.connected()),
                contact(latest, clusterMillis),
                session.disconnectedAt(),
                session.expirySeconds(),
                session.subscriptions().size(),
                session.queue().messages(),
                session.queue().bytes(),
                session.drops().getOrDefault("queue_full", 0L));
    }

    private static String state(boolean connected) {
        return connected ? "connected" : "away";
    }

    private static ClientContact contact(@Nullable LatestConnection latest, long clusterMillis) {
        if (latest == null) {
            return new ClientContact(null, null, null, null, null, null, null, null, false, null);
        }
        return new ClientContact(
                emptyToNull(latest.user()),
                emptyToNull(latest.claimedUser()),
                emptyToNull(latest.authMethod()),
                latest.attributes().isEmpty() ? null : latest.attributes(),
                emptyToNull(latest.address()),
                emptyToNull(latest.listener()),
                latest.protocol(),
                latest.node(),
                true,
                ClusterTime.toInstantOrNull(latest.connectedAt(), clusterMillis));
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
