package io.covey.rules.expression;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.rules.value.Budget;
import io.covey.rules.value.JsonWriter;
import io.covey.rules.value.Numbers;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The function {@code sprintf()}: the common control sequences {@code ~Width.Precision.PadLetter} of Erlang. */
final class Sprintf {
    private static final Pattern CONTROL =
            Pattern.compile("~(-?\\d{1,4})?(?:\\.(\\d{1,3})?(?:\\.(.))?)?t?([spwfbBn~])");

    private Sprintf() {}

    static String format(Arguments a) {
        String format = a.characters(0);
        StringBuilder out = new StringBuilder();
        Matcher control = CONTROL.matcher(format);
        int next = 1;
        int from = 0;
        for (int i = format.indexOf('~'); i >= 0; i = format.indexOf('~', from)) {
            if (!control.region(i, format.length()).lookingAt()) {
                throw Values.expected("one of ~s, ~p, ~w, ~f, ~b, ~B, ~n and ~~", format.substring(i));
            }
            char letter = control.group(4).charAt(0);
            boolean takesValue = letter != 'n' && letter != '~';
            if (takesValue && next == a.count()) {
                throw RuleException.invalid("the format needs more arguments");
            }
            int precision = control.group(2) == null ? -1 : Integer.parseInt(control.group(2));
            String text = padded(convert(letter, precision, takesValue ? a.get(next++) : "", a.budget()), control);
            a.budget().charge(4);
            a.budget().chargeBytes(text.length());
            out.append(format, from, i).append(text);
            from = control.end();
        }
        if (next < a.count()) {
            throw RuleException.invalid("the format does not use all arguments");
        }
        return out.append(format, from, format.length()).toString();
    }

    private static String convert(char letter, int precision, Object value, Budget budget) {
        return switch (letter) {
            case 'n' -> "\n";
            case '~' -> "~";
            case 'f' -> Numbers.fixed(Values.number(value), precision < 0 ? 6 : precision, budget);
            case 'b' -> digits(value, precision, budget);
            case 'B' -> digits(value, precision, budget).toUpperCase(Locale.ROOT);
            case 's' -> {
                budget.chargeBytes(Values.stringSize(value));
                String text = Values.text(TypeFunctions.string(value, budget));
                boolean isCut = precision >= 0 && precision < text.codePointCount(0, text.length());
                yield isCut ? text.substring(0, text.offsetByCodePoints(0, precision)) : text;
            }
            default -> new String(JsonWriter.toBytes(value, budget), UTF_8);
        };
    }

    private static String digits(Object value, int base, Budget budget) {
        if (base >= 0 && (base < Character.MIN_RADIX || base > Character.MAX_RADIX)) {
            throw Values.expected("a base from 2 to 36", (long) base);
        }
        budget.charge(Numbers.big(value).bitLength());
        return Numbers.big(value).toString(base < 0 ? 10 : base);
    }

    /** Aligns the text to the right, or to the left if the width is negative. */
    private static String padded(String text, Matcher control) {
        int width = control.group(1) == null ? 0 : Integer.parseInt(control.group(1));
        String filler = control.group(3) == null ? " " : control.group(3);
        String padding = filler.repeat(Math.max(0, Math.abs(width) - text.codePointCount(0, text.length())));
        return width < 0 ? text + padding : padding + text;
    }
}
