package io.covey.rules.expression;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.ByteWriter;
import io.covey.rules.value.Budget;
import io.covey.rules.value.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** String functions. Lengths and positions count grapheme clusters, as EMQX does. */
final class StringFunctions {
    private static final Pattern GRAPHEME = Pattern.compile("\\X");
    private static final String ESCAPE_NAMES = "ntrbfva'\"\\?";
    private static final String ESCAPE_VALUES = "\n\t\r\b\f\u000B\u0007'\"\\?";
    private static final int CASE_CHUNK = 64;

    private StringFunctions() {}

    static void addTo(FunctionTable table) {
        table.add("lower", 1, a -> changeCase(a.characters(0), false));
        table.add("upper", 1, a -> changeCase(a.characters(0), true));
        table.add("trim", 1, 2, a -> trim(a, true, true));
        table.add("ltrim", 1, 2, a -> trim(a, true, false));
        table.add("rtrim", 1, 2, a -> trim(a, false, true));
        table.add("strlen", 1, a -> (long) length(a.text(0), a.budget()));
        table.add("substr", 2, 3, StringFunctions::substring);
        table.add("reverse", 1, StringFunctions::reverse);
        table.add("pad", 2, 4, StringFunctions::pad);
        table.add("ascii", 1, StringFunctions::ascii);
        table.add(
                "concat",
                1,
                Integer.MAX_VALUE,
                a -> join("", a.count() == 1 ? a.list(0) : List.of(a.values()), a.budget()));
        table.add(
                "join_to_string",
                1,
                2,
                a -> join(a.count() == 1 ? ", " : a.text(0), a.list(a.count() - 1), a.budget()));
        table.add("find", 2, 3, StringFunctions::find);
        table.add(
                "rm_prefix",
                2,
                a -> a.text(0).startsWith(a.text(1))
                        ? a.text(0).substring(a.text(1).length())
                        : a.get(0));
        table.add(
                "replace",
                3,
                4,
                a -> join(a.text(2), pieces(a, a.option(3, "all", "leading", "trailing")), a.budget()));
        table.add("split", 2, 3, StringFunctions::split);
        table.add("tokens", 2, 3, StringFunctions::tokens);
        table.add("unescape", 1, a -> unescape(a.characters(0)));
        table.add("sprintf", 1, Integer.MAX_VALUE, Sprintf::format);
        table.addWithRegex("regex_match", 2, a -> ((Regex) a.get(1)).isFoundIn(a.text(0), a.budget()));
        table.addWithRegex("regex_extract", 2, a -> ((Regex) a.get(1)).extract(a.text(0), a.budget()));
        table.addWithRegex("regex_replace", 3, a -> ((Regex) a.get(1)).replace(a.text(0), a.text(2), a.budget()));
    }

    /** Joins values, converted as by {@code str()}. Binary data stays intact. */
    static byte[] join(String separator, List<?> values, Budget budget) {
        byte[] between = separator.getBytes(UTF_8);
        ByteWriter out = new ByteWriter(64);
        for (int i = 0; i < values.size(); i++) {
            byte[] bytes = Values.bytes(TypeFunctions.string(values.get(i), budget));
            budget.charge(1);
            budget.chargeBytes((long) bytes.length + between.length);
            out.raw(between, 0, i == 0 ? 0 : between.length).raw(bytes);
        }
        return out.toByteArray();
    }

    /** Works in chunks and without the final sigma, because the JDK takes quadratic time for such special cases. */
    private static String changeCase(String text, boolean toUpper) {
        StringBuilder out = new StringBuilder(text.length());
        int from = 0;
        while (from < text.length()) {
            int to = Math.min(from + CASE_CHUNK, text.length());
            if (to < text.length() && Character.isLowSurrogate(text.charAt(to))) {
                to++;
            }
            String chunk = text.substring(from, to);
            out.append(
                    toUpper
                            ? chunk.toUpperCase(Locale.ROOT)
                            : chunk.replace('Σ', 'σ').toLowerCase(Locale.ROOT));
            from = to;
        }
        return out.toString();
    }

    private static String trim(Arguments a, boolean start, boolean end) {
        String text = a.text(0);
        IntPredicate isTrimmed = a.count() == 1 ? StringFunctions::isSpace : anyOf(a.characters(1));
        int from = 0;
        int to = text.length();
        while (start && from < to && isTrimmed.test(text.codePointAt(from))) {
            a.budget().charge(1);
            from = text.offsetByCodePoints(from, 1);
        }
        while (end && from < to && isTrimmed.test(text.codePointBefore(to))) {
            a.budget().charge(1);
            to = text.offsetByCodePoints(to, -1);
        }
        return text.substring(from, to);
    }

    /** Returns whether a character has the Unicode property Pattern_White_Space. */
    private static boolean isSpace(int c) {
        return c == ' '
                || c >= '\t' && c <= '\r'
                || c == 0x85
                || c == 0x200E
                || c == 0x200F
                || c == 0x2028
                || c == 0x2029;
    }

    private static IntPredicate anyOf(String characters) {
        Set<Integer> set = characters.codePoints().boxed().collect(Collectors.toSet());
        return set::contains;
    }

    /** Returns whether each {@code char} is a grapheme cluster: there is no combining mark and no CR LF. */
    private static boolean isSimple(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x300 || text.charAt(i) == '\r') {
                return false;
            }
        }
        return true;
    }

    private static List<String> graphemes(String text, Budget budget) {
        budget.charge(3L * text.length());
        List<String> graphemes = new ArrayList<>();
        for (Matcher matcher = GRAPHEME.matcher(text); matcher.find(); ) {
            graphemes.add(matcher.group());
        }
        return graphemes;
    }

    private static int length(String text, Budget budget) {
        return isSimple(text) ? text.length() : graphemes(text, budget).size();
    }

    private static String substring(Arguments a) {
        String text = a.text(0);
        long from = a.atLeast(0, 1);
        long to = from + (a.count() == 2 ? Integer.MAX_VALUE : a.atLeast(0, 2));
        if (isSimple(text)) {
            return text.substring((int) Math.min(from, text.length()), (int) Math.min(to, text.length()));
        }
        List<String> all = graphemes(text, a.budget());
        return String.join("", all.subList((int) Math.min(from, all.size()), (int) Math.min(to, all.size())));
    }

    private static String reverse(Arguments a) {
        List<String> graphemes = graphemes(a.text(0), a.budget());
        Collections.reverse(graphemes);
        return String.join("", graphemes);
    }

    private static String pad(Arguments a) {
        String text = a.text(0);
        int missing = Math.max(0, a.atLeast(0, 1) - length(text, a.budget()));
        int before = switch (a.option(2, "trailing", "leading", "both")) {
            case "leading" -> missing;
            case "both" -> missing / 2;
            default -> 0;
        };
        String filler = a.count() == 4 ? a.text(3) : " ";
        a.budget().chargeBytes((long) missing * filler.length());
        return filler.repeat(before) + text + filler.repeat(missing - before);
    }

    private static Object ascii(Arguments a) {
        byte[] bytes = a.bytes(0);
        if (bytes.length == 0) {
            throw Values.expected("at least one character", "");
        }
        return bytes[0] & 0xFFL;
    }

    private static String find(Arguments a) {
        String text = a.text(0);
        String wanted = a.text(1);
        chargeSearch(text, wanted, a.budget());
        int index =
                a.option(2, "leading", "trailing").equals("leading") ? text.indexOf(wanted) : text.lastIndexOf(wanted);
        return index < 0 ? "" : text.substring(index);
    }

    /** In the worst case, a search compares all of {@code wanted} at every position. */
    private static void chargeSearch(String text, String wanted, Budget budget) {
        budget.chargeBytes((long) text.length() * wanted.length() / 4);
    }

    private static List<String> split(Arguments a) {
        String option = a.option(2, "all", "notrim", "leading", "leading_notrim", "trailing", "trailing_notrim");
        List<String> pieces = pieces(a, option);
        if (!option.endsWith("notrim")) {
            pieces.removeIf(String::isEmpty);
        }
        return pieces;
    }

    /** Splits the first argument at the second: once if {@code where} starts with leading or trailing, or everywhere. */
    private static List<String> pieces(Arguments a, String where) {
        String text = a.text(0);
        String separator = a.text(1);
        chargeSearch(text, separator, a.budget());
        boolean isLast = where.startsWith("trailing");
        boolean isOnce = isLast || where.startsWith("leading");
        List<String> pieces = new ArrayList<>();
        int from = 0;
        int index = separator.isEmpty() ? -1 : isLast ? text.lastIndexOf(separator) : text.indexOf(separator);
        while (index >= 0) {
            a.budget().charge(2);
            pieces.add(text.substring(from, index));
            from = index + separator.length();
            index = isOnce ? -1 : text.indexOf(separator, from);
        }
        pieces.add(text.substring(from));
        return pieces;
    }

    private static List<String> tokens(Arguments a) {
        String text = a.characters(0);
        a.option(2, "nocrlf");
        IntPredicate isSeparator = anyOf(a.characters(1) + (a.count() == 3 ? "\r\n" : ""));
        List<String> tokens = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
            if (isSeparator.test(text.codePointAt(i))) {
                tokens.add(text.substring(from, i));
                from = text.offsetByCodePoints(i, 1);
            }
        }
        tokens.add(text.substring(from));
        tokens.removeIf(String::isEmpty);
        return tokens;
    }

    private static String unescape(String text) {
        StringBuilder out = new StringBuilder();
        int i = 0;
        while (i < text.length()) {
            char c = text.charAt(i++);
            int known = c == '\\' && i < text.length() ? ESCAPE_NAMES.indexOf(text.charAt(i)) : -1;
            if (c != '\\') {
                out.append(c);
            } else if (known >= 0) {
                out.append(ESCAPE_VALUES.charAt(known));
                i++;
            } else {
                i = unescapeHex(text, i, out);
            }
        }
        return out.toString();
    }

    /** Appends the character of the escape whose {@code x} should be at {@code start}, and returns its end. */
    private static int unescapeHex(String text, int start, StringBuilder out) {
        int end = start + 1;
        int code = 0;
        while (end < text.length() && HexFormat.isHexDigit(text.charAt(end)) && code <= Character.MAX_CODE_POINT) {
            code = code * 16 + HexFormat.fromHexDigit(text.charAt(end++));
        }
        if (!text.startsWith("x", start)
                || end == start + 1
                || code > Character.MAX_CODE_POINT
                || Character.getType(code) == Character.SURROGATE) {
            throw Values.expected("a valid escape sequence", text.substring(start - 1));
        }
        out.appendCodePoint(code);
        return end;
    }
}
