package io.covey.auth.sql;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out where a query compares the password. A row proves the password only if the comparison filters the rows.
 * This is no SQL parser: a query of any other shape has to return its result in a column.
 */
final class PasswordClause {
    private static final Pattern TOKEN = Pattern.compile("\\(\\s*select\\b|\\w+|[()?]");
    private static final Pattern AGGREGATE =
            Pattern.compile("count|min|max|sum|avg|every|any_value|group_concat|(bool|bit)_(and|or|xor)|\\w+agg");
    private static final Set<String> CLAUSES = Set.of("from", "where", "group", "having", "order", "limit", "union");

    private PasswordClause() {}

    /**
     * Returns true if the password occurs only in the outer WHERE clause, and no aggregate or UNION adds a row.
     *
     * @param sql without literals and comments, with {@code ?} for the password only
     */
    static boolean isFilter(String sql) {
        Deque<Boolean> parentheses = new ArrayDeque<>(); // true for a subquery
        String clause = "select";
        boolean filters = false;
        boolean aggregates = false;
        String previous = "";
        Matcher tokens = TOKEN.matcher(sql.toLowerCase(Locale.ROOT));
        while (tokens.find()) {
            String token = tokens.group();
            if (token.startsWith("(")) {
                aggregates |= !parentheses.contains(true)
                        && AGGREGATE.matcher(previous).matches();
                parentheses.push(token.length() > 1);
            } else if (token.equals(")")) {
                parentheses.poll();
            } else if (token.equals("?")) {
                if (!clause.equals("where")) {
                    return false;
                }
                filters = true;
            } else if (parentheses.isEmpty() && CLAUSES.contains(token) && !previous.equals("distinct")) {
                if (token.equals("union")) {
                    return false;
                }
                clause = token;
                aggregates &= !token.equals("group"); // without rows there are no groups
            }
            previous = token;
        }
        return filters && !aggregates;
    }
}
