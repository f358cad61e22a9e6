package io.covey.auth;

import io.covey.auth.AuthSettings.Method;
import io.covey.auth.AuthenticatorChain.AnonymousAccess;
import io.covey.auth.AuthenticatorChain.Policy;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.password.InMemoryAuthProvider;
import io.covey.auth.password.PasswordFileAuthProvider;
import io.covey.auth.provider.AuthProvider;
import io.covey.auth.provider.AuthThreadPool;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.auth.signature.SignatureAuthProvider;
import io.covey.config.AuthKeys;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open providers of one version of the configuration, and the policy of each listener. A reload creates another
 * instance, which takes over the providers whose settings are unchanged, with their caches and connections. Immutable.
 */
final class AuthProviders {
    private static final Logger LOG = LoggerFactory.getLogger(AuthSettings.class);

    final AuthSettings settings;
    final Shared shared;
    final Policy nodeWide;

    private final Map<String, Policy> listeners = new HashMap<>();

    /** The providers of all policies, each once. */
    private final List<AuthProvider> all;

    private final boolean isOpen;

    /** The providers that hold connections or keys, by the settings that they were opened with. */
    private final Map<List<Object>, AuthProvider> backends = new HashMap<>();

    /** The providers that watch a password file, by the key that names it. */
    private final Map<String, PasswordFileAuthProvider> passwordFiles = new HashMap<>();

    /** What the providers of all versions use. */
    record Shared(ClusterAccounts accounts, AuthThreadPool threads, VerifiedPasswordCache verified) {}

    /** Opens the providers, or throws a {@link ConfigurationException}. Blocks on disk I/O. */
    AuthProviders(AuthSettings settings, Shared shared, @Nullable AuthProviders previous) {
        this.settings = settings;
        this.shared = shared;
        try {
            nodeWide = new Policy(
                    nodeWideMethods(previous),
                    AnonymousAccess.of(settings.allowAnonymous, settings.hasMethod()),
                    false);
            settings.listeners.forEach(listener -> listeners.put(listener.name(), policyOf(listener, previous)));
        } catch (ConfigurationException invalid) {
            closeBackendsExceptOf(previous);
            throw invalid;
        }
        all = Stream.concat(Stream.of(nodeWide), listeners.values().stream())
                .flatMap(policy -> policy.methods().stream())
                .distinct()
                .toList();
        isOpen = listenerPolicies().stream().allMatch(policy -> policy.anonymous() == AnonymousAccess.ALL);
    }

    private List<AuthProvider> nodeWideMethods(@Nullable AuthProviders previous) {
        List<Method> chain = settings.chain;
        List<AuthProvider> methods = new ArrayList<>();
        if (!settings.passwords.isEmpty()) {
            methods.add(new InMemoryAuthProvider(settings.passwords));
        }
        boolean hasStoredUsers = chain.contains(Method.PASSWORD_FILE);
        for (Method method : chain) {
            // Without a file, stored users have the file's default position: before SQL, HTTP and plugins.
            if (!hasStoredUsers && method.compareTo(Method.PASSWORD_FILE) > 0) {
                methods.add(storedUsers(false));
                hasStoredUsers = true;
            }
            methods.addAll(open(method, method == chain.get(chain.size() - 1), previous));
        }
        if (!hasStoredUsers) {
            methods.add(storedUsers(false));
        }
        return List.copyOf(methods);
    }

    private List<AuthProvider> open(Method method, boolean isLast, @Nullable AuthProviders previous) {
        return switch (method) {
            case CERTIFICATE -> List.of(new CertificateAuthProvider(settings.listenersThatNameUsers()));
            case SIGNATURE -> backend(AuthKeys.SIGNATURE_FILE.name(), false, previous, settings::openSignatures);
            case JWT -> backend("auth.jwt.", false, previous, () -> settings.openTokens(shared.threads));
            case PASSWORD_FILE -> List.of(passwordFile(AuthKeys.PASSWORD_FILE, shared.accounts, isLast, previous));
            case SQL -> backend("auth.sql.", isLast, previous, () -> settings.openDatabase(shared.verified, isLast));
            case HTTP -> backend("auth.http.", false, previous, settings::openService);
            case PLUGINS -> settings.pluginsIn(AuthKeys.PLUGINS);
        };
    }

    private List<AuthProvider> backend(
            String section, boolean isLast, @Nullable AuthProviders previous, Supplier<AuthProvider> open) {
        List<Object> key = List.of(settings.configuration.section(section), isLast);
        AuthProvider unchanged = previous == null ? null : previous.backends.get(key);
        AuthProvider provider = unchanged == null ? open.get() : unchanged;
        backends.put(key, provider);
        return List.of(provider);
    }

    private AuthProvider storedUsers(boolean isLast) {
        return PasswordFileAuthProvider.withoutFile(shared.accounts, shared.threads, shared.verified, isLast);
    }

    private AuthProvider passwordFile(
            Key<String> key, ClusterAccounts accounts, boolean isLast, @Nullable AuthProviders previous) {
        PasswordFileAuthProvider before = previous == null ? null : previous.passwordFiles.get(key.name());
        // The cache can be shared, because an entry holds only for the hash that the password has matched.
        PasswordFileAuthProvider provider = before != null && before.watches(settings.path(key))
                ? before.moved(isLast)
                : settings.opened(
                        key,
                        () -> PasswordFileAuthProvider.open(
                                settings.path(key), accounts, shared.threads, shared.verified, isLast));
        passwordFiles.put(key.name(), provider);
        return provider;
    }

    private Policy policyOf(ListenerAuthSettings listener, @Nullable AuthProviders previous) {
        AnonymousAccess anonymous = AnonymousAccess.of(
                listener.allowsAnonymous(settings.allowAnonymous), settings.hasMethod() || listener.hasOwnMethods());
        if (previous != null && anonymous != AnonymousAccess.NONE) {
            requireExplicitOpening(listener.name(), previous);
        }
        List<AuthProvider> methods = nodeWide.methods();
        if (listener.hasOwnMethods()) {
            methods = ownMethods(listener, previous);
        } else if (!settings.hasMethod() && anonymous == AnonymousAccess.NONE) {
            LOG.info("only stored users can connect; listener={}; add them with `covey users add`", listener.name());
            methods = List.of(storedUsers(true));
        }
        return new Policy(methods, anonymous, listener.userNameIsClientId());
    }

    /** Anonymous access is the default without a method, so a file that has lost its section would open the broker. */
    private void requireExplicitOpening(String listener, AuthProviders previous) {
        Key<Boolean> key = ListenerKeys.ALLOW_ANONYMOUS.named(listener);
        if (previous.policy(listener).anonymous() == AnonymousAccess.NONE
                && !settings.configuration.isSet(key)
                && !settings.configuration.isSet(AuthKeys.ALLOW_ANONYMOUS)) {
            throw settings.configuration.notAllowed(
                    AuthKeys.ALLOW_ANONYMOUS,
                    "true",
                    "an authentication method for the listener " + listener
                            + "; a reload allows anonymous clients only if this key is set explicitly");
        }
    }

    /** Opens the providers that replace the node-wide ones on a listener with its own password file or plugins. */
    private List<AuthProvider> ownMethods(ListenerAuthSettings listener, @Nullable AuthProviders previous) {
        List<AuthProvider> last = settings.pluginsIn(listener.plugins());
        List<AuthProvider> methods = new ArrayList<>();
        methods.add(new CertificateAuthProvider(settings.listenersThatNameUsers()));
        if (listener.hasPasswordFile()) {
            methods.add(
                    passwordFile(listener.passwordFile(), shared.accounts.deletionsOnly(), last.isEmpty(), previous));
        }
        methods.addAll(last);
        return List.copyOf(methods);
    }

    /** Returns the policy of a listener, or the node-wide one for a connection without a listener. */
    Policy policy(String listener) {
        return listeners.getOrDefault(listener, nodeWide);
    }

    Collection<Policy> listenerPolicies() {
        return listeners.isEmpty() ? List.of(nodeWide) : listeners.values();
    }

    /** Returns whether no listener has an authentication method. */
    boolean isOpen() {
        return isOpen;
    }

    List<AuthProvider> all() {
        return all;
    }

    /** Lets the password and signature files of this version decide about the clients of those that it replaces. */
    void succeed(AuthProviders previous) {
        PasswordFileAuthProvider common =
                nodeWideMethod(PasswordFileAuthProvider.class).orElseThrow();
        previous.passwordFiles.forEach((key, before) -> {
            PasswordFileAuthProvider now = Stream.concat(
                            Stream.ofNullable(passwordFiles.get(key)),
                            passwordFiles.values().stream().filter(before::watchesFileOf))
                    .findFirst()
                    .orElse(common);
            if (!now.equals(before)) {
                before.replaceWith(now);
            }
        });
        for (AuthProvider before : previous.all) {
            // The provider of stored users has had no file, so a new file must be able to take its users over.
            if (before instanceof PasswordFileAuthProvider stored && !previous.passwordFiles.containsValue(stored)) {
                stored.replaceWith(common);
            }
        }
        nodeWideMethod(SignatureAuthProvider.class)
                .ifPresent(now -> previous.nodeWideMethod(SignatureAuthProvider.class)
                        .filter(before -> !before.equals(now))
                        .ifPresent(before -> before.replaceWith(now)));
    }

    private <T> Optional<T> nodeWideMethod(Class<T> type) {
        return nodeWide.methods().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    /** Closes the backends that the other version does not use. */
    void closeBackendsExceptOf(@Nullable AuthProviders other) {
        backends.values().stream()
                .filter(provider -> other == null || !other.backends.containsValue(provider))
                .forEach(AuthProvider::close);
    }
}
