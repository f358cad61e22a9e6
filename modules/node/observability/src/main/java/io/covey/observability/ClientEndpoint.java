package io.covey.observability;

import io.covey.broker.spi.ClientName;
import io.covey.protocol.ProtocolVersion;
import org.jspecify.annotations.Nullable;

/**
 * The user name, address and listener of a connection or connection attempt.
 *
 * @param user the User Name, or the empty string
 * @param address the remote address and port, or the empty string if unknown
 * @param version the MQTT version; null if the client sent no CONNECT
 */
public record ClientEndpoint(String user, String address, String listener, @Nullable ProtocolVersion version) {
    /** Longer user names are truncated to this many characters. */
    static final int USER_MAX = 256;

    static ClientEndpoint of(ClientName client) {
        return new ClientEndpoint(
                ClientHistoryEntry.truncate(client.userName(), USER_MAX),
                client.remoteAddress(),
                client.listener(),
                client.version());
    }
}
