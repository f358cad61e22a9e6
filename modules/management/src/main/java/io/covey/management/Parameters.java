package io.covey.management;

import io.vertx.core.MultiMap;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The query parameters of a request. All methods throw {@link ApiException} for a value that is not allowed, with what is. */
final class Parameters {
    private final MultiMap given;

    private Parameters(MultiMap given) {
        this.given = given;
    }

    /** Returns the parameters of a request, whose names {@link ParameterCheck} has validated. */
    static Parameters of(RoutingContext context) {
        return new Parameters(context.queryParams());
    }

    /** The text of a parameter, or null if it is missing or empty. */
    @Nullable
    String text(String name) {
        String value = given.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    /** The text of a parameter that must be there. */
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
            // told below
        }
        throw new ApiException(name + " takes a number from " + min + " to " + max + ", not '" + value + "'");
    }

    /** Whether the parameter is {@code true}; {@code false}, or its absence, means no. */
    boolean flag(String name) {
        return "true".equals(oneOf(name, "false", List.of("true", "false")));
    }

    /** Like {@link #flag}, but null if the parameter is missing. */
    @Nullable
    Boolean choice(String name) {
        return text(name) == null ? null : flag(name);
    }

    /** One of several words, in any letter case. */
    String oneOf(String name, String otherwise, List<String> words) {
        String value = text(name);
        if (value == null) {
            return otherwise;
        }
        String word = value.strip().toLowerCase(Locale.ROOT);
        if (!words.contains(word)) {
            throw new ApiException(name + " takes " + String.join(", ", words) + ", not '" + value + "'");
        }
        return word;
    }
}
