package io.covey.rules.expression;

import io.covey.rules.value.RuleException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rejects a pattern that RE2/J cannot compile safely. RE2/J expands nested repetitions such as {@code (a{999}){999}}
 * without a limit, and recurses over the result. Version 1.8 also loops forever when it folds the case of the nine
 * characters from U+1C80.
 */
public final class RegexCheck {
    static final int SIZE_MAX = 4000;
    private static final int GROUP_DEPTH_MAX = 32;

    /** One element: quoted text, an escape, a character class, a repetition, or any other character. */
    private static final Pattern ELEMENT = Pattern.compile(
            "\\\\Q.*?(?:\\\\E|\\z)|\\\\[xpP]\\{[^}]*+}|\\\\.|\\[\\^?+]?+(?:\\[:\\^?[a-z]++:]|\\\\.|[^]])*+]"
                    + "|\\{(?<least>\\d{1,4})(?:,(?<most>\\d{1,4})?)?}|.",
            Pattern.DOTALL);

    private static final Pattern IGNORE_CASE = Pattern.compile("\\(\\?[msU]*+i");
    private static final Pattern HEX_ESCAPE = Pattern.compile("\\\\x\\{0*([0-9a-fA-F]{1,6})}");
    private static final int UNFOLDABLE_FIRST = 0x1C80;
    private static final int UNFOLDABLE_LAST = 0x1C88;

    private RegexCheck() {}

    /** Returns the approximate number of instructions of the compiled pattern. */
    public static long size(String source) {
        check(source.length());
        Deque<Long> enclosing = new ArrayDeque<>();
        boolean ignoresCase = IGNORE_CASE.matcher(source).find();
        long total = 0;
        long last = 0;
        for (Matcher element = ELEMENT.matcher(source); element.find(); ) {
            String text = element.group();
            if (ignoresCase) {
                checkFoldable(text);
            }
            if (element.group("least") != null) {
                boolean hasRange = element.group("most") != null;
                long times = Math.max(1, Long.parseLong(element.group(hasRange ? "most" : "least")));
                long repeated = (last + (hasRange ? 1 : 0)) * times;
                total += repeated - last;
                last = repeated;
            } else if (text.equals("(")) {
                enclosing.push(total);
                total += 2;
            } else if (text.equals(")") && !enclosing.isEmpty()) {
                last = total - enclosing.pop();
            } else {
                long size = text.startsWith("\\Q") ? text.length() : 1;
                total += size;
                last = text.startsWith("\\Q") || "*+?".contains(text) ? last + size : size;
            }
            check(enclosing.size() > GROUP_DEPTH_MAX ? Long.MAX_VALUE : total);
        }
        return total;
    }

    private static void checkFoldable(String element) {
        // The exact value does not matter above the critical characters, nor for those that Matcher would interpret.
        String plain = HEX_ESCAPE
                .matcher(element)
                .replaceAll(hex -> Character.toString(
                        Math.max('a', Math.min(Integer.parseInt(hex.group(1), 16), UNFOLDABLE_LAST + 1))))
                .replaceAll("\\\\(?=\\P{ASCII})", "");
        for (int i = 0; i < plain.length(); i++) {
            boolean isRange = plain.charAt(i) == '-' && i > 0 && i + 1 < plain.length();
            if (plain.charAt(isRange ? i - 1 : i) <= UNFOLDABLE_LAST
                    && plain.charAt(isRange ? i + 1 : i) >= UNFOLDABLE_FIRST) {
                throw RuleException.invalid(
                        "with (?i), a regular expression cannot include U+1C80 to U+1C88, even in a range");
            }
        }
    }

    private static void check(long size) {
        if (size > SIZE_MAX) {
            throw RuleException.invalid("the regular expression is too large: at most " + SIZE_MAX
                    + " elements after expanding repetitions, in " + GROUP_DEPTH_MAX + " levels of groups");
        }
    }
}
