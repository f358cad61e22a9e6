package io.covey.management.access;

import io.covey.auth.oidc.OidcProvider;
import java.util.Set;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * The access control settings of the management port. The health endpoints are always public.
 *
 * @param hosts the allowed Host names, in lower case, in addition to localhost and IP addresses. Requests without
 *     credentials must use one of them
 * @param metricsOpen whether {@code /metrics} is public
 * @param localTrust whether requests from the node's own host need credentials
 * @param certificate the server certificate for HTTPS, or null for plain HTTP
 * @param oidc the OpenID Connect provider, or null
 */
public record ManagementAccess(
        ManagementAuthenticator operators,
        Set<String> hosts,
        boolean metricsOpen,
        LocalTrust localTrust,
        @Nullable X509KeyManager certificate,
        @Nullable OidcProvider oidc) {
    /** The value of {@code management.trust-local}. */
    public enum LocalTrust {
        /** Trusted while the node has no authentication and no ACL. */
        AUTO,
        TRUSTED,
        UNTRUSTED
    }

    public ManagementAccess {
        hosts = Set.copyOf(hosts);
    }

    /** Returns whether any user, token or provider is configured. */
    public boolean hasCredentials() {
        return oidc != null || operators.hasCredentials();
    }

    /** Returns whether browsers can sign in at the provider. */
    boolean allowsSignIn() {
        return oidc != null && oidc.settings().allowsSignIn();
    }

    /** Returns why requests from the node's own host need credentials, or the empty string if they need none. */
    String localRestriction() {
        if (oidc != null) {
            return "management.oidc.issuer is set";
        }
        return switch (localTrust) {
            case TRUSTED -> "";
            case UNTRUSTED -> "management.trust-local is false";
            case AUTO ->
                operators.hasCredentials() ? "the node has management users or API tokens" : operators.restriction();
        };
    }
}
