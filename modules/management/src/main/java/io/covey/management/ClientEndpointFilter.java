package io.covey.management;

import io.covey.bucket.SessionSelection;
import io.covey.observability.ClientEndpoint;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Which clients an operator looks for, by where and as whom they have connected last. Empty texts select all.
 *
 * @param user a pattern for the User Name
 * @param address the beginning of the address
 * @param protocol the version of MQTT
 */
record ClientEndpointFilter(String user, String address, String listener, String protocol) {
    private static final String ALL = "*";

    static ClientEndpointFilter of(JsonObject json) {
        return new ClientEndpointFilter(
                json.getString("user"),
                json.getString("address"),
                json.getString("listener"),
                json.getString("protocol"));
    }

    JsonObject toJson() {
        return new JsonObject()
                .put("user", user)
                .put("address", address)
                .put("listener", listener)
                .put("protocol", protocol);
    }

    /** Whether it selects every client, also those that no node remembers. */
    boolean isAny() {
        return user.equals(ALL) && address.isEmpty() && listener.isEmpty() && protocol.isEmpty();
    }

    boolean includes(ClientEndpoint contact) {
        return includes(
                contact.user(), contact.address(), contact.listener(), ClientHistories.protocol(contact.version()));
    }

    boolean includes(String hasUser, String hasAddress, String hasListener, @Nullable String hasProtocol) {
        return hasAddress.startsWith(address)
                && (listener.isEmpty() || listener.equals(hasListener))
                && (protocol.isEmpty() || protocol.equals(hasProtocol))
                && new SessionSelection(user, true, 0).names(hasUser);
    }
}
