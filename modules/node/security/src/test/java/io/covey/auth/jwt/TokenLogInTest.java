package io.covey.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.access.ClientIdentity;
import io.covey.auth.TestLogIn;
import io.covey.broker.spi.EnhancedAuthentication;
import io.covey.config.ConfigurationException;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.protocol.ReasonCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.HmacKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenLogInTest {
    private static final String SECRET = "a secret of the factory";
    private static final Key HMAC = new HmacKey(SECRET.getBytes(StandardCharsets.UTF_8));

    /** Made once each, since that takes a second. */
    private static final KeyPair RSA = pair("RSA", 2048);

    private static final KeyPair OTHER_RSA = pair("RSA", 2048);

    @TempDir
    Path directory;

    private static KeyPair pair(String kind, int size) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(kind);
            generator.initialize(size);
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String token(JwtClaims claims, String algorithm, Key key, String id) throws Exception {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setAlgorithmHeaderValue(algorithm);
        signature.setKey(key);
        signature.setDoKeyValidation(false);
        if (id != null) {
            signature.setKeyIdHeaderValue(id);
        }
        return signature.getCompactSerialization();
    }

    private static JwtClaims claims(String subject) {
        JwtClaims claims = new JwtClaims();
        claims.setSubject(subject);
        claims.setExpirationTimeMinutesInTheFuture(10);
        return claims;
    }

    private static String pem(Key key) {
        return "-----BEGIN PUBLIC KEY-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key.getEncoded())
                + "\n-----END PUBLIC KEY-----\n";
    }

    private TestLogIn withKeys(String keys, String... more) throws Exception {
        Path file = directory.resolve("keys");
        Files.writeString(file, keys);
        String[] settings = Arrays.copyOf(more, more.length + 1);
        settings[more.length] = "auth.jwt.key-file=" + file;
        return new TestLogIn(settings);
    }

    @ParameterizedTest
    @CsvSource({"RSA, RS256", "RSA, PS512", "EC, ES256", "Ed25519, EdDSA", "Ed448, EdDSA"})
    void publicKeysAreRead(String kind, String algorithm) throws Exception {
        KeyPair pair = kind.equals("RSA")
                ? RSA
                : pair(kind, Map.of("EC", 256, "Ed25519", 255).getOrDefault(kind, 448));
        try (TestLogIn logIn = withKeys(pem(OTHER_RSA.getPublic()) + pem(pair.getPublic()))) {
            AuthenticationStep step =
                    logIn.step("c", "whoever", token(claims("anna"), algorithm, pair.getPrivate(), "k1"));

            assertThat(step.reason()).as(step.why()).isEqualTo(ReasonCode.SUCCESS);
            assertThat(step.validMillis()).isBetween(570_000L, 630_000L);
            assertThat(logIn.identity.userName())
                    .as("not the name that the client gives itself")
                    .isEqualTo("anna");
        }
    }

    /** The access control reads the rules that a token brings. */
    @Test
    void theRulesOfATokenGoOn() throws Exception {
        JwtClaims claims = claims("anna");
        claims.setClaim("acl", List.of(Map.of("permission", "allow")));
        try (TestLogIn logIn = withKeys(pem(RSA.getPublic()))) {
            logIn.step("c", "whoever", token(claims, "RS256", RSA.getPrivate(), "k1"));

            assertThat(logIn.identity.attributes()).containsEntry("acl", "{\"acl\":[{\"permission\":\"allow\"}]}");
        }
    }

    @Test
    void aPublicKeyIsNoSecretOfHmacSignatures() throws Exception {
        String pem = pem(RSA.getPublic());
        try (TestLogIn logIn = withKeys(pem)) {
            Key confused = new HmacKey(pem.getBytes(StandardCharsets.UTF_8));

            assertThat(logIn.ask("u", token(claims("anna"), "HS256", confused, null)))
                    .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            String unsigned = "eyJhbGciOiJub25lIn0."
                    + Base64.getUrlEncoder()
                            .withoutPadding()
                            .encodeToString(claims("anna").toJson().getBytes(StandardCharsets.UTF_8));
            assertThat(logIn.ask("u", unsigned + ".")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(logIn.ask("u", unsigned + ".AAAA")).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        }
    }

    @Test
    void whatIsWrongWithATokenIsToldInWords() throws Exception {
        try (TestLogIn logIn = withKeys(SECRET + "\r\n", "auth.jwt.claims=sub=%u, clientid=%c, aud=plant")) {
            JwtClaims claims = claims("anna");
            claims.setClaim("clientid", "press-1");
            claims.setAudience("office", "plant");
            assertThat(logIn.step("press-1", "anna", token(claims, "HS256", HMAC, null))
                            .reason())
                    .isEqualTo(ReasonCode.SUCCESS);
            assertThat(logIn.identity.attributes()).containsEntry("clientid", "press-1");

            assertThat(logIn.step("press-2", "anna", token(claims, "HS256", HMAC, null))
                            .why())
                    .isEqualTo("the token's claim clientid is 'press-1', but auth.jwt.claims requires 'press-2'");
            assertThat(logIn.step("press-1", null, token(claims, "HS256", HMAC, null))
                            .why())
                    .contains("a user name, which the client has not sent");
            Key other = new HmacKey("another secret of somebody".getBytes(StandardCharsets.UTF_8));
            assertThat(logIn.step("press-1", "anna", token(claims, "HS256", other, null))
                            .why())
                    .contains("not signed with a key");
            claims.setExpirationTimeMinutesInTheFuture(-1);
            AuthenticationStep ended = logIn.step("press-1", "anna", token(claims, "HS256", HMAC, null));
            assertThat(ended.reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(ended.why()).contains("has expired");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"{\"sub\":\"anna\"}", "{\"sub\":\"anna\",\"exp\":null}"})
    void rejectsATokenWithoutExpiryAsPasswordAndAsAuthenticationData(String json) throws Exception {
        String token = token(JwtClaims.parse(json), "HS256", HMAC, null);
        try (TestLogIn logIn = withKeys(SECRET)) {
            CompletableFuture<AuthenticationStep> enhanced = new CompletableFuture<>();
            logIn.logIn
                    .enhanced(TestLogIn.connect("c", null, null), "OAUTH2-JWT", TestLogIn.HERE)
                    .begin(TestLogIn.bytes(token), enhanced::complete);

            assertThat(List.of(logIn.step("c", "u", token), enhanced.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS)))
                    .allSatisfy(step -> {
                        assertThat(step.reason()).isNotEqualTo(ReasonCode.SUCCESS);
                        assertThat(step.why()).contains("no claim exp", "auth.jwt.require-expiry");
                    });
        }
    }

    @Test
    void aTokenMayComeAsUserNameAndMayNeverEnd() throws Exception {
        try (TestLogIn logIn = withKeys(SECRET, "auth.jwt.from=user-name", "auth.jwt.require-expiry=false")) {
            JwtClaims claims = new JwtClaims();
            claims.setSubject("anna");

            AuthenticationStep step = logIn.step("c", token(claims, "HS512", HMAC, null), null);

            assertThat(step.reason()).isEqualTo(ReasonCode.SUCCESS);
            assertThat(step.validMillis()).isEqualTo(AuthenticationStep.NO_EXPIRY);
        }
    }

    @Test
    void aClientMayRenewItsTokenWhileItIsConnected() throws Exception {
        try (TestLogIn logIn = withKeys(SECRET)) {
            EnhancedAuthentication dialogue =
                    logIn.logIn.enhanced(TestLogIn.connect("c", null, null), "OAUTH2-JWT", TestLogIn.HERE);
            for (int i = 0; i < 2; i++) {
                CompletableFuture<AuthenticationStep> answer = new CompletableFuture<>();
                dialogue.begin(
                        token(claims("anna"), "HS256", HMAC, null).getBytes(StandardCharsets.US_ASCII),
                        answer::complete);

                assertThat(answer.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS)
                                .reason())
                        .isEqualTo(ReasonCode.SUCCESS);
            }
            assertThat(logIn.logIn.enhanced(TestLogIn.connect("c", null, null), "GS2-KRB5", TestLogIn.HERE))
                    .isNull();
        }
    }

    @Test
    void aFileWithoutKeysIsRefusedWithWhatIsAllowed() {
        for (String content : new String[] {"short", "{}", "{\"keys\":[]}", "-----BEGIN NOTHING-----\n"}) {
            assertThatThrownBy(() -> withKeys(content))
                    .as(content)
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageStartingWith("auth.jwt.key-file: ")
                    .hasMessageContaining("expected public keys");
        }
    }

    @Test
    void aPublicKeyWithoutPemLinesIsAPublicKey() throws Exception {
        byte[] der = RSA.getPublic().getEncoded();
        for (String text : List.of(
                Base64.getEncoder().encodeToString(der),
                Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der),
                Base64.getUrlEncoder().withoutPadding().encodeToString(der),
                HexFormat.of().formatHex(der))) {
            try (TestLogIn logIn = withKeys(text)) {
                assertThat(logIn.ask("u", token(claims("anna"), "HS256", new HmacKey(TestLogIn.bytes(text)), null)))
                        .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
                assertThat(logIn.ask("u", token(claims("anna"), "RS256", RSA.getPrivate(), null)))
                        .isEqualTo(ReasonCode.SUCCESS);
            }
        }
    }

    @Test
    void otherPublicTextIsNoSecret() throws Exception {
        byte[] der = RSA.getPublic().getEncoded();
        String bare = Base64.getEncoder().encodeToString(der);
        for (String text : List.of(
                '"' + bare + '"',
                bare.substring(0, 100),
                Base64.getEncoder()
                        .encodeToString(SubjectPublicKeyInfo.getInstance(der)
                                .getPublicKeyData()
                                .getBytes()),
                pem(RSA.getPublic()).replace("-----", "---"),
                "[" + JsonWebKey.Factory.newJwk(RSA.getPublic()).toJson() + "]",
                "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5",
                "https://login.example/keys")) {
            assertThatThrownBy(() -> withKeys(text)).as(text).hasMessageContaining("would let anyone sign tokens");
        }
    }

    @Test
    void randomSecretsInBase64OrHexStaySecrets() throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            byte[] bytes = new byte[32];
            random.nextBytes(bytes);
            bytes[0] = 0x30; // starts like a DER sequence of the right length
            bytes[1] = 30;
            String text = i % 2 == 0
                    ? Base64.getEncoder().encodeToString(bytes)
                    : HexFormat.of().formatHex(bytes);
            String token = token(claims("anna"), "HS256", new HmacKey(TestLogIn.bytes(text)), null);

            assertThat(JwtKeys.parse(List.of(text), "keys").verify(token)).containsEntry("sub", "anna");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "sig, RS256, verify, true",
        ",,, true",
        "enc,,, false",
        ", PS256,, false",
        ", RSA-OAEP,, false",
        ",, encrypt, false"
    })
    void aKeyVerifiesOnlyWhatItIsDeclaredFor(String use, String algorithm, String operation, boolean accepted)
            throws Exception {
        JsonWebKey key = JsonWebKey.Factory.newJwk(RSA.getPublic());
        key.setUse(use);
        key.setAlgorithm(algorithm);
        key.setKeyOps(operation == null ? null : List.of(operation));
        try (TestLogIn logIn = withKeys(new JsonWebKeySet(key).toJson())) {
            assertThat(logIn.ask("u", token(claims("anna"), "RS256", RSA.getPrivate(), null)))
                    .isEqualTo(accepted ? ReasonCode.SUCCESS : ReasonCode.BAD_USER_NAME_OR_PASSWORD);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "idp, mqtt, ''",
        "idp, plant, ''",
        "idp, shop, auth.jwt.audience",
        "idp,, auth.jwt.audience",
        "other, mqtt, auth.jwt.issuer",
        ", mqtt, auth.jwt.issuer"
    })
    void checksIssuerAndAudience(String issuer, String audience, String violated) throws Exception {
        JwtClaims claims = claims("anna");
        if (issuer != null) {
            claims.setIssuer(issuer);
        }
        if (audience != null) {
            claims.setAudience("office", audience);
        }
        try (TestLogIn logIn = withKeys(SECRET, "auth.jwt.issuer=idp", "auth.jwt.audience=mqtt, plant")) {
            AuthenticationStep step = logIn.step("c", "u", token(claims, "HS256", HMAC, null));

            assertThat(step.reason())
                    .isEqualTo(violated.isEmpty() ? ReasonCode.SUCCESS : ReasonCode.BAD_USER_NAME_OR_PASSWORD);
            assertThat(step.why()).contains(violated);
        }
    }

    @Test
    void readsTheClaimsOfEmqx() throws Exception {
        JwtClaims claims = claims("anna");
        claims.setClaim("client_attrs", Map.of("site", "north"));
        claims.setClaim("is_superuser", "false");
        try (TestLogIn logIn = withKeys(SECRET, "auth.jwt.allow-superuser=true")) {
            logIn.ask("u", token(claims, "HS256", HMAC, null));
            assertThat(logIn.identity.attributes())
                    .containsEntry("site", "north")
                    .doesNotContainKey("acl");

            claims.setClaim("is_superuser", true);
            logIn.ask("u", token(claims, "HS256", HMAC, null));
            assertThat(logIn.identity.attributes()).containsEntry("acl", ClientIdentity.SUPERUSER_ACL);
        }
    }

    @Test
    void theClaimIsSuperuserGrantsNothingByDefault() throws Exception {
        JwtClaims claims = claims("anna");
        claims.setClaim("is_superuser", true);
        try (TestLogIn logIn = withKeys(SECRET)) {
            assertThat(logIn.ask("u", token(claims, "HS256", HMAC, null))).isEqualTo(ReasonCode.SUCCESS);

            assertThat(logIn.identity.attributes()).doesNotContainKey("acl");
        }
    }

    @Test
    void anUnusableUserClaimDoesNotMakeTheClientAnonymous() throws Exception {
        JwtClaims claims = claims("anna");
        claims.setClaim("name", List.of("anna"));
        try (TestLogIn logIn = withKeys(SECRET, "auth.jwt.user-claim=name")) {
            assertThat(logIn.step("c", "u", token(claims, "HS256", HMAC, null)).why())
                    .contains("auth.jwt.user-claim");
        }
    }

    private static String signed(String payload, String algorithm, Key key, String critical) throws Exception {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(payload);
        signature.setAlgorithmHeaderValue(algorithm);
        signature.setKey(key);
        signature.setDoKeyValidation(false);
        if (!critical.isEmpty()) {
            signature.setHeader(critical, "x");
            signature.setCriticalHeaderNames(critical);
        }
        return signature.getCompactSerialization();
    }

    @Test
    void secretsOfEveryLengthVerifyEveryHmac() throws Exception {
        for (int length : new int[] {8, 31, 63, 64, 65, 127, 128, 129}) {
            String secret = "z".repeat(length);
            for (String algorithm : List.of("HS256", "HS384", "HS512")) {
                String token = signed("{\"a\":1}", algorithm, new HmacKey(TestLogIn.bytes(secret)), "");

                assertThat(JwtKeys.parse(List.of(secret), "keys").verify(token)).containsEntry("a", 1);
                assertThatThrownBy(() ->
                                JwtKeys.parse(List.of(secret + "z"), "keys").verify(token))
                        .hasMessageContaining("not signed");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"exp":1}                                  | has expired
                    {"nbf":4102444800}                         | not valid yet
                    {"exp":"4102444800"}                       | malformed
                    {"exp":4102444800,"iat":4102444801}        | malformed
                    {"exp":18446748176154352}                  | malformed
                    {"nbf":18446744073709552}                  | malformed
                    {"exp":1,"exp":4102444800}                 | malformed
                    {"exp":4102444800}{}                       | malformed
                    null                                       | malformed
                    """)
    void invalidClaimsAreRejected(String claims, String reason) throws Exception {
        String token = signed(claims, "HS256", HMAC, "");

        assertThatThrownBy(() -> JwtKeys.parse(List.of(SECRET), "keys").verify(token))
                .hasMessageContaining(reason);
    }

    @Test
    void anEdwardsKeyOfASetVerifiesOnlyItsOwnTokensWithoutExtensions() throws Exception {
        KeyPair pair = pair("Ed25519", 255);
        JsonWebKey key = JsonWebKey.Factory.newJwk(pair.getPublic());
        JwtKeys keys = JwtKeys.ofPublishedSet("{\"keys\":[{\"kty\":\"RSA\"}," + key.toJson() + "]}", "the test");
        byte[] encoded = pair.getPublic().getEncoded();

        assertThat(keys.verify(signed("{\"a\":1}", "EdDSA", pair.getPrivate(), "")))
                .containsEntry("a", 1);
        for (String token : List.of(
                signed("{}", "EdDSA", pair.getPrivate(), "unknown"),
                signed("{}", "EdDSA", pair("Ed25519", 255).getPrivate(), ""),
                signed("{}", "EdDSA", pair("Ed448", 448).getPrivate(), ""),
                signed(
                        "{}",
                        "HS256",
                        new HmacKey(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length)),
                        ""))) {
            assertThatThrownBy(() -> keys.verify(token)).hasMessageContaining("not signed");
        }
    }

    @ParameterizedTest
    @CsvSource({"256, ES256", "384, ES384", "521, ES512"})
    @Tag("slow")
    void eachOfSeveralCurveKeysVerifiesOnlyItsOwnSignatures(int size, String algorithm) throws Exception {
        List<KeyPair> pairs = List.of(pair("EC", size), pair("EC", size), pair("EC", size));
        try (TestLogIn logIn =
                withKeys(pem(pairs.get(0).getPublic()) + pem(pairs.get(1).getPublic()))) {
            for (int signer : List.of(1, 0, 2, 1)) {
                String token =
                        token(claims("anna"), algorithm, pairs.get(signer).getPrivate(), "k1");
                String unsigned = token.substring(0, token.lastIndexOf('.') + 1);
                String zeros = "A".repeat(token.length() - unsigned.length());

                assertThat(logIn.step("c", "", token).reason().isError()).isEqualTo(signer == 2);
                assertThat(logIn.step("c", "", unsigned + zeros).reason().isError())
                        .isTrue();
                assertThat(logIn.step("c", "", unsigned + "AAAA").reason().isError())
                        .isTrue();
            }
        }
    }
}
