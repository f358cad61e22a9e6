package io.covey.auth.password;

import static io.covey.auth.TestLogIn.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.StringPreparation;
import io.covey.auth.TestLogIn;
import io.covey.auth.hash.ScramHash;
import io.covey.auth.hash.SecretMac;
import io.covey.auth.provider.AuthExchange;
import io.covey.auth.provider.AuthResult;
import io.covey.broker.spi.EnhancedAuthentication;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.protocol.ReasonCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScramTest {
    /** The example of RFC 7677, section 3. */
    private static final String FIRST = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";

    private static final String SERVER_NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String SALT = "W22ZaJ0SNY7soEsUEjb6gQ==";
    private static final String UNPROVED = "c=biws,r=rOprNGfwEbeRWgbNEkqO" + SERVER_NONCE;
    private static final String LAST = UNPROVED + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";

    @TempDir
    Path directory;

    private static AuthExchange.Reply reply(AuthExchange dialogue, String data) {
        CompletableFuture<AuthExchange.Reply> reply = new CompletableFuture<>();
        dialogue.next(bytes(data), reply::complete);
        return reply.join();
    }

    private static AuthExchange example() {
        ScramHash pencil = ScramHash.of(bytes("pencil"), Base64.getDecoder().decode(SALT), 4096);
        return new ScramExchange(user -> pencil, () -> SERVER_NONCE);
    }

    @Test
    void theExampleOfTheStandardIsAnsweredAsThere() {
        AuthExchange dialogue = example();

        assertThat(reply(dialogue, FIRST).data())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("r=rOprNGfwEbeRWgbNEkqO" + SERVER_NONCE + ",s=" + SALT + ",i=4096");
        AuthExchange.Reply end = reply(dialogue, LAST);

        assertThat(end.verdict()).isEqualTo(AuthResult.accepted("user"));
        assertThat(end.data())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
    }

    /** RFC 5802, section 5.1. */
    @Test
    void decodesCommaAndEqualsSignInUserNames() {
        List<String> users = new ArrayList<>();
        ScramHash pencil = ScramHash.of(bytes("pencil"));
        AuthExchange dialogue = new ScramExchange(user -> {
            users.add(user);
            return pencil;
        });

        assertThat(reply(dialogue, "n,,n=cn=3Da=2Cb=3D2C,r=x").verdict()).isNull();
        assertThat(users).containsExactly("cn=a,b=2C");
    }

    @Test
    void whatIsNotTheClientsTurnOrProofIsRefused() {
        for (String last : new String[] {
            LAST.replace("dHzb", "dHzc"),
            LAST.replace("biws", "eSws"),
            LAST.replace("r=rO", "r=rP"),
            UNPROVED,
            "",
            "p=,p="
        }) {
            AuthExchange dialogue = example();
            reply(dialogue, FIRST);

            assertThat(reply(dialogue, last).verdict()).as(last).isInstanceOf(AuthResult.Refused.class);
        }
        for (String first : new String[] {
            "", "n", "n,,", "p=tls-unique,,n=user,r=x", "n,,n=user", "n,,m=x,n=user,r=x", "n,,,n=user,r=x", LAST
        }) {
            assertThat(reply(example(), first).verdict()).as(first).isInstanceOf(AuthResult.Refused.class);
        }
    }

    @Test
    void aUserOfThePasswordFileLogsInByScramAndByPassword() throws Exception {
        Path file = directory.resolve("passwords");
        PasswordFile.change(
                file, users -> users.withScram("anna", bytes("secret")).with("ben", bytes("b"), 4));
        try (TestLogIn logIn = new TestLogIn("auth.password-file=" + file)) {
            assertThat(logIn.ask("anna", "secret")).isEqualTo(ReasonCode.SUCCESS);
            assertThat(logIn.ask("anna", "Secret")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(logIn.ask("anna", "")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);

            assertThat(scram(logIn, "anna", "secret").reason()).isEqualTo(ReasonCode.SUCCESS);
            assertThat(logIn.identity.userName()).isEqualTo("anna");
            assertThat(scram(logIn, "anna", "wrong").reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(scram(logIn, "ben", "b").reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(scram(logIn, "nobody", "b").reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        }
    }

    /** A client that knows nothing but the two messages of the broker. */
    private static AuthenticationStep scram(TestLogIn logIn, String user, String password) {
        EnhancedAuthentication server =
                logIn.logIn.enhanced(TestLogIn.connect("c", null, null), "SCRAM-SHA-256", TestLogIn.HERE);
        CompletableFuture<AuthenticationStep> first = new CompletableFuture<>();
        String bare = "n=" + user + ",r=abcdef";
        server.begin(bytes("n,," + bare), first::complete);
        String challenge = new String(first.join().data(), StandardCharsets.UTF_8);
        String[] parts = challenge.split(",");
        ScramHash hash = ScramHash.of(
                bytes(password),
                Base64.getDecoder().decode(parts[1].substring(2)),
                Integer.parseInt(parts[2].substring(2)));
        String unproved = "c=biws," + parts[0];
        byte[] salted = ScramFunctions.saltedPassword(
                ScramHash.MECHANISM,
                StringPreparation.NO_PREPARATION,
                password.toCharArray(),
                hash.salt(),
                hash.iterations());
        byte[] proof = ScramFunctions.clientProof(
                ScramFunctions.clientKey(ScramHash.MECHANISM, salted),
                ScramFunctions.clientSignature(
                        ScramHash.MECHANISM, hash.storedKey(), bare + "," + challenge + "," + unproved));
        CompletableFuture<AuthenticationStep> last = new CompletableFuture<>();
        server.proceed(bytes(unproved + ",p=" + Base64.getEncoder().encodeToString(proof)), last::complete);
        return last.join();
    }

    @Test
    void anUnknownUserHasAlwaysTheSameSalt() {
        SecretMac mac = new SecretMac();

        assertThat(ScramHash.ofNobody("x", mac).salt())
                .isEqualTo(ScramHash.ofNobody("x", mac).salt())
                .isNotEqualTo(ScramHash.ofNobody("y", mac).salt());
    }

    @Test
    void deletingAUserOrChangingThePasswordRevokesOnlyThatUser() throws Exception {
        Path file = directory.resolve("passwords");
        PasswordFile.change(
                file,
                users -> users.withScram("anna", bytes("a"))
                        .with("ben", bytes("b"), 4)
                        .with("cleo", bytes("c"), 4));
        try (TestLogIn logIn = new TestLogIn("auth.password-file=" + file)) {
            AuthenticationStep anna = scram(logIn, "anna", "a");
            AuthenticationStep ben = logIn.step("c", "ben", "b");
            AuthenticationStep cachedBen = logIn.step("c", "ben", "b");
            AuthenticationStep cleo = logIn.step("c", "cleo", "c");
            assertThat(anna.credential().revocation()).isNull();

            PasswordFile.change(
                    file, users -> users.withScram("anna", bytes("new")).without("ben"));
            logIn.logIn.refresh();

            assertThat(logIn.logIn.revision()).isPositive();
            assertThat(anna.credential().revocation()).contains("user's password has changed");
            assertThat(ben.credential().revocation()).contains("deleted");
            assertThat(cachedBen.credential().revocation()).contains("deleted");
            assertThat(cleo.credential().revocation()).isNull();
        }
    }
}
