package io.covey.management.clients;

import io.covey.api.ClientsApi.ClientContact;
import io.covey.api.ClientsApi.ClientSummary;
import io.covey.api.ClientsApi.LastSeen;
import io.covey.api.SessionsApi.SessionView;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.SessionSummary;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.management.query.ClusterTime;
import io.covey.observability.DisconnectCauses;
import io.covey.observability.MessageId;
import io.covey.redaction.SecretAttributes;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Joins a session with its client's latest connection, from its bucket and from the nodes' histories. */
final class ClientViews {
    private ClientViews() {}

    static ClientSummary summary(
            SessionSummary line,
            @Nullable LatestConnection inHistory,
            UnaryOperator<String> redactUserName,
            long clusterMillis) {
        LatestConnection latest = LatestConnection.of(line.clientId(), line.last(), inHistory, redactUserName);
        Instant disconnectedAt = ClusterTime.toInstantOrNull(
                LastConnection.disconnectedAtMillis(line.last(), line.disconnectedAtMillis()), clusterMillis);
        LastSeen seen = lastSeen(line.last(), line.trait(), line.disconnectedAtMillis(), disconnectedAt);
        return new ClientSummary(
                line.clientId(),
                state(line.connected()),
                contact(latest, clusterMillis),
                seen.neverConnected() == null ? disconnectedAt : null,
                seen,
                SessionViews.expiry(line.expirySeconds()),
                latest == null || latest.subscriptions() == null ? line.subscriptions() : latest.subscriptions(),
                line.queueMessages(),
                line.queueBytes(),
                line.droppedByQueueLimit());
    }

    static ClientSummary summary(
            Result.SessionDescription stored,
            SessionView session,
            @Nullable LatestConnection inHistory,
            UnaryOperator<String> redactUserName,
            long clusterMillis) {
        SessionSummary.Trait trait = stored.prepared() ? SessionSummary.Trait.PREPARED : SessionSummary.Trait.NONE;
        LastSeen seen = lastSeen(stored.last(), trait, stored.disconnectedAtMillis(), session.disconnectedAt());
        return new ClientSummary(
                session.clientId(),
                state(session.connected()),
                contact(
                        LatestConnection.of(stored.clientId(), stored.last(), inHistory, redactUserName),
                        clusterMillis),
                seen.neverConnected() == null ? session.disconnectedAt() : null,
                seen,
                session.expirySeconds(),
                session.subscriptions().size(),
                session.queue().messages(),
                session.queue().bytes(),
                session.drops().getOrDefault("queue_full", 0L));
    }

    /**
     * Derives the times from that of the disconnect, because each conversion of a cluster time may differ by a millisecond.
     *
     * @param offlineSinceMillis when the session was created or went offline, or -1
     */
    private static LastSeen lastSeen(
            @Nullable LastConnection last,
            SessionSummary.Trait trait,
            long offlineSinceMillis,
            @Nullable Instant disconnectedAt) {
        if (disconnectedAt == null) {
            return new LastSeen(null, null, null, null, null, null, null);
        }
        Instant epoch = disconnectedAt.minusMillis(LastConnection.disconnectedAtMillis(last, offlineSinceMillis));
        ConnectionEnd end = last == null ? null : last.end();
        boolean never = trait == SessionSummary.Trait.PREPARED && last == null;
        boolean ended = trait == SessionSummary.Trait.ENDED;
        String cause = end == null ? null : DisconnectCauses.of(end.reason());
        return new LastSeen(
                never ? null : epoch.plusMillis(end == null ? offlineSinceMillis : end.seenAtMillis()),
                end == null ? null : emptyToNull(end.reason()),
                cause,
                cause == null ? null : MessageId.of(cause).id(),
                ended ? null : epoch.plusMillis(offlineSinceMillis),
                never ? Boolean.TRUE : null,
                ended ? Boolean.TRUE : null);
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
                latest.attributes().isEmpty() ? null : SecretAttributes.masked(latest.attributes()),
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
