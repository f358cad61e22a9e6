package io.covey.management;

import java.util.Set;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Who may use the management port. Health is for everybody.
 *
 * @param hosts names of this machine, in lower case, beside localhost and literal addresses. Requests without credentials must use one of them
 * @param metricsOpen whether metrics are for everybody
 * @param localTrust whether requests from the node's own host need credentials
 * @param certificate what the port shows its clients, or null if it speaks HTTP
 */
public record ManagementAccess(
        Operators operators,
        Set<String> hosts,
        boolean metricsOpen,
        LocalTrust localTrust,
        @Nullable X509KeyManager certificate) {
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

    /** Returns whether credentials are configured that a local proxy bypasses, probably without the operator knowing. */
    public boolean needsLocalTrustWarning() {
        return localTrust == LocalTrust.DEFAULT && operators.areNamed();
    }
}
