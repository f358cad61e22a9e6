package io.covey.auth.jwt;

import io.covey.auth.provider.AuthRequest;
import io.covey.config.ConfigurationException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A required claim of a JWT.
 *
 * @param claim the claim's name
 * @param key the configuration key that requires it
 * @param wanted the accepted values: each a literal, {@code %c} for the client id, or {@code %u} for the CONNECT's user
 *     name
 */
public record ClaimRule(String claim, String key, List<String> wanted) {
    /** @param key the configuration key, for error messages */
    public static List<ClaimRule> parse(List<String> rules, String key) {
        List<ClaimRule> parsed = new ArrayList<>();
        for (String rule : rules) {
            int equals = rule.indexOf('=');
            String claim = rule.substring(0, Math.max(equals, 0)).strip();
            String wanted = rule.substring(equals + 1).strip();
            if (claim.isEmpty() || wanted.isEmpty()) {
                throw new ConfigurationException(key + ": '" + rule
                        + "' is not allowed; expected claim=value pairs, such as sub=%u, clientid=%c, iss=factory");
            }
            parsed.add(new ClaimRule(claim, key, List.of(wanted)));
        }
        return List.copyOf(parsed);
    }

    /** Returns why a token violates this rule, or null. For a claim with several values, one match suffices. */
    @Nullable
    String violation(Map<String, Object> claims, AuthRequest client) {
        List<String> accepted = wanted.stream()
                .map(each -> value(each, client))
                .filter(Objects::nonNull)
                .toList();
        Object given = claims.get(claim);
        Collection<?> values =
                given instanceof Collection<?> several ? several : given == null ? List.of() : List.of(given);
        for (Object each : values) {
            if (each != null && accepted.contains(each.toString())) {
                return null;
            }
        }
        return "the token's claim " + claim + " is " + (given == null ? "missing" : "'" + given + "'")
                + ", but " + key + " requires "
                + (accepted.isEmpty()
                        ? "a user name, which the client has not sent"
                        : "'" + String.join("' or '", accepted) + "'");
    }

    /** Returns whether this rule restricts the audience to values that the client cannot choose. */
    public boolean checksAudience() {
        return claim.equals("aud") && !wanted.contains("%c") && !wanted.contains("%u");
    }

    private static @Nullable String value(String wanted, AuthRequest client) {
        return switch (wanted) {
            case "%c" -> client.clientId();
            case "%u" -> client.userName();
            default -> wanted;
        };
    }
}
