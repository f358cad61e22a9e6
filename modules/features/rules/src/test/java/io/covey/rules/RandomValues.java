package io.covey.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/** Seeded scalars for the differential tests, with many values at the limits of their types. */
@NullMarked
final class RandomValues {
    private static final List<String> TEXTS = List.of("", "pump", "车间", "a/b", "\"\\\n", "/w==", "\uD83D\uDE00", "-18");
    private static final List<Double> REALS =
            List.of(0.0, -0.0, 21.1, 1e-9, 3e30, Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY);

    private final Random random;

    RandomValues(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L); // neighbouring seeds begin with almost the same number
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    <T> T of(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    long bits() {
        return switch (below(4)) {
            case 0 -> below(41) - 20;
            case 1 -> (1L << (8 * (1 + below(8)) - 1)) - below(2);
            case 2 -> random.nextLong() >> below(64);
            default -> random.nextLong();
        };
    }

    double real() {
        return oneIn(2) ? of(REALS) : random.nextGaussian() * Math.pow(10, below(20) - 10);
    }

    String text() {
        return of(TEXTS);
    }

    /** Returns text, a MAC address that is valid UTF-8, or noise. */
    byte[] bytes() {
        byte[] noise = new byte[below(8)];
        random.nextBytes(noise);
        return of(List.of(noise, text().getBytes(UTF_8), new byte[] {0, 0x11, 0x22, 0x33, 0x44, 0x55}));
    }
}
