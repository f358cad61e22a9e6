package io.covey.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.access.AccessControl;
import io.covey.admin.UserImportPlan.Outcome;
import io.covey.auth.AuthSettings;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.TestLogIn;
import io.covey.auth.hash.Digest;
import io.covey.auth.hash.PasswordHash;
import io.covey.auth.hash.ScramHash;
import io.covey.auth.password.PasswordFile;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.auth.rehash.PasswordRehasher;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.protocol.ReasonCode;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two nodes share a real bucket. The first rehashes passwords, and the second has a cold password cache. */
@Timeout(120)
@Tag("slow")
class RehashedUsersTest implements Administration.Node {
    private static final UserFile.Options PRUNE = new UserFile.Options("auto", 0, true, false);

    private final TestPartition partition = new TestPartition();
    private final Administration first = new Administration(partition, () -> partition.nowMillis, true, this);
    private final Administration second = new Administration(partition, () -> partition.nowMillis, true, this);
    private final BlockingQueue<PasswordRehasher.Outcome> outcomes = new LinkedBlockingQueue<>();
    private final AuthenticatorChain firstChain = chain(first, true);
    private final AuthenticatorChain secondChain = chain(second, false);

    private AuthenticatorChain chain(Administration node, boolean rehashes) {
        VerifiedPasswordCache cache = new VerifiedPasswordCache();
        node.usePasswords(
                cache, rehashes, (outcome, count) -> IntStream.range(0, count).forEach(i -> outcomes.add(outcome)));
        return AuthSettings.of(ConfigurationLoader.load(null, Map.of(), List.of("auth.allow-anonymous=false")))
                .open(AccessControl.OPEN, cache, node);
    }

    @Override
    public void applyOverrides(Map<String, String> values, Set<String> requested) {}

    @Override
    public void disconnectRevoked() {}

    @AfterEach
    void close() {
        firstChain.close();
        secondChain.close();
        first.close();
        second.close();
    }

    /** Each function returns a file in which the user anna has the given password. */
    static Stream<Function<String, String>> files() {
        String salt = "5f2b8c1d9e0a4b7c";
        return Stream.of(
                password -> "user_id,password\nanna," + password + "\n"
                        + IntStream.range(0, UserFile.BCRYPT_PASSWORDS_MAX)
                                .mapToObj(i -> "d" + i + ",p\n")
                                .collect(Collectors.joining()),
                password -> "user_id,password_hash,salt\nanna," + hex("SHA-256", password + salt) + "," + salt,
                password -> "user_id,password_hash\nanna," + hex("MD5", password),
                password -> "anna:" + PasswordHash.ofPbkdf2(password.getBytes(UTF_8), 101),
                password -> "anna:" + PasswordHash.of(password.getBytes(UTF_8), 4));
    }

    private static String hex(String algorithm, String text) {
        return HexFormat.of().formatHex(Digest.of(algorithm, text.getBytes(UTF_8)));
    }

    private UserImportPlan apply(Administration node, UserFile file) {
        long later = partition.nowMillis + 1; // each record gets its own version
        partition.nowMillis = later;
        UserImportPlan applied = node.change(() -> {
                    UserImportPlan plan = node.users().planImport(file, DeletionPolicy.RECORD_ONLY);
                    plan.apply();
                    return plan;
                })
                .join();
        sync();
        return applied;
    }

    private UserImportPlan importAt(Administration node, String text) {
        return apply(node, node.users().readImport(text, PRUNE, () -> false));
    }

    private void sync() {
        assertThat(first.sync().join()).isEmpty();
        assertThat(second.sync().join()).isEmpty();
    }

    private static AuthenticationStep connect(AuthenticatorChain chain, String user, String password) {
        CompletableFuture<AuthenticationStep> step = new CompletableFuture<>();
        chain.authenticate(TestLogIn.connect("c", user, password), TestLogIn.HERE, step::complete);
        return step.join();
    }

    private static Credential accepted(AuthenticatorChain chain, String user, String password) {
        AuthenticationStep step = connect(chain, user, password);
        assertThat(step.reason()).isEqualTo(ReasonCode.SUCCESS);
        return step.credential();
    }

    private Credential connectAndRehash(String user, String password) throws InterruptedException {
        Credential credential = accepted(firstChain, user, password);
        assertThat(outcomes.take()).isEqualTo(PasswordRehasher.Outcome.STORED);
        sync();
        return credential;
    }

    private String hash(String user) {
        return first.users().hashesOf(List.of(user)).get(user);
    }

    @ParameterizedTest
    @MethodSource("files")
    void aRehashChangesNeitherConnectionsNorImports(Function<String, String> files) throws Exception {
        String file = files.apply("secret");
        importAt(first, file);
        String weak = hash("anna");
        Credential elsewhere = accepted(secondChain, "anna", "secret");
        assertThat(connect(firstChain, "anna", "wrong").reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        UserFile readBefore = first.users().readImport(file, PRUNE, () -> false);

        Credential here = connectAndRehash("anna", "secret");

        String strong = hash("anna");
        assertThat(strong).startsWith("$2b$10$");
        assertThat(first.run(() -> first.users().existing("anna").encode()).join())
                .doesNotContain(weak.substring(weak.length() - 16));
        assertThat(apply(first, readBefore).users(Outcome.CHANGED)).isEmpty();
        assertThat(importAt(second, file).users(Outcome.CHANGED)).isEmpty();
        assertThat(hash("anna")).isEqualTo(strong);
        assertThat(Stream.of(here, elsewhere, accepted(secondChain, "anna", "secret")))
                .allSatisfy(each -> assertThat(each.revocation()).isNull());

        assertThat(importAt(second, files.apply("changed")).users(Outcome.CHANGED))
                .containsExactly("anna");
        assertThat(here.revocation()).contains("password has changed");
        assertThat(connect(secondChain, "anna", "secret").reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }

    @ParameterizedTest
    @MethodSource("files")
    void theRehashOfANewPasswordDoesNotSaveTheClientsOfTheOldOne(Function<String, String> files) throws Exception {
        importAt(first, files.apply("old"));
        Credential old = accepted(secondChain, "anna", "old");
        importAt(first, files.apply("new"));

        connectAndRehash("anna", "new");

        assertThat(old.revocation()).contains("password has changed");
    }

    @Test
    void aRehashDoesNotUndoAPasswordChange() throws Exception {
        String changed = PasswordHash.ofPbkdf2("changed".getBytes(UTF_8), 1);
        importAt(first, "anna:" + PasswordHash.ofPbkdf2("secret".getBytes(UTF_8), 1));

        second.change(
                        () -> { // the rehash waits for this lock
                            accepted(firstChain, "anna", "secret");
                            return second.users()
                                    .put("anna", changed, new Users.Profile(null, null, null), PasswordFile.empty());
                        })
                .join();

        assertThat(outcomes.take()).isEqualTo(PasswordRehasher.Outcome.SUPERSEDED);
        assertThat(hash("anna")).isEqualTo(changed);
    }

    @Test
    void scramHashesStay() throws Exception {
        String weak = PasswordHash.ofPbkdf2("p".getBytes(UTF_8), 1);
        String scram = ScramHash.of("p".getBytes(UTF_8)).text();
        importAt(first, "scram:" + scram + "\nlast:" + weak);
        accepted(firstChain, "scram", "p");

        connectAndRehash("last", "p"); // the queue is in order

        assertThat(hash("scram")).isEqualTo(scram);
        assertThat(hash("last")).isNotEqualTo(weak);
    }

    @Test
    void aUserThatTheNodesDoNotCacheIsRehashed() throws Exception {
        String weak = PasswordHash.ofPbkdf2("p".getBytes(UTF_8), 1);
        String fleet = IntStream.rangeClosed(0, UserRecords.CACHED_MAX)
                .mapToObj(i -> "d" + i + ":" + weak)
                .collect(Collectors.joining("\n"));
        importAt(first, fleet);
        Credential elsewhere = accepted(secondChain, "d7", "p");

        Credential here = connectAndRehash("d7", "p");

        assertThat(hash("d7")).startsWith("$2b$10$");
        assertThat(importAt(second, fleet).users(Outcome.CHANGED)).isEmpty();
        assertThat(Stream.of(here, elsewhere))
                .allSatisfy(each -> assertThat(each.revocation()).isNull());
    }

    @Test
    void anImportThatRunsOutOfTimeContinuesItsComparisons() {
        String file = "user_id,password\nanna,a\nbob,b\n";
        importAt(first, file);
        AtomicInteger rows = new AtomicInteger();

        assertThatThrownBy(() -> second.users().readImport(file, PRUNE, () -> rows.incrementAndGet() > 1))
                .hasMessageStartingWith(UserFile.STILL_COMPARING);

        rows.set(0);
        assertThatThrownBy(() -> second.users().readImport(file, PRUNE, () -> rows.incrementAndGet() > 1))
                .as("the first row needs no comparison again")
                .hasMessageStartingWith("timed out after hashing");
    }
}
