package io.covey.benchmarks;

/** Validates command-line options. */
final class Options {

    private Options() {}

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    static void requireRange(String option, double value, double min, double max) {
        require(value >= min && value <= max, option + " must be from " + plain(min) + " to " + plain(max));
    }

    static void requireQos(int qos) {
        require(qos >= 0 && qos <= 2, "--qos must be 0, 1 or 2");
    }

    private static String plain(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }
}
