package io.covey.access;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The values of one client for the placeholders in rules. Omits values that contain {@code +}, {@code #} or {@code /},
 * because a client could otherwise choose a name that widens a rule beyond one level. An allow rule with such a value
 * matches nothing; for deny rules see {@link TopicPattern#denialFor}.
 */
final class PlaceholderValues {
    /** The placeholder name of the client id. No attribute placeholder can have braces in its name. */
    static final String CLIENT_ID = "{c}";

    /** The placeholder name of the User Name. */
    static final String USER_NAME = "{u}";

    private final @Nullable String clientId;
    private final @Nullable String userName;
    private final Map<String, String> attributes;

    PlaceholderValues(ClientIdentity client) {
        clientId = usable(client.clientId());
        userName = usable(client.userName());
        Map<String, String> usable = new HashMap<>(client.attributes());
        usable.values().removeIf(value -> !isOneLevel(value));
        attributes = Map.copyOf(usable);
    }

    /** Returns a placeholder's value as the client has it, usable or not, or null if the client has none. */
    static @Nullable String raw(ClientIdentity client, String name) {
        return switch (name) {
            case CLIENT_ID -> client.clientId();
            case USER_NAME -> client.userName();
            default -> client.attributes().get(name);
        };
    }

    private static @Nullable String usable(@Nullable String value) {
        return value != null && isOneLevel(value) ? value : null;
    }

    static boolean isOneLevel(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '+' || c == '#' || c == '/') {
                return false;
            }
        }
        return !value.isEmpty();
    }

    @Nullable
    String get(String name) {
        return switch (name) {
            case CLIENT_ID -> clientId;
            case USER_NAME -> userName;
            default -> attributes.get(name);
        };
    }
}
