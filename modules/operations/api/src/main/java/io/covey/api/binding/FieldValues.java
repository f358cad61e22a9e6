package io.covey.api.binding;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the scalar values of a request where that is unambiguous: {@code "true"} to a boolean, and {@code "1"} or
 * {@code 1.0} to a whole number. A number is never converted to a string, since parsing has lost its spelling.
 */
final class FieldValues {
    private static final Set<Class<?>> BOOLEANS = Set.of(boolean.class, Boolean.class);
    private static final Map<Class<?>, Long> MAX_BY_TYPE = Map.of(
            int.class,
            (long) Integer.MAX_VALUE,
            Integer.class,
            (long) Integer.MAX_VALUE,
            long.class,
            Long.MAX_VALUE,
            Long.class,
            Long.MAX_VALUE);
    private static final int QUOTED_CHARS_MAX = 100;

    private FieldValues() {}

    /** Returns the value in the given type, or null if the type or the field's constraints do not allow it. */
    static @Nullable Object convert(Object given, Class<?> type, @Nullable ApiField field) {
        if (BOOLEANS.contains(type)) {
            String word = match(given.toString(), "true", "false");
            return word == null ? null : Boolean.valueOf(word);
        }
        if (MAX_BY_TYPE.containsKey(type)) {
            Long number = wholeNumber(given);
            return number != null && number >= min(field) && number <= max(type, field) ? number : null;
        }
        if (given instanceof String text && type == String.class) {
            return text(text, field);
        }
        return given instanceof String text && type == Instant.class ? time(text) : null;
    }

    private static @Nullable String text(String given, @Nullable ApiField field) {
        Optional<OneOf> words = constraint(field, OneOf.class);
        if (words.isPresent()) {
            return match(given, words.get().value());
        }
        int lengthMax = constraint(field, MaxLength.class).map(MaxLength::value).orElse(Integer.MAX_VALUE);
        return given.length() <= lengthMax ? given : null;
    }

    private static @Nullable String match(String given, String... words) {
        return Arrays.stream(words)
                .filter(given.strip()::equalsIgnoreCase)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Long wholeNumber(Object given) {
        try {
            return given instanceof Double real
                    ? BigDecimal.valueOf(real).longValueExact()
                    : Long.parseLong(given.toString().strip());
        } catch (NumberFormatException | ArithmeticException notWhole) {
            return null;
        }
    }

    private static @Nullable Instant time(String given) {
        try {
            return Instant.parse(
                    given.strip().replaceFirst(" ", "T").replace(" UTC", "Z").replace(" ", ""));
        } catch (DateTimeParseException notATime) {
            return null;
        }
    }

    private static long min(@Nullable ApiField field) {
        return constraint(field, Range.class).map(Range::min).orElse(0L);
    }

    private static long max(Class<?> type, @Nullable ApiField field) {
        long declared = constraint(field, Range.class).map(Range::max).orElse(Long.MAX_VALUE);
        return Math.min(declared, MAX_BY_TYPE.getOrDefault(type, declared));
    }

    private static <A extends Annotation> Optional<A> constraint(@Nullable ApiField field, Class<A> type) {
        return field == null ? Optional.empty() : field.annotation(type);
    }

    /** Says what a field allows. */
    static String expected(Type type, @Nullable ApiField field) {
        Class<?> raw = ApiField.rawType(type);
        if (BOOLEANS.contains(raw)) {
            return "true or false";
        }
        if (MAX_BY_TYPE.containsKey(raw)) {
            return "a number from " + min(field) + " to " + max(raw, field);
        }
        if (raw == String.class) {
            return constraint(field, OneOf.class)
                    .map(words -> "one of " + String.join(", ", words.value()))
                    .or(() -> constraint(field, MaxLength.class)
                            .map(length -> "a string of at most " + length.value() + " characters"))
                    .orElse("a string");
        }
        if (raw == List.class) {
            Type element = ApiField.elementType(type);
            if (element.equals(Integer.class)) {
                return "a list of whole numbers";
            }
            return element.equals(String.class) ? "a list of strings" : "a list of objects";
        }
        return raw == Instant.class ? "a time such as 2030-01-31T12:00:00Z" : "an object";
    }

    /** Describes a rejected value. Does not quote one that may be or contain a password. */
    static String describe(@Nullable Object given, Class<?> expected) {
        if (given instanceof JsonObject || given instanceof JsonArray) {
            return given instanceof JsonObject ? "an object" : "a list";
        }
        if (given instanceof String text) {
            boolean isQuoted = text.length() <= QUOTED_CHARS_MAX
                    && expected != Map.class
                    && expected != List.class
                    && !expected.isRecord();
            return isQuoted ? "'" + text + "'" : "a string of " + text.length() + " characters";
        }
        if (given instanceof Number && expected == String.class) {
            return "a number";
        }
        return given instanceof Double real && real % 1 != 0 ? "the fraction " + real : String.valueOf(given);
    }
}
