package io.covey.rules.expression;

import io.covey.rules.value.Budget;
import io.covey.rules.value.JsonReader;
import io.covey.rules.value.Nil;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.RuleException.Reason;
import io.covey.rules.value.Values;
import java.time.ZoneId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of one evaluation of a rule. */
public final class Scope {
    /** The parser's exception has a stack trace. */
    private static final int INVALID_JSON_STEPS = 1000;

    public final Budget budget = new Budget();
    final ZoneId localZone;

    /** The columns that SELECT or FOREACH has produced so far. */
    public Map<String, Object> selected = Map.of();

    /** The columns that DO has produced so far for the current item. */
    public Map<String, Object> itemColumns = Map.of();

    /** The current element of FOREACH. */
    public Object item = Nil.MISSING;

    private final @Nullable RuleInput input;
    private @Nullable Object payload;
    private Object lastString = Nil.MISSING;
    private Object lastParsed = Nil.MISSING;

    /** Creates a scope for a message, or without one for an expression that is evaluated at load time. */
    public Scope(@Nullable RuleInput input, ZoneId localZone) {
        this.input = input;
        this.localZone = localZone;
    }

    public RuleInput input() {
        if (input == null) {
            throw RuleException.invalid("the value must not depend on the message");
        }
        return input;
    }

    /** Returns the parsed payload, and fails if it is not JSON. */
    public Object payload() {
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
