package io.covey.management;

import io.vertx.core.MultiMap;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Parses the query parameters of a request. For an invalid value, every method throws an {@link ApiException} that
 * states the allowed values.
 */
final class Parameters {
    private final MultiMap given;

    private Parameters(MultiMap given) {
        this.given = given;
    }

    /** Returns the parameters of a request, whose names {@link ParameterCheck} has validated. */
    static Parameters of(RoutingContext context) {
        return new Parameters(context.queryParams());
    }

    /** Returns a parameter's value, or null if it is missing or empty. */
    @Nullable
    String text(String name) {
        String value = given.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    /** Returns the value of a required parameter. */
    String required(String name) {
        String value = text(name);
        if (value == null) {
            throw new ApiException("the parameter " + name + " is missing");
        }
        return value;
    }

    long number(String name, long otherwise, long min, long max) {
        String value = text(name);
        if (value == null) {
            return otherwise;
        }
        try {
            long number = Long.parseLong(value.strip());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // reported below, like an out-of-range value
        }
        throw new ApiException(name + " must be a number from " + min + " to " + max + ", not '" + value + "'");
    }

    /** Returns a boolean parameter, or false if it is missing. */
    boolean flag(String name) {
        return "true".equals(oneOf(name, "false", List.of("true", "false")));
    }

    /** Returns a boolean parameter, or null if it is missing. */
    @Nullable
    Boolean choice(String name) {
        return text(name) == null ? null : flag(name);
    }

    /** Returns a parameter that must be one of the given words, ignoring case. */
    String oneOf(String name, String otherwise, List<String> words) {
        String value = text(name);
        if (value == null) {
            return otherwise;
        }
        String word = value.strip().toLowerCase(Locale.ROOT);
        if (!words.contains(word)) {
            throw new ApiException(name + " must be one of " + String.join(", ", words) + ", not '" + value + "'");
        }
        return word;
    }
}
