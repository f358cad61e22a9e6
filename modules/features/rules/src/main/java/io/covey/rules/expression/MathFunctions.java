package io.covey.rules.expression;

import io.covey.rules.value.Numbers;
import java.math.RoundingMode;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/** Mathematical functions. They use {@link StrictMath}, so that every node computes the same digits. */
final class MathFunctions {
    private static final double LN_2 = StrictMath.log(2);

    /** Above this, x * x + 1 equals x * x, and further up it overflows. */
    private static final double LARGE = 0x1p28;

    private MathFunctions() {}

    static void addTo(FunctionTable table) {
        table.add("abs", 1, a -> a.number(0).doubleValue() < 0 ? Numbers.negate(a.get(0)) : a.get(0));
        table.add("ceil", 1, a -> Numbers.round(a.number(0), RoundingMode.CEILING, a.budget()));
        table.add("floor", 1, a -> Numbers.round(a.number(0), RoundingMode.FLOOR, a.budget()));
        table.add("round", 1, a -> Numbers.round(a.number(0), RoundingMode.HALF_UP, a.budget()));
        table.add("mod", 2, a -> Arithmetic.MOD.apply(a.get(0), a.get(1), a.budget()));
        binary(table, "fmod", (x, y) -> x % y);
        binary(table, "power", StrictMath::pow);
        unary(table, "sqrt", StrictMath::sqrt);
        unary(table, "exp", StrictMath::exp);
        unary(table, "log", StrictMath::log);
        unary(table, "log10", StrictMath::log10);
        unary(table, "log2", MathFunctions::log2);
        unary(table, "sin", StrictMath::sin);
        unary(table, "cos", StrictMath::cos);
        unary(table, "tan", StrictMath::tan);
        unary(table, "asin", StrictMath::asin);
        unary(table, "acos", StrictMath::acos);
        unary(table, "atan", StrictMath::atan);
        unary(table, "sinh", StrictMath::sinh);
        unary(table, "cosh", StrictMath::cosh);
        unary(table, "tanh", StrictMath::tanh);
        unary(table, "asinh", x -> Math.copySign(asinh(Math.abs(x)), x));
        unary(table, "acosh", x -> x > LARGE ? StrictMath.log(x) + LN_2 : StrictMath.log(x + Math.sqrt(x * x - 1)));
        unary(table, "atanh", x -> 0.5 * StrictMath.log1p(2 * x / (1 - x)));
    }

    private static void unary(FunctionTable table, String name, DoubleUnaryOperator function) {
        table.add(name, 1, a -> Numbers.finite(function.applyAsDouble(operand(a, 0))));
    }

    private static void binary(FunctionTable table, String name, DoubleBinaryOperator function) {
        table.add(name, 2, a -> Numbers.finite(function.applyAsDouble(operand(a, 0), operand(a, 1))));
    }

    private static double operand(Arguments a, int index) {
        a.budget().charge(8);
        return a.number(index).doubleValue();
    }

    /** Splits off the exponent, so that the result is exact for a power of two. */
    private static double log2(double x) {
        int exponent = Math.getExponent(x);
        return exponent + StrictMath.log(Math.scalb(x, -exponent)) / LN_2;
    }

    private static double asinh(double x) {
        return x > LARGE ? StrictMath.log(x) + LN_2 : StrictMath.log1p(x + x * x / (1 + Math.sqrt(1 + x * x)));
    }
}
