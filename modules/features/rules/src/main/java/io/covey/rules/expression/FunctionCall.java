package io.covey.rules.expression;

import io.covey.rules.value.Binary;
import io.covey.rules.value.Budget;
import io.covey.rules.value.JsonText;
import io.covey.rules.value.Nil;
import io.covey.rules.value.Numbers;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One call of a plugin's function. Values are copied in both directions, because the payload and its parsed form are
 * shared with subscribers and other rules. Copying is charged to the rule's budget. The methods throw a
 * {@link RuleException} for a value of the wrong type.
 */
public final class FunctionCall {
    private final Arguments arguments;
    private Object result = Nil.MISSING;
    private boolean decodes;

    FunctionCall(Arguments arguments) {
        this.arguments = arguments;
    }

    /** Creates the exception with which a plugin's function fails the rule. */
    public static RuleException failure(String message) {
        return new RuleException(RuleException.Reason.PLUGIN_ERROR, message);
    }

    /** Creates the exception for a function that is suspended or lacks a class. */
    public static RuleException unavailable(String message) {
        return new RuleException(RuleException.Reason.PLUGIN_ERROR, message, RuleException.Retry.MAY_SUCCEED);
    }

    /** Creates the exception for a call that has timed out. */
    public static RuleException timeout(String message) {
        return new RuleException(RuleException.Reason.PLUGIN_ERROR, message, RuleException.Retry.MAY_TIME_OUT);
    }

    public int size() {
        return arguments.count();
    }

    public String text(int index) {
        return arguments.text(index);
    }

    public byte[] bytes(int index) {
        return arguments.bytes(index).clone();
    }

    public long integer(int index) {
        return arguments.integer(index);
    }

    public Number number(int index) {
        return arguments.number(index);
    }

    /** Returns an argument in JDK types. Bytes that are valid UTF-8 become a string, unless they were decoded. */
    public @Nullable Object get(int index) {
        return exported(arguments.get(index), 0);
    }

    /** Sets the function's value, given in JDK types. Null stands for a missing value. */
    public void complete(@Nullable Object value) {
        result = value == null ? Nil.MISSING : imported(value, 0);
    }

    /** Converts the result of a {@link io.covey.payload.PayloadFormat}, whose byte arrays are no text. */
    static Object ofDecoded(@Nullable Object decoded, Arguments arguments) {
        FunctionCall conversion = new FunctionCall(arguments);
        conversion.decodes = true;
        return conversion.imported(decoded, 0);
    }

    Object result() {
        return result;
    }

    private void charge(Object value, int depth) {
        Budget.checkDepth(depth);
        arguments.budget().charge(1);
        arguments.budget().chargeBytes(Values.stringSize(value));
    }

    private @Nullable Object exported(Object value, int depth) {
        charge(value, depth);
        if (value instanceof List) {
            List<@Nullable Object> items = new ArrayList<>();
            Values.list(value).forEach(item -> items.add(exported(item, depth + 1)));
            return items;
        }
        if (value instanceof Map) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            Values.map(value).forEach((name, field) -> fields.put(name, exported(field, depth + 1)));
            return fields;
        }
        Object scalar = JsonText.export(value);
        return scalar instanceof byte[] bytes ? bytes.clone() : scalar;
    }

    private Object imported(@Nullable Object given, int depth) {
        Object value = given == null ? Nil.NULL : given;
        charge(value, depth);
        if (value instanceof String || value instanceof Boolean || value instanceof Nil) {
            return value;
        }
        if (value instanceof byte[] bytes) {
            return decodes && bytes.length > 0 ? new Binary(bytes) : bytes.clone();
        }
        if (value instanceof Number number) {
            return importedNumber(number);
        }
        if (value instanceof List<?> list) {
            List<Object> items = new ArrayList<>();
            list.forEach(item -> items.add(imported(item, depth + 1)));
            return items;
        }
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> fields = new LinkedHashMap<>();
            map.forEach((key, field) -> {
                if (!(key instanceof String name)) {
                    throw failure("returned a map with a key that is not a string");
                }
                fields.put(name, imported(field, depth + 1));
            });
            return fields;
        }
        throw failure("returned a " + value.getClass().getName()
                + "; expected a String, byte[], Boolean, Number, List, Map or null");
    }

    private Number importedNumber(Number number) {
        if (number instanceof Long || number instanceof Integer) {
            return number.longValue();
        }
        // The text keeps 0.1f from becoming 0.10000000149, and applies the limits of big numbers.
        return number instanceof Double real
                ? Numbers.finite(real)
                : Numbers.parse(number.toString(), arguments.budget());
    }
}
