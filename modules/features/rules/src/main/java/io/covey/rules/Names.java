package io.covey.rules;

import io.covey.rules.expression.Expression;
import io.covey.rules.expression.FieldPath;
import io.covey.rules.expression.Scope;
import io.covey.rules.value.Nil;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides at load time what a name refers to: an alias of DO, the item of FOREACH, an alias of SELECT or FOREACH, or a
 * column of the message, in this order.
 */
final class Names {
    private static final String PAYLOAD = "payload";

    /** The aliases so far, each with whether it was assigned as a whole, and not only a field of it. */
    private final Map<String, Boolean> selected = new HashMap<>();

    private final Map<String, Boolean> itemColumns = new HashMap<>();
    private final Set<String> columns = new LinkedHashSet<>();
    private @Nullable String item;
    private boolean isSelectComplete;

    void defineAlias(String name, boolean isWhole) {
        (item == null ? selected : itemColumns).merge(name, isWhole, Boolean::logicalOr);
    }

    /** Returns the aliases so far of the field list that is being compiled. */
    Set<String> aliases() {
        return Set.copyOf((item == null ? selected : itemColumns).keySet());
    }

    /** Ends the list of SELECT or FOREACH. From now on, an alias hides a column even if its own value is missing. */
    void completeSelect() {
        isSelectComplete = true;
    }

    /** Starts INCASE and DO. */
    void defineItem(String name) {
        item = name;
    }

    /** Returns the names that the statement has used so far, and that can only refer to columns of the message. */
    List<String> columns() {
        return List.copyOf(columns);
    }

    boolean isDefined(String name) {
        return name.equals(item) || selected.containsKey(name) || itemColumns.containsKey(name);
    }

    Expression reference(String name, FieldPath path) {
        Expression reference = name.equals(item) ? scope -> path.get(scope.item, scope) : outsideLoop(name, path);
        return itemColumns.containsKey(name)
                ? firstPresent(alias(scope -> scope.itemColumns, name, path), reference)
                : reference;
    }

    private Expression outsideLoop(String name, FieldPath path) {
        Expression column = name.equals(PAYLOAD) && !path.steps().isEmpty()
                ? scope -> path.get(scope.payload(), scope)
                : scope -> path.get(scope.input().column(name, scope.budget), scope);
        Boolean isWhole = selected.get(name);
        if (isWhole == null) {
            if (!itemColumns.containsKey(name)) {
                columns.add(name);
            }
            return column;
        }
        Expression alias = alias(scope -> scope.selected, name, path);
        return isWhole && isSelectComplete && !name.equals(PAYLOAD) ? alias : firstPresent(alias, column);
    }

    private static Expression alias(Function<Scope, Map<String, Object>> columns, String name, FieldPath path) {
        return scope -> path.get(columns.apply(scope).getOrDefault(name, Nil.MISSING), scope);
    }

    private static Expression firstPresent(Expression first, Expression second) {
        return scope -> {
            Object value = first.evaluate(scope);
            return value == Nil.MISSING ? second.evaluate(scope) : value;
        };
    }
}
