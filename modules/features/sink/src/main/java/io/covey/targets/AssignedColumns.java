package io.covey.targets;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the column of each parameter that is a whole value in an INSERT, REPLACE or single-table UPDATE. MariaDB and
 * MySQL do not report the types of parameters, so those of the columns stand in.
 */
final class AssignedColumns {
    private static final String NAME = "(?:`[^`?]++`|[\\p{L}\\w$]++)";
    private static final Pattern TABLE =
            Pattern.compile("(?i)\\s*(?:INSERT|REPLACE|UPDATE)\\s+(?:(?:LOW_PRIORITY|HIGH_PRIORITY|IGNORE|INTO)\\s+)*+"
                    + "(?<table>" + NAME + "(?:\\." + NAME + ")?)\\s*"
                    + "(?:SET\\b|(?:\\((?<columns>[^()]*)\\)\\s*)?(?<values>VALUES?\\s*\\())");
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?i)(" + NAME + ")\\s*=\\s*\\?(?=\\s*(?:,|$|WHERE\\b|AND\\b|ON\\b))");

    private final String sql;
    private final Map<Integer, String> names = new HashMap<>();
    private final Map<Integer, Integer> ordinals = new HashMap<>();
    private @Nullable String table;

    /** @param sql a statement without strings and comments */
    AssignedColumns(String sql) {
        this.sql = sql;
        Matcher start = TABLE.matcher(sql);
        if (start.lookingAt()) {
            table = start.group("table");
            if (start.group("values") != null) {
                readValues(start.end(), start.group("columns"));
            }
            ASSIGNMENT.matcher(sql).results().forEach(found -> name(parameterBefore(found.end()), found.group(1)));
        }
    }

    private void readValues(int start, @Nullable String columnList) {
        String[] columns = columnList == null ? new String[0] : columnList.split(",", -1);
        int from = start;
        int ordinal = 0;
        int depth = 0;
        for (int i = start; i < sql.length() && depth >= 0; i++) {
            char c = sql.charAt(i);
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            if (depth < 0 || depth == 0 && c == ',') {
                boolean isParameter = sql.substring(from, i).strip().equals("?");
                if (isParameter && ordinal < columns.length) {
                    name(parameterBefore(i), columns[ordinal]);
                } else if (isParameter) {
                    ordinals.put(parameterBefore(i), ordinal);
                }
                ordinal++;
                from = i + 1;
            }
        }
    }

    private void name(int parameter, String column) {
        names.put(parameter, column.strip().replace("`", "").toLowerCase(Locale.ROOT));
    }

    private int parameterBefore(int end) {
        return (int) sql.chars().limit(end).filter(c -> c == '?').count() - 1;
    }

    /** Returns the table as the statement names it, or null for another kind of statement. */
    @Nullable
    String table() {
        return table;
    }

    /** Returns the index of a parameter's column among the lower-case names of the table's columns, or -1. */
    int columnOf(int parameter, List<String> columns) {
        String name = names.get(parameter);
        int index = name == null ? ordinals.getOrDefault(parameter, -1) : columns.indexOf(name);
        return index < columns.size() ? index : -1;
    }
}
