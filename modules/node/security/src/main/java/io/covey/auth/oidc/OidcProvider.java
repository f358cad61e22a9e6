package io.covey.auth.oidc;

import com.nimbusds.jose.proc.BadJWSException;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import io.covey.auth.grant.ManagementRole;
import io.covey.auth.jwt.JwksKeySource;
import io.covey.auth.jwt.JwtKeys;
import io.covey.auth.oidc.OidcException.Kind;
import io.covey.auth.provider.AuthThreadPool;
import io.covey.config.OidcKeys;
import io.covey.config.TextFile;
import io.covey.outbound.HttpEndpoint;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the tokens of an OpenID Connect provider. It keeps no sessions, so every node accepts every token. While the
 * provider is down, the keys that it returned last stay active. Thread-safe; futures fail with an {@link OidcException}.
 */
public final class OidcProvider implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.auth.OidcProvider");

    /** One per connection of the management port. */
    private static final int WAITING_MAX = 256;

    private static final int CACHED_MAX = 1_000;
    private static final int TOKEN_CONNECTIONS = 8;

    private final OidcSettings settings;
    private final @Nullable Discovery discovery;
    private final SignedSessions sessions;

    /** A signature can take a millisecond, which unauthenticated callers must not take from the health checks. */
    private final ExecutorService verifier = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(WAITING_MAX), AuthThreadPool.named("covey-oidc"));

    /** The dashboard presents the same token several times a second. */
    private final Map<String, Signed> cache = new ConcurrentHashMap<>();

    private volatile Map<String, String> credentials = Map.of();
    private boolean hasTokenFileFailed;
    private @Nullable JwksKeySource keys;
    private String keysUrl = "";
    private final Map<URI, HttpEndpoint> endpoints = new HashMap<>();

    /** The claims of a token, and the keys that have verified its signature. */
    private record Signed(Map<String, Object> claims, JwtKeys keys) {}

    /** Starts fetching the discovery document and the keys. Blocks on disk I/O. See {@link SignedSessions} for the key. */
    public OidcProvider(OidcSettings settings, Supplier<String> sessionKey) {
        this.sessions = new SignedSessions(settings, sessionKey);
        this.settings = settings;
        if (settings.issuer.startsWith("http:")) {
            LOG.warn("management.oidc.issuer does not use https, so anyone on the network path can forge tokens");
        }
        readCredentials();
        this.discovery = settings.needsDiscovery() ? new Discovery(settings, () -> credentials) : null;
        refresh();
    }

    public OidcSettings settings() {
        return settings;
    }

    /** Fetches what is missing or due, in the background. Call it every few seconds. Blocks on disk I/O. */
    public void refresh() {
        if (settings.allowsSignIn() && !sessions.isAvailable()) { // which also requests the key
            LOG.debug("waiting for the key for dashboard sessions");
        }
        readCredentials();
        settings.clientSecret.refresh();
        settings.proxyPassword.refresh();
        // The discovery and the key source log their failures.
        var unused = keys().thenCompose(source -> source.isFailing() ? rediscoveredKeys() : keys())
                .thenAccept(JwksKeySource::refresh);
    }

    /** Returns the key source after checking whether the provider has moved its {@code jwks_uri}. */
    private CompletableFuture<JwksKeySource> rediscoveredKeys() {
        return discovery == null ? keys() : discovery.renew().thenCompose(renewed -> keys());
    }

    private synchronized void readCredentials() {
        try {
            credentials = settings.credentials();
            hasTokenFileFailed = false;
        } catch (IOException unreadable) {
            if (!hasTokenFileFailed) {
                LOG.warn(
                        "cannot read management.oidc.token-file, keeping its last token; reason={}",
                        TextFile.reason(unreadable));
            }
            hasTokenFileFailed = true;
        }
    }

    CompletableFuture<OIDCProviderMetadata> metadata() {
        return Objects.requireNonNull(discovery, "only jwks-url is configured").metadata();
    }

    private CompletableFuture<JwksKeySource> keys() {
        String url = settings.configuration.get(OidcKeys.JWKS_URL);
        return url.isEmpty()
                ? metadata().thenApply(found -> keysAt(found.getJWKSetURI().toString()))
                : CompletableFuture.completedFuture(keysAt(url));
    }

    private synchronized JwksKeySource keysAt(String url) {
        if (keys == null || !url.equals(keysUrl)) {
            JwksKeySource moved = keys;
            keys = new JwksKeySource(settings.http(url), "the JWKS of management.oidc.issuer", () -> credentials);
            keysUrl = url;
            if (moved != null) { // tokens may still wait for its request
                CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES).execute(moved::close);
            }
        }
        return keys;
    }

    /** Returns the client for an endpoint of the discovery document. */
    synchronized HttpEndpoint endpoint(URI url) {
        return endpoints.computeIfAbsent(
                url, first -> HttpEndpoint.open(settings.http(url.toString()), TOKEN_CONNECTIONS));
    }

    SignedSessions sessions() {
        return sessions;
    }

    /**
     * Verifies a token, and finds its user and role.
     *
     * @param isSession whether the token is from the dashboard's cookie, and may therefore be an ID token of its client
     */
    public CompletableFuture<OidcUser> verify(String token, boolean isSession) {
        if (isSession && SignedSessions.isOne(token)) {
            return CompletableFuture.completedFuture(token).thenApply(sessions::verify);
        }
        return claims(token).thenApply(claims -> user(claims, isSession));
    }

    /** Returns the claims of a token that the provider has signed. */
    CompletableFuture<Map<String, Object>> claims(String token) {
        return keys().thenCompose(source -> {
            JwtKeys tried = source.keys();
            return signedBy(token, tried)
                    .thenCompose(found -> found != null
                            ? CompletableFuture.completedFuture(found.claims())
                            : withRenewedKeys(token, source, tried));
        });
    }

    private CompletableFuture<Map<String, Object>> withRenewedKeys(String token, JwksKeySource earlier, JwtKeys tried) {
        return rediscoveredKeys()
                .thenCompose(source -> source.renew(source.equals(earlier) ? tried : JwtKeys.NONE)
                        .thenCompose(renewed -> signedBy(token, source.keys()))
                        .thenApply(found -> {
                            if (found != null) {
                                return found.claims();
                            }
                            String missing = source.keys().hasKeyOf(token) ? null : source.missing();
                            throw missing == null
                                    ? new OidcException(
                                            Kind.INVALID,
                                            "the token is not signed with a key of management.oidc.issuer")
                                    : new OidcException(Kind.UNAVAILABLE, missing);
                        }));
    }

    /** Completes with null if none of the keys has signed the token. */
    private CompletableFuture<@Nullable Signed> signedBy(String token, JwtKeys tried) {
        Signed cached = cache.get(token);
        if (cached != null && cached.keys().equals(tried)) {
            return CompletableFuture.<@Nullable Signed>completedFuture(cached);
        }
        try {
            return CompletableFuture.<@Nullable Signed>supplyAsync(() -> checkSignature(token, tried), verifier);
        } catch (RejectedExecutionException full) {
            throw new OidcException(Kind.UNAVAILABLE, "too many tokens are being verified; try again in a second");
        }
    }

    private @Nullable Signed checkSignature(String token, JwtKeys tried) {
        try {
            Signed signed = new Signed(tried.verify(token), tried);
            if (cache.size() >= CACHED_MAX) {
                cache.clear();
            }
            cache.put(token, signed);
            return signed;
        } catch (BadJWSException otherKey) {
            return null;
        } catch (BadJWTException invalid) {
            throw new OidcException(Kind.INVALID, String.valueOf(invalid.getMessage()));
        }
    }

    OidcUser user(Map<String, Object> claims, boolean isSession) {
        long expiresAtMillis = expiry(claims);
        requireClaim(claims, "iss", List.of(settings.issuer), "management.oidc.issuer");
        List<String> audience = new ArrayList<>(settings.configuration.get(OidcKeys.AUDIENCE));
        if (isSession) {
            audience.add(settings.configuration.get(OidcKeys.CLIENT_ID));
        }
        requireClaim(claims, "aud", audience, "management.oidc.audience");
        String name = settings.configuration.get(OidcKeys.USER_CLAIMS).stream()
                .filter(claim -> !isUnverifiedEmail(claims, claim))
                .flatMap(claim -> Claims.values(claims, claim).stream())
                .filter(value -> !value.isBlank())
                .findFirst()
                .orElseThrow(
                        () -> new OidcException(Kind.INVALID, "the token has no claim of management.oidc.user-claims"))
                .replaceAll("\\p{Cntrl}", "?");
        String roleClaim = settings.configuration.get(OidcKeys.ROLE_CLAIM);
        if (isUnverifiedEmail(claims, roleClaim)) {
            throw new OidcException(
                    Kind.NO_ROLE, name + " has no role: the identity provider has not verified the email address");
        }
        List<String> values = Claims.values(claims, roleClaim);
        ManagementRole role = settings.roleOf(values);
        if (role == null) {
            throw new OidcException(
                    Kind.NO_ROLE,
                    name + " has no role: the token's claim " + roleClaim + " is "
                            + (values.isEmpty()
                                    ? "missing or empty; " + remedyForMissing(claims, roleClaim)
                                    : values
                                            + "; list one of its values in management.oidc.operate, read, support or monitor"));
        }
        return new OidcUser(name, role, expiresAtMillis);
    }

    private static boolean isUnverifiedEmail(Map<String, Object> claims, String claim) {
        return claim.equals("email") && "false".equalsIgnoreCase(String.valueOf(claims.get("email_verified")));
    }

    private static String remedyForMissing(Map<String, Object> claims, String roleClaim) {
        return Claims.values(claims, "_claim_names").contains(roleClaim)
                ? "the provider has left out too many groups, so use app roles"
                : "assign a role at the identity provider, and make it send that claim; it has sent "
                        + new TreeSet<>(claims.keySet());
    }

    /** Checks the expiry again, because the claims may come from the cache. */
    private static long expiry(Map<String, Object> claims) {
        if (!(claims.get("exp") instanceof Number seconds)) {
            throw new OidcException(Kind.INVALID, "the token has no claim exp, so it would never expire");
        }
        long millis = TimeUnit.SECONDS.toMillis(seconds.longValue() + JwtKeys.CLOCK_SKEW_SECONDS);
        if (millis <= System.currentTimeMillis()) {
            throw new OidcException(Kind.INVALID, "the token has expired");
        }
        return millis;
    }

    static void requireClaim(Map<String, Object> claims, String claim, List<String> accepted, String source) {
        List<String> values = Claims.values(claims, claim);
        if (values.stream().noneMatch(accepted::contains)) {
            throw new OidcException(
                    Kind.INVALID,
                    "the token's claim " + claim + " is " + (values.isEmpty() ? "missing" : values)
                            + ", which does not match " + source
                            + (claim.equals("aud") && claims.containsKey("realm_access")
                                    ? "; add an audience mapper to the client in Keycloak"
                                    : ""));
        }
    }

    @Override
    public synchronized void close() {
        verifier.shutdownNow();
        if (discovery != null) {
            discovery.close();
        }
        if (keys != null) {
            keys.close();
        }
        endpoints.values().forEach(HttpEndpoint::close);
    }
}
