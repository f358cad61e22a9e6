package io.covey.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The base unit of a numeric key, which applies to values without a suffix. Durations and sizes also accept a suffix,
 * as in {@code 30s} or {@code 2MB}. Size suffixes are powers of 1024, as in EMQX and PostgreSQL.
 */
enum Unit {
    NONE(Dimension.COUNT, 1),
    CHARACTERS(Dimension.COUNT, 1),
    PER_SECOND(Dimension.COUNT, 1),
    PER_MINUTE(Dimension.COUNT, 1),
    MICROSECONDS(Dimension.TIME, 1),
    MILLISECONDS(Dimension.TIME, 1_000),
    SECONDS(Dimension.TIME, 1_000_000),
    BYTES(Dimension.SIZE, 1),
    BYTES_PER_SECOND(Dimension.SIZE, 1);

    /** A decimal number, which may have leading zeros and digit groups (1_000). A fraction requires a suffix. */
    private static final Pattern VALUE =
            Pattern.compile("(?<whole>[+-]?[0-9]++(?:_[0-9]++)*+)(?:(?<fraction>\\.[0-9]++)? ?(?<suffix>[A-Za-z]++))?");

    /** Bounds the cost of parsing. No value in a valid range needs this many characters. */
    private static final int LENGTH_MAX = 100;

    private static final Map<String, Long> MICROS_BY_SUFFIX = Map.of(
            "us", 1L, "ms", 1_000L, "s", 1_000_000L, "m", 60_000_000L, "h", 3_600_000_000L, "d", 86_400_000_000L);

    private static final Map<String, Long> BYTES_BY_SUFFIX = Map.of(
            "b", 1L, "kb", 1L << 10, "kib", 1L << 10, "mb", 1L << 20, "mib", 1L << 20, "gb", 1L << 30, "gib", 1L << 30,
            "tb", 1L << 40, "tib", 1L << 40);

    private enum Dimension {
        COUNT,
        TIME,
        SIZE
    }

    private final Dimension dimension;

    /** The number of microseconds or bytes in one unit. */
    private final long scale;

    Unit(Dimension dimension, long scale) {
        this.dimension = dimension;
        this.scale = scale;
    }

    /** Returns the name for messages and the reference, or the empty string for {@link #NONE}. */
    String label() {
        return this == NONE ? "" : name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Returns the clause of an error message that lists the accepted suffixes, or the empty string. */
    String suffixHint() {
        return switch (dimension) {
            case COUNT -> "";
            case TIME -> ", or the equivalent with a unit: us, ms, s, m, h, d";
            case SIZE -> ", or the equivalent with a unit: B, KB, MB, GB, TB";
        };
    }

    /**
     * Converts a value to this unit.
     *
     * @return null if the text is malformed, has a suffix of another dimension, or is not a whole number of this unit
     */
    @Nullable
    BigInteger parse(String text) {
        Matcher parts = VALUE.matcher(text);
        if (text.length() > LENGTH_MAX || !parts.matches()) {
            return null;
        }
        Long factor = parts.group("suffix") == null ? Long.valueOf(scale) : factor(parts.group("suffix"));
        if (factor == null) {
            return null;
        }
        String fraction = parts.group("fraction") == null ? "" : parts.group("fraction");
        BigDecimal[] quotientAndRemainder = new BigDecimal(parts.group("whole").replace("_", "") + fraction)
                .multiply(BigDecimal.valueOf(factor))
                .divideAndRemainder(BigDecimal.valueOf(scale));
        return quotientAndRemainder[1].signum() == 0 ? quotientAndRemainder[0].toBigInteger() : null;
    }

    private @Nullable Long factor(String suffix) {
        return switch (dimension) {
            case COUNT -> null;
            case TIME -> MICROS_BY_SUFFIX.get(suffix.toLowerCase(Locale.ROOT));
            case SIZE -> BYTES_BY_SUFFIX.get(suffix.toLowerCase(Locale.ROOT));
        };
    }

    Duration toDuration(long amount) {
        if (dimension != Dimension.TIME) {
            throw new IllegalStateException(this + " is not a unit of time");
        }
        return Duration.of(Math.multiplyExact(amount, scale), ChronoUnit.MICROS);
    }
}
