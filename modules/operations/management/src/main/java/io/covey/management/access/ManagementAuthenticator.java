package io.covey.management.access;

import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Authenticates the users and tokens of the management port. */
public interface ManagementAuthenticator {
    /** The {@link #restriction} of a node that does not know yet whether the cluster stores users, tokens or rules. */
    String STARTING = "the node has not loaded the stored users, tokens and ACL yet";

    /**
     * The result of authentication.
     *
     * @param grant the caller's rights, or null if it is not authenticated
     * @param isBusy whether too many password checks are in progress
     */
    record Result(@Nullable Grant grant, boolean isBusy) {
        public static final Result READ = of(Grant.of(ManagementRole.READ));
        public static final Result OPERATE = of(Grant.of(ManagementRole.OPERATE));
        public static final Result WRONG = of(null);
        public static final Result BUSY = new Result(null, true);

        public static Result of(@Nullable Grant grant) {
            return new Result(grant, false);
        }
    }

    /**
     * Returns whether any user or token is configured. Otherwise, remote callers can reach only health checks and
     * metrics.
     */
    boolean hasCredentials();

    /** Returns whether any user has a password, so that a browser's password prompt can succeed. */
    boolean hasPasswords();

    /**
     * Returns what restricts MQTT clients, as a clause such as "auth.password-file is set", or the empty string if the
     * node has no authentication and no ACL. Returns {@link #STARTING} until the node knows.
     */
    String restriction();

    /** Returns the file that has the token for the command line, or null if the node has not written one. */
    @Nullable
    Path localTokenFile();

    /** Returns whether this is the token that the node wrote to its data directory for the command line. */
    boolean isLocalToken(byte[] token);

    /** Describes a valid token for the audit log, without revealing it. */
    default String describeToken(byte[] token) {
        return "a token";
    }

    /** Returns why {@link #authenticate} has rejected a token. */
    default String describeRejection(byte[] token) {
        return "wrong token";
    }

    /**
     * Verifies credentials. Must not block; the callback may run on any thread.
     *
     * @param user the user name, or null if the secret is a token
     * @param secret the password or the token
     */
    void authenticate(@Nullable String user, byte[] secret, Consumer<Result> answer);
}
