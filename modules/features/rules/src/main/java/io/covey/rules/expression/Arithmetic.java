package io.covey.rules.expression;

import io.covey.rules.value.Budget;
import io.covey.rules.value.Numbers;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;

/** The arithmetic operators. Integers do not overflow, and {@code /} always returns a float. */
public enum Arithmetic {
    PLUS("+"),
    MINUS("-"),
    TIMES("*"),
    DIVIDE("/"),
    DIV("div"),
    MOD("mod");

    private final String symbol;

    Arithmetic(String symbol) {
        this.symbol = symbol;
    }

    public static Arithmetic of(String symbol) {
        return Arrays.stream(values())
                .filter(operator -> operator.symbol.equalsIgnoreCase(symbol))
                .findFirst()
                .orElseThrow();
    }

    public Object apply(Object left, Object right, Budget budget) {
        try {
            if (this == PLUS && (Values.isString(left) || Values.isString(right))) {
                return StringFunctions.join("", List.of(left, right), budget);
            }
            return numbers(Values.number(left), Values.number(right), budget);
        } catch (RuleException e) {
            throw e.in("operator " + symbol);
        }
    }

    private Object numbers(Number left, Number right, Budget budget) {
        boolean isIntegerDivision = this == DIV || this == MOD;
        if ((isIntegerDivision || this == DIVIDE) && right.doubleValue() == 0) {
            throw RuleException.invalid("division by zero");
        }
        if (!isIntegerDivision && (this == DIVIDE || Values.isFloat(left) || Values.isFloat(right))) {
            return Numbers.finite(floats(left.doubleValue(), right.doubleValue()));
        }
        if (left instanceof Long a && right instanceof Long b && fitsLong(a, b)) {
            return longs(a, b);
        }
        BigInteger a = Numbers.big(left);
        BigInteger b = Numbers.big(right);
        budget.charge(4 + (a.bitLength() + b.bitLength()) / 32);
        return Numbers.integer(bigIntegers(a, b));
    }

    /** Returns true only if the result cannot overflow. */
    private boolean fitsLong(long a, long b) {
        return this == TIMES ? bits(a) + bits(b) < 63 : bits(a) < 62 && bits(b) < 62;
    }

    private static int bits(long value) {
        return Long.SIZE - Long.numberOfLeadingZeros(Math.abs(value));
    }

    private double floats(double a, double b) {
        return switch (this) {
            case PLUS -> a + b;
            case MINUS -> a - b;
            case TIMES -> a * b;
            case DIVIDE, DIV -> a / b;
            case MOD -> a % b;
        };
    }

    private long longs(long a, long b) {
        return switch (this) {
            case PLUS -> a + b;
            case MINUS -> a - b;
            case TIMES -> a * b;
            case DIVIDE, DIV -> a / b;
            case MOD -> a % b;
        };
    }

    private BigInteger bigIntegers(BigInteger a, BigInteger b) {
        return switch (this) {
            case PLUS -> a.add(b);
            case MINUS -> a.subtract(b);
            case TIMES -> a.multiply(b);
            case DIVIDE, DIV -> a.divide(b);
            case MOD -> a.remainder(b);
        };
    }
}
