package io.covey.management.clients;

import io.covey.api.ClientsApi.ClientSelector;
import io.covey.api.binding.ApiJson;
import io.covey.broker.Node;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionFilter.ConnectionState;
import io.covey.bucket.model.seen.ConnectionFilter;
import io.covey.management.http.ApiException;
import io.covey.management.query.IdPattern;
import io.covey.management.query.RunningBroker;
import io.covey.management.query.TenantParameter;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The client filter of a request: conditions on the session and on the connection's endpoint. */
record ClientFilter(
        SessionFilter sessions,
        ClientEndpointFilter endpoint,
        IdPattern ids,
        IdPattern users,
        long silentMillis,
        boolean searchesHistories) {

    /**
     * Returns this filter with the criteria that the buckets evaluate on last connections. If they record none, a search by
     * endpoint needs the nodes' histories.
     *
     * @param withoutSession whether such a search includes the clients whose sessions have ended
     */
    ClientFilter forCluster(RunningBroker broker, boolean withoutSession) {
        if (endpoint.isAny() && silentMillis == ConnectionFilter.ANY) {
            return this;
        }
        Node node = broker.requireServing();
        if (!node.recordsConnections()) {
            ConnectionFilter silent = new ConnectionFilter("*", "", "", 0, ConnectionFilter.ANY, silentMillis, false);
            return silentMillis == ConnectionFilter.ANY
                    ? this
                    : new ClientFilter(sessions.with(silent), endpoint, ids, users, silentMillis, searchesHistories);
        }
        Long expires = endpoint.expiresSeconds();
        ConnectionFilter stored = new ConnectionFilter(
                endpoint.user(),
                endpoint.address(),
                endpoint.listener(),
                SessionViews.level(endpoint.protocol()),
                expires == null ? ConnectionFilter.ANY : Instant.now().getEpochSecond() + expires,
                silentMillis,
                withoutSession);
        return new ClientFilter(sessions.with(stored), endpoint, ids, users, silentMillis, false);
    }

    /** Returns whether the buckets can evaluate the whole filter. */
    boolean isForBuckets() {
        return endpoint.isAny() && !ids.hasAsterisk();
    }

    /** Returns whether the request has any filter parameter. */
    static boolean isGiven(ClientSelector given) {
        return ApiJson.toJson(given).stream().anyMatch(parameter -> parameter.getValue() != null);
    }

    static ClientFilter of(ClientSelector given) {
        long awaySeconds = Objects.requireNonNullElse(given.awaySeconds(), -1L);
        String state = Objects.requireNonNullElse(given.state(), "");
        Long silent = given.silentSeconds();
        if ((awaySeconds >= 0 || silent != null) && state.equals(ConnectionState.CONNECTED.word())) {
            throw new ApiException((silent == null ? "awaySeconds" : "silentSeconds")
                    + " selects offline clients and cannot be combined with state=connected");
        }
        ConnectionState presence = awaySeconds >= 0
                        || silent != null
                        || state.equals(ConnectionState.AWAY.word())
                        || state.equals("offline")
                ? ConnectionState.AWAY
                : state.isEmpty() ? ConnectionState.ANY : ConnectionState.CONNECTED;
        IdPattern ids = IdPattern.of(TenantParameter.namespace(given.tenant()).id(pattern(given.clientId())));
        IdPattern users = IdPattern.of(pattern(given.user()));
        SessionFilter sessions = new SessionFilter(
                ids.glob(),
                List.of(),
                presence,
                Boolean.TRUE.equals(given.queued()),
                Boolean.TRUE.equals(given.dropped()),
                TimeUnit.SECONDS.toMillis(Math.max(0, awaySeconds)));
        ClientEndpointFilter endpoint = new ClientEndpointFilter(
                users.hasAsterisk() && users.isLiteral() ? users.glob() + "*" : users.glob(),
                Objects.requireNonNullElse(given.address(), ""),
                Objects.requireNonNullElse(given.listener(), ""),
                Objects.requireNonNullElse(given.protocol(), ""),
                given.certificateExpiresSeconds());
        return new ClientFilter(
                sessions,
                endpoint,
                ids,
                users,
                silent == null ? ConnectionFilter.ANY : TimeUnit.SECONDS.toMillis(silent),
                !endpoint.isAny());
    }

    /** Converts a parameter to a wildcard pattern. A value without {@code *} matches as a substring. */
    private static String pattern(@Nullable String given) {
        if (given == null) {
            return "*";
        }
        return given.indexOf('*') >= 0 ? given : "*" + given + "*";
    }
}
