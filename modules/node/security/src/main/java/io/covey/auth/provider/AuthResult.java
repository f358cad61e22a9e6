package io.covey.auth.provider;

import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.protocol.ReasonCode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The result of one {@link AuthProvider}. */
public sealed interface AuthResult {
    /** The provider does not know the client, so the next one is tried. */
    record Unknown() implements AuthResult {}

    /**
     * The client is authenticated.
     *
     * @param userName the user for ACLs, or null
     * @param attributes further values for ACLs, by name
     * @param validMillis how long the authentication lasts, or {@link AuthenticationStep#NO_EXPIRY}
     * @param credential reports a later revocation
     */
    record Accepted(@Nullable String userName, Map<String, String> attributes, long validMillis, Credential credential)
            implements AuthResult {
        public Accepted(@Nullable String userName, Map<String, String> attributes, long validMillis) {
            this(userName, attributes, validMillis, Credential.IRREVOCABLE);
        }
    }

    /**
     * The client is refused, and no further provider is tried.
     *
     * @param why the cause and remedy, for the log; empty if the reason code is sufficient
     */
    record Refused(ReasonCode reason, String why) implements AuthResult {}

    /** Returns the result that passes the client on to the next provider. */
    static AuthResult unknown() {
        return new Unknown();
    }

    /** Returns a successful result for this user. */
    static AuthResult accepted(@Nullable String userName) {
        return new Accepted(userName, Map.of(), AuthenticationStep.NO_EXPIRY);
    }

    /** Returns a successful result that holds until the credential is revoked. */
    static AuthResult accepted(@Nullable String userName, Credential credential) {
        return new Accepted(userName, Map.of(), AuthenticationStep.NO_EXPIRY, credential);
    }

    static AuthResult refused(ReasonCode reason) {
        return new Refused(reason, "");
    }

    /** Returns a refusal for invalid credentials, with the cause for the log. */
    static AuthResult refused(String why) {
        return new Refused(ReasonCode.BAD_USER_NAME_OR_PASSWORD, why);
    }
}
