package io.covey.auth;

import static io.covey.auth.TestLogIn.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.auth.password.PasswordFile;
import io.covey.auth.signature.SignatureAuthProvider;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.protocol.ReasonCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several log-in methods at once, and what an operator is told who sets them wrongly. */
class LogInSettingsTest {
    @TempDir
    Path directory;

    private Path users;
    private Path keys;

    @BeforeEach
    void write() throws Exception {
        users = directory.resolve("users");
        keys = directory.resolve("keys");
        PasswordFile.change(users, none -> none.with("anna", bytes("secret"), 4).with("LTAI1", bytes("other"), 4));
        Files.writeString(keys, "LTAI1:secretKey1\n");
    }

    @Test
    void theNextMethodIsAskedAboutWhomOneDoesNotKnow() throws Exception {
        try (TestLogIn logIn = new TestLogIn("auth.password-file=" + users, "auth.signature-file=" + keys)) {
            assertThat(logIn.ask("anna", "secret")).isEqualTo(ReasonCode.SUCCESS);
            assertThat(logIn.ask("LTAI1", SignatureAuthProvider.signature("c", "secretKey1")))
                    .isEqualTo(ReasonCode.SUCCESS);
            assertThat(logIn.ask("LTAI1", "other"))
                    .as("the first method that knows the client decides")
                    .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(logIn.ask("ben", "x")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(logIn.ask(null, null)).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        }
        try (TestLogIn logIn = new TestLogIn(
                "auth.chain=password-file, signature", "auth.password-file=" + users, "auth.signature-file=" + keys)) {
            assertThat(logIn.ask("LTAI1", "other")).isEqualTo(ReasonCode.SUCCESS);
        }
    }

    @Test
    void usersOfTheProgramAroundAreAskedForFirst() throws Exception {
        Map<String, String> given = Map.of("anna", "hers", "carl", "his");
        try (TestLogIn logIn = new TestLogIn(given, "auth.password-file=" + users)) {
            assertThat(logIn.ask("anna", "hers")).isEqualTo(ReasonCode.SUCCESS);
            assertThat(logIn.identity.userName()).isEqualTo("anna");
            assertThat(logIn.ask("anna", "secret")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(logIn.ask("LTAI1", "other")).isEqualTo(ReasonCode.SUCCESS);
        }
        try (TestLogIn logIn = new TestLogIn(given)) {
            assertThat(logIn.ask("ben", "x")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(logIn.ask(null, null)).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        }
        try (TestLogIn logIn = new TestLogIn(given, "auth.allow-anonymous=false")) {
            assertThat(logIn.ask("carl", "his")).isEqualTo(ReasonCode.SUCCESS);
        }
        try (TestLogIn logIn = new TestLogIn(given, "auth.allow-anonymous=true")) {
            assertThat(logIn.ask(null, null)).isEqualTo(ReasonCode.SUCCESS);
        }
    }

    @Test
    void withoutAnyMethodEverybodyMayConnectAndNobodyIsAUser() throws Exception {
        try (TestLogIn logIn = new TestLogIn()) {
            assertThat(logIn.ask("anna", "whatever")).isEqualTo(ReasonCode.SUCCESS);
            assertThat(logIn.identity.userName()).isNull();
            assertThat(logIn.ask(null, null)).isEqualTo(ReasonCode.SUCCESS);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "auth.chain=http | 'http' needs auth.http.url",
                "auth.chain=ldap | expected a list of certificate, signature, jwt, password-file, sql, http",
                "auth.sql.url=postgres://db/mqtt | 'postgres://db/****' (from --set) is not allowed; expected jdbc:postgresql://HOST:PORT/DATABASE,",
                "auth.sql.url=jdbc:postgresql://db:port/mqtt?password=x | 'jdbc:postgresql://db:port/mqtt?password=****' (from --set) is not allowed",
                "auth.sql.url=jdbc:mariadb://ann:pw@db/mqtt | 'jdbc:mariadb://****@db/mqtt' (from --set) is not allowed",
                "auth.sql.url=jdbc:oracle:thin:@db | expected jdbc:postgresql://HOST:PORT/DATABASE, jdbc:mariadb://HOST:PORT/DATABASE or",
                "auth.http.url=example.org/auth | auth.http.url: 'example.org/****' (from --set) is not allowed",
                "auth.jwt.jwks-url=ftp://x | expected a URL that starts with http:// or https://",
                "auth.jwt.claims=sub | auth.jwt.claims: 'sub' is not allowed; expected claim=value pairs"
            })
    void mistakesAreNamedWithWhatIsAllowed(String setting, String message) {
        assertThatThrownBy(() -> AuthSettings.of(ConfigurationLoader.load(null, Map.of(), List.of(setting))))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aMethodThatTheOrderLeavesOutIsAMistake() {
        List<String> settings = List.of("auth.chain=signature", "auth.password-file=x", "auth.signature-file=y");

        assertThatThrownBy(() -> AuthSettings.of(ConfigurationLoader.load(null, Map.of(), settings)))
                .hasMessageContaining("'password-file' is missing, although auth.password-file is set");
    }

    @Test
    void checkReadsTheFiles() {
        for (String key : List.of("auth.password-file", "auth.signature-file", "auth.jwt.key-file")) {
            AuthSettings settings = AuthSettings.of(
                    ConfigurationLoader.load(null, Map.of(), List.of(key + "=" + directory.resolve("none"))));

            assertThatThrownBy(settings::check)
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageStartingWith(key + ": ")
                    .hasMessageContaining("no such file");
        }
    }

    private static AuthSettings withKeySet(String setting) {
        return AuthSettings.of(
                ConfigurationLoader.load(null, Map.of(), List.of("auth.jwt.jwks-url=http://127.0.0.1/keys", setting)));
    }

    @ParameterizedTest
    @CsvSource({"auth.jwt.issuer=idp", "auth.jwt.claims=aud=%u", "auth.jwt.audience=%c"})
    void rejectsAKeySetWithoutAnAudienceCheck(String setting) {
        assertThatThrownBy(() -> withKeySet(setting))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("auth.jwt.audience: missing")
                .hasMessageContaining("auth.jwt.require-audience");
    }

    @ParameterizedTest
    @CsvSource({"auth.jwt.claims=aud=mqtt", "auth.jwt.audience=mqtt", "auth.jwt.require-audience=false"})
    void acceptsAKeySetWithAnAudienceOrAnExplicitException(String setting) {
        assertThat(withKeySet(setting).chain).containsExactly(AuthSettings.Method.JWT);
    }
}
