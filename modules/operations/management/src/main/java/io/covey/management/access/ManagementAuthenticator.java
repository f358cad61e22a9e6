package io.covey.management.access;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Authenticates the users and tokens of the management port. */
public interface ManagementAuthenticator {
    /** The result of authentication: the caller's role, or a failure. */
    enum Result {
        /** The caller has read-only access. */
        READ,
        /** The caller may also make changes. */
        OPERATE,
        /** The credentials are invalid. */
        WRONG,
        /** Too many password checks are in progress. */
        BUSY
    }

    /**
     * Returns whether any user or token is configured. Otherwise, remote callers can reach only health checks and
     * metrics.
     */
    boolean hasCredentials();

    /** Returns whether this is the token that the node wrote to its data directory for the command line. */
    boolean isLocalToken(byte[] token);

    /** Describes a valid token for the audit log, without revealing it. */
    default String describeToken(byte[] token) {
        return "a token";
    }

    /**
     * Verifies credentials. Must not block; the callback may run on any thread.
     *
     * @param user the user name, or null if the secret is a token
     * @param secret the password or the token
     */
    void authenticate(@Nullable String user, byte[] secret, Consumer<Result> answer);
}
