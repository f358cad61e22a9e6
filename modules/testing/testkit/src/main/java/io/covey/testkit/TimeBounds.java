package io.covey.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Records wall-clock measurements with their bounds. A busy machine can exceed any bound, so they are asserted only
 * with {@code -Dcovey.timing=true}, which the suite {@code timing} and {@code -Pfull} set. A test fails after it has finished, so
 * that a missed bound cannot hide a loss.
 */
public final class TimeBounds implements BeforeEachCallback, AfterEachCallback {
    /** Static, because a test may measure on any thread. Two timed tests must not overlap in one JVM. */
    private static volatile @Nullable Measurements current;

    /** Records a duration that should be less than {@code boundMillis}. The running test must be {@link Timed}. */
    public static void check(String what, double millis, double boundMillis) {
        Measurements measurements = current;
        if (measurements == null) {
            throw new IllegalStateException(
                    "no suite would assert the bound of '" + what + "'; add @Timed to the test");
        }
        System.out.println(measurements.add(what, millis, boundMillis));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        current = new Measurements(context.getRequiredTestClass().getSimpleName());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Measurements measurements = current;
        current = null;
        if (measurements != null && context.getExecutionException().isEmpty()) {
            measurements.verify(Boolean.getBoolean("covey.timing"));
        }
    }

    /** The measurements of one test. */
    static final class Measurements {
        private final String test;
        private final List<String> missed = new ArrayList<>();
        private int count;

        Measurements(String test) {
            this.test = test;
        }

        /** Adds a measurement, and returns its line for the log. */
        synchronized String add(String what, double millis, double boundMillis) {
            boolean met = millis < boundMillis;
            String line = String.format(
                    Locale.ROOT,
                    "time bound %s: test=%s millis=%.1f bound=%.1f what=%s",
                    met ? "met" : "missed",
                    test,
                    millis,
                    boundMillis,
                    what);
            count++;
            if (!met) {
                missed.add(line);
            }
            return line;
        }

        synchronized void verify(boolean asserted) {
            if (count == 0) {
                throw new AssertionError("the test is @Timed, but has checked no bound");
            }
            if (asserted && !missed.isEmpty()) {
                throw new AssertionError(String.join("\n", missed));
            }
        }
    }
}
