package io.covey.rules.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.Utf8;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import tools.jackson.core.io.NumberOutput;

/**
 * Checks and converts the values that rules compute with. A value is never null and never modified. It is one of:
 *
 * <ul>
 *   <li>a {@link Nil} or a {@code Boolean};
 *   <li>a {@code Long}, a {@code BigInteger} outside the range of {@code long}, or a finite {@code Double};
 *   <li>a {@code BigDecimal}, for a float that was written with more digits than a double preserves;
 *   <li>a {@code String}, a {@code byte[]} or a {@link Binary}, which are the same type to a rule: a string of bytes;
 *   <li>a {@code List<Object>}, or a {@code Map<String, Object>} in insertion order.
 * </ul>
 */
public final class Values {
    /** The longest number, since parsing and printing take quadratic time. */
    static final int DIGITS_MAX = 400;

    private static final int EXCERPT_LENGTH = 40;

    private Values() {}

    public static boolean isString(Object value) {
        return value instanceof String || value instanceof byte[] || value instanceof Binary;
    }

    public static boolean isFloat(Object value) {
        return value instanceof Double || value instanceof BigDecimal;
    }

    public static boolean isInteger(Object value) {
        return value instanceof Long || value instanceof BigInteger;
    }

    /** Returns the length of a string in bytes or characters, whichever is known, and 0 for other values. */
    public static int stringSize(Object value) {
        return value instanceof String text ? text.length() : isString(value) ? bytes(value).length : 0;
    }

    public static String text(Object value) {
        if (value instanceof String text) {
            return text;
        }
        if (isString(value) && Utf8.isWellFormed(bytes(value))) {
            return new String(bytes(value), UTF_8);
        }
        throw expected("a UTF-8 string", value);
    }

    public static byte[] bytes(Object value) {
        if (value instanceof byte[] bytes) {
            return bytes;
        }
        if (value instanceof String text) {
            return text.getBytes(UTF_8);
        }
        if (value instanceof Binary binary) {
            return binary.bytes();
        }
        throw expected("a string", value);
    }

    public static long integer(Object value) {
        if (value instanceof Long number) {
            return number;
        }
        throw expected("a 64-bit integer", value);
    }

    public static Number number(Object value) {
        if (value instanceof Number number) {
            return number;
        }
        throw expected("a number", value);
    }

    @SuppressWarnings("unchecked") // The class comment lists the types.
    public static List<Object> list(Object value) {
        if (value instanceof List) {
            return (List<Object>) value;
        }
        throw expected("an array", value);
    }

    @SuppressWarnings("unchecked") // The class comment lists the types.
    public static Map<String, Object> map(Object value) {
        if (value instanceof Map) {
            return (Map<String, Object>) value;
        }
        throw expected("a map", value);
    }

    /** Returns an array's element by its position from 1, or from the end if negative, or {@link Nil#MISSING}. */
    public static Object element(List<Object> items, long position) {
        long index = position < 0 ? items.size() + position : position - 1;
        return index >= 0 && index < items.size() ? items.get((int) index) : Nil.MISSING;
    }

    /** Returns the shortest decimal form that reads back as the same number, with an exponent only for extremes. */
    public static String format(double number) {
        String text = NumberOutput.toString(number, true);
        double size = Math.abs(number);
        if (text.indexOf('E') < 0 || size < 1e-7 || size >= 1e21) {
            return text.replace('E', 'e');
        }
        String plain = new BigDecimal(text).stripTrailingZeros().toPlainString();
        return plain.indexOf('.') < 0 ? plain + ".0" : plain;
    }

    public static RuleException expected(String type, Object value) {
        return RuleException.invalid("expected " + type + ", got " + describe(value));
    }

    /** Describes a value in one short line, for an error message. */
    public static String describe(Object value) {
        if (value instanceof Nil) {
            return value == Nil.NULL ? "null" : "a missing value";
        }
        if (value instanceof Binary || (value instanceof byte[] bytes && !Utf8.isWellFormed(bytes))) {
            return "binary data";
        }
        if (isString(value)) {
            return "'" + excerpt(text(value)) + "'";
        }
        if (value instanceof Double number) {
            return format(number);
        }
        return value instanceof List ? "an array" : value instanceof Map ? "a map" : excerpt(value.toString());
    }

    public static String excerpt(String text) {
        StringBuilder start = new StringBuilder();
        text.codePoints()
                .limit(EXCERPT_LENGTH)
                .forEach(c -> start.appendCodePoint(Character.isISOControl(c) ? '?' : c));
        return start.length() < text.length() ? start + "..." : start.toString();
    }
}
