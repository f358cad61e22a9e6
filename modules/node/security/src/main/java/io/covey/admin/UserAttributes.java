package io.covey.admin;

import io.covey.access.ClientIdentity;
import io.covey.auth.provider.AttributePairs;
import io.covey.config.ConfigurationException;
import io.covey.redaction.SecretAttributes;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Parses and validates the attributes of a stored user. Invalid input throws a {@link ConfigurationException}. */
public final class UserAttributes {
    /** Every connection of a user holds its attributes, and every row of a sink repeats them. */
    static final int ATTRIBUTES_MAX = 100;

    private UserAttributes() {}

    /** Parses a cell of a file: a JSON object, or pairs that are separated by semicolons or line breaks. */
    static Map<String, String> ofCell(String cell) {
        if (!cell.startsWith("{")) {
            return AttributePairs.parse(List.of(cell.split("[;\n]", -1)));
        }
        try {
            return ofJson(new JsonObject(cell));
        } catch (DecodeException malformed) {
            throw new ConfigurationException("the attributes are not a JSON object");
        }
    }

    static Map<String, String> ofJson(@Nullable JsonObject json) {
        Map<String, String> attributes = new TreeMap<>();
        if (json != null) {
            for (String name : json.fieldNames()) {
                Object value = json.getValue(name);
                if (value == null || value instanceof Iterable) {
                    throw new ConfigurationException("the attribute '" + name + "' must be a string");
                }
                attributes.put(name, value.toString());
            }
        }
        return attributes;
    }

    /** Returns the given attributes, with the stored value in place of each that is only sent back as it was shown. */
    static Map<String, String> unmasked(Map<String, String> given, Map<String, String> stored) {
        Map<String, String> attributes = new TreeMap<>(given);
        stored.forEach((name, value) -> attributes.replace(name, SecretAttributes.masked(name, value), value));
        return attributes;
    }

    /** Like {@link #unmasked}, but rejects a mask that stands for no stored value. */
    static Map<String, String> requireUnmasked(Map<String, String> given, Map<String, String> stored) {
        Map<String, String> attributes = unmasked(given, stored);
        attributes.forEach((name, value) -> {
            if (SecretAttributes.isMasked(name, value) && !value.equals(stored.get(name))) {
                throw new ConfigurationException("the attribute '" + name + "' is masked; send the whole value");
            }
        });
        return attributes;
    }

    /** Validates attributes, and returns their stored form. */
    static JsonObject checked(Map<String, String> attributes) {
        if (attributes.size() > ATTRIBUTES_MAX) {
            throw new ConfigurationException(
                    "the user has " + attributes.size() + " attributes; at most " + ATTRIBUTES_MAX + " are allowed");
        }
        JsonObject json = new JsonObject();
        new TreeMap<>(attributes).forEach((name, value) -> {
            if (!name.matches("[\\p{L}\\p{N}_.-]+") || name.equals(ClientIdentity.ACL)) {
                throw new ConfigurationException("the attribute name '" + name
                        + "' is not allowed; expected letters, digits, dots, dashes and underscores, other than acl");
            }
            if (value.isEmpty() || value.chars().anyMatch(Character::isISOControl)) {
                throw new ConfigurationException("the attribute '" + name + "' is empty, or has control characters");
            }
            json.put(name, value);
        });
        return json;
    }
}
