package io.covey.auth.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.covey.auth.grant.ManagementRole;
import io.covey.config.ConfigurationLoader;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Signs in at a local provider that sends tokens in the shapes that the documentation of real ones describes. */
@Timeout(60)
@NullMarked
class ProviderShapesTest {
    private static final URI REDIRECT = URI.create("http://127.0.0.1/auth/callback");

    private final PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String issuer = "http://127.0.0.1:" + server.getAddress().getPort();
    private final CodeFlow.Attempt attempt = CodeFlow.Attempt.create();
    private final Path file;

    ProviderShapesTest(@TempDir Path directory) throws Exception {
        file = directory.resolve("covey.yaml");
        serve("/keys", new JsonWebKeySet(key).toJson());
        JsonObject discovery = JsonObject.of(
                "issuer", issuer, "jwks_uri", issuer + "/keys", "subject_types_supported", List.of("public"));
        List.of("authorization", "token", "userinfo", "end_session")
                .forEach(name -> discovery.put(name + "_endpoint", issuer + "/" + name));
        serve("/.well-known/openid-configuration", discovery.encode());
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void serve(String path, String body) {
        server.createContext(path, exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
    }

    private OidcSettings settings(String of, String roleClaim) throws IOException {
        Files.writeString(
                file,
                "management.oidc: {issuer: '" + of + "', audience: covey, client-id: covey, role-claim: " + roleClaim
                        + ", operate: [ops, 'CN=admins,OU=Groups', ann@example.org], scopes: ['email, offline_access']}");
        return Objects.requireNonNull(OidcSettings.of(ConfigurationLoader.load(file, Map.of(), List.of())));
    }

    private static JsonObject json(String claims) {
        String many =
                Stream.generate(() -> "'" + UUID.randomUUID() + "'").limit(60).collect(Collectors.joining(","));
        return JsonObject.of("sub", "u1")
                .mergeIn(new JsonObject(claims.replace("MANY", many).replace('\'', '"')));
    }

    private String token(String claims) throws JoseException {
        JsonWebSignature token = new JsonWebSignature();
        token.setPayload(JsonObject.of(
                        "iss",
                        issuer,
                        "aud",
                        "covey",
                        "nonce",
                        attempt.nonce(),
                        "exp",
                        Instant.now().getEpochSecond() + 600)
                .mergeIn(json(claims))
                .encode());
        token.setAlgorithmHeaderValue("ES256");
        token.setKey(key.getPrivateKey());
        return token.getCompactSerialization();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "Keycloak | realm_access.roles | {'azp':'covey'} | {'aud':'account','realm_access':{'roles':['ops']}} | {} |",
                "Entra ID | roles | {'roles':['ops'],'tid':'t','ver':'2.0'} | | {} |",
                "Entra ID, sixty groups | groups | {'groups':[MANY,'ops']} | | {} |",
                "Entra ID, overage | groups | {'_claim_names':{'groups':'src1'}} | | {} | use app roles",
                "Google | email | {'email':'ann@example.org','email_verified':true,'hd':'example.org'} | | {} |",
                "Google, unverified | email | {'email':'ann@example.org','email_verified':false} | | {} | not verified",
                "Okta | groups | {'ver':1} | | {'groups':['Everyone','ops']} |",
                "Okta, another subject | groups | {} | | {'sub':'u2','groups':['ops']} | has no role",
                "Dex | groups | {'groups':['CN=admins,OU=Groups']} | | {} |",
                "Dex, a part of a name | groups | {'groups':['OU=Groups']} | | {} | has no role"
            })
    void aPersonSignsInOnAllNodesAndOutAgain(
            String name, String roleClaim, String id, @Nullable String access, String userInfo, @Nullable String error)
            throws Exception {
        String idToken = token(id);
        serve("/userinfo", json(userInfo).encode());
        serve(
                "/token",
                JsonObject.of(
                                "token_type",
                                "Bearer",
                                "id_token",
                                idToken,
                                "refresh_token",
                                "r".repeat(1_500),
                                "access_token",
                                access == null ? "opaque" : token(access))
                        .encode());
        try (OidcProvider one = new OidcProvider(settings(issuer, roleClaim), () -> "key");
                OidcProvider other = new OidcProvider(one.settings(), () -> "key")) {
            CodeFlow flow = new CodeFlow(one);
            if (error != null) {
                assertThatThrownBy(flow.finish(attempt, "code", REDIRECT)::join).hasMessageContaining(error);
                return;
            }
            CodeFlow.Session session = flow.refresh(
                            flow.finish(attempt, "code", REDIRECT).join().refreshToken())
                    .join();

            assertThat(other.verify(session.token(), true).join().role())
                    .as(name)
                    .isEqualTo(ManagementRole.OPERATE);
            assertThat(session.token() + session.idToken()).hasSizeLessThanOrEqualTo(1_000);
            assertThat(flow.endSessionUrl(session.token(), session.refreshToken())
                            .join())
                    .hasParameter("id_token_hint", idToken);
        }
    }

    /** Only builds the URL, and contacts no provider. */
    @ParameterizedTest
    @CsvSource({
        "https://login.example, true, true",
        "https://accounts.google.com, false, true",
        "https://login.microsoftonline.com/t/v2.0, true, false"
    })
    void aRefreshTokenIsRequestedAsTheProviderNeedsIt(String of, boolean byScope, boolean prompts) throws IOException {
        String query =
                CodeFlow.loginRequest(settings(of, "groups"), REDIRECT).build().toQueryString();
        assertThat(Stream.of("offline_access", "access_type=offline", "prompt=consent")
                        .map(query::contains))
                .containsExactly(byScope, !byScope, prompts);
    }

    @Test
    void aSignedSessionNeedsItsKeyItsSettingsAndItsTime() throws IOException {
        SignedSessions sessions = new SignedSessions(settings(issuer, "groups"), () -> "key");
        OidcUser user = new OidcUser("Zoë.Q", ManagementRole.READ, 4_102_444_800_000L);
        String[] parts = sessions.sign(user).split("\\.", -1);
        String[] raised = sessions.sign(new OidcUser(user.name(), ManagementRole.OPERATE, user.expiresAtMillis()))
                .split("\\.", -1);

        assertThat(sessions.verify(sessions.sign(user))).isEqualTo(user);
        for (String invalid : List.of(
                "covey.",
                parts[0] + "." + raised[1] + "." + parts[2],
                "eyJhbGciOiJub25lIn0." + raised[1] + ".",
                sessions.sign(new OidcUser("ann", ManagementRole.READ, 1)),
                new SignedSessions(settings(issuer, "groups"), () -> "other").sign(user),
                new SignedSessions(settings(issuer, "roles"), () -> "key").sign(user))) {
            assertThatThrownBy(() -> sessions.verify(invalid)).isInstanceOf(OidcException.class);
        }
    }
}
