package io.covey.server.management;

import io.covey.admin.ApiTokens;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.auth.password.ApiTokenFile;
import io.covey.broker.spi.Peer;
import io.covey.config.ConfigurationException;
import io.covey.config.UnusableFileException;
import io.covey.config.WatchedFile;
import io.covey.management.access.ManagementAuthenticator;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.server.settings.LocalToken;
import io.covey.server.settings.ManagementSettings;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates users and API tokens on the management port. As for MQTT clients, passwords are verified on a separate
 * thread.
 */
final class ManagementUsers implements ManagementAuthenticator {
    /** The interval at which the files are checked for changes. */
    static final long POLL_MILLIS = 2_000;

    /** The maximum number of pending password verifications. */
    private static final int WAITING_MAX = 16;

    private final @Nullable AuthenticatorChain users;
    private final Map<String, ManagementRole> roles;
    private final @Nullable WatchedFile<ApiTokenFile> tokens;
    private final LocalToken localToken;
    private final ApiTokens storedTokens;
    private final Supplier<String> restriction;

    private ManagementUsers(
            @Nullable AuthenticatorChain users,
            ManagementSettings settings,
            @Nullable WatchedFile<ApiTokenFile> tokens,
            LocalToken localToken,
            ApiTokens storedTokens,
            Supplier<String> restriction) {
        this.restriction = restriction;
        this.storedTokens = storedTokens;
        this.localToken = localToken;
        this.users = users;
        this.roles = settings.roles();
        this.tokens = tokens;
    }

    /** Loads the files, which {@link ManagementSettings#check} has already validated. */
    static ManagementUsers open(
            ManagementSettings settings, LocalToken localToken, ApiTokens storedTokens, Supplier<String> restriction) {
        try {
            return new ManagementUsers(
                    settings.usersFile() == null ? null : AuthenticatorChain.ofUsers(settings.usersFile(), WAITING_MAX),
                    settings,
                    settings.tokensFile() == null ? null : ApiTokenFile.watch(settings.tokensFile()),
                    localToken,
                    storedTokens,
                    restriction);
        } catch (UnusableFileException changedSince) {
            throw new ConfigurationException(String.valueOf(changedSince.getMessage()));
        }
    }

    @Override
    public boolean hasCredentials() {
        return users != null || tokens != null || !storedTokens.isEmpty();
    }

    @Override
    public boolean hasPasswords() {
        return users != null;
    }

    @Override
    public String restriction() {
        return restriction.get();
    }

    @Override
    public @Nullable Path localTokenFile() {
        return localToken.file();
    }

    @Override
    public boolean isLocalToken(byte[] token) {
        return localToken.matches(token);
    }

    @Override
    public void authenticate(@Nullable String user, byte[] secret, Consumer<Result> answer) {
        if (user == null) {
            answer.accept(ofToken(secret));
        } else if (users == null) {
            answer.accept(Result.WRONG);
        } else {
            Connect connect = new Connect(ProtocolVersion.V5, false, true, 0, Properties.EMPTY, "", null, user, secret);
            users.authenticate(
                    connect,
                    new Peer("", "management", null, null),
                    step -> answer.accept(ofUser(user, step.reason())));
        }
    }

    private Result ofUser(String user, ReasonCode reason) {
        if (reason == ReasonCode.SUCCESS) {
            return Result.of(Grant.of(roles.getOrDefault(user, ManagementRole.READ)));
        }
        return reason == ReasonCode.SERVER_BUSY ? Result.BUSY : Result.WRONG;
    }

    @Override
    public String describeToken(byte[] token) {
        ApiTokens.Token stored = storedTokens.find(token);
        return stored == null ? ManagementAuthenticator.super.describeToken(token) : "the token " + stored.name();
    }

    @Override
    public String describeRejection(byte[] token) {
        ApiTokens.Token stored = storedTokens.find(token);
        return stored == null || stored.expiresAt() == null
                ? ManagementAuthenticator.super.describeRejection(token)
                : "the token " + stored.name() + " expired at " + stored.expiresAt() + "; create a new one";
    }

    private Result ofToken(byte[] token) {
        ApiTokens.Token stored = storedTokens.find(token);
        if (stored != null) {
            return Result.of(storedTokens.use(stored, Instant.now()) ? stored.grant() : null);
        }
        return Result.of(tokens == null ? null : tokens.content().grantOf(token));
    }

    /** Reloads the files if they have changed. Blocks on disk I/O. */
    void refresh() {
        if (users != null) {
            users.refresh();
        }
        if (tokens != null) {
            tokens.refresh();
        }
    }
}
