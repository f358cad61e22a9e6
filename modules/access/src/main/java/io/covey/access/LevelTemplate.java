package io.covey.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One level of a Topic Filter in a rule that has placeholders for values of the client.
 *
 * @param parts texts and names of placeholders in turn; the first and the last are texts, which may be empty
 */
record LevelTemplate(List<String> parts) {
    private static final Pattern PLACEHOLDER =
            Pattern.compile("%(?<letter>[cu])|%\\{(?<attribute>[^{}]+)}|\\$\\{(?<foreign>[^{}]+)}");

    /** How EMQX writes placeholders. */
    private static final Map<String, String> FOREIGN = Map.of(
            "clientid", PlaceholderValues.CLIENT_ID, "username", PlaceholderValues.USER_NAME, "cert_common_name", "cn");

    private static final String FOREIGN_ATTRIBUTE = "client_attrs.";

    /**
     * Reads a level.
     *
     * @return null if it has no placeholder
     * @throws IllegalArgumentException if it has one that is not known
     */
    static @Nullable LevelTemplate of(String level) {
        Matcher found = PLACEHOLDER.matcher(level);
        List<String> parts = new ArrayList<>();
        int from = 0;
        while (found.find()) {
            parts.add(level.substring(from, found.start()));
            parts.add(name(found));
            from = found.end();
        }
        parts.add(level.substring(from));
        return parts.size() == 1 ? null : new LevelTemplate(List.copyOf(parts));
    }

    private static String name(Matcher found) {
        if (found.group("letter") != null) {
            return found.group("letter").equals("c") ? PlaceholderValues.CLIENT_ID : PlaceholderValues.USER_NAME;
        }
        if (found.group("attribute") != null) {
            return found.group("attribute");
        }
        String foreign = found.group("foreign");
        String name = foreign.startsWith(FOREIGN_ATTRIBUTE)
                ? foreign.substring(FOREIGN_ATTRIBUTE.length())
                : FOREIGN.get(foreign);
        if (name == null) {
            throw new IllegalArgumentException(
                    "the placeholder '" + found.group()
                            + "' is not known; it takes %c for the client id, %u for the user name, and %{name} for an attribute");
        }
        return name;
    }

    /** Whether the level of a topic between two indices is this one with the client's values. */
    boolean matches(String topic, int from, int to, PlaceholderValues values) {
        int at = from;
        for (int i = 0; i < parts.size(); i++) {
            String part = i % 2 == 0 ? parts.get(i) : values.get(parts.get(i));
            if (part == null || !topic.startsWith(part, at)) {
                return false;
            }
            at += part.length();
        }
        return at == to;
    }

    /** This level with the client's values, or null if one is missing. */
    @Nullable
    String with(PlaceholderValues values) {
        StringBuilder level = new StringBuilder();
        for (int i = 0; i < parts.size(); i++) {
            String part = i % 2 == 0 ? parts.get(i) : values.get(parts.get(i));
            if (part == null) {
                return null;
            }
            level.append(part);
        }
        return level.toString();
    }

    /** Whether it begins with a value of the client instead of a text. */
    boolean beginsWithValue() {
        return parts.get(0).isEmpty();
    }
}
