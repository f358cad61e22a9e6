package io.covey.plugin;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The decision of an {@link Authenticator}. Immutable. The {@code with} methods return a copy, and throw
 * {@link IllegalStateException} unless the result allows the client.
 *
 * <pre>{@code
 * AuthResult.allow("anna").withAttribute("site", "oslo").withRules("allow publish plant/%{site}/#")
 * }</pre>
 */
public final class AuthResult {
    private static final AuthResult PASS = new AuthResult(false, null, null, List.of(), Map.of(), null);

    private final boolean allowed;
    private final @Nullable String reason;
    private final @Nullable String userName;
    private final List<String> rules;
    private final Map<String, String> attributes;
    private final @Nullable Instant expiry;

    private AuthResult(
            boolean allowed,
            @Nullable String reason,
            @Nullable String userName,
            List<String> rules,
            Map<String, String> attributes,
            @Nullable Instant expiry) {
        this.allowed = allowed;
        this.reason = reason;
        this.userName = userName;
        this.rules = List.copyOf(rules);
        this.attributes = Map.copyOf(attributes);
        this.expiry = expiry;
    }

    /**
     * Accepts the client.
     *
     * @param userName the verified user, whose ACL rules and bans apply; null for an anonymous client
     */
    public static AuthResult allow(@Nullable String userName) {
        return new AuthResult(true, null, userName, List.of(), Map.of(), null);
    }

    /**
     * Refuses the client with 0x86 (Bad User Name or Password). No later method is tried.
     *
     * @param reason for the log and {@code covey rejections}; must not contain secrets
     */
    public static AuthResult deny(String reason) {
        return new AuthResult(false, Objects.requireNonNull(reason, "reason"), null, List.of(), Map.of(), null);
    }

    /** Leaves the decision to the next method in the chain. */
    public static AuthResult pass() {
        return PASS;
    }

    /**
     * Adds ACL rules in the syntax of {@code access.rules}, such as {@code allow publish meters/%c/#}. They precede the
     * configured rules. Once a client has a rule, whatever no rule allows is denied. An invalid rule refuses the client.
     * Insert values from the client with placeholders, because concatenation would let it inject wildcards.
     */
    public AuthResult withRules(String... added) {
        List<String> all = new ArrayList<>(rules);
        all.addAll(List.of(added));
        return with(all, attributes, expiry);
    }

    /**
     * Adds an attribute, which ACL rules read as {@code %{name}}.
     *
     * @throws IllegalArgumentException if the name is the reserved {@code acl}, or contains U+0000
     */
    public AuthResult withAttribute(String name, String value) {
        if (name.equals("acl") || name.indexOf(0) >= 0) {
            throw new IllegalArgumentException(
                    "the attribute name '" + name + "' is reserved; use withRules for ACL rules");
        }
        Map<String, String> all = new HashMap<>(attributes);
        all.put(name, value);
        return with(rules, all, expiry);
    }

    /** Sets the time at which the credentials expire, and the node closes the connection. */
    public AuthResult withExpiry(Instant time) {
        return with(rules, attributes, Objects.requireNonNull(time, "time"));
    }

    private AuthResult with(List<String> newRules, Map<String, String> newAttributes, @Nullable Instant newExpiry) {
        if (!allowed) {
            throw new IllegalStateException("only the result of allow() has rules, attributes and an expiry");
        }
        return new AuthResult(true, null, userName, newRules, newAttributes, newExpiry);
    }

    /** Returns whether this is a result of {@link #allow}. */
    public boolean isAllowed() {
        return allowed;
    }

    /** Returns whether this is a result of {@link #deny}. */
    public boolean isDenied() {
        return reason != null;
    }

    /** Returns why the client is denied, or the empty string. */
    public String reason() {
        return reason == null ? "" : reason;
    }

    /** Returns the verified user, or null. */
    public @Nullable String userName() {
        return userName;
    }

    /** Returns the client's ACL rules in order. */
    public List<String> rules() {
        return rules;
    }

    /** Returns the client's attributes by name. */
    public Map<String, String> attributes() {
        return attributes;
    }

    /** Returns when the credentials expire, or null if they do not. */
    public @Nullable Instant expiry() {
        return expiry;
    }

    @Override
    public String toString() {
        if (allowed) {
            return "allow(" + userName + ")";
        }
        return isDenied() ? "deny(" + reason + ")" : "pass";
    }
}
