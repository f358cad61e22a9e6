package io.covey.auth;

import io.covey.access.AccessControl;
import io.covey.access.JsonService;
import io.covey.auth.http.HttpAuthProvider;
import io.covey.auth.jwt.ClaimRule;
import io.covey.auth.jwt.JwksKeySource;
import io.covey.auth.jwt.JwtAuthProvider;
import io.covey.auth.jwt.JwtKeySource;
import io.covey.auth.jwt.JwtKeys;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.password.PasswordFile;
import io.covey.auth.provider.AuthProvider;
import io.covey.auth.provider.AuthThreadPool;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.auth.signature.SignatureAuthProvider;
import io.covey.auth.signature.SignatureKeys;
import io.covey.auth.sql.Database;
import io.covey.auth.sql.SqlAuthProvider;
import io.covey.auth.sql.SqlQuery;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.config.TenantKeys;
import io.covey.config.UnusableFileException;
import io.covey.outbound.HttpSettings;
import io.covey.outbound.JdbcSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The {@code auth} section of the configuration: the authentication providers and their order. */
public final class AuthSettings {
    final Configuration configuration;
    private final Tenancy tenancy;
    final List<Method> chain;
    final boolean allowAnonymous;
    final List<ListenerAuthSettings> listeners;
    final Map<String, String> passwords;
    final Map<String, AuthProvider> plugins;

    /** The providers in their default order, cheapest first. */
    enum Method {
        CERTIFICATE("listeners.<name>.certificate-identity: user-name"),
        SIGNATURE("auth.signature-file"),
        JWT("auth.jwt.key-file or auth.jwt.jwks-url"),
        PASSWORD_FILE("auth.password-file"),
        SQL("auth.sql.url"),
        HTTP("auth.http.url"),
        PLUGINS("auth.plugins");

        private final String condition;

        Method(String condition) {
            this.condition = condition;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private AuthSettings(
            Configuration configuration,
            Map<String, String> passwords,
            Map<String, AuthProvider> plugins,
            Tenancy tenancy) {
        this.plugins = Map.copyOf(plugins);
        this.configuration = configuration;
        this.passwords = Map.copyOf(passwords);
        this.tenancy = tenancy;
        this.chain = chain();
        boolean isDefault = "default".equals(configuration.source(AuthKeys.ALLOW_ANONYMOUS));
        this.allowAnonymous = configuration.get(AuthKeys.ALLOW_ANONYMOUS) && (passwords.isEmpty() || !isDefault);
        this.listeners = configuration.listeners().stream()
                .map(listener -> new ListenerAuthSettings(configuration, listener.name()))
                .toList();
        listeners.forEach(ListenerAuthSettings::validate);
        pluginsIn(AuthKeys.PLUGINS);
        listeners.forEach(listener -> pluginsIn(listener.plugins()));
        tokenSettings();
        if (has(AuthKeys.HTTP_URL)) {
            HttpSettings.read(configuration, AuthKeys.HTTP);
        }
        if (has(AuthKeys.SQL_URL)) {
            JdbcSettings.read(configuration);
            SqlQuery.of(configuration, AuthKeys.SQL_QUERY);
            rulesQuery();
        }
    }

    /** Reads and validates the settings, without reading user or key files. */
    public static AuthSettings of(Configuration configuration) {
        return of(configuration, Map.of());
    }

    /**
     * Reads and validates the settings for a program that embeds the broker and supplies its own users.
     *
     * @param passwords the password of each of those users. They are checked first
     */
    public static AuthSettings of(Configuration configuration, Map<String, String> passwords) {
        return of(configuration, passwords, Map.of());
    }

    /** Like {@link #of(Configuration, Map)}, with the authenticator of each plugin that has one, by its name. */
    public static AuthSettings of(
            Configuration configuration, Map<String, String> passwords, Map<String, AuthProvider> plugins) {
        return new AuthSettings(configuration, passwords, plugins, Tenancy.of(configuration));
    }

    List<AuthProvider> pluginsIn(Key<List<String>> key) {
        List<AuthProvider> providers = new ArrayList<>();
        for (String name : configuration.get(key)) {
            AuthProvider provider = plugins.get(name);
            if (provider == null) {
                throw configuration.notAllowed(
                        key,
                        name,
                        "a configured plugin that has an authenticator; this node has "
                                + (plugins.isEmpty() ? "none" : String.join(", ", new TreeSet<>(plugins.keySet()))));
            }
            providers.add(provider);
        }
        return providers;
    }

    private List<Method> chain() {
        List<Method> configured = new ArrayList<>();
        for (Method method : Method.values()) {
            if (isSet(method)) {
                configured.add(method);
            }
        }
        List<String> requested = configuration.get(AuthKeys.CHAIN);
        if (requested.isEmpty()) {
            return List.copyOf(configured);
        }
        List<Method> chain = new ArrayList<>();
        for (String name : requested) {
            Method method = named(name);
            if (!configured.contains(method)) {
                throw error("'" + name + "' needs " + method.condition);
            }
            chain.add(method);
        }
        configured.removeAll(chain);
        if (!configured.isEmpty()) {
            throw error("'" + configured.get(0).text() + "' is missing, although " + configured.get(0).condition
                    + " is set");
        }
        return List.copyOf(chain);
    }

    private Method named(String name) {
        for (Method method : Method.values()) {
            if (method.text().equals(name)) {
                return method;
            }
        }
        throw error("'" + name + "' is not allowed; expected a list of "
                + Arrays.stream(Method.values()).map(Method::text).collect(Collectors.joining(", ")));
    }

    private ConfigurationException error(String what) {
        return new ConfigurationException(
                AuthKeys.CHAIN + ": " + what + " (from " + configuration.source(AuthKeys.CHAIN) + ")");
    }

    private boolean isSet(Method method) {
        return switch (method) {
            case CERTIFICATE -> !listenersThatNameUsers().isEmpty();
            case SIGNATURE -> has(AuthKeys.SIGNATURE_FILE);
            case JWT -> has(AuthKeys.JWT_KEY_FILE) || has(AuthKeys.JWT_JWKS_URL);
            case PASSWORD_FILE -> has(AuthKeys.PASSWORD_FILE);
            case SQL -> has(AuthKeys.SQL_URL);
            case HTTP -> has(AuthKeys.HTTP_URL);
            case PLUGINS -> !configuration.get(AuthKeys.PLUGINS).isEmpty();
        };
    }

    private boolean has(Key<String> key) {
        return !configuration.text(key).isEmpty();
    }

    Set<String> listenersThatNameUsers() {
        return configuration.listeners().stream()
                .map(Configuration.Listener::name)
                .filter(name -> namesUsers(configuration.get(ListenerKeys.CERTIFICATE_IDENTITY.named(name))))
                .collect(Collectors.toSet());
    }

    private static boolean namesUsers(String identity) {
        return identity.equals("user-name") || identity.equals("both");
    }

    private JwtAuthProvider.Settings tokenSettings() {
        if (has(AuthKeys.JWT_KEY_FILE) && has(AuthKeys.JWT_JWKS_URL)) {
            throw new ConfigurationException(
                    "auth.jwt.jwks-url: cannot be combined with auth.jwt.key-file; set one of them");
        }
        if (has(AuthKeys.JWT_JWKS_URL)) {
            HttpSettings.read(configuration, AuthKeys.JWKS);
            requireAudience();
        }
        return new JwtAuthProvider.Settings(
                configuration.get(AuthKeys.JWT_FROM).equals("user-name"),
                configuration.get(AuthKeys.JWT_USER_CLAIM),
                claimRules(),
                configuration.get(TenantKeys.ATTRIBUTE),
                configuration.get(AuthKeys.JWT_REQUIRE_EXPIRY),
                configuration.get(AuthKeys.JWT_ALLOW_SUPERUSER));
    }

    private List<ClaimRule> claimRules() {
        List<ClaimRule> rules = new ArrayList<>();
        requireClaim("iss", AuthKeys.JWT_ISSUER, rules);
        requireClaim("aud", AuthKeys.JWT_AUDIENCE, rules);
        rules.addAll(ClaimRule.parse(configuration.get(AuthKeys.JWT_CLAIMS), AuthKeys.JWT_CLAIMS.name()));
        return List.copyOf(rules);
    }

    private void requireClaim(String claim, Key<List<String>> key, List<ClaimRule> rules) {
        List<String> accepted = configuration.get(key);
        if (!accepted.isEmpty()) {
            rules.add(new ClaimRule(claim, key.name(), accepted));
        }
    }

    private void requireAudience() {
        if (configuration.get(AuthKeys.JWT_REQUIRE_AUDIENCE)
                && claimRules().stream().noneMatch(ClaimRule::checksAudience)) {
            throw new ConfigurationException(AuthKeys.JWT_AUDIENCE + ": missing, since " + AuthKeys.JWT_JWKS_URL
                    + " is set (from " + configuration.source(AuthKeys.JWT_JWKS_URL)
                    + ") and an identity provider signs the tokens of all its applications with the same keys; set it"
                    + " to the claim aud of your clients' tokens, or set " + AuthKeys.JWT_REQUIRE_AUDIENCE
                    + " to false if they have none");
        }
    }

    AuthProvider openService() {
        HttpAuthProvider.Dialect dialect = HttpAuthProvider.Dialect.valueOf(
                configuration.get(AuthKeys.HTTP_REQUEST).toUpperCase(Locale.ROOT));
        boolean isWebhook = dialect == HttpAuthProvider.Dialect.VERNEMQ;
        JsonService service = new JsonService(
                "auth.http",
                HttpSettings.read(configuration, AuthKeys.HTTP),
                configuration.get(AuthKeys.HTTP_CONNECTIONS),
                isWebhook ? Map.of("vernemq-hook", "auth_on_register") : Map.of());
        return new HttpAuthProvider(service, dialect, configuration.seconds(AuthKeys.HTTP_CACHE));
    }

    private @Nullable SqlQuery rulesQuery() {
        Key<String> key = AuthKeys.SQL_RULES_QUERY;
        return has(key) ? SqlQuery.of(configuration, key) : null;
    }

    /** Returns the assignment of clients to tenants, which every chain of these settings uses. */
    public Tenancy tenancy() {
        return tenancy;
    }

    /** Validates all files. Makes no network calls. */
    public void check() {
        check(AuthKeys.PASSWORD_FILE, () -> PasswordFile.read(path(AuthKeys.PASSWORD_FILE)));
        check(AuthKeys.SIGNATURE_FILE, () -> SignatureKeys.read(path(AuthKeys.SIGNATURE_FILE)));
        check(AuthKeys.JWT_KEY_FILE, () -> JwtKeys.read(path(AuthKeys.JWT_KEY_FILE)));
        for (ListenerAuthSettings listener : listeners) {
            check(listener.passwordFile(), () -> PasswordFile.read(path(listener.passwordFile())));
        }
    }

    private void check(Key<String> key, FileLoader<?> reading) {
        if (has(key)) {
            opened(key, reading);
        }
    }

    interface FileLoader<T> {
        T read() throws UnusableFileException;
    }

    <T> T opened(Key<String> key, FileLoader<T> reading) {
        try {
            return reading.read();
        } catch (UnusableFileException error) {
            throw configuration.unusable(key, error);
        }
    }

    /** Starts all providers with a password cache that is local to this node, and without stored users. */
    public AuthenticatorChain open(AccessControl access) {
        return open(access, new VerifiedPasswordCache(), ClusterAccounts.NONE);
    }

    /** Starts all providers, including that of the users who are stored in the cluster. */
    public AuthenticatorChain open(AccessControl access, VerifiedPasswordCache verified, ClusterAccounts accounts) {
        AuthThreadPool threads = new AuthThreadPool(passwordThreads(), configuration.get(AuthKeys.PASSWORD_WAITING));
        AuthProviders.Shared shared = new AuthProviders.Shared(accounts, threads, verified);
        try {
            return new AuthenticatorChain(
                    new AuthProviders(this, shared, null), OwnerNames.of(configuration), tenancy, access);
        } catch (ConfigurationException invalid) { // an embedding program outlives the failed start
            access.close();
            throw invalid;
        }
    }

    /** Reads and validates the settings of a reloaded configuration, for the same users, plugins and tenants. */
    AuthSettings reloaded(Configuration now) {
        return new AuthSettings(now, passwords, plugins, tenancy);
    }

    /** Returns whether a node-wide authentication method is configured. */
    boolean hasMethod() {
        return !chain.isEmpty() || !passwords.isEmpty();
    }

    private int passwordThreads() {
        int requested = configuration.get(AuthKeys.PASSWORD_THREADS);
        return requested > 0 ? requested : Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    }

    AuthProvider openSignatures() {
        return opened(AuthKeys.SIGNATURE_FILE, () -> SignatureAuthProvider.open(path(AuthKeys.SIGNATURE_FILE)));
    }

    AuthProvider openTokens(AuthThreadPool threads) {
        return new JwtAuthProvider(keys(), tokenSettings(), threads);
    }

    AuthProvider openDatabase(VerifiedPasswordCache verified, boolean isLast) {
        return new SqlAuthProvider(
                new Database(JdbcSettings.read(configuration)),
                verified,
                new SqlAuthProvider.Settings(
                        SqlQuery.of(configuration, AuthKeys.SQL_QUERY),
                        rulesQuery(),
                        configuration.get(AuthKeys.SQL_CONNECTIONS),
                        passwordThreads(),
                        configuration.seconds(AuthKeys.SQL_CACHE),
                        isLast));
    }

    private JwtKeySource keys() {
        return has(AuthKeys.JWT_JWKS_URL)
                ? new JwksKeySource(HttpSettings.read(configuration, AuthKeys.JWKS))
                : opened(AuthKeys.JWT_KEY_FILE, () -> JwtKeySource.file(path(AuthKeys.JWT_KEY_FILE)));
    }

    Path path(Key<String> key) {
        return Path.of(configuration.text(key));
    }
}
