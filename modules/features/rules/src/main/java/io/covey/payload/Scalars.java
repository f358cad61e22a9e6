package io.covey.payload;

import java.math.BigInteger;
import tools.jackson.core.io.NumberOutput;

/** Converts binary numbers to the values that {@link PayloadFormat#decode} returns. */
final class Scalars {
    private Scalars() {}

    static Object unsigned(long bits) {
        return bits >= 0 ? (Object) bits : new BigInteger(Long.toUnsignedString(bits));
    }

    static Object ofDouble(double value) {
        return Double.isFinite(value) ? (Object) value : Double.toString(value);
    }

    /** Returns the shortest decimal, so that 21.1 does not become 21.100000381. */
    static Object ofFloat(float value) {
        return ofDouble(Double.parseDouble(NumberOutput.toString(value, true)));
    }
}
