package io.covey.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.covey.access.AccessControl;
import io.covey.access.AccessRules;
import io.covey.access.ClientIdentity;
import io.covey.access.DenialListener;
import io.covey.auth.hash.PasswordHash;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.broker.spi.Peer;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.HmacKey;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of a stored user apply with every provider, and the ACL tester reports what a connection gets. */
class StoredRulesTest implements ClusterAccounts {
    private static final String SECRET = "0123456789abcdef0123456789abcdef";
    private static final String HASH = PasswordHash.of(TestLogIn.bytes("secret"), 4);
    private static final List<String> TOPICS = List.of("door", "a/b", "ann/c", "$SYS/x");
    private static final List<String> FILTERS = List.of("door", "a/+", "#", "%u/#", "$SYS/#");

    @TempDir
    Path directory;

    private final Map<String, User> users = new ConcurrentHashMap<>();
    private final List<String> requests = Collections.synchronizedList(new ArrayList<>());
    private HttpServer service;

    private record Login(String listener, String user, String password) {}

    @Override
    public @Nullable User user(String name) {
        return users.get(name);
    }

    @Override
    public boolean hasScram() {
        return false;
    }

    @Override
    public @Nullable String ban(String clientId, @Nullable String user, String address) {
        return null;
    }

    @BeforeEach
    void startService() throws IOException {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        respond("/auth", "{'result':'allow'}");
        respond("/acl", "{'acl':{'pub':['door','a/b']}}");
        service.start();
    }

    private void respond(String path, String json) {
        service.createContext(path, exchange -> {
            requests.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.getResponseHeaders().add("content-type", "application/json");
            exchange.sendResponseHeaders(200, json.length());
            exchange.getResponseBody().write(TestLogIn.bytes(json.replace('\'', '"')));
            exchange.close();
        });
    }

    @AfterEach
    void stopService() {
        service.stop(0);
    }

    private String url(String path) {
        return "http://127.0.0.1:" + service.getAddress().getPort() + path;
    }

    private Configuration configuration(String more) throws IOException {
        Path passwords = Files.writeString(directory.resolve("passwords"), "ann:" + HASH);
        return ConfigurationLoader.load(
                null,
                Map.of(),
                List.of(
                        more,
                        "auth.password-file=" + passwords,
                        "auth.http.url=" + url("/auth"),
                        "auth.jwt.key-file=" + Files.writeString(directory.resolve("key"), SECRET),
                        "listeners.certificate.port=0",
                        "listeners.certificate.certificate-identity=user-name",
                        "listeners.passwords.port=0",
                        "listeners.passwords.password-file=" + passwords,
                        "listeners.acl.port=0",
                        "listeners.acl.access-file=" + Files.writeString(directory.resolve("acl"), "allow a/#")));
    }

    private AuthenticatorChain open(Configuration configuration) {
        return AuthSettings.of(configuration)
                .open(AccessRules.open(configuration, DenialListener.NONE), new VerifiedPasswordCache(), this);
    }

    private static String token(String claims) throws Exception {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(("{'sub':'ann','exp':4102444800" + claims + "}").replace('\'', '"'));
        signature.setAlgorithmHeaderValue("HS256");
        signature.setKey(new HmacKey(TestLogIn.bytes(SECRET)));
        return signature.getCompactSerialization();
    }

    private static List<Login> logins() throws Exception {
        return List.of(
                new Login("tcp", "ann", "secret"),
                new Login("tcp", "ann", token("")),
                new Login("tcp", "of-the-service", "any"),
                new Login("certificate", "ann", ""),
                new Login("passwords", "ann", "secret"));
    }

    private static AuthenticationStep connect(AuthenticatorChain chain, Login login) throws Exception {
        CompletableFuture<AuthenticationStep> step = new CompletableFuture<>();
        chain.authenticate(
                TestLogIn.connect("c", login.user, login.password),
                new Peer("127.0.0.1:1", login.listener, null, login.user),
                step::complete);
        return step.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private static List<String> allowed(AuthenticationStep step) {
        assertThat(step.reason()).isEqualTo(ReasonCode.SUCCESS);
        return TOPICS.stream()
                .filter(topic -> step.permissions().mayPublish(topic, QoS.AT_MOST_ONCE, false))
                .toList();
    }

    private void store(String user, List<String> rules) {
        users.put(user, new User(null, false, rules.isEmpty() ? null : "own\t" + String.join("\nown\t", rules)));
    }

    @Test
    void aNewRuleRestrictsAConnectedClientAndANewOneWithEveryProvider() throws Exception {
        try (AuthenticatorChain chain = open(configuration("access.rules=allow all"))) {
            for (Login login : logins()) {
                users.clear();
                AuthenticationStep before = connect(chain, login);
                assertThat(allowed(before)).contains("door");
                assertThat(before.credential().revocation()).isNull();

                store(login.user, List.of("deny publish door"));

                assertThat(before.credential().revocation()).isNull();
                assertThat(before.credential().isOutdated()).isTrue();
                CompletableFuture<AuthenticationStep> renewal = new CompletableFuture<>();
                chain.renew(
                        before.credential(),
                        new Peer("127.0.0.1:1", login.listener, null, login.user),
                        renewal::complete);
                AuthenticationStep renewed = renewal.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS);
                assertThat(renewed.credential().isOutdated()).isFalse();
                assertThat(allowed(renewed)).as("%s", login).containsExactly("a/b", "ann/c");
                assertThat(allowed(connect(chain, login))).as("%s", login).containsExactly("a/b", "ann/c");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"auth.password-file", "listeners.tcp.password-file"})
    void aStoredUserMovesToAPasswordFileThatAReloadHasAdded(String key) throws Exception {
        users.put("ann", new User(HASH, false, null));
        users.put("bob", new User(HASH, false, null));
        Path passwords = Files.writeString(
                directory.resolve("passwords"), "ann:" + PasswordHash.of(TestLogIn.bytes("secret"), 4));
        try (AuthenticatorChain chain =
                open(ConfigurationLoader.load(null, Map.of(), List.of("auth.allow-anonymous=true")))) {
            Credential moved = connect(chain, new Login("tcp", "ann", "secret")).credential();
            Credential deleted =
                    connect(chain, new Login("tcp", "bob", "secret")).credential();

            chain.prepare(ConfigurationLoader.load(
                            null, Map.of(), List.of("auth.allow-anonymous=true", key + "=" + passwords)))
                    .apply();
            users.clear();

            assertThat(moved.isRenewable()).isTrue();
            CompletableFuture<AuthenticationStep> renewal = new CompletableFuture<>();
            chain.renew(moved, new Peer("127.0.0.1:1", "tcp", null, "ann"), renewal::complete);
            assertThat(renewal.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS).reason())
                    .isEqualTo(ReasonCode.SUCCESS);
            assertThat(deleted.revocation()).isEqualTo("the user was deleted");
            assertThat(deleted.isRenewable()).isFalse();
        }
    }

    @Test
    void storedRulesPrecedeThoseOfATokenOrAServiceAndDoNotReplaceThem() throws Exception {
        store("ann", List.of("deny publish door"));
        try (AuthenticatorChain chain = open(configuration("access.http.url=" + url("/acl")))) {
            assertThat(allowed(connect(chain, new Login("tcp", "ann", token(",'acl':{'pub':['door','ann/c']}")))))
                    .containsExactly("ann/c");
            assertThat(allowed(connect(chain, new Login("tcp", "ann", "secret"))))
                    .isEmpty();
            assertThat(allowed(connect(chain, new Login("certificate", "ann", ""))))
                    .containsExactly("a/b");
            assertThat(requests).singleElement().asString().doesNotContain("door");
        }
    }

    @Test
    void aWillIsCheckedAgainstTheRulesThatApplyWhenItIsDue() throws Exception {
        for (String setting : List.of("access.rules=allow publish door", "access.http.url=" + url("/acl"))) {
            try (AuthenticatorChain chain = open(configuration(setting))) {
                for (Login login : List.of(
                        new Login("certificate", "ann", ""),
                        new Login("tcp", "ann", token(",'acl':{'pub':['door']}")))) {
                    users.clear();
                    String subject = subjectOfWill(chain, login);
                    Message will = new Message(
                            "door", new byte[0], QoS.AT_MOST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
                    requests.clear();
                    assertThat(new DueMessageAcl(chain).mayPublish("c", subject, will))
                            .isTrue();

                    store("ann", List.of("deny publish door"));
                    assertThat(new DueMessageAcl(chain).mayPublish("c", subject, will))
                            .isFalse();
                    assertThat(requests).isEmpty();
                }
            }
        }
    }

    private static String subjectOfWill(AuthenticatorChain chain, Login login) throws Exception {
        Connect.Will will = new Connect.Will("door", new byte[0], QoS.AT_MOST_ONCE, false, Properties.EMPTY);
        CompletableFuture<AuthenticationStep> step = new CompletableFuture<>();
        chain.authenticate(
                new Connect(
                        ProtocolVersion.V5,
                        false,
                        true,
                        0,
                        Properties.EMPTY,
                        "c",
                        will,
                        login.user,
                        TestLogIn.bytes(login.password)),
                new Peer("127.0.0.1:1", login.listener, null, login.user),
                step::complete);
        return step.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS)
                .credential()
                .subject();
    }

    private static String pick(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<String> rules(Random random) {
        return Stream.generate(() -> pick(random, List.of("allow ", "deny "))
                        + pick(random, List.of("publish ", "subscribe ", "publish qos 0 retain false ", "user ann "))
                        + pick(random, FILTERS))
                .limit(random.nextInt(5))
                .toList();
    }

    @Test
    void theTesterAgreesWithConnectionsForRandomRules() throws Exception {
        List<Login> logins = new ArrayList<>(logins());
        logins.addAll(List.of(new Login("acl", "ann", "secret"), new Login("acl", "ann", token(""))));
        try (AuthenticatorChain chain = open(configuration("access.rules="))) {
            Random random = new Random(1);
            for (int round = 0; round < 60; round++) {
                List<String> shared = rules(random);
                chain.changeRules(
                        ConfigurationLoader.load(Map.of("access.rules", String.join(";", shared)), "the test"));
                for (Login login : logins) {
                    store(login.user, rules(random));
                    assertAgreement(chain, login, QoS.of(random.nextInt(3)), random.nextBoolean());
                }
            }
        }
    }

    private void assertAgreement(AuthenticatorChain chain, Login login, QoS qos, boolean flag) throws Exception {
        AuthenticationStep step = connect(chain, login);
        ClientIdentity client = chain.withStoredRules(new ClientIdentity("c", login.user, "127.0.0.1", Map.of()));
        AccessControl tester = chain.access().ofListener(login.listener);
        if (step.reason() != ReasonCode.SUCCESS) {
            assertThat(step.why()).contains("no ACL rule applies");
            assertThat(TOPICS)
                    .noneMatch(
                            topic -> tester.test(client, true, topic, qos, flag).allowed());
            return;
        }
        for (String topic : TOPICS) {
            assertThat(tester.test(client, true, topic, qos, flag).allowed())
                    .as("%s publishes %s with %s", login, topic, users)
                    .isEqualTo(step.permissions().mayPublish(topic, qos, flag));
        }
        for (String filter : FILTERS) {
            assertThat(tester.test(client, false, (flag ? "$share/g/" : "") + filter, qos, false)
                            .allowed())
                    .as("%s subscribes to %s with %s", login, filter, users)
                    .isEqualTo(step.permissions().maySubscribe(filter, qos, flag));
        }
    }
}
