package io.covey.auth.hash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.auth.password.PasswordFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The resource mosquitto-passwords is a file of mosquitto_passwd. Its comments tell the commands and the passwords. */
class MosquittoHashTest {
    private static final String SALT = "5d8XrfhT1tdbP1vn";
    private static final String HASH = "A".repeat(86) + "==";

    @TempDir
    Path directory;

    private Path path;
    private PasswordFile file;

    @BeforeEach
    void readTheFile() throws Exception {
        path = Path.of(
                MosquittoHashTest.class.getResource("mosquitto-passwords").toURI());
        file = PasswordFile.read(path);
    }

    @Test
    void usersOfMosquittoKeepTheirPasswords() {
        assertThat(file.users()).isEqualTo(10);
        for (String user : List.of("anna", "ben", "slow", "salt6", "salt7")) {
            assertOnlyPassword(user, bytes("secret"));
        }
    }

    @Test
    void lettersOutsideAsciiAreComparedAsUtf8() {
        for (String user : List.of("müller", "zoë")) {
            assertOnlyPassword(user, bytes("schlüssel € 鍵"));
            assertThat(matches(user, "schlüssel € 鍵".getBytes(StandardCharsets.UTF_16BE)))
                    .isFalse();
            assertThat(matches(user, bytes("schl?ssel ? ?"))).isFalse();
        }
    }

    /** Tokens as passwords are this long. A CONNECT packet has room for 65,535 bytes. */
    @Test
    void passwordsMayBeAsLongAsMqttAllows() {
        for (String user : List.of("token6", "token7")) {
            assertOnlyPassword(user, bytes("a".repeat(65_535)));
            assertThat(matches(user, bytes("a".repeat(72)))).isFalse();
        }
    }

    @Test
    void anEmptyPasswordIsAPasswordToo() {
        assertThat(matches("empty", new byte[0])).isTrue();
        assertThat(matches("empty", bytes("secret"))).isFalse();
        assertThat(matches("anna", new byte[0])).isFalse();
        assertThat(matches("ben", new byte[0])).isFalse();
    }

    /** Mosquitto removes the blanks around user names. */
    @Test
    void aFileThatWasEditedGivesTheSameUsers() throws Exception {
        String edited = Files.readString(path).replace("\n", "\r\n").replace("anna:", " anna : ");

        PasswordFile read = PasswordFile.read(Files.writeString(directory.resolve("passwords"), edited));

        assertThat(read.users()).isEqualTo(file.users());
        assertThat(read.hashOf("anna")).isEqualTo(file.hashOf("anna"));
        assertThat(read.hashOf("ben")).isEqualTo(file.hashOf("ben"));
    }

    @Test
    void aUserWithANewPasswordStandsBesideTheOthers() throws Exception {
        PasswordFile changed = file.with("anna", bytes("new"), 4);

        assertThat(PasswordHash.matches(bytes("new"), changed.hashOf("anna"))).isTrue();
        assertThat(PasswordHash.matches(bytes("secret"), changed.hashOf("ben"))).isTrue();
    }

    @Test
    void aHashOfAnotherFormIsRefusedWithItsLine() {
        assertThat(PasswordHash.isHash("$6$" + SALT + "$" + HASH)).isTrue();
        assertThat(PasswordHash.isHash("$7$1000000$" + SALT + "$" + HASH)).isTrue();
        for (String hash : List.of(
                "$6$" + SALT + "$" + HASH.substring(1),
                "$6$" + SALT + "$" + HASH + "$",
                "$6$" + SALT + "A$" + HASH,
                "$6$$" + HASH,
                "$6$" + SALT,
                "$6$101$" + SALT + "$" + HASH,
                "$7$" + SALT + "$" + HASH,
                "$7$0$" + SALT + "$" + HASH,
                "$7$-1$" + SALT + "$" + HASH,
                "$7$1000001$" + SALT + "$" + HASH,
                "$7$99999999999$" + SALT + "$" + HASH,
                "$argon2i$v=19$m=47104,t=1,p=1$" + SALT + "$" + HASH,
                "$6$rounds=5000$saltsalt$" + "a".repeat(86))) {
            assertThatThrownBy(() -> PasswordFile.parse(List.of("", "anna:" + hash), "file"))
                    .as(hash)
                    .hasMessage("file line 2: unsupported password hash; expected bcrypt ($2a$, $2b$ or"
                            + " $2y$) of cost 14 or less, SCRAM-SHA-256, or a hash of mosquitto_passwd ($6$, $argon2id$, or $7$ with 1000000"
                            + " iterations or less); set a new password with `covey passwd`");
        }
    }

    private void assertOnlyPassword(String user, byte[] password) {
        assertThat(matches(user, password)).as(user).isTrue();
        byte[] other = password.clone();
        other[other.length - 1] ^= 1;
        assertThat(matches(user, other)).as(user).isFalse();
        assertThat(matches(user, Arrays.copyOf(password, password.length - 1)))
                .as(user)
                .isFalse();
    }

    private boolean matches(String user, byte[] password) {
        return PasswordHash.matches(password, file.hashOf(user));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
