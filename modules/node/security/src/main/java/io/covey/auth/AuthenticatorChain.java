package io.covey.auth;

import io.covey.access.AccessControl;
import io.covey.access.ClientIdentity;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.password.PasswordFile;
import io.covey.auth.password.PasswordFileAuthProvider;
import io.covey.auth.password.UserLookup;
import io.covey.auth.provider.AuthExchange;
import io.covey.auth.provider.AuthProvider;
import io.covey.auth.provider.AuthRequest;
import io.covey.auth.provider.AuthResult;
import io.covey.auth.provider.AuthThreadPool;
import io.covey.broker.spi.Authenticator;
import io.covey.broker.spi.EnhancedAuthentication;
import io.covey.broker.spi.Peer;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.config.ListenerKeys;
import io.covey.config.ManagementKeys;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.topic.Namespace;
import io.covey.reload.PreparedChange;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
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

    /** The broker refuses a client after ten seconds without a result, so a replaced backend is unused after that. */
    private static final int RETIRE_SECONDS = 10;

    private volatile AuthProviders providers;

    /** Counts the replacements of providers. */
    private final AtomicInteger generation = new AtomicInteger();

    private final ClusterAccounts accounts;
    private final Tenancy tenancy;
    private final ClientAdmission admission;

    private final AccessControl access;
    private final AuthThreadPool threads;
    private final ScheduledExecutorService refresher =
            Executors.newSingleThreadScheduledExecutor(AuthThreadPool.named("covey-auth-file"));

    /** Which of the clients that no provider knows may connect, as anonymous clients. */
    enum AnonymousAccess {
        NONE,
        WITHOUT_CREDENTIALS,
        /** No authentication method is configured, so a password that cannot be checked is ignored. */
        ALL;

        static AnonymousAccess of(boolean allowsAnonymous, boolean hasMethod) {
            if (!allowsAnonymous) {
                return NONE;
            }
            return hasMethod ? WITHOUT_CREDENTIALS : ALL;
        }

        boolean admits(boolean hasNoCredentials) {
            return this == ALL || (this == WITHOUT_CREDENTIALS && hasNoCredentials);
        }
    }

    /**
     * How the clients of a listener are authenticated.
     *
     * @param methods the providers, in the order in which they are tried
     * @param userNameIsClientId whether the listener has replaced the client id with the user name in CONNECT
     */
    record Policy(List<AuthProvider> methods, AnonymousAccess anonymous, boolean userNameIsClientId) {}

    /** @param providers {@link #close} also shuts down their thread pool */
    AuthenticatorChain(AuthProviders providers, OwnerNames owners, Tenancy tenancy, AccessControl access) {
        this.providers = providers;
        this.tenancy = tenancy;
        this.accounts = providers.shared.accounts();
        this.admission = new ClientAdmission(accounts, tenancy, access, owners, () -> this.providers);
        this.access = access;
        this.threads = providers.shared.threads();
        refreshLater();
    }

    /**
     * Creates a chain that accepts only the users of a password file, without ACLs.
     *
     * @param waitingMax how many passwords may be queued for verification
     * @throws ConfigurationException if the file cannot be used
     */
    public static AuthenticatorChain ofUsers(Path passwordFile, int waitingMax) {
        Map<String, String> keys = Map.of(
                AuthKeys.PASSWORD_FILE.name(), passwordFile.toString(),
                AuthKeys.PASSWORD_THREADS.name(), "1",
                AuthKeys.PASSWORD_WAITING.name(), Integer.toString(waitingMax));
        return AuthSettings.of(ConfigurationLoader.load(keys, ManagementKeys.USERS_FILE.name()))
                .open(AccessControl.OPEN);
    }

    @Override
    public void authenticate(Connect connect, Peer peer, Consumer<AuthenticationStep> answer) {
        AuthRequest client = new AuthRequest(connect, peer, tenancy.ofListener(peer.listener()));
        String ban = accounts.ban(client.clientId(), client.userName(), client.host());
        if (ban == null) {
            checkFrom(0, client, policy(client), answer);
        } else {
            answer.accept(AuthenticationStep.refused(ReasonCode.BANNED, ban)); // before any costly verification
        }
    }

    @Override
    public @Nullable EnhancedAuthentication enhanced(Connect connect, String method, Peer peer) {
        AuthRequest client = new AuthRequest(connect, peer, tenancy.ofListener(peer.listener()));
        for (AuthProvider each : policy(client).methods()) {
            AuthExchange first = each.dialogue(method, client);
            if (first != null) {
                return new EnhancedAuthSession(
                        () -> Objects.requireNonNullElse(each.dialogue(method, client), first),
                        (reply, answer) -> admission.decide(reply, each, client, policy(client), answer));
            }
        }
        return null;
    }

    @Override
    public void renew(Credential credential, Peer peer, Consumer<AuthenticationStep> answer) {
        admission.renew(
                (ClientAdmission.AdmittedCredential) credential,
                peer,
                answer,
                (connect, decided) -> authenticate(connect, peer, decided));
    }

    /**
     * Prepares to compare what clients may do now and after a change. Blocks on disk I/O.
     *
     * @param users the stored users after the change
     * @param addsRules whether the change stores a role or the rules of a user
     * @param changesAcl whether the rules of clients may change although their users and roles do not
     * @throws ConfigurationException if a rule or a file of the new configuration is invalid
     */
    public AccessPreview preview(
            Configuration next,
            Function<String, ClusterAccounts.@Nullable User> users,
            boolean addsRules,
            boolean changesAcl) {
        return new AccessPreview(this, tenancy, accounts, users, next, access.preview(next, addsRules), changesAcl);
    }

    private Policy policy(AuthRequest client) {
        return providers.policy(client.peer().listener());
    }

    /** Keeps to one policy, because a reload in between could make it skip a method. */
    private void checkFrom(int next, AuthRequest client, Policy policy, Consumer<AuthenticationStep> respond) {
        List<AuthProvider> methods = policy.methods();
        if (next == methods.size()) {
            admission.decide(AuthExchange.Reply.end(ofNobody(client, policy)), null, client, policy, respond);
            return;
        }
        methods.get(next).check(client, verdict -> {
            if (verdict instanceof AuthResult.Unknown) {
                checkFrom(next + 1, client, policy, respond);
            } else {
                admission.decide(AuthExchange.Reply.end(verdict), methods.get(next), client, policy, respond);
            }
        });
    }

    /** Returns the result for a client that no provider knows. */
    private AuthResult ofNobody(AuthRequest client, Policy policy) {
        String listener = client.peer().listener();
        boolean isAnonymous = client.isAnonymous();
        if (!policy.anonymous().admits(isAnonymous)) {
            return isAnonymous ? AuthResult.refused(ReasonCode.NOT_AUTHORIZED) : AuthResult.refused("");
        }
        return AuthResult.accepted(
                null,
                () -> providers.policy(listener).anonymous().admits(isAnonymous)
                        ? null
                        : "the listener now requires authentication");
    }

    /** Returns whether a client without credentials can connect to any listener. */
    public boolean admitsAnonymous() {
        return configuration().listeners().stream().anyMatch(listener -> admitsAnonymous(listener.name()));
    }

    /** Returns whether a client without credentials passes a listener's TLS, authentication, tenancy and need for rules. */
    public boolean admitsAnonymous(String listener) {
        return allowsAnonymous(listener)
                && !requiresCertificate(listener)
                && tenancy.admitsAnonymous(listener)
                && !refusesWithoutRules(listener, "");
    }

    /** Returns whether every listener refuses a user who has neither a role nor rules. */
    public boolean refusesUsersWithoutRules() {
        return configuration().listeners().stream()
                .allMatch(listener -> refusesWithoutRules(listener.name(), PasswordFileAuthProvider.STORED));
    }

    /** @param method the empty string for an anonymous client */
    public boolean refusesWithoutRules(String listener, String method) {
        return access.ofListener(listener).refusal(new ClientIdentity("", null, "", Map.of()), listener, method)
                != null;
    }

    private boolean requiresCertificate(String listener) {
        Configuration now = configuration();
        return now.get(ListenerKeys.CLIENT_CERTIFICATES.named(listener)).equals("required")
                && (!now.get(ListenerKeys.CLIENT_CA_FILE.named(listener)).isEmpty()
                        || !now.get(ListenerKeys.CERTIFICATE_IDENTITY.named(listener))
                                .equals("none"));
    }

    /** Returns whether the authentication of any listener accepts a client without credentials. */
    public boolean allowsAnonymous() {
        return providers.listenerPolicies().stream().anyMatch(policy -> policy.anonymous() != AnonymousAccess.NONE);
    }

    boolean identifiesNobody() {
        return providers.isOpen() && !accounts.hasPasswords();
    }

    /** Returns whether a listener's authentication accepts a client without credentials. */
    public boolean allowsAnonymous(String listener) {
        return providers.policy(listener).anonymous() != AnonymousAccess.NONE;
    }

    /** Returns the names of a listener's authentication methods, in the order in which they are tried. */
    public List<String> methods(String listener) {
        return providers.policy(listener).methods().stream()
                .flatMap(method -> method instanceof PasswordFileAuthProvider passwords
                        ? passwords.names().stream()
                        : Stream.of(method.name()))
                .toList();
    }

    /** Returns the names of the node-wide methods that are not asked about a user who has a stored password. */
    public List<String> methodsAfterStoredUsers() {
        return providers.nodeWide.methods().stream()
                .dropWhile(method -> !(method instanceof PasswordFileAuthProvider))
                .skip(1)
                .map(AuthProvider::name)
                .toList();
    }

    /** Returns the users of the node-wide password file, which are none if no file is configured. */
    public PasswordFile passwordFile() {
        return passwordFile(providers.nodeWide);
    }

    /** Returns the users of the password file that a listener uses. */
    public PasswordFile passwordFile(String listener) {
        return passwordFile(providers.policy(listener));
    }

    /** Returns whether a user can authenticate without a stored password or a password file, such as by certificate. */
    public boolean hasExternalUsers() {
        return providers.nodeWide.methods().stream().anyMatch(method -> !(method instanceof PasswordFileAuthProvider));
    }

    private static PasswordFile passwordFile(Policy policy) {
        for (AuthProvider method : policy.methods()) {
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

    /**
     * Returns the client with the current rules and attributes of its stored user, whichever method has accepted it. If
     * its client id or user name has a tenant's prefix, the result is the identity within that tenant.
     */
    public ClientIdentity withStoredRules(ClientIdentity client) {
        return admission.withStoredRules(client);
    }

    /** Returns whether an operator has deleted the client's user. Needs what {@link #lookUp} loads. */
    boolean isDeleted(ClientIdentity client) {
        return admission.isDeleted(client);
    }

    /** Returns whether the client's user can no longer connect to a listener, because no password file has it. */
    boolean isUnknown(ClientIdentity client, String listener) {
        String user = client.userName();
        if (user == null
                || configuration().listeners().stream()
                        .noneMatch(each -> each.name().equals(listener))) {
            return false;
        }
        String scoped = Namespace.containing(client.clientId()).id(user);
        List<AuthProvider> methods = providers.policy(listener).methods();
        return !methods.isEmpty()
                && methods.stream()
                        .allMatch(method -> method instanceof PasswordFileAuthProvider passwords
                                && !passwords.knows(user)
                                && !passwords.knows(scoped));
    }

    /** Returns the namespaces in which the clients of a stored user keep their data. */
    public List<Namespace> namespacesOf(String user, Map<String, String> attributes) {
        return tenancy.namespacesOf(user, attributes);
    }

    /** Returns whether a scoped topic is in the namespace that the client has now [tenant isolation]. */
    boolean mayUse(ClientIdentity client, String topic) {
        Namespace own = Namespace.containing(client.clientId());
        return own.isTenant()
                ? own.owns(topic)
                : !Namespace.isScoped(topic) || tenancy.revocation(Namespace.ALL, client.userName()) == null;
    }

    /** Returns the owner for a session of this user name, or the empty string if no client could prove the name. */
    public String sessionOwnerOf(String userName, boolean hasStoredUsers) {
        return verifiesUsers(hasStoredUsers) ? OwnerNames.ofUser(userName) : "";
    }

    /** Returns whether clients can prove a user name, to which their sessions then belong. */
    public boolean bindsSessions(boolean hasStoredUsers) {
        return configuration().get(AuthKeys.BIND_SESSIONS) && verifiesUsers(hasStoredUsers);
    }

    private boolean verifiesUsers(boolean hasStoredUsers) {
        return hasStoredUsers
                || !allowsAnonymous()
                || providers.all().stream()
                        .anyMatch(method -> !(method instanceof PasswordFileAuthProvider passwords)
                                || passwords.file().users() > 0);
    }

    /** Starts loading the stored user that {@link #withStoredRules} needs for this client. */
    public UserLookup lookUp(ClientIdentity client) {
        return admission.lookUp(client);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task logs its own failures
    private void refreshLater() {
        refresher.scheduleWithFixedDelay(
                () -> {
                    try {
                        refresh();
                    } catch (RuntimeException | Error bug) {
                        // An uncaught exception would cancel the timer.
                        LOG.error("failed to reload the user and ACL files", bug);
                    }
                },
                REFRESH_SECONDS,
                REFRESH_SECONDS,
                TimeUnit.SECONDS);
    }

    /** Returns a number that changes whenever credentials may have been revoked. */
    public int revision() {
        int ofFiles = providers.all().stream().mapToInt(AuthProvider::revision).sum();
        return Objects.hash(generation.get(), ofFiles + tenancy.revision() + access.revision());
    }

    /** Describes each backend that cannot authenticate or authorize clients now, by the name of its method. */
    public Map<String, String> outages() {
        Map<String, String> outages = new TreeMap<>();
        providers
                .all()
                .forEach(each -> outages.compute(each.name(), (name, other) -> other == null ? each.outage() : other));
        outages.compute("authorization", (name, other) -> access.outage());
        return outages;
    }

    /** Reloads changed files. Thread-safe. */
    public void refresh() {
        providers.all().forEach(AuthProvider::refresh);
        access.refresh();
    }

    /** Applies the ACL rules of a changed configuration. Throws like {@link AccessControl#change}. */
    public void changeRules(Configuration configuration) {
        access.change(configuration);
    }

    /** Returns the configuration that the active methods were read from. */
    public Configuration configuration() {
        return providers.settings.configuration;
    }

    /**
     * Opens the methods, listener ACLs and authorization service of a reloaded configuration. Connected clients stay,
     * unless their password is gone or they may no longer be anonymous. Blocks on disk I/O.
     *
     * @throws ConfigurationException if a setting or a file is invalid
     */
    public PreparedChange prepare(Configuration now) {
        AuthProviders before = providers;
        if (Stream.of("auth.", "listeners.", "access.http.")
                .allMatch(keys -> now.section(keys).equals(configuration().section(keys)))) {
            return PreparedChange.NONE;
        }
        PreparedChange tenants = tenancy.prepareListeners(now);
        AuthProviders next = new AuthProviders(before.settings.reloaded(now), before.shared, before);
        PreparedChange methods = PreparedChange.of(() -> use(next), () -> next.closeBackendsExceptOf(before));
        try {
            return PreparedChange.all(List.of(access.prepareSources(now), tenants, methods));
        } catch (ConfigurationException invalid) {
            methods.discard();
            throw invalid;
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // closing a provider does not fail
    private void use(AuthProviders next) {
        AuthProviders before = providers;
        next.succeed(before);
        providers = next;
        generation.incrementAndGet();
        LOG.info("authentication settings reloaded");
        CompletableFuture.runAsync(
                () -> {
                    before.closeBackendsExceptOf(next);
                    generation.incrementAndGet(); // for the clients that the previous methods have accepted meanwhile
                },
                CompletableFuture.delayedExecutor(RETIRE_SECONDS, TimeUnit.SECONDS));
    }

    /** Validates the files of the active methods. Throws a {@link ConfigurationException}. */
    public void checkFiles() {
        providers.settings.check();
    }

    /** Stops all threads. Waiting clients get no result. */
    @Override
    public void close() {
        refresher.shutdownNow();
        providers.all().forEach(AuthProvider::close);
        access.close();
        threads.close();
    }
}
