package io.covey.auth;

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
 * A row of a query's result.
 *
 * @param names of all columns, in small letters
 * @param values by name: a text or, from a binary column, bytes; columns that are null are left out
 */
record SqlRow(List<String> names, Map<String, Object> values) {
    /** How databases and their drivers write that something is so. */
    private static final Set<String> TRUE = Set.of("true", "t", "1", "yes", "y", "on");

    private static final Set<String> FALSE = Set.of("false", "f", "0", "\0", "no", "n", "off");

    /** Reads the row at which a result stands. */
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
                String padded = result.getString(column); // with blanks, by PostgreSQL
                return padded == null ? null : padded.stripTrailing();
            }
            default -> {
                return result.getString(column);
            }
        }
    }

    /** The text of a column, or null. */
    @Nullable
    String text(String column) {
        Object value = values.get(column);
        return value instanceof byte[] bytes ? new String(bytes, StandardCharsets.UTF_8) : (String) value;
    }

    /** The bytes of a column, with texts in UTF-8; none where it is null. */
    byte[] bytes(String column) {
        Object value = values.getOrDefault(column, "");
        return value instanceof byte[] bytes ? bytes : value.toString().getBytes(StandardCharsets.UTF_8);
    }

    boolean isBinary(String column) {
        return values.get(column) instanceof byte[];
    }

    /** Whether the row says only no, as a count or a comparison does. Access rules in a single column say nothing about the password. */
    boolean saysNo() {
        return names.size() == 1 && !SqlRules.COLUMNS.contains(names.get(0)) && isFalse(names.get(0));
    }

    /** Returns whether a column is null, false or 0. */
    boolean isFalse(String column) {
        String text = text(column);
        return text == null || FALSE.contains(text.toLowerCase(Locale.ROOT));
    }

    /** Whether a column says that something is so, as a boolean, a number or a word. */
    boolean isTrue(String column) {
        Object value = values.getOrDefault(column, "");
        return value instanceof byte[] bits
                ? bits.length > 0 && bits[bits.length - 1] == 1 // BIT(1)
                : TRUE.contains(value.toString().toLowerCase(Locale.ROOT));
    }
}
