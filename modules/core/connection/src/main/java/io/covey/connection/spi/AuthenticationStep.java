package io.covey.connection.spi;

import io.covey.protocol.Identity;
import io.covey.protocol.ReasonCode;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An authenticator's result: the final outcome of an authentication, or one step of an enhanced authentication
 * [MQTT 5.0, 4.12].
 *
 * @param reason Success, Continue authentication (only if the CONNECT had an Authentication Method), or the reason for
 *     refusing the client
 * @param data Authentication Data for the client, or null; must not be modified
 * @param permissions the client's permissions; used only with Success
 * @param validMillis how long the client may stay connected without re-authenticating, or {@link #NO_EXPIRY}; used only
 *     with Success
 * @param why the cause and remedy of a failure, for the log and never for the client; empty if the reason code is
 *     sufficient
 * @param credential the credential that the client used; not part of {@link #equals}
 * @param sessionUser the user to bind the session to: empty for an anonymous client, null if sessions are not bound
 * @param identity who the client is and which method has decided, or null if the authenticator checks nobody; not part
 *     of {@link #equals}
 */
public record AuthenticationStep(
        ReasonCode reason,
        byte @Nullable [] data,
        Permissions permissions,
        long validMillis,
        String why,
        Credential credential,
        @Nullable String sessionUser,
        @Nullable Identity identity) {
    /** The validity of an authentication that lasts for the whole connection. */
    public static final long NO_EXPIRY = Long.MAX_VALUE;

    /** A successful authentication with unrestricted permissions. */
    public static final AuthenticationStep SUCCESS = new AuthenticationStep(ReasonCode.SUCCESS, null);

    public AuthenticationStep {
        if (!reason.isError() && reason != ReasonCode.SUCCESS && reason != ReasonCode.CONTINUE_AUTHENTICATION) {
            throw new IllegalArgumentException(
                    "reason must be SUCCESS, CONTINUE_AUTHENTICATION or an error, but is " + reason);
        }
    }

    /** Returns a successful result that does not expire. */
    public static AuthenticationStep success(Permissions permissions) {
        return success(null, permissions, NO_EXPIRY);
    }

    /** Returns a successful result with Authentication Data and a limited validity. */
    public static AuthenticationStep success(byte @Nullable [] data, Permissions permissions, long validMillis) {
        return new AuthenticationStep(
                ReasonCode.SUCCESS, data, permissions, validMillis, "", Credential.IRREVOCABLE, null, null);
    }

    /** Creates a step with unrestricted permissions and no expiry. */
    public AuthenticationStep(ReasonCode reason, byte @Nullable [] data) {
        this(reason, data, Permissions.ALL, NO_EXPIRY, "", Credential.IRREVOCABLE, null, null);
    }

    /** Returns a final result without data: Success, or a refusal with the given reason. */
    public static AuthenticationStep of(ReasonCode reason) {
        return reason == ReasonCode.SUCCESS ? SUCCESS : new AuthenticationStep(reason, null);
    }

    /** Returns a refusal with an explanation for the log. */
    public static AuthenticationStep refused(ReasonCode reason, String why) {
        return new AuthenticationStep(
                reason, null, Permissions.ALL, NO_EXPIRY, why, Credential.IRREVOCABLE, null, null);
    }

    /** Returns this step with the client's credential and the user to bind its session to. */
    public AuthenticationStep identifiedBy(Credential used, @Nullable String user) {
        return new AuthenticationStep(reason, data, permissions, validMillis, why, used, user, identity);
    }

    /** Returns this step with the identity that the client was accepted or refused as. */
    public AuthenticationStep withIdentity(Identity found) {
        return new AuthenticationStep(reason, data, permissions, validMillis, why, credential, sessionUser, found);
    }

    /** Returns a challenge, which continues an enhanced authentication. */
    public static AuthenticationStep challenge(byte @Nullable [] data) {
        return new AuthenticationStep(ReasonCode.CONTINUE_AUTHENTICATION, data);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AuthenticationStep that
                && reason == that.reason
                && Arrays.equals(data, that.data)
                && permissions.equals(that.permissions)
                && validMillis == that.validMillis
                && why.equals(that.why)
                && Objects.equals(sessionUser, that.sessionUser);
    }

    @Override
    public int hashCode() {
        return Objects.hash(reason, Arrays.hashCode(data), permissions, validMillis, why, sessionUser);
    }

    /** Omits the Authentication Data, which is secret. */
    @Override
    public String toString() {
        return "AuthenticationStep[" + reason + "]";
    }
}
