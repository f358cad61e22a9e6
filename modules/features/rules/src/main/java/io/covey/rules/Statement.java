package io.covey.rules;

import io.covey.rules.expression.Expression;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.expression.Scope;
import io.covey.rules.value.Budget;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.RuleException.Reason;
import io.covey.rules.value.Values;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A compiled SELECT or FOREACH statement. The fields are evaluated before WHERE, which can use their aliases.
 *
 * @param steps the cost of evaluating the fields and WHERE once, without their data
 */
record Statement(
        List<Field> fields, Expression where, @Nullable Loop loop, int steps, ZoneId localZone) {
    /** One entry of a field list. */
    @FunctionalInterface
    interface Field {
        void addTo(Map<String, Object> columns, Scope scope);
    }

    /** The part of FOREACH that runs for each element of {@code array}, at the cost of {@code steps}. */
    record Loop(Expression array, Expression inCase, List<Field> fields, int steps) {}

    List<Row> run(RuleInput input) {
        Scope scope = new Scope(input, localZone);
        scope.budget.charge(steps);
        scope.selected = new LinkedHashMap<>();
        addAll(fields, scope.selected, scope);
        if (!where.test(scope)) {
            return List.of();
        }
        return loop == null
                ? List.of(Row.ofColumns(scope.selected, scope.budget, Budget.OUTPUT_BYTES_MAX))
                : forEach(loop, scope);
    }

    private static List<Row> forEach(Loop loop, Scope scope) {
        if (!(loop.array().evaluate(scope) instanceof List<?> items)) {
            return List.of();
        }
        List<Row> rows = new ArrayList<>();
        int capacity = Budget.OUTPUT_BYTES_MAX;
        for (Object item : Values.list(items)) {
            scope.budget.charge(loop.steps());
            scope.item = item;
            if (!loop.inCase().test(scope)) {
                continue;
            }
            if (rows.size() == Budget.ROWS_MAX) {
                throw new RuleException(
                        Reason.OUTPUT_LIMIT, "the limit of " + Budget.ROWS_MAX + " rows per message is exceeded");
            }
            scope.itemColumns = new LinkedHashMap<>();
            addAll(loop.fields(), scope.itemColumns, scope);
            Row row = Row.ofColumns(scope.itemColumns, scope.budget, capacity);
            capacity -= row.encode().length;
            rows.add(row);
        }
        return rows;
    }

    private static void addAll(List<Field> fields, Map<String, Object> columns, Scope scope) {
        for (int i = 0; i < fields.size(); i++) {
            fields.get(i).addTo(columns, scope);
        }
    }
}
