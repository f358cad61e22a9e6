package io.covey.observability;

import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.Redaction;
import io.covey.protocol.Identity;
import io.covey.protocol.ProtocolVersion;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A view of a client with secrets removed from the user name, for the log and the client history. */
record RedactedClient(
        String clientId,
        Identity identity,
        String remoteAddress,
        @Nullable ProtocolVersion version,
        String listener) implements ClientName {
    /** @param hidden whether the whole user name is a secret, which an attribute may repeat */
    static ClientName of(ClientName client, boolean hidden) {
        Identity given = client.identity();
        String user = Redaction.userName(given.user(), hidden);
        String claimed = Redaction.userName(given.claimedUser(), hidden);
        if (user.equals(given.user()) && claimed.equals(given.claimedUser())) {
            return client;
        }
        Identity shown = new Identity(user, claimed, hidden ? Map.of() : given.attributes(), given.method());
        return new RedactedClient(
                client.clientId(), shown, client.remoteAddress(), client.version(), client.listener());
    }

    @Override
    public String userName() {
        return identity.claimedUser();
    }
}
