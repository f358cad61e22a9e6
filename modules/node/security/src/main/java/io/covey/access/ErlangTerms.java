package io.covey.access;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses an Erlang configuration file, in which each term ends with a period. Tuples become {@link Tuple}, lists become
 * {@link List}, and atoms, strings and numbers become {@link String}.
 */
final class ErlangTerms {
    /** The maximum nesting depth, so that a malformed file cannot overflow the stack. */
    private static final int DEPTH_MAX = 20;

    private static final Pattern TOKEN = Pattern.compile(
            "(?<gap>\\s+|%[^\\n]*)|(?<sign>[{}\\[\\],.])"
                    + "|(?:<<\\s*)?\"(?<text>(?:[^\"\\\\]|\\\\.)*+)\"(?:/utf8)?(?:\\s*>>)?|'(?<quoted>[^'\\n]*)'|(?<word>\\w+)");

    private final String text;
    private final Matcher token;
    private static final String END = "the end";

    private int from;
    private int line = 1;
    private String sign = "";
    private String value = "";

    record Tuple(List<Object> parts) {}

    /** A parsed term with its first line number and its source text. */
    record Term(int line, Object value, String text) {}

    private ErlangTerms(String text) {
        this.text = text;
        this.token = TOKEN.matcher(text);
    }

    /**
     * Parses all terms.
     *
     * @throws IllegalArgumentException with the line number and the syntax error
     */
    static List<Term> read(List<String> lines) {
        return new ErlangTerms(String.join("\n", lines)).terms();
    }

    private List<Term> terms() {
        List<Term> terms = new ArrayList<>();
        while (next()) {
            int begins = line;
            int start = token.start();
            Object term = term(0);
            int to = token.end();
            expect(".");
            terms.add(new Term(begins, term, text.substring(start, to).replaceAll("\\s+", " ")));
        }
        return terms;
    }

    /** Moves to the next token; returns false at the end. */
    private boolean next() {
        while (from < text.length()) {
            if (!token.find(from) || token.start() != from) {
                throw error("a tuple such as {allow, all}. instead of '" + text.charAt(from) + "'");
            }
            from = token.end();
            line += (int) token.group().chars().filter(c -> c == '\n').count();
            if (token.group("gap") == null) {
                sign = token.group("sign") == null ? "" : token.group("sign");
                String string = token.group("text");
                String quoted = token.group("quoted");
                value = string != null ? string.replaceAll("\\\\(.)", "$1") : quoted != null ? quoted : token.group();
                return true;
            }
        }
        sign = END;
        return false;
    }

    /** Describes the current token without quoting it, because the key may point to a file with secrets by mistake. */
    private String shown() {
        return sign.isEmpty() ? "a name or string" : "'" + sign + "'";
    }

    private void expect(String wanted) {
        if (!next() || !sign.equals(wanted)) {
            throw error("'" + wanted + "' before " + shown());
        }
    }

    private Object term(int depth) {
        if (depth > DEPTH_MAX) {
            throw error("less deeply nested terms");
        }
        return switch (sign) {
            case "" -> value;
            case "{" -> new Tuple(parts("}", depth));
            case "[" -> parts("]", depth);
            default -> throw error("a term before '" + sign + "'");
        };
    }

    private List<Object> parts(String end, int depth) {
        List<Object> parts = new ArrayList<>();
        while (next() && !sign.equals(end)) {
            if (!parts.isEmpty()) {
                if (!sign.equals(",") || !next()) {
                    throw error("',' or '" + end + "' before " + shown());
                }
            }
            parts.add(term(depth + 1));
        }
        if (!sign.equals(end)) {
            throw error("'" + end + "' before the end");
        }
        return parts;
    }

    private IllegalArgumentException error(String takes) {
        return new IllegalArgumentException(" line " + line + ": expected " + takes);
    }
}
