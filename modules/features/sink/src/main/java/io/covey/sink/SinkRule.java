package io.covey.sink;

import io.covey.rules.Rule;
import io.covey.rules.expression.FunctionTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What a node needs to queue the rows of a sink that only other nodes have. It has no target and no credentials.
 *
 * @param sql the text of the rule, or empty if the sink has only Topic Filters
 * @param topics the Topic Filters as configured
 * @param filters the Topic Filters in each of the selected tenants
 * @param overflow the name of a {@link SinkSettings.Overflow}
 */
public record SinkRule(
        String name,
        String sql,
        List<String> topics,
        List<String> filters,
        int queues,
        long bytesMax,
        long deadLetterBytesMax,
        String overflow) {

    static SinkRule of(SinkSettings sink) {
        SinkSettings.Selection selection = sink.selection;
        return new SinkRule(
                sink.name,
                selection.sql(),
                selection.rule().topicFilters(),
                selection.filters(),
                selection.queues(),
                selection.bytesMax(),
                selection.deadLetterBytesMax(),
                selection.overflow().name());
    }

    /** Returns the settings of a sink that queues rows, and leaves their delivery to the other nodes. */
    SinkSettings toSettings(FunctionTable functions) {
        return new SinkSettings(
                name,
                "",
                new SinkSettings.Selection(
                        compile(functions),
                        filters,
                        sql,
                        true,
                        queues,
                        bytesMax,
                        deadLetterBytesMax,
                        SinkSettings.Overflow.valueOf(overflow),
                        List.of()),
                new SinkSettings.Delivery(
                        () -> {
                            throw new IllegalStateException("sink " + name + " has no target on this node");
                        },
                        true,
                        Duration.ZERO,
                        Duration.ZERO,
                        0,
                        Map.of()));
    }

    /** If this node lacks a plugin's function, the messages become dead letters, which another node can replay. */
    private Rule compile(FunctionTable functions) {
        try {
            return sql.isEmpty() ? Rule.ofTopics(topics) : Rule.parse(sql, functions);
        } catch (IllegalArgumentException invalid) {
            return Rule.failing(topics, "the publisher's node cannot compile the rule: " + invalid.getMessage());
        }
    }
}
