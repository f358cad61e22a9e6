package io.covey.auth.sql;

import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A row of a query result.
 *
 * @param names all column names, in lower case
 * @param values by column name: a string, or bytes for a binary column. Null columns are omitted
 */
record SqlRow(List<String> names, Map<String, Object> values) {
    /** The spellings of true that databases and drivers use. */
    private static final Set<String> TRUE = Set.of("true", "t", "1", "yes", "y", "on");

    private static final Set<String> FALSE = Set.of("false", "f", "0", "\0", "no", "n", "off");

    /** Reads the current row of a result. */
    static SqlRow of(ResultSet result) throws SQLException {
        ResultSetMetaData meta = result.getMetaData();
        List<String> names = new ArrayList<>();
        Map<String, Object> values = new HashMap<>();
        for (int i = 1; i <= meta.getColumnCount(); i++) {
            String name = meta.getColumnLabel(i).toLowerCase(Locale.ROOT);
            Object value = value(result, meta.getColumnType(i), i);
            names.add(name);
            if (value != null) {
                values.putIfAbsent(name, value);
            }
        }
        return new SqlRow(List.copyOf(names), Map.copyOf(values));
    }

    private static @Nullable Object value(ResultSet result, int type, int column) throws SQLException {
        switch (type) {
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB -> {
                return result.getBytes(column);
            }
            case Types.CHAR -> {
                String padded = result.getString(column); // PostgreSQL pads with spaces
                return padded == null ? null : padded.stripTrailing();
            }
            default -> {
                return result.getString(column);
            }
        }
    }

    /** Returns a column as text, or null. */
    @Nullable
    String text(String column) {
        Object value = values.get(column);
        return value instanceof byte[] bytes ? new String(bytes, StandardCharsets.UTF_8) : (String) value;
    }

    /** Returns a column as bytes, with text encoded in UTF-8. Empty for null. */
    byte[] bytes(String column) {
        Object value = values.getOrDefault(column, "");
        return value instanceof byte[] bytes ? bytes : value.toString().getBytes(StandardCharsets.UTF_8);
    }

    boolean isBinary(String column) {
        return values.get(column) instanceof byte[];
    }

    /**
     * Returns whether the row is a single false or zero, as from a count or comparison. A single ACL column does not
     * count.
     */
    boolean isDenied() {
        return names.size() == 1 && !SqlRules.COLUMNS.contains(names.get(0)) && isFalse(names.get(0));
    }

    /** Returns whether a column is null, false or 0. */
    boolean isFalse(String column) {
        String text = text(column);
        return text == null || FALSE.contains(text.toLowerCase(Locale.ROOT));
    }

    /** Returns whether a column is true, as a boolean, number or word. */
    boolean isTrue(String column) {
        Object value = values.getOrDefault(column, "");
        return value instanceof byte[] bits
                ? bits.length > 0 && bits[bits.length - 1] == 1 // BIT(1)
                : TRUE.contains(value.toString().toLowerCase(Locale.ROOT));
    }
}
