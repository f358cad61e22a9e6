package io.covey.redaction;

import static io.covey.redaction.SecretMask.MASK;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the string literals of a rule or a statement, in any dialect and also in invalid SQL. */
final class SqlLiterals {
    /**
     * Whether a backslash escapes a quote depends on the dialect, so such a literal extends to the last quote. Identifiers
     * and comments are matched too, because an apostrophe in them starts no literal.
     */
    private static final Pattern TOKEN =
            Pattern.compile("(?s)'(?<quoted>(?:[^'\\\\]|''|\\\\[^'])*+(?:\\\\(?:'.*(?=')|'.*)?)?)(?:'|$)"
                    + "|\\$(?<tag>(?:[A-Za-z_]\\w*)?)\\$(?<dollar>.*?)(?:\\$\\k<tag>\\$|$)"
                    + "|(?<comment>--[^\\n]*|/\\*.*?\\*/)|\"[^\"]*+\"");

    private SqlLiterals() {}

    /** Returns the SQL with a mask in place of each literal that is not empty. */
    static String masked(String sql) {
        return TOKEN.matcher(sql).replaceAll(token -> Matcher.quoteReplacement(masked(token)));
    }

    private static String masked(MatchResult token) {
        if (token.group("comment") != null && token.group().contains("'")) {
            return "/* " + MASK + " */";
        }
        return content(token).isEmpty() ? token.group() : "'" + MASK + "'";
    }

    private static String content(MatchResult token) {
        String content = token.group("quoted") == null ? token.group("dollar") : token.group("quoted");
        return content == null ? "" : content;
    }

    /** Adds the literals to a mask, as they are written and as a database would quote their values. */
    static void addTo(SecretMask mask, String sql) {
        TOKEN.matcher(sql).results().map(SqlLiterals::content).forEach(literal -> {
            mask.addUnlessOrdinary(literal);
            mask.addUnlessOrdinary(literal.replace("''", "'"));
        });
    }
}
