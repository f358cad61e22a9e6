package io.covey.auth.oidc;

import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.LogoutRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.Prompt;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.covey.access.JsonObjects;
import io.covey.auth.jwt.JwtKeys;
import io.covey.auth.oidc.OidcException.Kind;
import io.covey.config.OidcKeys;
import io.covey.outbound.HttpEndpoint;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Signs a person in with the authorization code flow and PKCE. The browser carries all state, so each step may run on
 * another node. Thread-safe; futures fail with an {@link OidcException}.
 */
public final class CodeFlow {
    /** With a larger sum of tokens, the headers of a response exceed the 4 KiB that nginx buffers by default. */
    private static final int COOKIE_CHARS_MAX = 3_000;

    /** Servers commonly reject a request line above 8 KiB. */
    private static final int HINT_CHARS_MAX = 7_000;

    private static final String OFFLINE_ACCESS = "offline_access";
    private static final int OK = 200;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVER_ERROR = 500;

    private final OidcProvider provider;
    private final OidcSettings settings;

    /** The random values of one sign-in, in URL-safe Base64. Only the browser that has started it may know them all. */
    public record Attempt(String state, String nonce, String verifier) {
        public static Attempt create() {
            return new Attempt(new State().getValue(), new Nonce().getValue(), new CodeVerifier().getValue());
        }

        @Override
        public String toString() {
            return "Attempt";
        }
    }

    /**
     * The result of signing in.
     *
     * @param token what the browser presents to {@link OidcProvider#verify} from now on
     * @param refreshToken the empty string if the provider has issued none
     * @param idToken for signing out; the empty string if it equals {@code token}, or does not fit into the cookies
     */
    public record Session(OidcUser user, String token, String refreshToken, String idToken) {
        @Override
        public String toString() {
            return "Session[" + user + "]";
        }
    }

    public CodeFlow(OidcProvider provider) {
        this.provider = provider;
        this.settings = provider.settings();
    }

    private ClientID client() {
        return new ClientID(settings.configuration.get(OidcKeys.CLIENT_ID));
    }

    /** Returns the URL of the provider's login page. */
    public CompletableFuture<URI> begin(Attempt attempt, URI redirect) {
        return provider.metadata()
                .thenApply(metadata -> loginRequest(settings, redirect)
                        .endpointURI(metadata.getAuthorizationEndpointURI())
                        .state(new State(attempt.state()))
                        .nonce(new Nonce(attempt.nonce()))
                        .codeChallenge(new CodeVerifier(attempt.verifier()), CodeChallengeMethod.S256)
                        .build()
                        .toURI());
    }

    /** Starts the request with the scopes, and with what the provider needs to issue a refresh token. */
    static AuthenticationRequest.Builder loginRequest(OidcSettings settings, URI redirect) {
        List<String> wanted = settings.configuration.get(OidcKeys.SCOPES);
        boolean isGoogle = settings.issuer.equals("https://accounts.google.com");
        Scope scope = new Scope("openid");
        wanted.stream()
                .filter(each -> !(isGoogle && each.equals(OFFLINE_ACCESS)))
                .forEach(scope::add);
        AuthenticationRequest.Builder request = new AuthenticationRequest.Builder(
                ResponseType.CODE, scope, new ClientID(settings.configuration.get(OidcKeys.CLIENT_ID)), redirect);
        // Entra ID needs no prompt, and would demand an administrator's approval at each sign-in.
        if (!wanted.contains(OFFLINE_ACCESS)
                || settings.issuer.matches("https://(login\\.(partner\\.)?microsoftonline|sts\\.windows)\\..*")) {
            return request;
        }
        request.prompt(new Prompt(Prompt.Type.CONSENT)); // [OpenID Connect Core 1.0, 11]
        return isGoogle ? request.customParameter("access_type", "offline") : request;
    }

    /** Redeems the code that the provider has sent to the redirect URL. */
    public CompletableFuture<Session> finish(Attempt attempt, String code, URI redirect) {
        AuthorizationGrant grant =
                new AuthorizationCodeGrant(new AuthorizationCode(code), redirect, new CodeVerifier(attempt.verifier()));
        return request(grant).thenCompose(tokens -> {
            if (tokens.getIDToken() == null) {
                throw new OidcException(Kind.INVALID, "the identity provider has returned no ID token");
            }
            return provider.claims(tokens.getIDTokenString()).thenCompose(claims -> {
                // [OpenID Connect Core 1.0, 3.1.3.7]
                OidcProvider.requireClaim(claims, "iss", List.of(settings.issuer), "management.oidc.issuer");
                OidcProvider.requireClaim(claims, "aud", List.of(client().getValue()), "management.oidc.client-id");
                OidcProvider.requireClaim(claims, "nonce", List.of(attempt.nonce()), "this sign-in");
                return session(tokens, "");
            });
        });
    }

    /** Renews a session. The provider decides again about the person's roles. */
    public CompletableFuture<Session> refresh(String refreshToken) {
        return request(new RefreshTokenGrant(new RefreshToken(refreshToken)))
                .thenCompose(tokens -> session(tokens, refreshToken));
    }

    /**
     * Returns the URL at which the provider ends its own session, or null if it has none.
     *
     * @param token the session's ID token, or else its token. An ID token that the cookies lack is fetched again
     */
    public CompletableFuture<@Nullable URI> endSessionUrl(String token, String refreshToken) {
        return provider.metadata().thenCompose(metadata -> {
            URI endpoint = metadata.getEndSessionEndpointURI();
            if (endpoint == null) {
                return CompletableFuture.<@Nullable URI>completedFuture(null);
            }
            URI url = new LogoutRequest(endpoint, null, null, client(), null, null, null).toURI();
            return idToken(token, refreshToken)
                    .<@Nullable URI>thenApply(hint -> isOfProvider(hint) && hint.length() <= HINT_CHARS_MAX
                            ? URI.create(url + "&id_token_hint=" + hint)
                            : url);
        });
    }

    private static boolean isOfProvider(String token) {
        return JwtKeys.isToken(token) && !SignedSessions.isOne(token);
    }

    /** An expired refresh token gives no hint, and the provider then asks the person to confirm. */
    private CompletableFuture<String> idToken(String token, String refreshToken) {
        return isOfProvider(token) || refreshToken.isBlank()
                ? CompletableFuture.completedFuture(token)
                : request(new RefreshTokenGrant(new RefreshToken(refreshToken)))
                        .handle((tokens, failed) ->
                                tokens == null ? "" : Objects.requireNonNullElse(tokens.getIDTokenString(), ""));
    }

    /** Looks for a role in the ID token, the access token as Keycloak has it, and last at the userinfo endpoint. */
    private CompletableFuture<Session> session(OIDCTokens tokens, String previousRefreshToken) {
        String refresh = tokens.getRefreshToken() == null
                ? previousRefreshToken
                : tokens.getRefreshToken().getValue();
        String access = tokens.getAccessToken().getValue();
        String id = Objects.requireNonNullElse(tokens.getIDTokenString(), "");
        String first = id.isEmpty() ? access : id;
        return provider.claims(first).thenCompose(claims -> {
            if (hasRole(claims)) {
                return CompletableFuture.completedFuture(session(provider.user(claims, true), first, refresh, id));
            }
            CompletableFuture<Session> signed =
                    withRoles(claims, access).thenApply(all -> session(provider.user(all, true), "", refresh, id));
            // Until the nodes share a key, an access token for this audience is a session too.
            return provider.sessions().isAvailable() || !JwtKeys.isToken(access)
                    ? signed
                    : provider.verify(access, true)
                            .thenApply(user -> session(user, access, refresh, id))
                            .exceptionallyCompose(unusable -> signed);
        });
    }

    /** @param proof the provider's token that shows the role, or the empty string */
    private Session session(OidcUser user, String proof, String refresh, String id) {
        int free = COOKIE_CHARS_MAX - refresh.length() * 4 / 3;
        boolean signs =
                proof.isEmpty() || (proof.length() > free && provider.sessions().isAvailable());
        String token = signs ? provider.sessions().sign(user) : proof;
        boolean keepsId = !token.equals(id) && (!signs || token.length() + id.length() <= free);
        return new Session(user, token, refresh, keepsId ? id : "");
    }

    private boolean hasRole(Map<String, Object> claims) {
        return settings.roleOf(Claims.values(claims, settings.configuration.get(OidcKeys.ROLE_CLAIM))) != null;
    }

    /** The access token came from the token endpoint, so its audience does not matter. It may be opaque to clients. */
    private CompletableFuture<Map<String, Object>> withRoles(Map<String, Object> identity, String access) {
        CompletableFuture<Map<String, Object>> ofAccess = JwtKeys.isToken(access)
                ? provider.claims(access).exceptionally(opaque -> Map.of())
                : CompletableFuture.completedFuture(Map.of());
        return ofAccess.thenApply(more -> merged(identity, more))
                .thenCompose(known -> hasRole(known)
                        ? CompletableFuture.completedFuture(known)
                        // [OpenID Connect Core 1.0, 5.3.2]
                        : userInfo(access)
                                .thenApply(more -> Objects.equals(more.get("sub"), known.get("sub"))
                                        ? merged(known, more)
                                        : known));
    }

    /** Adds claims, except those that identify and limit the ID token. */
    private static Map<String, Object> merged(Map<String, Object> identity, Map<String, Object> more) {
        Map<String, Object> added = new HashMap<>(more);
        added.keySet().removeAll(List.of("iss", "aud", "sub", "exp"));
        Map<String, Object> all = new HashMap<>(identity);
        all.putAll(added);
        return all;
    }

    private CompletableFuture<Map<String, Object>> userInfo(String access) {
        return provider.metadata()
                .thenCompose(metadata -> metadata.getUserInfoEndpointURI() == null
                        ? CompletableFuture.completedFuture(Map.of())
                        : provider.endpoint(metadata.getUserInfoEndpointURI())
                                .get(Map.of("Authorization", "Bearer " + access, "Accept", "application/json"))
                                .handleAsync(CodeFlow::userInfo));
    }

    /** A provider denies the request if the access token is for another API. */
    private static Map<String, Object> userInfo(HttpEndpoint.@Nullable Response received, @Nullable Throwable failed) {
        HttpEndpoint.Response response = requireAvailable(received, failed);
        try {
            return response.status() == OK ? JsonObjects.parse(response.body()) : Map.of();
        } catch (java.text.ParseException invalid) {
            throw new OidcException(
                    Kind.UNAVAILABLE, "the userinfo endpoint of the identity provider has sent no JSON object");
        }
    }

    private CompletableFuture<OIDCTokens> request(AuthorizationGrant grant) {
        return provider.metadata().thenCompose(metadata -> {
            HTTPRequest request = tokenRequest(metadata, grant).toHTTPRequest();
            Map<String, String> headers = new HashMap<>(Map.of("Accept", "application/json"));
            request.getHeaderMap().forEach((name, values) -> headers.put(name, values.get(0)));
            return provider.endpoint(metadata.getTokenEndpointURI())
                    .post(headers, request.getBody())
                    .handleAsync(CodeFlow::tokens);
        });
    }

    private TokenRequest tokenRequest(OIDCProviderMetadata metadata, AuthorizationGrant grant) {
        URI endpoint = metadata.getTokenEndpointURI();
        String secret = settings.clientSecret.text();
        if (secret.isEmpty()) {
            return new TokenRequest.Builder(endpoint, client(), grant).build();
        }
        List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
        boolean usesBasic = methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC);
        return new TokenRequest.Builder(
                        endpoint,
                        usesBasic
                                ? new ClientSecretBasic(client(), new Secret(secret))
                                : new ClientSecretPost(client(), new Secret(secret)),
                        grant)
                .build();
    }

    private static HttpEndpoint.Response requireAvailable(
            HttpEndpoint.@Nullable Response response, @Nullable Throwable failed) {
        if (response == null || response.status() >= SERVER_ERROR || response.status() == TOO_MANY_REQUESTS) {
            String reason =
                    response == null ? Objects.requireNonNull(failed).getMessage() : "status " + response.status();
            throw new OidcException(Kind.UNAVAILABLE, "the identity provider is unavailable: " + reason);
        }
        return response;
    }

    private static OIDCTokens tokens(HttpEndpoint.@Nullable Response received, @Nullable Throwable failed) {
        HttpEndpoint.Response response = requireAvailable(received, failed);
        HTTPResponse http = new HTTPResponse(response.status());
        http.setHeader("Content-Type", "application/json");
        http.setBody(response.body());
        TokenResponse parsed;
        try {
            parsed = OIDCTokenResponseParser.parse(http);
        } catch (ParseException invalid) { // its message may quote a token
            throw new OidcException(Kind.UNAVAILABLE, "the identity provider has sent an invalid token response");
        }
        if (parsed instanceof OIDCTokenResponse success) {
            return success.getOIDCTokens();
        }
        ErrorObject error = parsed.toErrorResponse().getErrorObject();
        throw new OidcException(
                Kind.INVALID,
                "the identity provider has rejected the request: "
                        + Objects.toString(error.getCode(), "status " + response.status())
                        + (error.getDescription() == null ? "" : " (" + error.getDescription() + ")"));
    }
}
