package io.covey.auth;

import io.covey.access.ResponseCache;
import io.covey.connection.AuthenticationStep;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** Clients that a service has let in lately, with the same credentials. Keeps no passwords but MACs. Any thread may use it. */
final class AuthResultCache {
    private final SecretMac mac = new SecretMac();
    private final ResponseCache<String, AuthResult.Accepted> known;

    /** @param keptSeconds how long an answer is used again; 0: never */
    AuthResultCache(int keptSeconds) {
        known = new ResponseCache<>(keptSeconds);
    }

    /** The answer for the same client with the same credentials, or null. */
    @Nullable
    AuthResult find(AuthRequest client, long nowNanos) {
        return known.areKept() ? known.find(key(client), nowNanos) : null;
    }

    void add(AuthRequest client, AuthResult.Accepted verdict, long nowNanos) {
        if (known.areKept() && verdict.validMillis() == AuthenticationStep.FOR_EVER) {
            known.add(key(client), verdict, nowNanos);
        }
    }

    private String key(AuthRequest client) {
        // Covers every credential and peer property that a request or a query can contain.
        X509Certificate certificate = client.peer().certificate();
        return mac.text(
                client.password(),
                client.connect().password() == null ? "" : "=",
                client.clientId(),
                client.userName() == null ? "" : "=" + client.userName(),
                client.host(),
                client.peer().listener(),
                certificate == null ? "" : certificate.getSubjectX500Principal().getName());
    }
}
