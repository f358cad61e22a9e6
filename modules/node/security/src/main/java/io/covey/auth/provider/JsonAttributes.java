package io.covey.auth.provider;

import io.covey.access.ClientIdentity;
import io.covey.access.JsonObjects;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts the claims of a token, or the response of an HTTP service, into client attributes for authorization. */
public final class JsonAttributes {
    /** Stands for a value that cannot be part of a topic: allow rules ignore it, and deny rules fail closed. */
    public static final String UNUSABLE = "";

    /** The spellings of {@code is_superuser} that EMQX accepts, as boolean, number or string. */
    private static final Set<String> TRUE = Set.of("true", "1");

    private JsonAttributes() {}

    /** Returns the fields of an object as attributes, without the names that are reserved for the client's ACL. */
    public static Map<String, String> ofFields(Map<?, ?> fields) {
        Map<String, String> attributes = new HashMap<>();
        fields.forEach((name, value) -> {
            if (value != null && !ClientIdentity.ACL.equals(name) && !ClientIdentity.RULES.equals(name)) {
                boolean scalar = value instanceof String || value instanceof Number || value instanceof Boolean;
                attributes.put(String.valueOf(name), scalar ? value.toString() : UNUSABLE);
            }
        });
        return attributes;
    }

    /** Returns the attributes that EMQX's fields {@code client_attrs}, {@code acl} and {@code is_superuser} define. */
    public static Map<String, String> ofEmqxFields(Map<String, Object> fields) {
        Map<String, String> attributes =
                ofFields(fields.get("client_attrs") instanceof Map<?, ?> named ? named : Map.of());
        Object acl = fields.get(ClientIdentity.ACL);
        if (TRUE.contains(String.valueOf(fields.get("is_superuser")))) {
            attributes.put(ClientIdentity.ACL, ClientIdentity.SUPERUSER_ACL);
        } else if (acl != null) {
            attributes.put(ClientIdentity.ACL, JsonObjects.encode(Map.of(ClientIdentity.ACL, acl)));
        }
        return attributes;
    }

    /** Follows a dotted path. Names may contain dots themselves, as in {@code kubernetes.io.namespace} or a URL. */
    public static @Nullable Object find(Map<?, ?> object, String path) {
        Object found = object.get(path);
        for (int dot = path.indexOf('.'); found == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (object.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = find(nested, path.substring(dot + 1));
            }
        }
        return found;
    }

    /**
     * Returns the tenant that a claim names, or null if the claim is missing. Several tenants are {@link #UNUSABLE}. So is
     * any object but Keycloak's, because a key such as id would put all customers into one tenant.
     */
    public static @Nullable String tenantIn(Map<String, Object> claims, String path) {
        Object value = find(claims, path);
        if (path.equals("organization")
                && value instanceof Map<?, ?> aliases
                && aliases.values().stream().allMatch(Map.class::isInstance)) {
            value = aliases.keySet();
        }
        if (value instanceof Collection<?> several && several.size() == 1) {
            value = Objects.requireNonNullElse(several.iterator().next(), UNUSABLE);
        }
        if (value == null) {
            return null;
        }
        return value instanceof String || value instanceof Number ? value.toString() : UNUSABLE;
    }
}
