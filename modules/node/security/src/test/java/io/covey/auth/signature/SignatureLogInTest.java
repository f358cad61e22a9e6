package io.covey.auth.signature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.auth.TestLogIn;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.protocol.ReasonCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignatureLogInTest {
    private static final String CLIENT = "GID_group@@@device1";

    /** Base64(HMAC-SHA1("secretKey1", text)), made by {@code openssl dgst -sha1 -hmac secretKey1 -binary | base64}. */
    private static final String OF_CLIENT = "JX37r3H3db9sAs5ExoG7Eq/Alvk=";

    private static final String OF_GROUP = "gyN0GbTjiVeU2G3SS6VBbPeiWL8=";

    @TempDir
    Path directory;

    private Path file;
    private TestLogIn logIn;

    @BeforeEach
    void open() throws Exception {
        file = directory.resolve("keys");
        Files.writeString(file, "# device keys\r\nLTAI1 : secretKey1\r\n\r\nLTAI2:secret:with:colons\r\n");
        logIn = new TestLogIn("auth.signature-file=" + file);
    }

    @AfterEach
    void close() {
        logIn.close();
    }

    @Test
    void bothFormsOfTheUserNameAndBothSignedTextsAreLetIn() throws Exception {
        for (String user : new String[] {"LTAI1", "Signature|LTAI1|post-cn-1"}) {
            for (String signature : new String[] {OF_CLIENT, OF_GROUP}) {
                assertThat(logIn.step(CLIENT, user, signature).reason()).isEqualTo(ReasonCode.SUCCESS);
                assertThat(logIn.identity.userName()).isEqualTo("LTAI1");
            }
        }
    }

    @Test
    void aWrongSignatureIsRefusedInWords() throws Exception {
        var step = logIn.step("GID_other@@@device1", "LTAI1", OF_CLIENT);

        assertThat(step.reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(step.why()).contains("signature does not match").doesNotContain("secretKey1");
        assertThat(logIn.step(CLIENT, "LTAI2", OF_CLIENT).reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(logIn.step(CLIENT, "nobody", OF_CLIENT).reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        assertThat(logIn.step(CLIENT, null, null).reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    }

    @Test
    void aKeyThatIsTakenAwayLetsNobodyIn() throws Exception {
        Files.writeString(file, "LTAI2:other");
        logIn.logIn.refresh();

        assertThat(logIn.step(CLIENT, "LTAI1", OF_CLIENT).reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }

    @Test
    void aMistakeIsToldWithItsLineAndWithoutTheSecret() throws Exception {
        Files.writeString(file, "LTAI1:secretKey1\nLTAI1:secretKey1\n");
        assertThatThrownBy(() -> new TestLogIn("auth.signature-file=" + file))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("line 2: duplicate access key 'LTAI1'")
                .hasMessageNotContaining("secretKey1");

        Files.writeString(file, "LTAI1\n");
        assertThatThrownBy(() -> new TestLogIn("auth.signature-file=" + file))
                .hasMessageContaining("line 1: not of the form access-key:secret-key");
    }

    @Test
    void changingASecretKeyRevokesItsClients(@TempDir Path temporary) throws Exception {
        Path keys = Files.writeString(temporary.resolve("keys"), "one:secret\ntwo:secret\n");
        try (TestLogIn node = new TestLogIn("auth.signature-file=" + keys)) {
            var one = node.step("c", "one", SignatureAuthProvider.signature("c", "secret"));
            var two = node.step("c", "two", SignatureAuthProvider.signature("c", "secret"));

            Files.writeString(keys, "one:secret\ntwo:another secret\n");
            node.logIn.refresh();

            assertThat(one.credential().revocation()).isNull();
            assertThat(two.credential().revocation()).contains("access key");
        }
    }

    @Test
    void anotherFileKeepsTheClientsWhoseKeysItContains() throws Exception {
        var kept = logIn.step(CLIENT, "LTAI1", OF_CLIENT);
        var revoked = logIn.step("c", "LTAI2", SignatureAuthProvider.signature("c", "secret:with:colons"));
        Path moved = Files.writeString(directory.resolve("moved"), "LTAI1:secretKey1\n");

        logIn.logIn
                .prepare(ConfigurationLoader.load(null, Map.of(), List.of("auth.signature-file=" + moved)))
                .apply();

        assertThat(kept.credential().revocation()).isNull();
        assertThat(revoked.credential().revocation()).contains("access key");

        Files.writeString(moved, "LTAI1:another secret\n");
        logIn.logIn.refresh();

        assertThat(kept.credential().revocation()).contains("access key");
    }
}
