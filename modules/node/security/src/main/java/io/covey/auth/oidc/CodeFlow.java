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
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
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
     */
    public record Session(OidcUser user, String token, String refreshToken) {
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
        Scope scope = new Scope("openid");
        settings.configuration.get(OidcKeys.SCOPES).forEach(scope::add);
        return provider.metadata()
                .thenApply(metadata -> new AuthenticationRequest.Builder(ResponseType.CODE, scope, client(), redirect)
                        .endpointURI(metadata.getAuthorizationEndpointURI())
                        .state(new State(attempt.state()))
                        .nonce(new Nonce(attempt.nonce()))
                        .codeChallenge(new CodeVerifier(attempt.verifier()), CodeChallengeMethod.S256)
                        .build()
                        .toURI());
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

    /** Returns the URL at which the provider ends its own session, or null if it has none. */
    public CompletableFuture<@Nullable URI> endSessionUrl() {
        return provider.metadata()
                .thenApply(metadata -> metadata.getEndSessionEndpointURI() == null
                        ? null
                        : new LogoutRequest(metadata.getEndSessionEndpointURI(), null, null, client(), null, null, null)
                                .toURI());
    }

    /** Uses the ID token, or else the access token, which alone has the roles in Keycloak's default setup. */
    private CompletableFuture<Session> session(OIDCTokens tokens, String previousRefreshToken) {
        String refresh = tokens.getRefreshToken() == null
                ? previousRefreshToken
                : tokens.getRefreshToken().getValue();
        String access = tokens.getAccessToken().getValue();
        CompletableFuture<Session> first =
                session(Objects.requireNonNullElse(tokens.getIDTokenString(), access), refresh);
        return JwtKeys.isToken(access)
                ? first.exceptionallyCompose(failed -> session(access, refresh).exceptionallyCompose(also -> first))
                : first;
    }

    private CompletableFuture<Session> session(String token, String refreshToken) {
        return provider.verify(token, true).thenApply(user -> new Session(user, token, refreshToken));
    }

    private CompletableFuture<OIDCTokens> request(AuthorizationGrant grant) {
        return provider.metadata().thenCompose(metadata -> {
            HTTPRequest request = tokenRequest(metadata, grant).toHTTPRequest();
            Map<String, String> headers = new HashMap<>(Map.of("Accept", "application/json"));
            request.getHeaderMap().forEach((name, values) -> headers.put(name, values.get(0)));
            return provider.tokenEndpoint(metadata)
                    .post(headers, request.getBody())
                    .handleAsync(CodeFlow::tokens);
        });
    }

    private TokenRequest tokenRequest(OIDCProviderMetadata metadata, AuthorizationGrant grant) {
        URI endpoint = metadata.getTokenEndpointURI();
        String secret = settings.configuration.text(OidcKeys.CLIENT_SECRET);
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

    private static OIDCTokens tokens(HttpEndpoint.@Nullable Response response, @Nullable Throwable failed) {
        if (response == null || response.status() >= SERVER_ERROR || response.status() == TOO_MANY_REQUESTS) {
            String reason =
                    response == null ? Objects.requireNonNull(failed).getMessage() : "status " + response.status();
            throw new OidcException(Kind.UNAVAILABLE, "the identity provider is unavailable: " + reason);
        }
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
