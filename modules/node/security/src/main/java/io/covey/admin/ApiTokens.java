package io.covey.admin;

import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.auth.hash.Digest;
import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The named tokens of the REST API. Only their SHA-256 digests are stored; a token is random, so it needs no slow hash.
 * Methods that change anything must run in {@link Administration#run}.
 */
public final class ApiTokens {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern DIGEST_TEXT = Pattern.compile("[0-9a-f]{64}");
    private static final int SECRET_BYTES = 32;
    private static final String DIGEST = "sha256";
    private static final String OPERATES = "operates";
    private static final String ROLE = "role";
    private static final String TOPICS = "topics";
    private static final String CREATED_AT = "createdAt";

    private final AdminStore store;
    private final SecureRandom random = new SecureRandom();
    private volatile Map<String, Token> byDigest = Map.of();

    /**
     * A token without its secret.
     *
     * @param createdAt a time in RFC 3339 format
     */
    public record Token(String name, Grant grant, String createdAt) {}

    ApiTokens(AdminStore store) {
        this.store = store;
    }

    void onChange() {
        Map<String, Token> tokens = new HashMap<>();
        store.records(RecordKind.TOKEN).forEach((name, record) -> {
            JsonObject json = RecordCache.json(record);
            tokens.put(json.getString(DIGEST), new Token(name, grantOf(json), json.getString(CREATED_AT)));
        });
        byDigest = Map.copyOf(tokens);
    }

    private static Grant grantOf(JsonObject json) {
        String role = json.getString(ROLE, json.getBoolean(OPERATES) ? "operate" : "read");
        return new Grant(ManagementRole.named(role).orElseThrow(), Users.texts(json, TOPICS));
    }

    public boolean isEmpty() {
        return byDigest.isEmpty();
    }

    /** Returns the token with this secret, or null. */
    public @Nullable Token find(byte[] secret) {
        return byDigest.get(digest(secret));
    }

    /** Returns all tokens by the hexadecimal SHA-256 digest of their secrets. */
    public Map<String, Token> byDigest() {
        return byDigest;
    }

    /** Returns the token with this name, or null. */
    public @Nullable Token named(String name) {
        return list().stream()
                .filter(token -> token.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Returns all tokens, sorted by name. */
    public List<Token> list() {
        return byDigest.values().stream()
                .sorted(Comparator.comparing(Token::name))
                .toList();
    }

    /** Stores a token, and returns its secret, which cannot be retrieved later. */
    public String create(Token token) {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        String secret = "covey_" + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        store.write(List.of(change(token, digest(secret.getBytes(StandardCharsets.US_ASCII)))));
        return secret;
    }

    Change change(Token token, String digest) {
        if (!NAME.matcher(token.name()).matches()) {
            throw new ConfigurationException("the token name '" + token.name()
                    + "' is not allowed; expected up to 64 letters, digits, dots, dashes and underscores");
        }
        if (!DIGEST_TEXT.matcher(digest).matches()) {
            throw new ConfigurationException(
                    "the token '" + token.name() + "' needs a sha256 of 64 lowercase hexadecimal digits");
        }
        ManagementRole role = token.grant().role();
        JsonObject json = new JsonObject()
                .put(DIGEST, digest)
                .put(OPERATES, role == ManagementRole.OPERATE)
                .put(CREATED_AT, token.createdAt());
        if (role != ManagementRole.OPERATE && role != ManagementRole.READ) {
            json.put(ROLE, role.label()).put(TOPICS, new JsonArray(token.grant().topics()));
        }
        return Change.put(RecordKind.TOKEN, token.name(), json);
    }

    /** Revokes a token. */
    public void delete(String name) {
        store.write(List.of(Change.delete(RecordKind.TOKEN, name)));
    }

    private static String digest(byte[] secret) {
        return HexFormat.of().formatHex(Digest.of("SHA-256", secret));
    }
}
