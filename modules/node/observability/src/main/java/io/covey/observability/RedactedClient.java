package io.covey.observability;

import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.Redaction;
import io.covey.protocol.ProtocolVersion;
import org.jspecify.annotations.Nullable;

/** A view of a client with secrets removed from the user name, for the log and the client history. */
record RedactedClient(
        String clientId, String userName, String remoteAddress, @Nullable ProtocolVersion version, String listener)
        implements ClientName {
    /** @param hidden whether the whole user name is a secret */
    static ClientName of(ClientName client, boolean hidden) {
        String shown = Redaction.userName(client.userName(), hidden);
        return shown.equals(client.userName())
                ? client
                : new RedactedClient(
                        client.clientId(), shown, client.remoteAddress(), client.version(), client.listener());
    }
}
