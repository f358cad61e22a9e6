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
        /** Trusted, since the key is unset. */
        DEFAULT,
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

    /** Returns whether credentials are configured that a local proxy bypasses, probably without the operator knowing. */
    public boolean needsLocalTrustWarning() {
        return localTrust == LocalTrust.DEFAULT && operators.hasCredentials();
    }
}
