package io.covey.observability;

import io.covey.broker.spi.ClientName;
import io.covey.protocol.Identity;
import io.covey.protocol.ProtocolVersion;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The identity, address and listener of a connection or connection attempt.
 *
 * @param address the remote address and port, or the empty string if unknown
 * @param version the MQTT version; null if the client sent no CONNECT
 */
public record ClientEndpoint(
        Identity identity,
        String address,
        String listener,
        @Nullable ProtocolVersion version) {
    /** Longer user names are truncated to this many characters. */
    static final int USER_MAX = 256;

    private static final int ATTRIBUTE_BYTES = 100;

    static ClientEndpoint of(ClientName client) {
        return new ClientEndpoint(
                shortened(client.identity()), client.remoteAddress(), client.listener(), client.version());
    }

    private static Identity shortened(Identity identity) {
        return Math.max(identity.user().length(), identity.claimedUser().length()) <= USER_MAX
                ? identity
                : new Identity(
                        ClientHistoryEntry.truncate(identity.user(), USER_MAX),
                        ClientHistoryEntry.truncate(identity.claimedUser(), USER_MAX),
                        identity.attributes(),
                        identity.method());
    }

    public String user() {
        return identity.user();
    }

    /** Estimates the heap size of the identity, at two bytes per character. */
    long identityBytes() {
        long bytes = 2L * user().length();
        if (!identity.isPlain()) {
            bytes += 2L * identity.claimedUser().length();
            for (Map.Entry<String, String> attribute : identity.attributes().entrySet()) {
                bytes += ATTRIBUTE_BYTES
                        + 2L
                                * (attribute.getKey().length()
                                        + attribute.getValue().length());
            }
        }
        return bytes;
    }
}
