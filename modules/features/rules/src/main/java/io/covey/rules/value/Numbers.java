package io.covey.rules.value;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import tools.jackson.core.io.NumberInput;

/** Parses, compares and rounds the four representations of numbers. */
public final class Numbers {
    public static final int INTEGER_BITS_MAX = 1024;

    /** A decimal of this many characters has at most 15 digits, which a double preserves. */
    static final int EXACT_LENGTH = 16;

    /** A double holds every integer below this size exactly. */
    private static final double EXACT_MAX = 0x1p53;

    private static final int DECIMALS_MAX = 253;
    private static final Pattern DECIMAL = Pattern.compile("[+-]?[0-9]++(\\.[0-9]++)?([eE][+-]?[0-9]++)?");

    private Numbers() {}

    /** Parses a string as an integer or, if it has a fraction or an exponent, as a float. */
    public static Number parse(Object string, Budget budget) {
        budget.charge(4L + Values.stringSize(string));
        String text = Values.text(string);
        if (text.length() > Values.DIGITS_MAX || !DECIMAL.matcher(text).matches()) {
            throw Values.expected("a number", text);
        }
        if (text.indexOf('.') >= 0 || text.indexOf('e') >= 0 || text.indexOf('E') >= 0) {
            return decimal(text, finite(NumberInput.parseDouble(text, true)), budget);
        }
        return integer(new BigInteger(text));
    }

    /** Returns the nearest double if it prints as the same decimal, and otherwise a {@code BigDecimal}. */
    static Number decimal(String text, double nearest, Budget budget) {
        // Excluding an underflow bounds the exponent, and with it the cost of rounding.
        if (text.length() <= EXACT_LENGTH || nearest == 0) {
            return nearest;
        }
        String shortest = Values.format(nearest);
        if (shortest.equals(text)) {
            return nearest;
        }
        budget.charge(4);
        BigDecimal exact = new BigDecimal(text);
        return exact.compareTo(new BigDecimal(shortest)) == 0 ? (Number) nearest : exact;
    }

    public static Double finite(double value) {
        if (!Double.isFinite(value)) {
            throw RuleException.invalid("the number is undefined or out of range");
        }
        return value;
    }

    /** Returns an integer as a {@code Long} if it fits. */
    public static Number integer(BigInteger value) {
        if (value.bitLength() < Long.SIZE) {
            return value.longValue();
        }
        if (value.bitLength() > INTEGER_BITS_MAX) {
            throw tooLarge();
        }
        return value;
    }

    public static RuleException tooLarge() {
        return RuleException.invalid("an integer can have at most " + INTEGER_BITS_MAX + " bits");
    }

    public static BigInteger big(Object value) {
        if (value instanceof BigInteger number) {
            return number;
        }
        if (value instanceof Long number) {
            return BigInteger.valueOf(number);
        }
        throw Values.expected("an integer", value);
    }

    public static Number negate(Object value) {
        if (value instanceof BigDecimal number) {
            return number.negate();
        }
        if (Values.number(value) instanceof Double number) {
            return -number;
        }
        if (value instanceof Long number && number != Long.MIN_VALUE) {
            return -number;
        }
        return integer(big(value).negate());
    }

    static int compare(Number left, Number right, Budget budget) {
        if (left instanceof Long a && right instanceof Long b) {
            return Long.compare(a, b);
        }
        double a = left.doubleValue();
        double b = right.doubleValue();
        if (a != b || Math.abs(a) < EXACT_MAX) {
            return a < b ? -1 : a > b ? 1 : 0;
        }
        return exact(left, budget).compareTo(exact(right, budget));
    }

    public static Number round(Number value, RoundingMode mode, Budget budget) {
        return Values.isFloat(value)
                ? integer(exact(value, budget).setScale(0, mode).toBigInteger())
                : value;
    }

    /** Formats a number with exactly this many decimals. */
    public static String fixed(Number value, long decimals, Budget budget) {
        if (decimals < 0 || decimals > DECIMALS_MAX) {
            throw Values.expected("0 to " + DECIMALS_MAX + " decimals", decimals);
        }
        budget.charge(decimals);
        return exact(value, budget)
                .setScale((int) decimals, RoundingMode.HALF_UP)
                .toPlainString();
    }

    /** Like {@link #fixed}, but without trailing zeros after the first decimal. */
    public static String compact(Number value, long decimals, Budget budget) {
        String text = fixed(value, decimals, budget);
        int end = text.length();
        while (decimals > 0 && text.charAt(end - 1) == '0' && text.charAt(end - 2) != '.') {
            end--;
        }
        return text.substring(0, end);
    }

    private static BigDecimal exact(Number value, Budget budget) {
        double size = value.doubleValue();
        budget.charge(10 + (size == 0 ? 0 : Math.abs(Math.getExponent(size)) / 2));
        if (value instanceof BigDecimal decimal) {
            budget.charge(decimal.precision());
            return decimal;
        }
        return value instanceof Double ? new BigDecimal(size) : new BigDecimal(big(value));
    }
}
