package io.covey.rules;

import io.covey.rules.RuleException.Reason;
import java.time.ZoneId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of one evaluation of a rule. */
final class Scope {
    /** The parser's exception has a stack trace. */
    private static final int INVALID_JSON_STEPS = 1000;

    final Budget budget = new Budget();
    final ZoneId localZone;

    /** The columns that SELECT or FOREACH has produced so far. */
    Map<String, Object> selected = Map.of();

    /** The columns that DO has produced so far for the current item. */
    Map<String, Object> itemColumns = Map.of();

    /** The current element of FOREACH. */
    Object item = Nil.MISSING;

    private final @Nullable RuleInput input;
    private @Nullable Object payload;
    private Object lastString = Nil.MISSING;
    private Object lastParsed = Nil.MISSING;

    /** Creates a scope for a message, or without one for an expression that is evaluated at load time. */
    Scope(@Nullable RuleInput input, ZoneId localZone) {
        this.input = input;
        this.localZone = localZone;
    }

    RuleInput input() {
        if (input == null) {
            throw RuleException.invalid("the value must not depend on the message");
        }
        return input;
    }

    /** Returns the parsed payload, and fails if it is not JSON. */
    Object payload() {
        if (payload == null) {
            payload = input().isEvent() ? container(input().column("payload", budget)) : input().parsedPayload(budget);
        }
        return payload;
    }

    /** Parses a string, and fails if it is not JSON. */
    Object parse(Object string) {
        return isPayload(string) ? payload() : JsonReader.read(Values.bytes(string), budget);
    }

    /** Returns a value for a path to lead into: a string is parsed. If it is not JSON, only the payload fails. */
    @SuppressWarnings("ReferenceEquality") // Comparing the content would cost as much as parsing it.
    Object container(Object value) {
        if (!Values.isString(value)) {
            return value;
        }
        if (value != lastString) {
            lastParsed = parseOrMissing(value);
            lastString = value;
        }
        return lastParsed;
    }

    private Object parseOrMissing(Object string) {
        try {
            return parse(string);
        } catch (RuleException e) {
            if (e.reason() != Reason.INVALID_JSON || isPayload(string)) {
                throw e;
            }
            budget.charge(INVALID_JSON_STEPS);
            return Nil.MISSING;
        }
    }

    private boolean isPayload(Object value) {
        return input != null && value == input.message().payload();
    }
}
