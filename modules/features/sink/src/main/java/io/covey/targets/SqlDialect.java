package io.covey.targets;

import java.sql.SQLException;
import java.util.Set;
import java.util.regex.Pattern;

/** What a SQL sink does differently for PostgreSQL and for MariaDB or MySQL. */
enum SqlDialect {
    POSTGRESQL(
            "(?<![\\w$])[eE]'(?:[^'\\\\]|\\\\.|'')*+'|'(?:[^']|'')*+'|\"[^\"]*+\"|--[^\\n]*+"
                    + "|(?<![\\w$])(?<tag>\\$(?:[A-Za-z_]\\w*+)?\\$).*?\\k<tag>",
            "'",
            "text") {
        /**
         * A check option, an index entry that is too large, JSON that is too deep, a subquery with several rows, and in
         * PL/pgSQL a CASE without a match, RAISE, SELECT INTO STRICT without exactly one row, and ASSERT.
         */
        private static final Set<String> RECORD_STATES =
                Set.of("44000", "54000", "54001", "21000", "20000", "P0001", "P0002", "P0003", "P0004");

        /** Matches a SQLSTATE of a class that neither PostgreSQL nor its driver uses, so that it comes from RAISE. */
        private static final Pattern APPLICATION_STATE =
                Pattern.compile("(?!0[0-9ABFLPZ]|10|2[0-8BDF]|3[489BDF]|4[024]|5[34578]|60|72|99|F0|HV|XX)[0-9A-Z]{5}");

        private static final String SEQUENCE_EXHAUSTED = "2200H";

        @Override
        boolean isCausedByRecord(SQLException error) {
            String state = String.valueOf(error.getSQLState());
            return isDataOrConstraintError(state) && !state.equals(SEQUENCE_EXHAUSTED)
                    || RECORD_STATES.contains(state)
                    || APPLICATION_STATE.matcher(state).matches();
        }
    },

    MYSQL(
            "'(?:[^'\\\\]|\\\\.|'')*+'|\"(?:[^\"\\\\]|\\\\.|\"\")*+\"|`[^`]*+`|(?:--\\s|#)[^\\n]*+",
            "'\"",
            "varchar(200) CHARACTER SET ascii COLLATE ascii_bin") {
        /**
         * Errors of a value that have no specific SQLSTATE: a subquery with several rows, truncation, an invalid
         * string, an incorrect value, a check option, a function argument, no partition, SIGNAL, a check constraint,
         * a string that cannot be converted, and SELECT INTO with several rows.
         */
        private static final Set<Integer> RECORD_CODES =
                Set.of(1242, 1265, 1300, 1366, 1369, 1411, 1526, 1644, 3819, 3854, 3988, 1172);

        /** An exhausted AUTO_INCREMENT column, and an ambiguous column name. */
        private static final Set<Integer> SCHEMA_CODES = Set.of(167, 1052);

        @Override
        boolean isCausedByRecord(SQLException error) {
            return isDataOrConstraintError(String.valueOf(error.getSQLState()))
                            && !SCHEMA_CODES.contains(error.getErrorCode())
                    || RECORD_CODES.contains(error.getErrorCode())
                    || String.valueOf(error.getSQLState()).startsWith("45"); // SIGNAL with its own MYSQL_ERRNO
        }
    };

    /** Matches a string, a quoted identifier or a comment. */
    final Pattern quotedOrComment;

    /** The characters that enclose a string. */
    final String stringQuotes;

    /** The column type for names and ids, which are case-sensitive. */
    final String nameType;

    SqlDialect(String quotedOrComment, String stringQuotes, String nameType) {
        this.quotedOrComment = Pattern.compile(quotedOrComment + "|/\\*.*?\\*/", Pattern.DOTALL);
        this.stringQuotes = stringQuotes;
        this.nameType = nameType;
    }

    static SqlDialect of(String jdbcUrl) {
        return jdbcUrl.startsWith("jdbc:postgresql:") ? POSTGRESQL : MYSQL;
    }

    /** Returns whether an error of the sink's statement depends on the values of a record, so that no retry helps. */
    abstract boolean isCausedByRecord(SQLException error);

    /** Returns whether a SQLSTATE is of the class "data exception" or "integrity constraint violation". */
    static boolean isDataOrConstraintError(String state) {
        return state.startsWith("22") || state.startsWith("23");
    }

    static boolean isMissingTable(SQLException error) {
        return "42P01".equals(error.getSQLState()) || "42S02".equals(error.getSQLState());
    }

    /** Returns whether an error is a deadlock or a serialization failure. */
    static boolean isConflict(SQLException error) {
        return "40P01".equals(error.getSQLState()) || "40001".equals(error.getSQLState());
    }

    /** Returns whether the database has cancelled a statement at its own time limit. */
    static boolean isTimeout(SQLException error) {
        return "57014".equals(error.getSQLState()) || "70100".equals(error.getSQLState());
    }
}
