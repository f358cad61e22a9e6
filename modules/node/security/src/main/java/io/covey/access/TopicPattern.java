package io.covey.access;

import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The topics that a rule covers.
 *
 * @param filter a valid topic filter, which may contain placeholders
 * @param placeholders whether placeholders in the filter are expanded
 * @param exact whether the rule matches only a SUBSCRIBE with exactly this filter
 * @param dollar whether a leading wildcard also matches topics that start with $
 */
record TopicPattern(String filter, boolean placeholders, boolean exact, boolean dollar) {
    /** The maximum number of levels, which prevents a stack overflow. It exceeds the default limit for clients. */
    private static final int LEVELS_MAX = 1_000;

    /** Bounds the memory that a client can claim by putting slashes into its client id. */
    private static final int VALUE_LEVELS_MAX = 16;

    static final String ALLOWED = "a topic filter in which + and # each occupy a whole level and # comes last";

    static boolean isFilter(String text) {
        return TopicFilters.isValidFilter(text) && TopicFilters.levels(text) <= LEVELS_MAX;
    }

    /**
     * Returns what this pattern of a deny rule covers for a client whose values the rule tree does not match. A value
     * with slashes or a leading dollar sign is inserted literally. A value that cannot be part of a topic denies
     * everything from its level on. A missing attribute stands for any value, since a client could otherwise shed the
     * rule by withholding its certificate.
     *
     * @return null if the rule tree matches the values itself, or if the client lacks a user name that the pattern needs
     */
    @Nullable
    TopicPattern denialFor(ClientIdentity client) {
        List<String> levels = new ArrayList<>();
        boolean unmatched = false;
        for (String level : filter.split("/", -1)) {
            LevelTemplate template = LevelTemplate.of(level);
            List<String> parts = template == null ? List.of(level) : template.parts();
            StringBuilder text = new StringBuilder(parts.get(0));
            boolean anyValue = false;
            for (int i = 1; i < parts.size(); i += 2) {
                String value = PlaceholderValues.raw(client, parts.get(i));
                if (value == null) {
                    if (parts.get(i).equals(PlaceholderValues.USER_NAME)) {
                        return null; // as in Mosquitto and EMQX
                    }
                    anyValue = true;
                    continue;
                }
                if (!isLiteral(value)) {
                    levels.add("#");
                    return literal(levels);
                }
                unmatched |= !PlaceholderValues.isOneLevel(value) || value.startsWith("$");
                text.append(value).append(parts.get(i + 1));
            }
            if (anyValue && text.indexOf("/") >= 0) { // the attribute could be in any of several levels
                levels.add("#");
                return literal(levels);
            }
            unmatched |= anyValue;
            levels.add(anyValue ? "+" : text.toString());
        }
        return unmatched ? literal(levels) : null;
    }

    private static boolean isLiteral(String value) {
        return !value.isEmpty()
                && value.indexOf('+') < 0
                && value.indexOf('#') < 0
                && TopicFilters.levels(value) <= VALUE_LEVELS_MAX;
    }

    private TopicPattern literal(List<String> levels) {
        return new TopicPattern(
                String.join("/", levels), false, false, dollar || levels.get(0).equals("#"));
    }

    /** Returns whether the filter has a placeholder for the client id. */
    boolean hasClientId() {
        return placeholders && (filter.contains("%c") || filter.contains("${clientid}"));
    }

    static boolean beginsWithWildcard(String filter) {
        return filter.startsWith("+") || filter.startsWith("#");
    }
}
