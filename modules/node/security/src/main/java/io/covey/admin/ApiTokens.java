package io.covey.admin;

import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.auth.hash.Digest;
import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
    private static final String EXPIRES_AT = "expiresAt";
    private static final String USED_AT = "usedAt";

    /** The last use is a record apart from the token, which a late write therefore cannot bring back. */
    private static final String USE_PREFIX = "token-use/";

    /** A use is stored only if the previous one is this old, so that the writes do not grow with the requests. */
    private static final Duration USE_PRECISION = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.admin.ApiTokens");

    private final AdminStore store;
    private final Function<Runnable, CompletableFuture<?>> background;

    /** The last use of each token that this node has found in the store, or has tried to store. */
    private final Map<Token, Instant> knownUses = new ConcurrentHashMap<>();

    /** The uses that are not stored yet, the latest of each token. */
    private final Map<Token, Instant> pendingUses = new ConcurrentHashMap<>();

    private final SecureRandom random = new SecureRandom();
    private volatile Map<String, Token> byDigest = Map.of();

    /**
     * A token without its secret.
     *
     * @param createdAt a time in RFC 3339 format
     * @param expiresAt null if it never expires
     */
    public record Token(
            String name,
            Grant grant,
            String createdAt,
            @Nullable Instant expiresAt) {}

    /** @param background runs a task like {@link Administration#run} */
    ApiTokens(AdminStore store, Function<Runnable, CompletableFuture<?>> background) {
        this.background = background;
        this.store = store;
    }

    void onChange() {
        Map<String, Token> tokens = new HashMap<>();
        store.records(RecordKind.TOKEN).forEach((name, record) -> {
            JsonObject json = RecordCache.json(record);
            tokens.put(
                    json.getString(DIGEST),
                    new Token(name, grantOf(json), json.getString(CREATED_AT), json.getInstant(EXPIRES_AT)));
        });
        byDigest = Map.copyOf(tokens);
        knownUses.keySet().retainAll(Set.copyOf(tokens.values()));
    }

    private static Grant grantOf(JsonObject json) {
        String role = json.getString(ROLE, json.getBoolean(OPERATES) ? "operate" : "read");
        return new Grant(ManagementRole.named(role).orElseThrow(), Users.texts(json, TOPICS));
    }

    public boolean isEmpty() {
        return byDigest.isEmpty();
    }

    /** Returns the token with this secret, even if it has expired, or null. */
    public @Nullable Token find(byte[] secret) {
        return byDigest.get(digest(secret));
    }

    /** Returns whether a token is still valid, and if so records its use. Does not block, and may run on any thread. */
    public boolean use(Token token, Instant now) {
        if (token.expiresAt() != null && !now.isBefore(token.expiresAt())) {
            return false;
        }
        if (!isRecent(knownUses.get(token), now)) {
            recordUse(token, now);
        }
        return true;
    }

    private static boolean isRecent(@Nullable Instant use, Instant now) {
        return use != null && Duration.between(use, now).abs().compareTo(USE_PRECISION) < 0;
    }

    private void recordUse(Token token, Instant now) {
        Instant stored = lastUse(token);
        if (stored != null && isRecent(stored, now)) {
            knownUses.put(token, stored);
            return;
        }
        knownUses.put(token, now);
        pendingUses.put(token, now);
        storePendingUses();
    }

    /** Starts storing the pending uses. Those that fail stay pending until the next call. */
    void storePendingUses() {
        if (pendingUses.isEmpty()) {
            return;
        }
        var unused = background.apply(() -> pendingUses.forEach(this::storeUse)).exceptionally(failure -> {
            LOG.debug("cannot store the last use of a token, retrying", failure);
            return null;
        });
    }

    private void storeUse(Token token, Instant at) {
        Instant stored = lastUse(token); // another node may have stored a later use before this retry
        if (token.equals(named(token.name())) && (stored == null || stored.isBefore(at))) {
            JsonObject use = new JsonObject()
                    .put(USED_AT, at.truncatedTo(ChronoUnit.SECONDS))
                    .put(CREATED_AT, token.createdAt());
            store.write(List.of(Change.put(RecordKind.IDENTITY, USE_PREFIX + token.name(), use)));
        }
        pendingUses.remove(token, at);
    }

    /** Returns when any node last accepted a token, or null. */
    public @Nullable Instant lastUse(Token token) {
        JsonObject use = store.get(RecordKind.IDENTITY, USE_PREFIX + token.name());
        // An import may have replaced the token by another one with the same name.
        return use != null && token.createdAt().equals(use.getString(CREATED_AT)) ? use.getInstant(USED_AT) : null;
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
        if (token.expiresAt() != null) {
            json.put(EXPIRES_AT, token.expiresAt());
        }
        return Change.put(RecordKind.TOKEN, token.name(), json);
    }

    /** Revokes a token. */
    public void delete(String name) {
        store.write(
                List.of(Change.delete(RecordKind.TOKEN, name), Change.delete(RecordKind.IDENTITY, USE_PREFIX + name)));
    }

    private static String digest(byte[] secret) {
        return HexFormat.of().formatHex(Digest.of("SHA-256", secret));
    }
}
