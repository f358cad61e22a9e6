package io.covey.auth.oidc;

import io.covey.auth.provider.JsonAttributes;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads the claims of a token by their paths. */
final class Claims {
    /** These are one string with spaces between the values [RFC 8693, 4.2]. */
    private static final Set<String> SCOPES = Set.of("scope", "scp");

    private Claims() {}

    /** Returns the values of a claim: the elements of a list, the keys of an object, or a single value. */
    static List<String> values(Map<String, Object> claims, String path) {
        Object value = JsonAttributes.find(claims, path);
        if (value instanceof Map<?, ?> object) {
            value = object.keySet();
        }
        if (value instanceof Collection<?> several) {
            return several.stream().map(String::valueOf).toList();
        }
        if (value == null) {
            return List.of();
        }
        return SCOPES.contains(path) ? List.of(value.toString().split(" ", -1)) : List.of(value.toString());
    }
}
