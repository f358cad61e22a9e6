package io.covey.rules.expression;

import io.covey.rules.value.Budget;
import io.covey.rules.value.Nil;
import io.covey.rules.value.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The keys and array positions that follow a name, as in {@code .probes[1].name}. */
public record FieldPath(List<Step> steps) {
    public sealed interface Step {}

    public record Key(String name) implements Step {}

    /** A position from 1, or from the end if negative. As a target, {@code [0]} prepends and {@code [-0]} appends. */
    public record Index(Expression position, boolean isMinusZero) implements Step {}

    /** Returns the value that the path leads to, or {@link Nil#MISSING}. */
    public Object get(Object root, Scope scope) {
        Object value = root;
        for (int i = 0; i < steps.size(); i++) {
            value = child(scope.container(value), steps.get(i), scope);
        }
        return value;
    }

    private static Object child(Object container, Step step, Scope scope) {
        if (step instanceof Key key) {
            return container instanceof Map ? Values.map(container).getOrDefault(key.name(), Nil.MISSING) : Nil.MISSING;
        }
        if (!(container instanceof List)) {
            return Nil.MISSING;
        }
        Object position = ((Index) step).position().evaluate(scope);
        return position instanceof Nil ? Nil.MISSING : Values.element(Values.list(container), Values.integer(position));
    }

    /** Returns a copy of {@code root} with the value at this path, creating maps and arrays on the way. */
    public Object put(Object root, Object value, Scope scope) {
        Budget.checkDepth(steps.size());
        return put(root, 0, value, scope);
    }

    private Object put(Object current, int depth, Object value, Scope scope) {
        if (depth == steps.size()) {
            return value;
        }
        Object container = scope.container(current);
        Step step = steps.get(depth);
        Object child = put(child(container, step, scope), depth + 1, value, scope);
        if (step instanceof Key key) {
            Map<String, Object> old = container instanceof Map ? Values.map(container) : Map.of();
            scope.budget.charge(4 + 2L * old.size());
            Map<String, Object> fields = new LinkedHashMap<>(old);
            fields.put(key.name(), child);
            return fields;
        }
        return withElement(container instanceof List ? Values.list(container) : List.of(), (Index) step, child, scope);
    }

    private static List<Object> withElement(List<Object> old, Index step, Object element, Scope scope) {
        scope.budget.charge(4 + old.size());
        List<Object> items = new ArrayList<>(old);
        long position = Values.integer(step.position().evaluate(scope));
        long index = position < 0 ? items.size() + position : position - 1;
        if (step.isMinusZero() || index >= items.size()) {
            items.add(element);
        } else if (index < 0) {
            items.add(0, element);
        } else {
            items.set((int) index, element);
        }
        return items;
    }
}
