package io.covey.observability;

import io.covey.broker.ClientName;
import io.covey.protocol.ProtocolVersion;
import org.jspecify.annotations.Nullable;

/**
 * From where and as whom a client has connected, or has tried to.
 *
 * @param user its User Name, or the empty string
 * @param address its address and port, or the empty string where these are not known
 * @param version of MQTT; null if the client did not get as far as CONNECT
 */
public record ClientEndpoint(String user, String address, String listener, @Nullable ProtocolVersion version) {
    /** Characters of a User Name that are remembered. */
    static final int USER_MAX = 256;

    static ClientEndpoint of(ClientName client) {
        return new ClientEndpoint(
                ClientHistoryEntry.cut(client.userName(), USER_MAX),
                client.remoteAddress(),
                client.listener(),
                client.version());
    }
}
