package io.covey.auth;

import io.covey.access.AccessControl;
import io.covey.access.CertificateAttributes;
import io.covey.access.ClientIdentity;
import io.covey.broker.Authenticator;
import io.covey.broker.EnhancedAuthentication;
import io.covey.broker.Peer;
import io.covey.config.Configuration;
import io.covey.config.UnusableFileException;
import io.covey.connection.AuthenticationStep;
import io.covey.connection.Credential;
import io.covey.protocol.Connect;
import io.covey.protocol.ReasonCode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates clients by trying each provider in order until one knows the client, then gets its permissions from the
 * access control.
 */
public final class AuthenticatorChain implements Authenticator, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuthenticatorChain.class);
    private static final int REFRESH_SECONDS = 1;

    private final List<AuthProvider> methods;
    private final AnonymousAccess anonymous;
    private final ClusterAccounts accounts;
    private final boolean bindsSessions;
    private final AccessControl access;
    private final AuthThreadPool threads;
    private final ScheduledExecutorService refresher =
            Executors.newSingleThreadScheduledExecutor(AuthThreadPool.named("covey-auth-file"));

    /** Which of the clients that no provider knows may connect, as anonymous clients. */
    enum AnonymousAccess {
        NONE,
        WITHOUT_CREDENTIALS,
        /** No authentication method is configured, so a password that cannot be checked is ignored. */
        ALL
    }

    /**
     * @param bindsSessions whether a session can only be opened by the user who created it
     * @param threads the providers' thread pool, which {@link #close} shuts down
     */
    AuthenticatorChain(
            List<AuthProvider> methods,
            AnonymousAccess anonymous,
            ClusterAccounts accounts,
            boolean bindsSessions,
            AccessControl access,
            AuthThreadPool threads) {
        this.bindsSessions = bindsSessions;
        this.methods = List.copyOf(methods);
        this.anonymous = anonymous;
        this.accounts = accounts;
        this.access = access;
        this.threads = threads;
        refreshLater();
    }

    /**
     * Creates a chain that accepts only the users of a password file, without ACLs.
     *
     * @param waitingMax how many passwords may be queued for verification
     * @throws UnusableFileException if the file cannot be used
     */
    public static AuthenticatorChain ofUsers(Path passwordFile, int waitingMax) throws UnusableFileException {
        AuthThreadPool threads = new AuthThreadPool(1, waitingMax);
        return new AuthenticatorChain(
                List.of(PasswordFileAuthProvider.open(
                        passwordFile, ClusterAccounts.NONE, threads, new VerifiedPasswordCache(), true)),
                AnonymousAccess.NONE,
                ClusterAccounts.NONE,
                false,
                AccessControl.OPEN,
                threads);
    }

    @Override
    public void authenticate(Connect connect, Peer peer, Consumer<AuthenticationStep> answer) {
        AuthRequest client = new AuthRequest(connect, peer);
        String ban = accounts.ban(client.clientId(), client.userName(), client.host());
        if (ban == null) {
            ask(0, client, answer);
        } else {
            answer.accept(AuthenticationStep.refused(ReasonCode.BANNED, ban)); // before any costly verification
        }
    }

    @Override
    public @Nullable EnhancedAuthentication enhanced(Connect connect, String method, Peer peer) {
        AuthRequest client = new AuthRequest(connect, peer);
        for (AuthProvider each : methods) {
            AuthExchange first = each.dialogue(method, client);
            if (first != null) {
                return new EnhancedAuthSession(
                        () -> Objects.requireNonNullElse(each.dialogue(method, client), first),
                        (reply, answer) -> answer(reply, client, answer));
            }
        }
        return null;
    }

    private void ask(int next, AuthRequest client, Consumer<AuthenticationStep> answer) {
        if (next == methods.size()) {
            answer(AuthExchange.Reply.end(ofNobody(client)), client, answer);
            return;
        }
        methods.get(next).check(client, verdict -> {
            if (verdict instanceof AuthResult.Unknown) {
                ask(next + 1, client, answer);
            } else {
                answer(AuthExchange.Reply.end(verdict), client, answer);
            }
        });
    }

    /** Returns the result for a client that no provider knows. */
    private AuthResult ofNobody(AuthRequest client) {
        if (client.isAnonymous()) {
            return allowsAnonymous() ? AuthResult.accepted(null) : AuthResult.refused(ReasonCode.NOT_AUTHORIZED);
        }
        return anonymous == AnonymousAccess.ALL ? AuthResult.accepted(null) : AuthResult.refused("");
    }

    private void answer(AuthExchange.Reply reply, AuthRequest client, Consumer<AuthenticationStep> answer) {
        if (reply.verdict() instanceof AuthResult.Accepted accepted) {
            ClientIdentity identity = identity(client, accepted);
            String user = accepted.userName() == null ? client.userName() : accepted.userName();
            String ban = accounts.ban(identity.clientId(), user, identity.address());
            if (ban != null) {
                answer.accept(AuthenticationStep.refused(ReasonCode.BANNED, ban));
                return;
            }
            Credential credential = untilBanned(accepted.credential(), identity, user);
            access.permit(identity, permissions -> {
                if (permissions == null) {
                    answer.accept(AuthenticationStep.refused(
                            ReasonCode.SERVER_UNAVAILABLE,
                            "the authorization service (access.http.url) did not return the client's rules"));
                } else {
                    answer.accept(AuthenticationStep.success(reply.data(), permissions, accepted.validMillis())
                            .identifiedBy(credential, sessionUser(accepted)));
                }
            });
        } else if (reply.verdict() instanceof AuthResult.Refused refused) {
            answer.accept(AuthenticationStep.refused(refused.reason(), refused.why()));
        }
    }

    private Credential untilBanned(Credential credential, ClientIdentity client, @Nullable String user) {
        return () -> {
            String ban = accounts.ban(client.clientId(), user, client.address());
            return ban == null ? credential.revocation() : ban;
        };
    }

    /** Returns whether a client can connect without credentials. */
    public boolean allowsAnonymous() {
        return anonymous != AnonymousAccess.NONE;
    }

    /** Returns the users of the password file, which are none if no file is configured. */
    public PasswordFile passwordFile() {
        for (AuthProvider method : methods) {
            if (method instanceof PasswordFileAuthProvider passwords) {
                return passwords.file();
            }
        }
        return PasswordFile.empty();
    }

    /** Returns the access control that authorizes this chain's clients. */
    public AccessControl access() {
        return access;
    }

    private @Nullable String sessionUser(AuthResult.Accepted accepted) {
        return bindsSessions ? Objects.requireNonNullElse(accepted.userName(), "") : null;
    }

    private static ClientIdentity identity(AuthRequest client, AuthResult.Accepted accepted) {
        Map<String, String> attributes =
                new HashMap<>(CertificateAttributes.of(client.peer().certificate()));
        attributes.putAll(accepted.attributes());
        return new ClientIdentity(client.clientId(), accepted.userName(), client.host(), attributes);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task logs its own failures
    private void refreshLater() {
        refresher.scheduleWithFixedDelay(
                () -> {
                    try {
                        refresh();
                    } catch (RuntimeException bug) {
                        // An uncaught exception would cancel the timer.
                        LOG.error("failed to reload the user and ACL files", bug);
                    }
                },
                REFRESH_SECONDS,
                REFRESH_SECONDS,
                TimeUnit.SECONDS);
    }

    /** Returns a number that grows whenever credentials may have been revoked. */
    public int revision() {
        return methods.stream().mapToInt(AuthProvider::revision).sum();
    }

    /** Reloads changed files. Thread-safe. */
    public void refresh() {
        methods.forEach(AuthProvider::refresh);
        access.refresh();
    }

    /** Applies the ACL rules of a changed configuration. Throws like {@link AccessControl#change}. */
    public void changeRules(Configuration configuration) {
        access.change(configuration);
    }

    /** Stops all threads. Waiting clients get no result. */
    @Override
    public void close() {
        refresher.shutdownNow();
        methods.forEach(AuthProvider::close);
        access.close();
        threads.close();
    }
}
