package io.covey.auth.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.keys.HmacKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies tokens against a provider that, like the Kubernetes API server, has no login and protects its keys. */
@Timeout(60)
@Tag("slow")
class OidcProviderTest {
    @TempDir
    Path directory;

    private HttpServer server;
    private PublicJsonWebKey key;
    private String issuer;
    private OidcProvider provider;

    @BeforeEach
    void start() throws Exception {
        key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer = "http://127.0.0.1:" + server.getAddress().getPort();
        serve("/keys", new JsonWebKeySet(key).toJson());
        serve(
                "/.well-known/openid-configuration",
                JsonObject.of(
                                "issuer",
                                issuer,
                                "jwks_uri",
                                issuer + "/keys",
                                "subject_types_supported",
                                List.of("public"))
                        .put("response_types_supported", List.of("id_token"))
                        .encode());
        server.start();
    }

    private void serve(String path, String body) {
        server.createContext(path, exchange -> {
            boolean isAllowed =
                    "Bearer of-the-pod".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(isAllowed ? 200 : 401, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
    }

    @AfterEach
    void stop() {
        if (provider != null) {
            provider.close();
        }
        server.stop(0);
    }

    private OidcSettings settings(String... changed) throws Exception {
        Path token = Files.writeString(directory.resolve("token"), "of-the-pod\n");
        List<String> keys = new ArrayList<>(List.of(
                "issuer=" + issuer,
                "audience=covey",
                "role-claim=groups",
                "operate=ops",
                "read=staff",
                "monitor=support",
                "support=helpdesk",
                "token-file=" + token));
        keys.addAll(List.of(changed));
        keys.replaceAll(each -> each.startsWith("management.") ? each : "management.oidc." + each);
        return OidcSettings.of(ConfigurationLoader.load(null, Map.of(), keys));
    }

    private JsonWebSignature unsigned(String changedClaims) {
        JsonObject claims = JsonObject.of("iss", issuer, "aud", "covey", "sub", "u1", "groups", List.of("ops"))
                .put("exp", Instant.now().getEpochSecond() + 600)
                .mergeIn(new JsonObject(changedClaims.replace('\'', '"')));
        claims.getMap().values().removeIf(value -> value == null);
        JsonWebSignature token = new JsonWebSignature();
        token.setPayload(claims.encode());
        token.setAlgorithmHeaderValue("ES256");
        token.setKey(key.getPrivateKey());
        return token;
    }

    private String outcome(JsonWebSignature token) throws Exception {
        try {
            OidcUser user =
                    provider.verify(token.getCompactSerialization(), false).join();
            return user.name() + " " + user.role();
        } catch (CompletionException failed) {
            OidcException cause = (OidcException) failed.getCause();
            return cause.kind() + " " + cause.getMessage();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            groups | {} | u1 OPERATE
            groups | {'groups':['support','staff'],'email':'a@example.org'} | a@example.org READ
            groups | {'groups':'support','aud':['other','covey']} | u1 MONITOR
            groups | {'groups':['staff','helpdesk']} | u1 SUPPORT
            realm_access.roles | {'realm_access':{'roles':['staff']}} | u1 READ
            kubernetes.io.namespace | {'kubernetes.io':{'namespace':'staff'}} | u1 READ
            https://a.example/roles | {'https://a.example/roles':{'staff':{}}} | u1 READ
            scope | {'scope':'openid staff'} | u1 READ
            groups | {'groups':'former ops'} | NO_ROLE u1 has no role
            groups | {'groups':null} | NO_ROLE u1 has no role
            groups | {'aud':'other'} | INVALID the token's claim aud
            groups | {'aud':null} | INVALID the token's claim aud
            groups | {'iss':'https://other.example'} | INVALID the token's claim iss
            groups | {'exp':1000} | INVALID the token has expired
            groups | {'exp':null} | INVALID the token has no claim exp
            groups | {'nbf':99999999990,'exp':99999999999} | INVALID the token is not valid yet
            groups | {'nbf':99999999999} | INVALID the token is malformed
            """)
    void claimsDecideTheUserAndRole(String roleClaim, String claims, String expected) throws Exception {
        provider = new OidcProvider(settings("role-claim=" + roleClaim), () -> "");

        assertThat(outcome(unsigned(claims))).startsWith(expected);
    }

    @Test
    void aMovedKeySetIsDiscovered() throws Exception {
        provider = new OidcProvider(settings(), () -> "");
        assertThat(outcome(unsigned("{}"))).isEqualTo("u1 OPERATE");

        key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        serve("/moved", new JsonWebKeySet(key).toJson());
        server.removeContext("/.well-known/openid-configuration");
        serve(
                "/.well-known/openid-configuration",
                JsonObject.of(
                                "issuer",
                                issuer,
                                "jwks_uri",
                                issuer + "/moved",
                                "subject_types_supported",
                                List.of("public"))
                        .put("response_types_supported", List.of("id_token"))
                        .encode());

        while (!outcome(unsigned("{}")).equals("u1 OPERATE")) { // the class's timeout bounds this
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    @Test
    void theTokenRequestHasTheCurrentClientSecret() throws Exception {
        server.removeContext("/.well-known/openid-configuration");
        serve(
                "/.well-known/openid-configuration",
                JsonObject.of("issuer", issuer, "jwks_uri", issuer + "/keys", "token_endpoint", issuer + "/token")
                        .put("authorization_endpoint", issuer + "/login")
                        .put("subject_types_supported", List.of("public"))
                        .put("response_types_supported", List.of("code"))
                        .encode());
        CompletableFuture<String> sent = new CompletableFuture<>();
        server.createContext("/token", exchange -> {
            sent.complete(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(503, -1);
        });
        Path file = Files.writeString(directory.resolve("secret"), "first");
        provider = new OidcProvider(settings("client-id=covey", "client-secret-file=" + file), () -> "");

        Files.writeString(file, "second");
        provider.refresh();

        assertThat(new CodeFlow(provider)
                        .finish(CodeFlow.Attempt.create(), "code", URI.create("http://localhost/auth/callback")))
                .failsWithin(Duration.ofSeconds(30));
        assertThat(sent)
                .isCompletedWithValue("Basic " + Base64.getEncoder().encodeToString("covey:second".getBytes(UTF_8)));
    }

    @Test
    void theProxyGetsTheCurrentPassword() throws Exception {
        Set<String> sent = ConcurrentHashMap.newKeySet();
        server.removeContext("/.well-known/openid-configuration");
        server.createContext("/", exchange -> {
            sent.add(String.valueOf(exchange.getRequestHeaders().getFirst("Proxy-Authorization")));
            exchange.sendResponseHeaders(407, -1);
            exchange.close();
        });
        Path file = Files.writeString(directory.resolve("secret"), "first");
        provider = new OidcProvider(
                settings("proxy=" + issuer.replace("//", "//u@"), "proxy-password-file=" + file), () -> "");

        Files.writeString(file, "second");

        String expected = "Basic " + Base64.getEncoder().encodeToString("u:second".getBytes(UTF_8));
        while (!sent.contains(expected)) { // until the timeout of the class
            provider.refresh();
            Thread.sleep(100);
        }
        assertThat(sent).doesNotContain("null");
    }

    @Test
    void onlyTheProvidersPrivateKeySigns() throws Exception {
        provider = new OidcProvider(settings(), () -> "");
        JsonWebSignature foreign = unsigned("{}");
        foreign.setKey(EcJwkGenerator.generateJwk(EllipticCurves.P256).getPrivateKey());
        JsonWebSignature confused = unsigned("{}");
        confused.setAlgorithmHeaderValue("HS256");
        confused.setKey(new HmacKey(key.getPublicKey().getEncoded()));

        assertThat(List.of(outcome(foreign), outcome(confused))).allMatch(each -> each.startsWith("INVALID"));
    }

    @ParameterizedTest
    @CsvSource({"token-file=, status 401", "client-id=covey, no browser login", "issuer=ISSUER/, names the issuer"})
    void anUnusableProviderIsNamedAsTheCause(String setting, String cause) throws Exception {
        provider = new OidcProvider(settings(setting.replace("ISSUER", issuer)), () -> "");

        assertThat(outcome(unsigned("{}"))).startsWith("UNAVAILABLE").contains(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "audience=, management.oidc.audience",
        "'operate=CN=admins,OU=Groups', a whole group name",
        "role-claim=, there is no default role",
        "issuer=, without management.oidc.issuer",
        "issuer=login.example, http:// or https://",
        "client-secret=s, management.oidc.client-id",
        "management.trust-local=true, a local proxy would bypass"
    })
    void anIncompleteSectionStopsTheStart(String setting, String error) {
        assertThatThrownBy(() -> settings(setting))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(error);
    }
}
