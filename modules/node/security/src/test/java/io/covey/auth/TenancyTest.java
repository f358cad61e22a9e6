package io.covey.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.access.AccessRules;
import io.covey.access.DenialListener;
import io.covey.auth.hash.PasswordHash;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.broker.spi.Peer;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.Namespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.HmacKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** [tenant isolation] */
class TenancyTest implements ClusterAccounts {
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    private final Map<String, User> users = new HashMap<>();
    private final Set<String> bannedIds = new HashSet<>();
    private Path key;
    private AuthSettings settings;
    private AuthenticatorChain chain;

    @Override
    public User user(String name) {
        return users.get(name);
    }

    @Override
    public boolean hasScram() {
        return false;
    }

    @Override
    public String ban(String clientId, String user, String address) {
        return bannedIds.contains(clientId) ? "banned" : null;
    }

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        key = Files.writeString(directory.resolve("key"), SECRET);
        Configuration configuration = configuration("tenancy.backends=backend");
        settings = AuthSettings.of(configuration);
        chain = settings.open(AccessRules.open(configuration, DenialListener.NONE), new VerifiedPasswordCache(), this);
    }

    @AfterEach
    void close() {
        chain.close();
    }

    private Configuration configuration(String more) {
        return load(
                more,
                "auth.jwt.key-file=" + key,
                "tenancy.attribute=org",
                "tenancy.required=false",
                "listeners.acme.port=0",
                "listeners.acme.tenant=acme",
                "access.rules=allow %{tenant}/%u/%c");
    }

    private static Configuration load(String... assignments) {
        return ConfigurationLoader.load(null, Map.of(), Stream.of(assignments).toList());
    }

    private void store(String name, String password, Map<String, String> attributes) {
        users.put(
                name,
                new User(PasswordHash.of(TestLogIn.bytes(password), 4), false, null, false, attributes, List.of()));
    }

    private AuthenticationStep connect(String listener, String user, String password) throws Exception {
        CompletableFuture<AuthenticationStep> step = new CompletableFuture<>();
        chain.authenticate(
                TestLogIn.connect("c", user, password), new Peer("127.0.0.1:1", listener, null, null), step::complete);
        return step.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private AuthenticationStep withToken(String listener, String user, String tenant) throws Exception {
        return withClaims(listener, "{\"sub\":\"" + user + (tenant.isEmpty() ? "" : "\",\"org\":\"" + tenant) + "\"}");
    }

    private AuthenticationStep withClaims(String listener, String claims) throws Exception {
        JsonWebSignature token = new JsonWebSignature();
        token.setPayload("{\"exp\":4102444800," + claims.substring(1));
        token.setAlgorithmHeaderValue("HS256");
        token.setKey(new HmacKey(TestLogIn.bytes(SECRET)));
        return connect(listener, "jwt", token.getCompactSerialization());
    }

    private static Namespace namespace(AuthenticationStep step) {
        assertThat(step.reason()).as(step.why()).isEqualTo(ReasonCode.SUCCESS);
        return step.permissions().namespace();
    }

    @Test
    void userNamesMayRepeatBetweenTenants() throws Exception {
        store("$tenants/acme/ann", "one", Map.of());
        store("ann", "two", Map.of("org", "other"));

        for (AuthenticationStep step :
                List.of(connect("acme", "ann", "one"), connect("tcp", "$tenants/acme/ann", "one"))) {
            assertThat(namespace(step).tenant()).isEqualTo("acme");
            assertThat(step.identity().user()).isEqualTo("ann");
            assertThat(step.permissions().mayPublish("acme/ann/c", QoS.AT_MOST_ONCE, false))
                    .isTrue();
        }
        assertThat(namespace(connect("tcp", "ann", "two")).tenant()).isEqualTo("other");
        assertThat(connect("acme", "ann", "two").reason().isError()).isTrue();
        assertThat(namespace(withToken("tcp", "ann", "third")).tenant()).isEqualTo("third");
    }

    @Test
    void sourcesThatDisagreeRefuseTheClient() throws Exception {
        store("$tenants/other/ann", "one", Map.of());

        assertThat(withToken("acme", "ann", "other").why())
                .isEqualTo("the listener names the tenant acme, but the attribute org names other");
        assertThat(connect("acme", "$tenants/other/ann", "one").reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(withToken("tcp", "$tenants/other/ann", "").why()).contains("reserved");
    }

    @Test
    void onlyAUserWithoutATenantCanBeABackend() throws Exception {
        assertThat(namespace(withToken("tcp", "backend", ""))).isSameAs(Namespace.ALL);
        assertThat(namespace(withToken("tcp", "backend", "acme")).tenant()).isEqualTo("acme");
        assertThat(namespace(withToken("acme", "backend", "")).tenant()).isEqualTo("acme");
        assertThat(namespace(withToken("tcp", "ann", ""))).isSameAs(Namespace.GLOBAL);
    }

    @Test
    void aReloadRevokesSuspendedTenantsAndFormerBackends() throws Exception {
        List<AuthenticationStep> steps = List.of(
                withToken("tcp", "ann", "acme"), withToken("tcp", "backend", ""), withToken("tcp", "ann", "other"));
        int revision = chain.revision();

        settings.tenancy().change(configuration("tenants.acme.suspended=true"));

        assertThat(chain.revision()).isGreaterThan(revision);
        assertThat(steps)
                .extracting(step -> step.credential().revocation())
                .containsExactly("the tenant acme is suspended", "the user is no longer in tenancy.backends", null);
    }

    @Test
    void aBanWithAPrefixAppliesInOneTenant() throws Exception {
        bannedIds.add("$tenants/acme/c");

        assertThat(withToken("tcp", "ann", "acme").reason()).isEqualTo(ReasonCode.BANNED);
        assertThat(withToken("tcp", "ann", "other").reason()).isEqualTo(ReasonCode.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tenancy.required=true",
                "tenancy.sessions=5",
                "tenants.A_1.suspended=true",
                "listeners.tcp.tenant=a/b"
            })
    void aSettingWithoutEffectStopsTheStart(String assignment) {
        assertThatThrownBy(() -> AuthSettings.of(load(assignment)))
                .hasMessageStartingWith(assignment.replaceFirst("=(.*)", ": '$1' (from --set)"));
    }

    @Test
    void anAttributeRequiresATenantByDefault() throws Exception {
        chain.close();
        Configuration configuration = load("auth.jwt.key-file=" + key, "tenancy.attribute=org");
        chain = AuthSettings.of(configuration)
                .open(AccessRules.open(configuration, DenialListener.NONE), new VerifiedPasswordCache(), this);

        assertThat(withClaims("tcp", "{\"other\": \"acme\"}").why()).contains("tenancy.required=false");
        assertThat(load("listeners.tcp.tenant=acme").text("tenancy.required")).isEqualTo("false");
    }

    private void reopen(String attribute) {
        chain.close();
        Configuration configuration = load(
                "auth.jwt.key-file=" + key,
                "tenancy.attribute=" + attribute,
                "tenancy.required=false",
                "listeners.acme.port=0",
                "listeners.acme.tenant=acme",
                "listeners.acme.tenant-members-only=true");
        settings = AuthSettings.of(configuration);
        chain = settings.open(AccessRules.open(configuration, DenialListener.NONE), new VerifiedPasswordCache(), this);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "app.org.id | {'app':{'org':{'id':'acme'}}} | acme",
                "https://a.example/org | {'https://a.example/org':7} | 7",
                "organization | {'organization':['acme']} | acme",
                "organization | {'organization':{'acme':{'id':'42'}}} | acme",
                "organization | {'organization':['acme','beta']} | refused",
                "organization | {'organization':{'id':'acme'}} | refused",
                "organization | {'organization':[]} | refused",
                "app | {'app':{'org':{'id':'acme'}}} | refused",
                "app.org | {'app':{}} | ``"
            })
    void aClaimNamesOneTenantOrNone(String attribute, String claims, String expected) throws Exception {
        reopen(attribute);
        AuthenticationStep step = withClaims("tcp", claims.replace('\'', '"'));
        assertThat(step.reason().isError() ? "refused" : namespace(step).tenant())
                .isEqualTo(expected);
        assertThat(settings.tenancy().fallbacks()).isEqualTo(expected.isEmpty() ? 1 : 0);
    }

    @Test
    void importedNamespacesAreTenantsAndAListenerCanDemandMembership() throws Exception {
        reopen("tns");
        store("ann", "one", Map.of("namespace", "acme"));
        store("$tenants/acme/bob", "two", Map.of());
        store("guest", "three", Map.of());

        assertThat(List.of(connect("tcp", "ann", "one"), connect("acme", "ann", "one"), connect("acme", "bob", "two")))
                .allMatch(step -> namespace(step).tenant().equals("acme"));
        assertThat(connect("acme", "guest", "three").why()).contains("only members of the tenant acme");
    }
}
