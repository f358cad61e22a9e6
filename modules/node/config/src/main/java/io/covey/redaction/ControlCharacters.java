package io.covey.redaction;

import java.util.Locale;
import java.util.regex.Pattern;

/** The characters that could control a terminal, forge a line, or reorder the text around them. */
public final class ControlCharacters {
    /** C0, DEL and C1, the line separators, and the characters with the Unicode property Bidi_Control. */
    private static final String SET =
            "[\\p{Cc}\\p{Zl}\\p{Zp}\\x{061C}\\x{200E}\\x{200F}\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}]";

    private static final Pattern ALL = Pattern.compile(SET);
    private static final Pattern EXCEPT_LAYOUT = Pattern.compile("(?!\\t|\\r?\\n)" + SET);

    private ControlCharacters() {}

    /** Replaces each of them with a question mark. */
    public static String replace(String text) {
        return ALL.matcher(text).replaceAll("?");
    }

    /** Replaces each of them with an escape sequence, which keeps the meaning of a JSON string. */
    public static String escape(String text) {
        return escape(ALL, text);
    }

    /** Like {@link #escape}, but keeps tabs and line breaks. */
    public static String escapeInLines(String text) {
        return escape(EXCEPT_LAYOUT, text);
    }

    private static String escape(Pattern characters, String text) {
        return characters
                .matcher(text)
                .replaceAll(found -> String.format(
                        Locale.ROOT, "\\\\u%04x", (int) found.group().charAt(0)));
    }
}
