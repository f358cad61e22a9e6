package io.covey.cli.export;

import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats rows as CSV that a spreadsheet opens as data, like the dashboard's exports. */
public final class Csv {
    /** Excel reads UTF-8 only after this. */
    public static final String BYTE_ORDER_MARK = "\uFEFF";

    /** A spreadsheet runs a cell that starts like this as a formula, and clients choose their own ids and user names. */
    private static final Pattern FORMULA =
            Pattern.compile("(?U)[\\s\\uFEFF]*[=+\\-@\\uFF1D\\uFF0B\\uFF0D\\uFF20]|[\\t\\r]");

    private Csv() {}

    /** Returns one line with its line break. Null is an empty cell. */
    public static String line(Stream<? extends @Nullable Object> cells) {
        return cells.map(Csv::cell).collect(Collectors.joining(",", "", "\r\n"));
    }

    private static String cell(@Nullable Object value) {
        if (value == null) {
            return "";
        }
        String text = value.toString();
        if (value instanceof Number || value instanceof Boolean) {
            return text;
        }
        return "\"" + (FORMULA.matcher(text).lookingAt() ? "'" : "") + text.replace("\"", "\"\"") + "\"";
    }
}
