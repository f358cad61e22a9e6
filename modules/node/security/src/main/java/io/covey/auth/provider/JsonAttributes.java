package io.covey.auth.provider;

import io.covey.access.ClientIdentity;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jose4j.json.JsonUtil;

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
            attributes.put(ClientIdentity.ACL, AclAttribute.ALL);
        } else if (acl != null) {
            attributes.put(ClientIdentity.ACL, JsonUtil.toJson(Map.of(ClientIdentity.ACL, acl)));
        }
        return attributes;
    }
}
