package io.covey.connection;

import io.covey.protocol.ReasonCode;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What an authenticator says when it was asked: the end of an authentication or one step of it [MQTT 5.0, 4.12].
 *
 * @param reason Success, Continue authentication (only where the CONNECT named an Authentication Method), or why the client is refused
 * @param data Authentication Data for the client, or null; not to be modified
 * @param permissions what the client may do from now on; matters with Success only
 * @param validMillis how long the client may stay connected unless it authenticates again, or {@link #FOR_EVER}; matters with Success only
 * @param why what was wrong and what to do, for the operator's log and never for the client; empty where the reason says it all
 * @param credential what the client authenticated with; not part of {@link #equals}
 * @param sessionUser the user to bind the session to: empty for an anonymous client, null if sessions are not bound
 */
public record AuthenticationStep(
        ReasonCode reason,
        byte @Nullable [] data,
        Permissions permissions,
        long validMillis,
        String why,
        Credential credential,
        @Nullable String sessionUser) {
    /** The authentication holds as long as the connection. */
    public static final long FOR_EVER = Long.MAX_VALUE;

    /** The client is who it says it is, and may do everything. */
    public static final AuthenticationStep SUCCESS = new AuthenticationStep(ReasonCode.SUCCESS, null);

    public AuthenticationStep {
        if (!reason.isError() && reason != ReasonCode.SUCCESS && reason != ReasonCode.CONTINUE_AUTHENTICATION) {
            throw new IllegalArgumentException(reason + " neither ends nor continues an authentication");
        }
    }

    /** Success, as long as the connection lasts. */
    public static AuthenticationStep success(Permissions permissions) {
        return success(null, permissions, FOR_EVER);
    }

    /** Success, with data for the client, for a time. */
    public static AuthenticationStep success(byte @Nullable [] data, Permissions permissions, long validMillis) {
        return new AuthenticationStep(
                ReasonCode.SUCCESS, data, permissions, validMillis, "", Credential.IRREVOCABLE, null);
    }

    /** A step of a client that may do everything. */
    public AuthenticationStep(ReasonCode reason, byte @Nullable [] data) {
        this(reason, data, Permissions.ALL, FOR_EVER, "", Credential.IRREVOCABLE, null);
    }

    /** The end without data: Success, or the reason to refuse with. */
    public static AuthenticationStep of(ReasonCode reason) {
        return reason == ReasonCode.SUCCESS ? SUCCESS : new AuthenticationStep(reason, null);
    }

    /** The client is refused, for a reason that the operator's log tells in words. */
    public static AuthenticationStep refused(ReasonCode reason, String why) {
        return new AuthenticationStep(reason, null, Permissions.ALL, FOR_EVER, why, Credential.IRREVOCABLE, null);
    }

    /** Returns this step with the client's credential and the user to bind its session to. */
    public AuthenticationStep identifiedBy(Credential used, @Nullable String user) {
        return new AuthenticationStep(reason, data, permissions, validMillis, why, used, user);
    }

    /** The client is asked for more. */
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

    /** Without the data, which are nobody's to read. */
    @Override
    public String toString() {
        return "AuthenticationStep[" + reason + "]";
    }
}
