package io.covey.auth.oidc;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the claims of a token by their paths. */
final class Claims {
    /** These are one string with spaces between the values [RFC 8693, 4.2]. */
    private static final Set<String> SCOPES = Set.of("scope", "scp");

    private Claims() {}

    /** Returns the values of a claim: the elements of a list, the keys of an object, or a single value. */
    static List<String> values(Map<String, Object> claims, String path) {
        Object value = find(claims, path);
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

    /** Follows a dotted path. Names may contain dots themselves, as in {@code kubernetes.io.namespace} or a URL. */
    private static @Nullable Object find(Map<?, ?> object, String path) {
        Object found = object.get(path);
        for (int dot = path.indexOf('.'); found == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (object.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = find(nested, path.substring(dot + 1));
            }
        }
        return found;
    }
}
