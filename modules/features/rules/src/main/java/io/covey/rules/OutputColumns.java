package io.covey.rules;

import io.covey.protocol.topic.EventTopics;
import io.covey.rules.expression.FieldPath;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The columns of a rule's rows, as far as they are known at load time. A column is a path of keys. */
final class OutputColumns {
    private final Set<List<Object>> columns = new LinkedHashSet<>();

    /** Whether the rule selects from client events, whose fields vary. */
    private final boolean ofEvents;

    private final List<String> topicFilters;
    private final List<String> inputs;

    private boolean hasStar;

    /** @param inputs the columns of the rule's input */
    OutputColumns(List<String> topicFilters, List<String> inputs) {
        this.topicFilters = topicFilters;
        this.inputs = inputs;
        this.ofEvents = topicFilters.stream().anyMatch(EventTopics::isUnderEvents);
    }

    /** Returns whether a message can have a column of this name. */
    boolean isInput(String name) {
        return ofEvents ? !EventColumns.isMissing(name, topicFilters) : inputs.contains(name);
    }

    /** Adds a column, up to its first array position. */
    void add(String name, FieldPath path) {
        List<Object> keys = new ArrayList<>(List.of(name));
        path.steps().stream()
                .takeWhile(FieldPath.Key.class::isInstance)
                .forEach(step -> keys.add(((FieldPath.Key) step).name()));
        columns.add(List.copyOf(keys));
    }

    void addStar() {
        hasStar = true;
    }

    void addAll(OutputColumns other) {
        columns.addAll(other.columns);
    }

    /** Returns the leading steps of a path that every row has, or null if no row can have a value at the path. */
    @Nullable
    List<Object> guaranteedPrefix(List<Object> path) {
        if (path.isEmpty()) {
            return path;
        }
        List<Object> shortest = null;
        for (List<Object> column : columns) {
            List<Object> prefix = path.subList(0, Math.min(column.size(), path.size()));
            if (prefix.equals(column.subList(0, prefix.size()))
                    && (shortest == null || prefix.size() < shortest.size())) {
                shortest = prefix;
            }
        }
        if (hasStar && isInput(path.get(0).toString())) {
            return path.subList(0, ofEvents && shortest == null ? 0 : 1);
        }
        return shortest;
    }

    List<String> names() {
        return Stream.concat(
                        columns.stream().map(OutputColumns::nameOf),
                        hasStar ? inputs.stream().filter(this::isInput) : Stream.empty())
                .distinct()
                .toList();
    }

    static String nameOf(List<Object> column) {
        return column.stream().map(Object::toString).collect(Collectors.joining("."));
    }
}
