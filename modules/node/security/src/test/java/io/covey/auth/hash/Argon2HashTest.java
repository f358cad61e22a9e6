package io.covey.auth.hash;

import static io.covey.auth.TestLogIn.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.auth.password.PasswordFile;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hashes are by the program argon2 of the algorithm's authors. */
class Argon2HashTest {
    /** With the numbers of Mosquitto 2.1. */
    private static final String OF_MOSQUITTO = "$argon2id$v=19$m=47104,t=1,p=1"
            + "$MDBqb2pwSzFEQ0kxNHpDT0s1Q1VTcjBrK09lSVkrazhxbTV4OVQ3UHdiazB4WEdMdU10NytMdVB2K0RLbTJmSg"
            + "$974Goxx56D+KUMORAnqfWAXhtVMw0ahgtwGPpggCNWPz42fN0zUZTlzLce2rRBlE3/Ar+RbbJMeYZbNyiGD91w";

    /** With the numbers of mosquitto-go-auth. */
    private static final String OF_THE_PLUGIN =
            "$argon2id$v=19$m=4096,t=3,p=2$c29tZXNhbHRzb21lc2FsdA$6dCxer6cnMhKe1v6rakgzxb2wAwQ7Y6pBLaYTGTIzkQ";

    private static final String REST = "$c29tZXNhbHRzb21lc2FsdA$6dCxer6cnMhKe1v6rakgzxb2wAwQ7Y6pBLaYTGTIzkQ";

    @Test
    void usersOfMosquittoKeepTheirPasswords() throws Exception {
        PasswordFile file = PasswordFile.parse(List.of("anna:" + OF_MOSQUITTO, "ben:" + OF_THE_PLUGIN), "file");

        assertThat(PasswordHash.matches(bytes("secret"), file.hashOf("anna"))).isTrue();
        assertThat(PasswordHash.matches(bytes("Secret"), file.hashOf("anna"))).isFalse();
        assertThat(PasswordHash.matches(bytes("päss"), file.hashOf("ben"))).isTrue();
        assertThat(PasswordHash.matches(bytes(""), file.hashOf("ben"))).isFalse();
    }

    @Test
    void theHashThatTakesMostIsFound() {
        assertThat(PasswordHash.duration(OF_MOSQUITTO)).isGreaterThan(PasswordHash.duration(OF_THE_PLUGIN));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$argon2id$v=16$m=4096,t=3,p=2",
                "$argon2id$v=19$m=15,t=3,p=2",
                "$argon2id$v=19$m=4096,t=0,p=2",
                "$argon2id$v=19$m=4096,t=3,p=0",
                "$argon2id$v=19$m=1048577,t=1,p=1",
                "$argon2id$v=19$m=99999999999,t=1,p=1",
                "$argon2id$v=19$m=1048576,t=2,p=1",
                "$argon2i$v=19$m=4096,t=3,p=2"
            })
    void whatIsNoHashOrTakesLongIsRefused(String beginning) {
        assertThat(PasswordHash.isHash(beginning + REST)).isFalse();
    }

    @Test
    void saltAndHashAreInBase64WithoutPadding() {
        assertThat(PasswordHash.isHash(OF_THE_PLUGIN + "=")).isFalse();
        assertThat(PasswordHash.isHash(OF_THE_PLUGIN + "AA")).isFalse();
    }

    /** The heap of a node with 512 and with 256 MiB. */
    @Test
    void aHashForWhichTheNodeHasNoMemoryEndsTheStart() throws Exception {
        PasswordFile file = PasswordFile.parse(List.of("anna:" + OF_MOSQUITTO), "file");

        file.requireCapacity("file", 256 << 20);
        assertThatThrownBy(() -> file.requireCapacity("file", 108 << 20))
                .hasMessageStartingWith(
                        "file: verifying the password of 'anna' against its Argon2id hash needs more than a"
                                + " quarter of the node's heap; give the node more memory");
    }
}
