package io.covey.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One level of a rule's topic filter that contains placeholders, such as {@code dev-%c}.
 *
 * @param parts alternating literals and placeholder names; the first and last are literals, which may be empty
 */
record LevelTemplate(List<String> parts) {
    private static final Pattern PLACEHOLDER =
            Pattern.compile("%(?<letter>[cu])|%\\{(?<attribute>[^{}]+)}|\\$\\{(?<foreign>[^{}]+)}");

    /** Maps EMQX's placeholder names to Covey's. */
    private static final Map<String, String> FOREIGN = Map.of(
            "clientid", PlaceholderValues.CLIENT_ID, "username", PlaceholderValues.USER_NAME, "cert_common_name", "cn");

    private static final String FOREIGN_ATTRIBUTE = "client_attrs.";

    /**
     * Parses a topic level.
     *
     * @return null if the level has no placeholder
     * @throws IllegalArgumentException if a placeholder is unknown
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
            throw new IllegalArgumentException("the placeholder '" + found.group()
                    + "' is unknown; expected %c for the client id, %u for the user name, and %{name} for an"
                    + " attribute");
        }
        return name;
    }

    /** Returns whether the topic level between two indices equals this template filled with the client's values. */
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

    /** Fills in the client's values. Returns null if a value is missing. */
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

    /** Returns whether the template starts with a placeholder. */
    boolean beginsWithValue() {
        return parts.get(0).isEmpty();
    }
}
