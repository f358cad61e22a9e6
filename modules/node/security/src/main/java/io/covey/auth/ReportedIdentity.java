package io.covey.auth;

import io.covey.access.ClientIdentity;
import io.covey.auth.provider.AuthRequest;
import io.covey.auth.provider.JsonAttributes;
import io.covey.broker.spi.Redaction;
import io.covey.protocol.Identity;
import io.covey.redaction.SecretAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives the {@link Identity} that leaves the broker from what the ACL sees, without secrets and ACL rules. */
final class ReportedIdentity {
    /** The registered claims of RFC 7519 describe the token. They would add about 200 bytes to each row of a sink. */
    private static final Set<String> TOKEN_CLAIMS = Set.of("iss", "sub", "aud", "exp", "nbf", "iat", "jti");

    private ReportedIdentity() {}

    /** @param method the empty string for an anonymous client */
    static Identity verified(ClientIdentity subject, AuthRequest request, String method) {
        String claimed = redacted(request.userName());
        String user = Objects.equals(subject.userName(), request.userName()) ? claimed : redacted(subject.userName());
        return new Identity(user, claimed, attributes(subject, method.equals("jwt")), method);
    }

    /** Returns the identity of a client on a broker without authentication, where the claimed name is all there is. */
    static Identity unchecked(ClientIdentity subject, AuthRequest request) {
        String claimed = redacted(request.userName());
        return subject.attributes().isEmpty()
                ? Identity.unverified(claimed)
                : new Identity(claimed, claimed, attributes(subject, false), "");
    }

    static Identity refused(AuthRequest request, String method) {
        String claimed = redacted(request.userName());
        return new Identity(claimed, claimed, Map.of(), method);
    }

    private static String redacted(@Nullable String name) {
        return name == null ? "" : Redaction.userName(name, false);
    }

    private static Map<String, String> attributes(ClientIdentity subject, boolean isOfToken) {
        if (subject.attributes().isEmpty()) {
            return Map.of();
        }
        Map<String, String> reported = new HashMap<>(subject.attributes());
        reported.remove(ClientIdentity.ACL);
        reported.remove(ClientIdentity.RULES);
        reported.keySet().removeIf(SecretAttributes::isSecret); // SELECT * also returns columns with credentials
        reported.values().removeIf(JsonAttributes.UNUSABLE::equals);
        if (isOfToken) {
            reported.keySet().removeAll(TOKEN_CLAIMS);
        }
        return Map.copyOf(reported);
    }
}
