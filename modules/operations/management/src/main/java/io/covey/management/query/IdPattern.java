package io.covey.management.query;

import java.util.ArrayList;
import java.util.List;

/**
 * A pattern of client ids or user names, in which {@code *} matches any characters and {@code \*} is an asterisk. A
 * backslash is special only before an asterisk, where two of them stand for one.
 *
 * @param parts the literal texts before, between and after the wildcards
 */
public record IdPattern(List<String> parts) {

    /** Parses a pattern for a whole name. */
    public static IdPattern of(String text) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        int backslashes = 0;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next != '*') {
                part.append(next);
            } else {
                part.setLength(part.length() - (backslashes + 1) / 2);
                if (backslashes % 2 == 1) {
                    part.append('*');
                } else {
                    parts.add(part.toString());
                    part.setLength(0);
                }
            }
            backslashes = next == '\\' ? backslashes + 1 : 0;
        }
        parts.add(part.toString());
        return new IdPattern(List.copyOf(parts));
    }

    /** Returns whether the pattern has no wildcard. */
    public boolean isLiteral() {
        return parts.size() == 1;
    }

    /** Returns the pattern for buckets, which know no escapes. If {@link #hasAsterisk}, it matches more than this one. */
    public String glob() {
        return String.join("*", parts);
    }

    /** Returns whether the pattern has an escaped asterisk. */
    public boolean hasAsterisk() {
        return parts.stream().anyMatch(part -> part.contains("*"));
    }

    public boolean matches(String name) {
        if (isLiteral() || !name.startsWith(parts.get(0))) {
            return name.equals(parts.get(0));
        }
        int at = parts.get(0).length();
        for (String part : parts.subList(1, parts.size() - 1)) {
            int found = name.indexOf(part, at);
            if (found < 0) {
                return false;
            }
            at = found + part.length();
        }
        String last = parts.get(parts.size() - 1);
        return name.length() - last.length() >= at && name.endsWith(last);
    }

    /** Returns whether the pattern may be meant as an id: it has wildcards, but neither {@code **} nor an escape. */
    public boolean mayBeAnId() {
        return !isLiteral() && !hasAsterisk() && !glob().contains("**");
    }
}
