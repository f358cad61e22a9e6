package io.covey.rules.expression;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.covey.rules.value.Budget;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A regular expression in RE2 syntax, which never backtracks. Matching charges the budget for each character read. */
public final class Regex {
    private final Pattern pattern;

    /** In the worst case, every instruction runs for every character and copies the groups. */
    private final int stepsPerCharacter;

    private Regex(Pattern pattern) {
        this.pattern = pattern;
        this.stepsPerCharacter = 1 + pattern.programSize() * (1 + pattern.groupCount() / 16) / 4;
    }

    /** Compiles a pattern for a caller that has its own budget, or throws a {@link RuleException}. */
    public static Regex compile(String source) {
        return compile(source, Budget.unlimited());
    }

    public static Regex compile(String source, Budget budget) {
        budget.charge(RegexCheck.size(source));
        try {
            return new Regex(Pattern.compile(source));
        } catch (PatternSyntaxException e) {
            throw RuleException.invalid("invalid regular expression: " + e.getDescription() + ": "
                    + Values.excerpt(e.getPattern()) + "; RE2 syntax has no lookaround or backreferences");
        }
    }

    /** Returns the worst-case cost of {@link #isFoundIn(String)} for each character of the text. */
    public int stepsPerCharacter() {
        return stepsPerCharacter;
    }

    /** Returns whether a part of the text matches. The caller accounts for the cost. */
    public boolean isFoundIn(String text) {
        return pattern.matcher(text).find();
    }

    boolean isFoundIn(String text, Budget budget) {
        return matcher(text, budget).find();
    }

    /** Returns the groups of the first match, up to the last one that took part in it. */
    List<String> extract(String text, Budget budget) {
        Matcher matcher = matcher(text, budget);
        List<String> groups = new ArrayList<>();
        if (matcher.find()) {
            int last = matcher.groupCount();
            while (last > 0 && matcher.start(last) < 0) {
                last--;
            }
            for (int i = 1; i <= last; i++) {
                groups.add(group(matcher, i, budget));
            }
        }
        return groups;
    }

    /** Replaces all matches. In the replacement, {@code &} is the match and {@code \1} or {@code \g{1}} a group. */
    String replace(String text, String replacement, Budget budget) {
        Matcher matcher = matcher(text, budget);
        StringBuilder out = new StringBuilder();
        int from = 0;
        while (matcher.find()) {
            boolean splitsCharacter = matcher.start() > 0
                    && matcher.start() < text.length()
                    && Character.isSurrogatePair(text.charAt(matcher.start() - 1), text.charAt(matcher.start()));
            if (!splitsCharacter) { // After an empty match, RE2/J advances by one char, not by one code point.
                budget.charge(4L + replacement.length());
                expand(replacement, matcher, out.append(text, from, matcher.start()), budget);
                from = matcher.end();
            }
        }
        return out.append(text, from, text.length()).toString();
    }

    private static void expand(String replacement, Matcher matcher, StringBuilder out, Budget budget) {
        int i = 0;
        while (i < replacement.length()) {
            char c = replacement.charAt(i++);
            if (c == '&') {
                out.append(group(matcher, 0, budget));
            } else if (c != '\\' || i == replacement.length()) {
                out.append(c);
            } else {
                i = expandEscape(replacement, i, matcher, out, budget);
            }
        }
    }

    /** Appends what the escape after the backslash stands for, and returns its end. */
    private static int expandEscape(String replacement, int start, Matcher matcher, StringBuilder out, Budget budget) {
        boolean hasBraces = replacement.startsWith("g{", start);
        int first = start + (hasBraces ? 2 : replacement.startsWith("g", start) ? 1 : 0);
        int end = first;
        while (end < Math.min(replacement.length(), first + 4)
                && replacement.charAt(end) >= '0'
                && replacement.charAt(end) <= '9') {
            end++;
        }
        if (end == first || hasBraces && !replacement.startsWith("}", end)) {
            out.append(replacement.charAt(start));
            return start + 1;
        }
        out.append(group(matcher, Integer.parseInt(replacement, first, end, 10), budget));
        return hasBraces ? end + 1 : end;
    }

    private static String group(Matcher matcher, int index, Budget budget) {
        String group = index > matcher.groupCount() ? "" : Objects.requireNonNullElse(matcher.group(index), "");
        budget.chargeBytes(group.length());
        return group;
    }

    private Matcher matcher(String text, Budget budget) {
        budget.charge(4L + stepsPerCharacter);
        return pattern.matcher(new MeteredText(text, budget, stepsPerCharacter));
    }

    /** Counts the actual reads, because finding all matches can scan the rest of the text once for each of them. */
    private record MeteredText(String text, Budget budget, int stepsPerCharacter) implements CharSequence {
        @Override
        public char charAt(int index) {
            budget.charge(stepsPerCharacter);
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
