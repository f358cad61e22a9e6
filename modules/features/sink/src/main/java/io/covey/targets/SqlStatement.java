package io.covey.targets;

import io.covey.rules.Template;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The statement of a SQL sink, with a bound parameter for each placeholder. No value is ever a part of its text. */
final class SqlStatement {
    /** Stands for a placeholder while the template is parsed. */
    private static final String HOLE = "\0";

    private static final Pattern HOLE_IN_A_WORD = Pattern.compile("[\\w$.\\x00]\\x00|\\x00[\\w$.]");
    private static final Pattern INSERT = Pattern.compile("(?is)\\s*INSERT\\s[^?]*?\\bVALUES\\s*(?=\\()");

    /** An upsert of PostgreSQL fails if it affects a row twice, and a subquery would not see the preceding rows. */
    private static final Pattern DEPENDS_ON_EARLIER_ROWS = Pattern.compile("(?i)\\bDO\\s+UPDATE\\b|\\bSELECT\\b");

    private final SqlDialect dialect;
    private final Iterator<Template.Part> placeholders;
    private final List<TextTemplate> parameters = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();

    /** The text with spaces instead of strings, quoted identifiers and comments. */
    private final StringBuilder code = new StringBuilder();

    /** The bounds of the parenthesized values of an INSERT. They are equal if the row cannot be repeated. */
    private int rowStart;

    private int rowEnd;

    /** @throws IllegalArgumentException if the template is invalid; the message says what is expected */
    SqlStatement(Template template, SqlDialect dialect) {
        this.dialect = dialect;
        placeholders = template.parts().stream()
                .filter(Template.Placeholder.class::isInstance)
                .iterator();
        expect(!template.toString().contains(HOLE), "no NUL character");
        String outline = new TextTemplate(template).sample(HOLE).replaceFirst(";\\s*$", "");
        Matcher quoted = dialect.quotedOrComment.matcher(outline);
        int from = 0;
        while (quoted.find()) {
            addCode(outline.substring(from, quoted.start()));
            addQuoted(quoted.group());
            from = quoted.end();
        }
        addCode(outline.substring(from));
        expect(!parameters.isEmpty(), "a statement with placeholders such as ${clientid}");
        findRow();
    }

    private void addCode(String sql) {
        expect(!sql.contains(";"), "a single statement");
        expect(!sql.contains("'") && !sql.contains("\""), "a closing quote for each opening quote");
        expect(!sql.replace("??", "").matches("(?s).*(\\?|\\$\\d).*"), "placeholders such as ${clientid}, not ? or $1");
        expect(!HOLE_IN_A_WORD.matcher(sql).find(), "placeholders for values, not for parts of a name or number");
        sql.chars().filter(c -> c == 0).forEach(hole -> parameters.add(new TextTemplate(List.of(placeholders.next()))));
        text.append(sql.replace(HOLE, "?"));
        code.append(sql.replace(HOLE, "?"));
    }

    /** A string that contains placeholders becomes one parameter. */
    private void addQuoted(String token) {
        if (!token.contains(HOLE)) {
            text.append(token);
            code.append(" ".repeat(token.length()));
            return;
        }
        String quote = token.substring(0, 1);
        expect(dialect.stringQuotes.contains(quote), "placeholders for values, not in identifiers or comments");
        expect(!token.contains("\\"), "no backslash in a string that contains a placeholder");
        String[] literals = token.substring(1, token.length() - 1)
                .replace(quote + quote, quote)
                .split(HOLE, -1);
        List<Template.Part> parts = new ArrayList<>();
        for (int i = 0; i < literals.length; i++) {
            if (i > 0) {
                parts.add(placeholders.next());
            }
            if (!literals[i].isEmpty()) {
                parts.add(new Template.Literal(literals[i]));
            }
        }
        parameters.add(new TextTemplate(parts));
        text.append('?');
        code.append('?');
    }

    private void findRow() {
        Matcher insert = INSERT.matcher(code);
        if (!insert.lookingAt() || DEPENDS_ON_EARLIER_ROWS.matcher(code).find()) {
            return;
        }
        int end = insert.end();
        int depth = 0;
        do {
            depth += code.charAt(end) == '(' ? 1 : code.charAt(end) == ')' ? -1 : 0;
        } while (++end < code.length() && depth > 0);
        String rest = code.substring(end).strip();
        if (depth == 0 && !rest.contains("?") && !rest.startsWith(",")) {
            rowStart = insert.end();
            rowEnd = end;
        }
    }

    private static void expect(boolean valid, String expected) {
        if (!valid) {
            throw new IllegalArgumentException(expected);
        }
    }

    /** Returns the template of each parameter of one record, in order. */
    List<TextTemplate> parameters() {
        return parameters;
    }

    /** Returns the SQL for one record, with spaces instead of strings and comments. */
    String withoutLiterals() {
        return dialect.quotedOrComment
                .matcher(text)
                .replaceAll(token -> token.group().startsWith("`") ? "$0" : " ");
    }

    /** Returns whether one statement can insert several records. */
    boolean isMultiRow() {
        return rowEnd > rowStart;
    }

    /** Returns the SQL for a number of records, which must be 1 unless {@link #isMultiRow}. */
    String sql(int rows) {
        return text.substring(0, rowStart)
                + String.join(",", Collections.nCopies(rows, text.substring(rowStart, rowEnd)))
                + text.substring(rowEnd);
    }
}
