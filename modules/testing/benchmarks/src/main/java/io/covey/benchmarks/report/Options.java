package io.covey.benchmarks.report;

/** Validates command-line options. */
public final class Options {

    private Options() {}

    public static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    public static void requireRange(String option, double value, double min, double max) {
        require(value >= min && value <= max, option + " must be from " + plain(min) + " to " + plain(max));
    }

    public static void requireQos(int qos) {
        require(qos >= 0 && qos <= 2, "--qos must be 0, 1 or 2");
    }

    private static String plain(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }
}
