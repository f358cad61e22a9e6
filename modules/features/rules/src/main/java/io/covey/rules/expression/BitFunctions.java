package io.covey.rules.expression;

import io.covey.rules.value.Nil;
import io.covey.rules.value.Numbers;
import io.covey.rules.value.Values;
import java.math.BigInteger;
import java.util.function.BinaryOperator;

/** Bitwise operations on integers, and fields of binary payloads. */
final class BitFunctions {
    private BitFunctions() {}

    static void addTo(FunctionTable table) {
        bitwise(table, "bitand", BigInteger::and);
        bitwise(table, "bitor", BigInteger::or);
        bitwise(table, "bitxor", BigInteger::xor);
        bitwise(table, "bitsl", BitFunctions::shiftLeft);
        bitwise(table, "bitsr", (value, distance) -> shiftLeft(value, distance.negate()));
        table.add("bitnot", 1, a -> Numbers.integer(Numbers.big(a.get(0)).not()));
        table.add("bytesize", 1, a -> (long) bytes(a).length);
        table.add("bitsize", 1, a -> 8L * bytes(a).length);
        table.add("subbits", 2, 6, BitFunctions::subbits);
    }

    private static void bitwise(FunctionTable table, String name, BinaryOperator<BigInteger> operator) {
        table.add(name, 2, a -> Numbers.integer(operator.apply(Numbers.big(a.get(0)), Numbers.big(a.get(1)))));
    }

    private static BigInteger shiftLeft(BigInteger value, BigInteger distance) {
        // A longer shift has the same outcome: 0, -1, or an integer that is too large.
        BigInteger longest = BigInteger.valueOf(2L * Numbers.INTEGER_BITS_MAX);
        return value.shiftLeft(distance.min(longest).max(longest.negate()).intValue());
    }

    /** Binary data is not copied, so reading many fields of a large payload is cheap. */
    private static byte[] bytes(Arguments a) {
        return a.get(0) instanceof String ? a.bytes(0) : Values.bytes(a.get(0));
    }

    /** Reads a field. It is shorter if the data ends within it, and missing if it starts outside of the data. */
    private static Object subbits(Arguments a) {
        byte[] data = bytes(a);
        long start = a.count() == 2 ? 1 : a.integer(1);
        int wanted = a.atLeast(0, a.count() == 2 ? 1 : 2);
        String type = a.option(3, "integer", "float", "bits");
        boolean isSigned = a.option(4, "unsigned", "signed").equals("signed");
        boolean isLittleEndian = a.option(5, "big", "little").equals("little");
        if (start < 1 || start > 8L * data.length) {
            return Nil.MISSING;
        }
        int length = (int) Math.min(wanted, 8L * data.length - start + 1);
        a.budget().charge(4 + length / 4);
        if (type.equals("bits")) {
            return wholeBytes(data, start - 1, length);
        }
        if (length > Numbers.INTEGER_BITS_MAX) {
            throw Numbers.tooLarge();
        }
        BigInteger value = unsigned(data, start - 1, length, isLittleEndian);
        if (type.equals("float")) {
            return Numbers.finite(ieee754(value.longValue(), length));
        }
        boolean isNegative = isSigned && length > 0 && value.testBit(length - 1);
        return Numbers.integer(isNegative ? value.subtract(BigInteger.ONE.shiftLeft(length)) : value);
    }

    private static byte[] wholeBytes(byte[] data, long from, int length) {
        if (length % 8 != 0) {
            throw Values.expected("a multiple of 8 bits for the type 'bits'", (long) length);
        }
        byte[] result = new byte[length / 8];
        for (int i = 0; i < result.length; i++) {
            result[i] = (byte) bits(data, from + 8L * i, 8);
        }
        return result;
    }

    private static BigInteger unsigned(byte[] data, long from, int length, boolean isLittleEndian) {
        BigInteger value = BigInteger.ZERO;
        for (int done = 0; done < length; done += 8) {
            int count = Math.min(8, length - done);
            BigInteger group = BigInteger.valueOf(bits(data, from + done, count));
            value = isLittleEndian
                    ? value.or(group.shiftLeft(done))
                    : value.shiftLeft(count).or(group);
        }
        return value;
    }

    /** Returns up to 8 bits from a bit offset. */
    private static int bits(byte[] data, long from, int count) {
        int index = (int) (from / 8);
        int window = (data[index] & 0xFF) << 8 | (index + 1 < data.length ? data[index + 1] & 0xFF : 0);
        return window >>> (16 - (int) (from % 8) - count) & (1 << count) - 1;
    }

    private static double ieee754(long bits, int length) {
        return switch (length) {
            case 16 -> halfPrecision((int) bits);
            case 32 -> Float.intBitsToFloat((int) bits);
            case 64 -> Double.longBitsToDouble(bits);
            default -> throw Values.expected("16, 32 or 64 bits for the type 'float'", (long) length);
        };
    }

    private static double halfPrecision(int bits) {
        int exponent = bits >> 10 & 0x1F;
        int fraction = bits & 0x3FF;
        if (exponent == 0x1F) {
            return Double.NaN;
        }
        double size = exponent == 0 ? fraction * 0x1p-24 : Math.scalb(1024.0 + fraction, exponent - 25);
        return (bits & 0x8000) == 0 ? size : -size;
    }
}
