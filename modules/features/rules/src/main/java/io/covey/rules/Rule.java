package io.covey.rules;

import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.EventTopics;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Selects messages by topic and turns each into zero or more rows. Immutable and thread-safe. */
public final class Rule {
    /** Completes a warning that begins with one of the {@link #missingEventFields}. */
    public static final String MISSING_EVENT_FIELD = "never has a value, because the selected events lack this field";

    private final List<String> topicFilters;
    private final Function<RuleInput, List<Row>> statement;

    private final OutputColumns output;

    /** The columns of the message that the statement reads. */
    private final List<String> read;

    private Rule(
            List<String> topicFilters,
            List<String> read,
            OutputColumns output,
            Function<RuleInput, List<Row>> statement) {
        this.read = read;
        this.output = output;
        this.topicFilters =
                topicFilters.stream().map(EventTopics::canonical).distinct().toList();
        this.statement = statement;
    }

    /**
     * Compiles a SELECT or FOREACH statement. Its local time zone is the JVM's.
     *
     * @throws RuleSyntaxException if the syntax, a function, a regular expression or a Topic Filter is invalid
     */
    public static Rule parse(String sql) {
        return parse(sql, ZoneId.systemDefault());
    }

    /** Like {@link #parse(String)}, with the time zone that the time functions call {@code 'local'}. */
    public static Rule parse(String sql, ZoneId localZone) {
        return parse(sql, localZone, FunctionTable.BUILT_IN, RuleInput.COLUMNS);
    }

    /** Like {@link #parse(String)}, with the functions of plugins. */
    public static Rule parse(String sql, FunctionTable functions) {
        return parse(sql, ZoneId.systemDefault(), functions, RuleInput.COLUMNS);
    }

    /** Like {@link #parse(String, FunctionTable)}, for inputs from {@link RuleInput#ofRecord}. FROM names Kafka topics. */
    public static Rule parseForRecords(String sql, FunctionTable functions) {
        return parse(sql, ZoneId.systemDefault(), functions, RuleInput.RECORD_COLUMNS);
    }

    /** Like {@link #ofTopics}, for inputs from {@link RuleInput#ofRecord}. Its rows cannot be stored. */
    public static Rule ofRecords(List<String> topics) {
        OutputColumns output = new OutputColumns(topics, RuleInput.RECORD_COLUMNS);
        output.addStar();
        return new Rule(topics, List.of(), output, input -> List.of(Row.ofRecord(input)));
    }

    private static Rule parse(String sql, ZoneId localZone, FunctionTable functions, List<String> inputs) {
        RuleSqlParser.StatementContext tree = SyntaxCheck.parse(sql);
        List<String> filters = StatementCompiler.topicFilters(tree);
        StatementCompiler compiler = new StatementCompiler(localZone, filters, inputs, functions);
        Statement statement = compiler.statement(tree);
        return new Rule(filters, compiler.inputColumns(), compiler.output(), statement::run);
    }

    /**
     * Returns a rule that turns every message on these topics into one {@linkplain Row#isPassThrough pass-through} row.
     *
     * @throws IllegalArgumentException if there is no filter, or one that a rule cannot select from
     */
    public static Rule ofTopics(List<String> topicFilters) {
        if (topicFilters.isEmpty()) {
            throw new IllegalArgumentException("at least one Topic Filter is required");
        }
        for (String filter : topicFilters) {
            String problem = problemOf(filter);
            if (problem != null) {
                throw new IllegalArgumentException(problem);
            }
        }
        OutputColumns output = new OutputColumns(topicFilters, RuleInput.COLUMNS);
        output.addStar();
        return new Rule(topicFilters, List.of(), output, input -> List.of(Row.ofMessage(input)));
    }

    /** Returns a rule that fails with this error on every message on these topics. */
    public static Rule failing(List<String> topicFilters, String error) {
        return new Rule(topicFilters, List.of(), new OutputColumns(topicFilters, RuleInput.COLUMNS), input -> {
            throw new RuleException(RuleException.Reason.PLUGIN_ERROR, error);
        });
    }

    /** Returns why a rule cannot select from this Topic Filter, or null if it can. */
    static @Nullable String problemOf(String filter) {
        String quoted = "\"" + Values.excerpt(filter) + "\"";
        if (!TopicFilters.isValidFilter(filter)) {
            return quoted + " is not a valid Topic Filter: it must not be empty, + and # must be whole levels, and #"
                    + " must be last";
        }
        if (TopicFilters.isShared(TopicFilters.canonical(filter))) {
            return quoted + " is a Shared Subscription; use its Topic Filter without the prefix";
        }
        if (EventTopics.isUnderEvents(filter) && EventTopics.interestOf(EventTopics.canonical(filter)) == 0) {
            return quoted + " matches no client event; the events are "
                    + Arrays.stream(EventKind.values()).map(EventKind::topic).collect(Collectors.joining(", "));
        }
        if (filter.startsWith("$bridges/") || filter.startsWith("$sources/")) {
            return quoted + " is an EMQX data source; select from the local topics of a bridge instead";
        }
        return null;
    }

    /** Returns the distinct Topic Filters. They can overlap: evaluate the rule once per message, not per filter. */
    public List<String> topicFilters() {
        return topicFilters;
    }

    /** Returns the names of the columns that can have a value. */
    public List<String> columns() {
        return output.names();
    }

    /** Returns the fields of EMQX's events that this rule reads, and that none of its events has. */
    public List<String> missingEventFields() {
        return read.stream()
                .filter(name -> EventColumns.isMissing(name, topicFilters))
                .toList();
    }

    /** Returns whether any row of this rule can have a value for a placeholder. */
    public boolean canSupply(Template.Placeholder placeholder) {
        return placeholder.isSuppliedBy(output);
    }

    /**
     * Returns a placeholder that fails on a row without its column, if this rule always selects that column. Such a
     * row is from another rule, so its missing value does not mean that the message had none.
     */
    public Template.Placeholder require(Template.Placeholder placeholder) {
        return placeholder.requiring(output);
    }

    /** Returns whether one of the Topic Filters matches this Topic Name. */
    public boolean matches(String topic) {
        for (int i = 0; i < topicFilters.size(); i++) {
            if (TopicFilters.matches(topicFilters.get(i), topic)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the rows for a message: none if its topic or a condition does not match.
     *
     * @throws RuleException if the rule fails on this message; it then has no output
     */
    public List<Row> evaluate(RuleInput input) {
        try {
            String topic = input.message().topic();
            boolean selected = matches(topic) || (Namespace.isScoped(topic) && matches(Namespace.local(topic)));
            return selected ? statement.apply(input) : List.of();
        } catch (RuleException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new RuleException(e); // Even a bug must not reach the publisher or the other rules.
        }
    }
}
