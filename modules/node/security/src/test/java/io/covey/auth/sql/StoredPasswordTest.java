package io.covey.auth.sql;

import static io.covey.auth.TestLogIn.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.auth.hash.PasswordHash;
import io.covey.auth.hash.ScramHash;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hashes as tables of EMQX, VerneMQ and Mosquitto's plugins have them. Python's hashlib has made them. */
class StoredPasswordTest {
    private static final String SALT = "sälz";
    private static final String PBKDF2 = "d808f30c6698369f563dd3693afeff15241a77f474935275c152b3cc1083f226";

    private static SqlRow row(Map<String, Object> values) {
        return new SqlRow(List.copyOf(values.keySet()), values);
    }

    private static StoredPassword read(Map<String, Object> values) {
        SqlRow row = row(values);
        return StoredPassword.of(row, StoredPassword.column(row.names()));
    }

    private static void assertOnlyPassword(String password, Map<String, Object> values) {
        StoredPassword stored = read(values);
        assertThat(stored).isNotNull();
        assertThat(stored.matches(bytes(password))).isTrue();
        assertThat(stored.matches(bytes(password + "x"))).isFalse();
        assertThat(stored.matches(bytes(""))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "md5 after the salt, sälz, 81f8f4a9e9d5a5d9110d90cbd813e7f2",
        "md5 before the salt, sälz, 9d81d36455e85a64dc57be6d7adfb4e9",
        "md5 alone, '', 4C9184F37CFF01BCDC32DC486EC36961",
        "sha1 after the salt, sälz, 707136119e3913b8ed6e1197c180857b80a851ac",
        "sha1 before the salt, sälz, ae156fdedbd1ddab12bd976f79ce46a307ac2e12",
        "sha1 alone, '', 61C9B2B17DB77A27841BBEEABFF923448B0F6388",
        "sha256 after the salt, sälz, 153e69fe863d783e34ba85feded9805d0c291f42420fdc21aff8403da8419062",
        "sha256 before the salt, sälz, cdea465e86c852cbe2b7a35a16cc3ba26359677df5482317135fd65e26eef538",
        "sha256 alone, '', EFA1F375D76194FA51A3556A97E641E61685F914D446979DA50A551A4333FFD7",
        "sha512 after the salt, sälz, 49e25628c4ead50ebe20ed99fd07eb2885651357a41c2856c1de442d6ca51b3ac60b88da337785ed15e725034cbe92f7baeeb5698922d80401a40721cce14b94",
        "sha512 before the salt, sälz, c3f2b56aa9cc6d768cbe5b880905d317adbf5eb613bfcf904e69ad9ecf01ff60f7be442693cb198193d3028b3fccafafb2ed403283000cb64f93c7b9e9f9d18c",
        "sha512 alone, '', D32997E9747B65A3ECF65B82533A4C843C4E16DD30CF371E8C81AB60A341DE00051DA422D41FF29C55695F233A1E06FAC8B79AEB0A4D91AE5D3D18C8E09B8C73",
        "sha256 that ignores the salt, sälz, efa1f375d76194fa51a3556a97e641e61685f914d446979da50a551a4333ffd7",
        "PASSWORD of MySQL, '', *A80082C9E4BB16D9C8E41B0D7EED46126DF4A46E"
    })
    void theLengthOfADigestTellsItsAlgorithm(String name, String salt, String digest) {
        assertOnlyPassword("public", Map.of("password_hash", digest, "salt", salt, "id", "7"));
        assertThat(read(Map.of("password_hash", digest, "salt", salt)).duration())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "'', d808f30c6698369f563dd3693afeff15241a77f474935275c152b3cc1083f226",
        "sha256, d808f30c6698369f563dd3693afeff15241a77f4",
        "sha512, 1f10c043777e69337190e1e07271d7dc308086c4cd15f984e941cf2e9f2bef74b305573d890651438562d1ad6ab06acf6569157ee6d76b986aa8c9c3501e6edc",
        "sha, 83e8470309e72ff954be62f359409bc2c0206728"
    })
    void aNumberOfIterationsMeansPbkdf2(String algorithm, String hash) {
        Map<String, Object> columns = new HashMap<>(Map.of("password_hash", hash, "salt", SALT, "iterations", "1000"));
        if (!algorithm.isEmpty()) {
            columns.put("algorithm", algorithm);
        }

        assertOnlyPassword("public", columns);
        assertThat(read(columns).duration()).isEqualTo(1000);
    }

    @Test
    void binaryColumnsHaveDigestsAndSaltsToo() {
        byte[] digest = HexFormat.of().parseHex("30a64ff268852467b9e1c83f6bef751e265a0300e7a95cac5c254703c11fd5ea");

        assertOnlyPassword("public", Map.of("password_hash", digest, "salt", new byte[] {-1, 0, 1}));
    }

    @Test
    void hashesOfPasswordFilesAreKnown() {
        String bcrypt = PasswordHash.of(bytes("public"), 4);

        assertOnlyPassword("public", Map.of("password", bcrypt, "salt", "of no use"));
        assertOnlyPassword("public", Map.of("password", bytes(bcrypt)));
        assertOnlyPassword(
                "public", Map.of("password", ScramHash.of(bytes("public")).text()));
        assertOnlyPassword(
                "password", Map.of("pw", "PBKDF2$sha256$901$1XIMQho85mmc6UIP$uSA2TA4QCGZl25+ze0aD7A1gtKbe19PL"));
    }

    /** What cannot be read as a hash may be one all the same, and whoever has read the table could log in with it. */
    @Test
    void aPasswordIsPlainOnlyWhereTheColumnSaysSo() {
        assertOnlyPassword("secret", Map.of("plain_password", "secret", "salt", SALT));
        assertThat(read(Map.of("plain_password", "")).matches(bytes(""))).isFalse();
        assertThat(read(Map.of("password", "secret"))).isNull();
        assertThat(read(Map.of("password", ""))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "1000001", "99999999999", "many"})
    void iterationsHaveLimits(String iterations) {
        assertThat(read(Map.of("password_hash", PBKDF2, "salt", SALT, "iterations", iterations)))
                .isNull();
    }

    @Test
    void theKindOfAHashIsToldWithoutTheHash() {
        assertThat(StoredPassword.kind("$scrypt$ln=16,r=8,p=1$c2FsdA$aGFzaA"))
                .isEqualTo("a hash that begins with $scrypt$");
        assertThat(StoredPassword.kind("{SSHA}aGFzaA==")).isEqualTo("a hash that begins with {SSHA}");
        assertThat(StoredPassword.kind("secret")).isEqualTo("a value that is not a hash");
    }

    @Test
    void theColumnIsFoundByItsName() {
        assertThat(StoredPassword.column(List.of("id", "password", "password_hash")))
                .isEqualTo("password_hash");
        assertThat(StoredPassword.column(List.of("id", "password_hash", "plain_password")))
                .as("a name that the query gives")
                .isEqualTo("plain_password");
        assertThat(StoredPassword.column(List.of("pw"))).isEqualTo("pw");
        assertThat(StoredPassword.column(List.of("id", "pw"))).isNull();
    }
}
