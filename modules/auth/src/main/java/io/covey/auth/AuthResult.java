package io.covey.auth;

import io.covey.connection.AuthenticationStep;
import io.covey.connection.Credential;
import io.covey.protocol.ReasonCode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What one log-in method says of a client. */
sealed interface AuthResult {
    /** The client is nobody that this method knows: the next method is asked. */
    record Unknown() implements AuthResult {}

    /**
     * The client has proved who it is.
     *
     * @param userName the user that the access rules go by, or null
     * @param attributes further facts for access rules, by name
     * @param validMillis how long the proof holds, or {@link AuthenticationStep#FOR_EVER}
     * @param credential reports a later revocation
     */
    record Accepted(@Nullable String userName, Map<String, String> attributes, long validMillis, Credential credential)
            implements AuthResult {
        Accepted(@Nullable String userName, Map<String, String> attributes, long validMillis) {
            this(userName, attributes, validMillis, Credential.IRREVOCABLE);
        }
    }

    /**
     * The client must not connect, whatever other methods would say.
     *
     * @param why what was wrong and what to do, for the log of the operator; empty where the reason says it all
     */
    record Refused(ReasonCode reason, String why) implements AuthResult {}

    /** The client is nobody that this method knows. */
    static AuthResult unknown() {
        return new Unknown();
    }

    /** The client is this user. */
    static AuthResult accepted(@Nullable String userName) {
        return new Accepted(userName, Map.of(), AuthenticationStep.FOR_EVER);
    }

    /** The client is this user until the credential is revoked. */
    static AuthResult accepted(@Nullable String userName, Credential credential) {
        return new Accepted(userName, Map.of(), AuthenticationStep.FOR_EVER, credential);
    }

    static AuthResult refused(ReasonCode reason) {
        return new Refused(reason, "");
    }

    /** The credentials are wrong, for this reason. */
    static AuthResult refused(String why) {
        return new Refused(ReasonCode.BAD_USER_NAME_OR_PASSWORD, why);
    }
}
