package io.covey.rules.expression;

import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats and parses times with EMQX's placeholders, such as {@code %Y-%m-%d %H:%M:%S.%3N%:z}. */
final class DatePattern {
    private static final List<String> PLACEHOLDERS =
            List.of("%Y", "%m", "%d", "%H", "%M", "%S", "%N", "%3N", "%6N", "%z", "%:z", "%::z");

    record Parsed(LocalDateTime time, @Nullable ZoneOffset offset) {}

    private final String text;
    private int index;
    private int year = 1970;
    private int month = 1;
    private int day = 1;
    private int hour;
    private int minute;
    private int second;
    private int nanos;
    private @Nullable ZoneOffset offset;

    private DatePattern(String text) {
        this.text = text;
    }

    static String format(String pattern, OffsetDateTime time) {
        if (time.getYear() < 0 || time.getYear() > 9999) {
            throw RuleException.invalid("the year " + time.getYear() + " is out of range; check the time unit");
        }
        StringBuilder out = new StringBuilder();
        int i = 0;
        while (i < pattern.length()) {
            String element = elementAt(pattern, i);
            switch (element) {
                case "%Y" -> digits(time.getYear(), 4, out);
                case "%m" -> digits(time.getMonthValue(), 2, out);
                case "%d" -> digits(time.getDayOfMonth(), 2, out);
                case "%H" -> digits(time.getHour(), 2, out);
                case "%M" -> digits(time.getMinute(), 2, out);
                case "%S" -> digits(time.getSecond(), 2, out);
                case "%N" -> digits(time.getNano(), 9, out);
                case "%3N" -> digits(time.getNano() / 1_000_000, 3, out);
                case "%6N" -> digits(time.getNano() / 1_000, 6, out);
                case "%z", "%:z", "%::z" -> formatOffset(time.getOffset().getTotalSeconds(), element, out);
                default -> out.append(element);
            }
            i += element.length();
        }
        return out.toString();
    }

    /** Returns the placeholder at this index, or else the character. */
    private static String elementAt(String pattern, int index) {
        for (int i = 0; pattern.charAt(index) == '%' && i < PLACEHOLDERS.size(); i++) {
            if (pattern.startsWith(PLACEHOLDERS.get(i), index)) {
                return PLACEHOLDERS.get(i);
            }
        }
        return pattern.substring(index, index + 1);
    }

    private static void digits(int value, int width, StringBuilder out) {
        String digits = Integer.toString(value);
        out.append("000000000", digits.length(), width).append(digits);
    }

    private static void formatOffset(int seconds, String placeholder, StringBuilder out) {
        int size = Math.abs(seconds);
        digits(size / 3600, 2, out.append(seconds < 0 ? '-' : '+'));
        digits(size / 60 % 60, 2, out.append(placeholder.equals("%z") ? "" : ":"));
        if (placeholder.equals("%::z")) {
            digits(size % 60, 2, out.append(':'));
        }
    }

    /**
     * Parses a time as leniently as EMQX's documented examples need: a separator matches any character but a digit,
     * and the text may end before an offset.
     */
    static Parsed parse(String pattern, String text) {
        try {
            return new DatePattern(text).read(pattern);
        } catch (DateTimeException e) {
            throw Values.expected("a valid time in the format " + Values.describe(pattern), text);
        }
    }

    private Parsed read(String pattern) {
        int i = 0;
        while (i < pattern.length()) {
            String element = elementAt(pattern, i);
            switch (element) {
                case "%Y" -> year = number(4);
                case "%m" -> month = number(2);
                case "%d" -> day = number(2);
                case "%H" -> hour = number(2);
                case "%M" -> minute = number(2);
                case "%S" -> second = number(2);
                case "%N" -> nanos = fraction(9);
                case "%3N" -> nanos = fraction(3);
                case "%6N" -> nanos = fraction(6);
                case "%z", "%:z", "%::z" -> offset = index == text.length() ? null : readOffset();
                default -> separator(element);
            }
            i += element.length();
        }
        require(hour <= 24);
        return new Parsed(
                LocalDateTime.of(year, month, day, 0, minute, second, nanos).plusHours(hour), offset);
    }

    private void separator(String expected) {
        require(index < text.length() && (!isDigit() || text.startsWith(expected, index)));
        index++;
    }

    private int number(int digitsMax) {
        int start = index;
        while (index < start + digitsMax && isDigit()) {
            index++;
        }
        require(index > start);
        return Integer.parseInt(text, start, index, 10);
    }

    private int fraction(int digitsMax) {
        int start = index;
        int value = number(digitsMax);
        for (int digits = index - start; digits < 9; digits++) {
            value *= 10;
        }
        return value;
    }

    private ZoneOffset readOffset() {
        int start = index++;
        if (Character.toUpperCase(text.charAt(start)) == 'Z') {
            return ZoneOffset.UTC;
        }
        while (isDigit() || text.startsWith(":", index)) {
            index++;
        }
        return ZoneOffset.of(text.substring(start, index));
    }

    private boolean isDigit() {
        return index < text.length() && text.charAt(index) >= '0' && text.charAt(index) <= '9';
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new DateTimeException("the text does not match the format");
        }
    }
}
