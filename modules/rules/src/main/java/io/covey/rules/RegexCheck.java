package io.covey.rules;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rejects a pattern that RE2/J cannot compile safely. RE2/J expands nested repetitions such as {@code (a{999}){999}}
 * without a limit, and recurses over the result.
 */
final class RegexCheck {
    static final int SIZE_MAX = 4000;
    private static final int GROUP_DEPTH_MAX = 32;

    /** One element: quoted text, an escape, a character class, a repetition, or any other character. */
    private static final Pattern ELEMENT = Pattern.compile(
            "\\\\Q.*?(?:\\\\E|\\z)|\\\\[xpP]\\{[^}]*+}|\\\\.|\\[\\^?+]?+(?:\\[:\\^?[a-z]++:]|\\\\.|[^]])*+]"
                    + "|\\{(?<least>\\d{1,4})(?:,(?<most>\\d{1,4})?)?}|.",
            Pattern.DOTALL);

    private RegexCheck() {}

    /** Returns the approximate number of instructions of the compiled pattern. */
    static long size(String source) {
        check(source.length());
        Deque<Long> enclosing = new ArrayDeque<>();
        long total = 0;
        long last = 0;
        for (Matcher element = ELEMENT.matcher(source); element.find(); ) {
            String text = element.group();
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

    private static void check(long size) {
        if (size > SIZE_MAX) {
            throw RuleException.invalid("the regular expression is too large: at most " + SIZE_MAX
                    + " elements after expanding repetitions, in " + GROUP_DEPTH_MAX + " levels of groups");
        }
    }
}
