package io.covey.auth.password;

import static io.covey.auth.TestLogIn.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.auth.TestLogIn;
import io.covey.auth.hash.PasswordHash;
import io.covey.config.ConfigurationException;
import io.covey.protocol.ReasonCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordLogInTest {
    private static final int CHEAP = 4;
    private static final long PATIENCE_SECONDS = 30;

    @TempDir
    Path directory;

    private Path path;
    private final List<TestLogIn> opened = new ArrayList<>();

    @BeforeEach
    void writeTheFile() throws Exception {
        path = directory.resolve("passwords");
        PasswordFile.empty().with("anna", bytes("secret"), CHEAP).write(path);
    }

    @AfterEach
    void close() {
        opened.forEach(TestLogIn::close);
    }

    @Test
    void theRightPasswordIsLetInAndNothingElse() throws Exception {
        TestLogIn authenticator = open(false, 8);

        assertThat(authenticator.ask("anna", "secret")).isEqualTo(ReasonCode.SUCCESS);
        assertThat(authenticator.ask("anna", "Secret")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(authenticator.ask("anna", null)).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(authenticator.ask("ben", "secret")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(authenticator.ask(null, "secret")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(authenticator.ask("", "secret")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }

    @Test
    void whoHasNoCredentialsNeedsThePermissionForAnonymous() throws Exception {
        assertThat(open(false, 8).ask(null, null)).isEqualTo(ReasonCode.NOT_AUTHORIZED);

        TestLogIn lenient = open(true, 8);
        assertThat(lenient.ask(null, null)).isEqualTo(ReasonCode.SUCCESS);
        assertThat(lenient.ask("anna", "wrong")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }

    @Test
    void anEmptyUserNameIsAnonymous() throws Exception {
        assertThat(open(false, 8).ask("", "")).isEqualTo(ReasonCode.NOT_AUTHORIZED);

        TestLogIn lenient = open(true, 8);
        assertThat(lenient.ask("", null)).isEqualTo(ReasonCode.SUCCESS);
        assertThat(lenient.ask("", "")).isEqualTo(ReasonCode.SUCCESS);
        assertThat(lenient.ask("", "a token")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }

    /** The second CONNECT is answered at once, on the caller's thread, since thousands of clients may reconnect when a node fails. */
    @Test
    void aPasswordThatMatchedBeforeIsNotHashedAgain() throws Exception {
        TestLogIn authenticator = open(false, 8);
        assertThat(authenticator.ask("anna", "secret")).isEqualTo(ReasonCode.SUCCESS);

        CompletableFuture<Thread> answeredBy = new CompletableFuture<>();
        authenticator.ask("anna", "secret", step -> answeredBy.complete(Thread.currentThread()));

        assertThat(answeredBy).isCompletedWithValue(Thread.currentThread());
        assertThat(authenticator.ask("anna", "secre")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }

    @Test
    void hashesAreComparedOnThreadsOfItsOwn() throws Exception {
        CompletableFuture<String> answeredBy = new CompletableFuture<>();

        open(false, 8)
                .ask(
                        "ben",
                        "x",
                        step -> answeredBy.complete(Thread.currentThread().getName()));

        assertThat(answeredBy.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("covey-auth");
    }

    /** A hash of Mosquitto is compared in microseconds. If the refusal came as fast, it would tell that the user exists. */
    @Test
    void aRefusalTakesAsLongForAUserWithAFastHash() throws Exception {
        String fast = "$6$5d8XrfhT1tdbP1vn$" + "A".repeat(86) + "==";
        PasswordFile.parse(List.of("ben:" + fast), "test")
                .with("anna", bytes("secret"))
                .write(path);
        TestLogIn authenticator = open(false, 8);
        authenticator.ask("nobody", "x");

        long begin = System.nanoTime();
        assertThat(authenticator.ask("ben", "wrong")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);

        assertThat(System.nanoTime() - begin).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(10));
    }

    /** Such as all devices of a fleet after a power cut. Each comparison takes 50 ms. */
    @Test
    void aCrowdWithOneUserNameIsLetInByOneComparison() throws Exception {
        PasswordFile.empty().with("fleet", bytes("secret"), PasswordHash.COST).write(path);
        TestLogIn authenticator = new TestLogIn("auth.password-file=" + path, "auth.password-threads=1");
        opened.add(authenticator);
        List<CompletableFuture<ReasonCode>> answers = new ArrayList<>();

        for (int i = 0; i < 5_000; i++) {
            CompletableFuture<ReasonCode> answer = new CompletableFuture<>();
            authenticator.ask("fleet", "secret", step -> answer.complete(step.reason()));
            answers.add(answer);
        }

        for (CompletableFuture<ReasonCode> answer : answers) {
            assertThat(answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo(ReasonCode.SUCCESS);
        }
    }

    @Test
    void moreThanMayWaitAreToldThatTheServerIsBusy() throws Exception {
        TestLogIn authenticator = open(false, 1);
        CountDownLatch held = new CountDownLatch(1);
        CountDownLatch holding = new CountDownLatch(1);
        List<ReasonCode> answers = new ArrayList<>();

        authenticator.ask("ben", "x", reason -> {
            holding.countDown();
            TestLogIn.awaitQuietly(held);
        });
        assertThat(holding.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        CompletableFuture<ReasonCode> waiting = new CompletableFuture<>();
        authenticator.ask("ben", "x", step -> waiting.complete(step.reason()));
        authenticator.ask("ben", "x", step -> answers.add(step.reason()));

        assertThat(answers).containsExactly(ReasonCode.SERVER_BUSY);
        held.countDown();
        assertThat(waiting.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }

    @Test
    void aChangedFileIsTakenAndRememberedPasswordsWithIt() throws Exception {
        TestLogIn authenticator = open(false, 8);
        assertThat(authenticator.ask("anna", "secret")).isEqualTo(ReasonCode.SUCCESS);

        PasswordFile.read(path)
                .with("anna", bytes("other"), CHEAP)
                .with("ben", bytes("b"), CHEAP)
                .write(path);
        authenticator.logIn.refresh();

        assertThat(authenticator.ask("anna", "secret")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(authenticator.ask("anna", "other")).isEqualTo(ReasonCode.SUCCESS);
        assertThat(authenticator.ask("ben", "b")).isEqualTo(ReasonCode.SUCCESS);
        PasswordFile.read(path).without("anna").write(path);
        authenticator.logIn.refresh();
        assertThat(authenticator.ask("anna", "other")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }

    @Test
    void aFileWithAMistakeOrWithoutAnythingLeavesTheOldUsersInForce() throws Exception {
        TestLogIn authenticator = open(false, 8);

        Files.writeString(path, "half a li");
        authenticator.logIn.refresh();
        assertThat(authenticator.ask("anna", "secret")).isEqualTo(ReasonCode.SUCCESS);
        Files.delete(path);
        authenticator.logIn.refresh();
        assertThat(authenticator.ask("anna", "secret")).isEqualTo(ReasonCode.SUCCESS);
        PasswordFile.empty().with("ben", bytes("b"), CHEAP).write(path);
        authenticator.logIn.refresh();
        assertThat(authenticator.ask("anna", "secret")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(authenticator.ask("ben", "b")).isEqualTo(ReasonCode.SUCCESS);
    }

    @Test
    void aFileThatCannotBeUsedAtTheBeginningIsRefused() {
        assertThatThrownBy(() -> new TestLogIn("auth.password-file=" + directory.resolve("none")))
                .isInstanceOf(ConfigurationException.class);
    }

    private TestLogIn open(boolean allowAnonymous, int waitingMax) {
        TestLogIn authenticator = new TestLogIn(
                "auth.password-file=" + path,
                "auth.allow-anonymous=" + allowAnonymous,
                "auth.password-threads=1",
                "auth.password-waiting=" + waitingMax);
        opened.add(authenticator);
        return authenticator;
    }
}
