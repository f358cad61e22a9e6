package io.covey.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.access.AccessRules;
import io.covey.access.ClientIdentity;
import io.covey.auth.hash.PasswordHash;
import io.covey.auth.password.ClusterAccounts;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.broker.spi.Peer;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.HmacKey;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listeners that override the node-wide authentication and ACL. */
class ListenerAuthenticationTest {
    private static final String PUBLIC_PORT = "listeners.public.port=0";

    @TempDir
    Path directory;

    /** Stores the user "stored" with a rule of its own, and bans the user "banned". */
    private static final class Accounts implements ClusterAccounts {
        private final User stored = new User(hash("stored"), false, "user stored\tallow publish own");

        @Override
        public @Nullable User user(String name) {
            return name.equals("stored") ? stored : null;
        }

        @Override
        public boolean hasScram() {
            return false;
        }

        @Override
        public @Nullable String ban(String clientId, @Nullable String user, String address) {
            return "banned".equals(user) ? "the user is banned" : null;
        }
    }

    private static String hash(String password) {
        return PasswordHash.of(TestLogIn.bytes(password), 4);
    }

    private Path file(String name, String text) throws Exception {
        return Files.writeString(directory.resolve(name), text);
    }

    private static Configuration configuration(String... assignments) {
        return ConfigurationLoader.load(null, Map.of(), List.of(assignments));
    }

    private static AuthenticatorChain open(String... assignments) {
        Configuration configuration = configuration(assignments);
        return AuthSettings.of(configuration)
                .open(
                        AccessRules.open(configuration, (client, action, topic, rule) -> {}),
                        new VerifiedPasswordCache(),
                        new Accounts());
    }

    /** Connects with the user name as client id. Empty credentials are anonymous. */
    private static AuthenticationStep connect(AuthenticatorChain chain, String listener, String user, String password)
            throws Exception {
        CompletableFuture<AuthenticationStep> step = new CompletableFuture<>();
        chain.authenticate(
                TestLogIn.connect(user, user, password), new Peer("127.0.0.1:1", listener, null, null), step::complete);
        return step.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private static boolean accepts(AuthenticatorChain chain, String listener, String user, String password)
            throws Exception {
        return connect(chain, listener, user, password).reason() == ReasonCode.SUCCESS;
    }

    private static boolean mayPublish(AuthenticationStep step, String topic) {
        return step.permissions().mayPublish(topic, QoS.AT_MOST_ONCE, false);
    }

    @Test
    void aPasswordFileReplacesNodeWideAndStoredUsersButNotBans() throws Exception {
        try (AuthenticatorChain chain = open(
                PUBLIC_PORT,
                "auth.allow-anonymous=true",
                "auth.password-file=" + file("node", "ann:" + hash("node")),
                "listeners.public.password-file="
                        + file("public", "ann:" + hash("public") + "\nbanned:" + hash("b")))) {
            for (int round = 0; round < 2; round++) { // the second round finds the passwords in the cache
                assertThat(accepts(chain, "tcp", "ann", "node")).isTrue();
                assertThat(accepts(chain, "public", "ann", "node")).isFalse();
                assertThat(accepts(chain, "public", "ann", "public")).isTrue();
                assertThat(accepts(chain, "tcp", "ann", "public")).isFalse();
            }
            assertThat(accepts(chain, "tcp", "stored", "stored")).isTrue();
            assertThat(accepts(chain, "public", "stored", "stored")).isFalse();
            assertThat(accepts(chain, "tcp", "", "")).isTrue();
            assertThat(accepts(chain, "public", "", "")).isFalse();
            assertThat(connect(chain, "public", "banned", "b").reason()).isEqualTo(ReasonCode.BANNED);
        }
    }

    @Test
    void anAnonymousListenerStillChecksTheCredentialsThatAClientSends() throws Exception {
        try (AuthenticatorChain chain = open(
                PUBLIC_PORT,
                "auth.password-file=" + file("node", "ann:" + hash("node")),
                "listeners.tcp.allow-anonymous=true")) {
            assertThat(accepts(chain, "tcp", "", "")).isTrue();
            assertThat(accepts(chain, "tcp", "ann", "wrong")).isFalse();
            assertThat(accepts(chain, "public", "", "")).isFalse();
            assertThat(chain.allowsAnonymous()).isTrue();
        }
    }

    @Test
    void changedFilesRevokeAccess() throws Exception {
        Path passwords = file("public", "ann:" + hash("public"));
        Path acl = file("acl", "allow all");
        try (AuthenticatorChain chain =
                open("listeners.tcp.password-file=" + passwords, "listeners.tcp.access-file=" + acl)) {
            AuthenticationStep ann = connect(chain, "tcp", "ann", "public");
            assertThat(mayPublish(ann, "a")).isTrue();
            assertThat(chain.allowsAnonymous()).isFalse();

            Files.writeString(passwords, "bob:" + hash("public") + "\n");
            Files.writeString(acl, "");
            chain.refresh();
            chain.refresh();

            assertThat(mayPublish(ann, "a")).isFalse();
            assertThat(ann.credential().revocation()).isEqualTo("the user was deleted");
            assertThat(chain.revision()).isPositive();
        }
    }

    @Test
    void anAclFileReplacesAllOtherRules() throws Exception {
        try (AuthenticatorChain chain = open(
                PUBLIC_PORT,
                "access.rules=allow publish node",
                "listeners.public.access-file=" + file("acl", "allow publish public"))) {
            AuthenticationStep local = connect(chain, "tcp", "stored", "stored");
            AuthenticationStep remote = connect(chain, "public", "stored", "stored");

            List<String> topics = List.of("own", "node", "public");
            assertThat(topics).filteredOn(topic -> mayPublish(local, topic)).containsExactly("own", "node");
            assertThat(topics).filteredOn(topic -> mayPublish(remote, topic)).containsExactly("public");
            ClientIdentity anonymous = new ClientIdentity("c", null, "", Map.of());
            assertThat(chain.access()
                            .ofListener("public")
                            .test(anonymous, true, "public", QoS.AT_MOST_ONCE, false)
                            .allowed())
                    .isTrue();
        }
    }

    @Test
    void aTokenDoesNotGetTheClientIdOfAnotherUser() throws Exception {
        String secret = "0123456789abcdef0123456789abcdef";
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload("{\"sub\":\"bob\",\"exp\":4102444800}");
        signature.setAlgorithmHeaderValue("HS256");
        signature.setKey(new HmacKey(TestLogIn.bytes(secret)));
        String token = signature.getCompactSerialization();
        try (AuthenticatorChain chain = open(
                PUBLIC_PORT,
                "auth.jwt.key-file=" + file("key", secret),
                "listeners.public.user-name-as-client-id=true")) {
            assertThat(accepts(chain, "tcp", "ann", token)).isTrue();
            assertThat(accepts(chain, "public", "bob", token)).isTrue();
            assertThat(connect(chain, "public", "ann", token).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        }
    }

    @Test
    void invalidSettingsNameTheKeyOfTheListener() throws Exception {
        Path invalid = file("invalid", "neither a user nor a rule");
        assertThatThrownBy(() -> AuthSettings.of(configuration("listeners.tcp.password-file=" + invalid))
                        .check())
                .hasMessageStartingWith("listeners.tcp.password-file: ");
        assertThatThrownBy(() -> AccessRules.check(configuration("listeners.tcp.access-file=" + invalid)))
                .hasMessageStartingWith("listeners.tcp.access-file: ");
        assertThatThrownBy(() -> open("listeners.tcp.user-name-as-client-id=true", "auth.jwt.from=user-name"))
                .hasMessageStartingWith("listeners.tcp.user-name-as-client-id: 'true'");
    }

    @Test
    void storedUsersAloneSecureAListener() throws Exception {
        try (AuthenticatorChain chain =
                open(PUBLIC_PORT, "listeners.public.allow-anonymous=false", "auth.bind-sessions=true")) {
            assertThat(accepts(chain, "public", "stored", "stored")).isTrue();
            assertThat(accepts(chain, "public", "stored", "wrong")).isFalse();
            assertThat(connect(chain, "public", "unknown", "any").reason())
                    .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(accepts(chain, "public", "", "")).isFalse();
            assertThat(accepts(chain, "tcp", "unknown", "any")).isTrue();
        }
    }
}
