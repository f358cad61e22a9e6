package io.covey.management.clients;

import io.covey.access.CertificateAttributes;
import io.covey.api.binding.OmitIfNull;
import io.covey.bucket.command.SessionSelection;
import io.covey.observability.ClientEndpoint;
import io.covey.observability.SubjectNames;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Filters clients by the endpoint of their latest connection. An empty string matches everything.
 *
 * @param user a wildcard pattern for the authenticated user
 * @param address a prefix of the remote address
 * @param protocol the MQTT version
 * @param expiresSeconds the time within which the client certificate expires
 */
record ClientEndpointFilter(
        String user,
        String address,
        String listener,
        String protocol,
        @OmitIfNull @Nullable Long expiresSeconds) {
    private static final String ALL = "*";

    /** Returns whether the filter matches every client, including those whose endpoint is unknown. */
    boolean isAny() {
        return user.equals(ALL)
                && address.isEmpty()
                && listener.isEmpty()
                && protocol.isEmpty()
                && expiresSeconds == null;
    }

    boolean includes(ClientEndpoint endpoint) {
        return includes(
                endpoint.user(),
                endpoint.address(),
                endpoint.listener(),
                ClientHistories.protocol(endpoint.version()),
                endpoint.identity().attributes());
    }

    boolean includes(
            String hasUser,
            String hasAddress,
            String hasListener,
            @Nullable String hasProtocol,
            Map<String, String> attributes) {
        return hasAddress.startsWith(address)
                && (listener.isEmpty() || listener.equals(hasListener))
                && (protocol.isEmpty() || protocol.equals(hasProtocol))
                && (expiresSeconds == null
                        || expiresWithin(attributes.get(CertificateAttributes.EXPIRES), expiresSeconds))
                && SubjectNames.spellings(hasUser).anyMatch(new SessionSelection(user, true, 0)::matchesClientId);
    }

    private static boolean expiresWithin(@Nullable String expiry, long seconds) {
        try {
            return expiry != null
                    && Instant.parse(expiry).getEpochSecond() <= Instant.now().getEpochSecond() + seconds;
        } catch (DateTimeParseException notFromACertificate) {
            return false;
        }
    }
}
