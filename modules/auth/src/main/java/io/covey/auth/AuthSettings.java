package io.covey.auth;

import io.covey.access.AccessControl;
import io.covey.access.JsonService;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code auth} section of the configuration: the authentication providers and their order. */
public final class AuthSettings {
    private static final Logger LOG = LoggerFactory.getLogger(AuthSettings.class);

    private static final String CHAIN = "auth.chain";
    private static final String BIND_SESSIONS = "auth.bind-sessions";
    private static final String DATABASE = "auth.sql.url";

    private final Configuration configuration;
    private final List<Method> chain;
    private final boolean allowAnonymous;
    private final Map<String, String> passwords;

    /** The providers in their default order, cheapest first. */
    private enum Method {
        CERTIFICATE("listeners.<name>.certificate-identity: user-name"),
        SIGNATURE("auth.signature-file"),
        JWT("auth.jwt.key-file or auth.jwt.jwks-url"),
        PASSWORD_FILE("auth.password-file"),
        SQL("auth.sql.url"),
        HTTP("auth.http.url");

        private final String condition;

        Method(String condition) {
            this.condition = condition;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private AuthSettings(Configuration configuration, Map<String, String> passwords) {
        this.configuration = configuration;
        this.passwords = Map.copyOf(passwords);
        this.chain = chain();
        boolean isDefault = "default".equals(configuration.source("auth.allow-anonymous"));
        this.allowAnonymous = configuration.isOn("auth.allow-anonymous") && (passwords.isEmpty() || !isDefault);
        if (chain.isEmpty() && passwords.isEmpty() && !allowAnonymous) {
            throw new ConfigurationException("auth.allow-anonymous: 'false' (from "
                    + configuration.source("auth.allow-anonymous")
                    + ") is not allowed without auth.password-file or another way to log in, since no client could"
                    + " connect; set auth.password-file");
        }
        if (chain.isEmpty() && passwords.isEmpty() && configuration.isOn(BIND_SESSIONS)) {
            throw configuration.notAllowed(
                    BIND_SESSIONS,
                    "true",
                    "false, unless an authentication method such as auth.password-file identifies users");
        }
        tokenSettings();
        if (has("auth.http.url")) {
            HttpSettings.read(configuration, "auth.http.url");
        }
        if (has(DATABASE)) {
            JdbcSettings.read(configuration, "auth.sql");
            SqlQuery.of(configuration, "auth.sql.query");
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
        return new AuthSettings(configuration, passwords);
    }

    private List<Method> chain() {
        List<Method> there = new ArrayList<>();
        for (Method method : Method.values()) {
            if (isSet(method)) {
                there.add(method);
            }
        }
        List<String> asked = configuration.list(CHAIN);
        if (asked.isEmpty()) {
            return List.copyOf(there);
        }
        List<Method> chain = new ArrayList<>();
        for (String name : asked) {
            Method method = named(name);
            if (!there.contains(method)) {
                throw mistake("'" + name + "' needs " + method.condition);
            }
            chain.add(method);
        }
        there.removeAll(chain);
        if (!there.isEmpty()) {
            throw mistake("'" + there.get(0).text() + "' is missing, though there is " + there.get(0).condition);
        }
        return List.copyOf(chain);
    }

    private Method named(String name) {
        for (Method method : Method.values()) {
            if (method.text().equals(name)) {
                return method;
            }
        }
        throw mistake("'" + name + "' is not allowed; it takes a list of "
                + Arrays.stream(Method.values()).map(Method::text).collect(Collectors.joining(", ")));
    }

    private ConfigurationException mistake(String what) {
        return new ConfigurationException(CHAIN + ": " + what + " (from " + configuration.source(CHAIN) + ")");
    }

    private boolean isSet(Method method) {
        return switch (method) {
            case CERTIFICATE -> !listenersThatNameUsers().isEmpty();
            case SIGNATURE -> has("auth.signature-file");
            case JWT -> has("auth.jwt.key-file") || has("auth.jwt.jwks-url");
            case PASSWORD_FILE -> has("auth.password-file");
            case SQL -> has(DATABASE);
            case HTTP -> has("auth.http.url");
        };
    }

    private boolean has(String key) {
        return !configuration.text(key).isEmpty();
    }

    private Set<String> listenersThatNameUsers() {
        return configuration.listeners().stream()
                .map(Configuration.Listener::name)
                .filter(name -> namesUsers(configuration.text("listeners." + name + ".certificate-identity")))
                .collect(Collectors.toSet());
    }

    private static boolean namesUsers(String identity) {
        return identity.equals("user-name") || identity.equals("both");
    }

    private JwtAuthProvider.Settings tokenSettings() {
        if (has("auth.jwt.key-file") && has("auth.jwt.jwks-url")) {
            throw new ConfigurationException(
                    "auth.jwt.jwks-url: not allowed beside auth.jwt.key-file; set one of them");
        }
        if (has("auth.jwt.jwks-url")) {
            HttpSettings.read(configuration, "auth.jwt.jwks-url");
        }
        return new JwtAuthProvider.Settings(
                configuration.text("auth.jwt.from").equals("user-name"),
                configuration.text("auth.jwt.user-claim"),
                claimRules());
    }

    private List<ClaimRule> claimRules() {
        List<ClaimRule> rules = new ArrayList<>();
        requireClaim("iss", "auth.jwt.issuer", rules);
        requireClaim("aud", "auth.jwt.audience", rules);
        rules.addAll(ClaimRule.parse(configuration.list("auth.jwt.claims"), "auth.jwt.claims"));
        return List.copyOf(rules);
    }

    private void requireClaim(String claim, String key, List<ClaimRule> rules) {
        List<String> accepted = configuration.list(key);
        if (!accepted.isEmpty()) {
            rules.add(new ClaimRule(claim, key, accepted));
        }
    }

    /** Returns whether tokens that an identity provider issued for other applications are accepted. */
    boolean acceptsAnyAudience() {
        return has("auth.jwt.jwks-url") && claimRules().stream().noneMatch(ClaimRule::checksAudience);
    }

    private HttpAuthProvider service() {
        HttpAuthProvider.Dialect dialect = HttpAuthProvider.Dialect.valueOf(
                configuration.text("auth.http.request").toUpperCase(Locale.ROOT));
        boolean isWebhook = dialect == HttpAuthProvider.Dialect.VERNEMQ;
        JsonService service = new JsonService(
                "auth.http",
                HttpSettings.read(configuration, "auth.http.url"),
                configuration.integer("auth.http.connections"),
                isWebhook ? Map.of("vernemq-hook", "auth_on_register") : Map.of());
        return new HttpAuthProvider(service, dialect, configuration.integer("auth.http.cache"));
    }

    private @Nullable SqlQuery rulesQuery() {
        String key = "auth.sql.rules-query";
        return has(key) ? SqlQuery.of(configuration, key) : null;
    }

    /** Validates all files. Makes no network calls. */
    public void check() {
        check("auth.password-file", () -> PasswordFile.read(path("auth.password-file")));
        check("auth.signature-file", () -> SignatureKeys.read(path("auth.signature-file")));
        check("auth.jwt.key-file", () -> JwtKeys.read(path("auth.jwt.key-file")));
    }

    private void check(String key, Reading<?> reading) {
        if (has(key)) {
            opened(key, reading);
        }
    }

    private interface Reading<T> {
        T read() throws UnusableFileException;
    }

    private <T> T opened(String key, Reading<T> reading) {
        try {
            return reading.read();
        } catch (UnusableFileException mistake) {
            throw configuration.unusable(key, mistake);
        }
    }

    /** Starts all providers with a password cache that is local to this node. */
    public AuthenticatorChain open(AccessControl access) {
        return open(access, new VerifiedPasswordCache());
    }

    /** Starts all providers with a password cache that may be shared with other nodes. */
    public AuthenticatorChain open(AccessControl access, VerifiedPasswordCache verified) {
        AuthThreadPool threads = new AuthThreadPool(passwordThreads(), configuration.integer("auth.password-waiting"));
        if (acceptsAnyAudience()) {
            LOG.warn(
                    "auth.jwt.jwks-url is set without an audience check: any token that the identity provider signs, even for another application or tenant, authenticates a client; set auth.jwt.audience and auth.jwt.issuer");
        }
        List<AuthProvider> methods = new ArrayList<>();
        if (!passwords.isEmpty()) {
            methods.add(new InMemoryAuthProvider(passwords));
        }
        try {
            for (Method method : chain) {
                methods.add(open(method, threads, verified, method == chain.get(chain.size() - 1)));
            }
        } catch (ConfigurationException invalid) { // an embedding program outlives the failed start
            methods.forEach(AuthProvider::close);
            access.close();
            throw invalid;
        }
        return new AuthenticatorChain(methods, allowAnonymous, configuration.isOn(BIND_SESSIONS), access, threads);
    }

    private int passwordThreads() {
        int asked = configuration.integer("auth.password-threads");
        return asked > 0 ? asked : Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    }

    private AuthProvider open(Method method, AuthThreadPool threads, VerifiedPasswordCache verified, boolean isLast) {
        return switch (method) {
            case CERTIFICATE -> new CertificateAuthProvider(listenersThatNameUsers());
            case SIGNATURE ->
                opened("auth.signature-file", () -> SignatureAuthProvider.open(path("auth.signature-file")));
            case JWT -> new JwtAuthProvider(keys(), tokenSettings(), threads);
            case PASSWORD_FILE ->
                opened(
                        "auth.password-file",
                        () -> PasswordFileAuthProvider.open(path("auth.password-file"), threads, verified, isLast));
            case SQL ->
                new SqlAuthProvider(
                        new Database(JdbcSettings.read(configuration, "auth.sql")),
                        verified,
                        new SqlAuthProvider.Settings(
                                SqlQuery.of(configuration, "auth.sql.query"),
                                rulesQuery(),
                                configuration.integer("auth.sql.connections"),
                                passwordThreads(),
                                configuration.integer("auth.sql.cache"),
                                isLast));
            case HTTP -> service();
        };
    }

    private JwtKeySource keys() {
        return has("auth.jwt.jwks-url")
                ? new JwksKeySource(HttpSettings.read(configuration, "auth.jwt.jwks-url"))
                : opened("auth.jwt.key-file", () -> JwtKeySource.file(path("auth.jwt.key-file")));
    }

    private Path path(String key) {
        return Path.of(configuration.text(key));
    }
}
