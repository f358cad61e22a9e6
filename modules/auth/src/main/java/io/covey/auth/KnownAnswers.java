package io.covey.auth;

import io.covey.access.RecentAnswers;
import io.covey.connection.AuthenticationStep;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** Clients that a service has let in lately, with the same credentials. Keeps no passwords but MACs. Any thread may use it. */
final class KnownAnswers {
    private final SecretMac mac = new SecretMac();
    private final RecentAnswers<String, Verdict.Accepted> known;

    /** @param keptSeconds how long an answer is used again; 0: never */
    KnownAnswers(int keptSeconds) {
        known = new RecentAnswers<>(keptSeconds);
    }

    /** The answer for the same client with the same credentials, or null. */
    @Nullable
    Verdict find(LogInRequest client, long nowNanos) {
        return known.areKept() ? known.find(key(client), nowNanos) : null;
    }

    void add(LogInRequest client, Verdict.Accepted verdict, long nowNanos) {
        if (known.areKept() && verdict.validMillis() == AuthenticationStep.FOR_EVER) {
            known.add(key(client), verdict, nowNanos);
        }
    }

    private String key(LogInRequest client) {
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
