package io.covey.management.clients;

import io.covey.bucket.command.SessionSelection;
import io.covey.observability.ClientEndpoint;
import org.jspecify.annotations.Nullable;

/**
 * Filters clients by the endpoint of their latest connection. An empty string matches everything.
 *
 * @param user a wildcard pattern for the authenticated user
 * @param address a prefix of the remote address
 * @param protocol the MQTT version
 */
record ClientEndpointFilter(String user, String address, String listener, String protocol) {
    private static final String ALL = "*";

    /** Returns whether the filter matches every client, including those whose endpoint is unknown. */
    boolean isAny() {
        return user.equals(ALL) && address.isEmpty() && listener.isEmpty() && protocol.isEmpty();
    }

    boolean includes(ClientEndpoint endpoint) {
        return includes(
                endpoint.user(), endpoint.address(), endpoint.listener(), ClientHistories.protocol(endpoint.version()));
    }

    boolean includes(String hasUser, String hasAddress, String hasListener, @Nullable String hasProtocol) {
        return hasAddress.startsWith(address)
                && (listener.isEmpty() || listener.equals(hasListener))
                && (protocol.isEmpty() || protocol.equals(hasProtocol))
                && new SessionSelection(user, true, 0).matchesClientId(hasUser);
    }
}
