package io.covey.connection.settings;

import java.util.List;

/** Selects clients by glob patterns on their client ids, in which an asterisk matches any characters. */
public record ClientIdPatterns(List<String> patterns) {
    public static final ClientIdPatterns NONE = new ClientIdPatterns(List.of());

    public ClientIdPatterns {
        patterns = List.copyOf(patterns);
    }

    /** Returns whether a pattern matches the whole client id. */
    public boolean match(String clientId) {
        for (int i = 0; i < patterns.size(); i++) {
            if (matches(patterns.get(i), clientId)) {
                return true;
            }
        }
        return false;
    }

    private static boolean matches(String pattern, String text) {
        int p = 0;
        int t = 0;
        int lastAsterisk = -1;
        int resume = 0;
        while (t < text.length()) {
            if (p < pattern.length() && pattern.charAt(p) == '*') {
                lastAsterisk = p++;
                resume = t;
            } else if (p < pattern.length() && pattern.charAt(p) == text.charAt(t)) {
                p++;
                t++;
            } else if (lastAsterisk >= 0) { // backtrack: let the asterisk match one more character
                p = lastAsterisk + 1;
                t = ++resume;
            } else {
                return false;
            }
        }
        while (p < pattern.length() && pattern.charAt(p) == '*') {
            p++;
        }
        return p == pattern.length();
    }
}
