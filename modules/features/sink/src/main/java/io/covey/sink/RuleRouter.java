package io.covey.sink;

import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkRouter;
import io.covey.broker.spi.SinkTracer;
import io.covey.broker.spi.SinkTracer.Outcome;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SessionKind;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.EventTopics;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.FilterEntry;
import io.covey.routing.TopicTrie;
import io.covey.rules.Row;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Finds the rules for a topic in a trie, and evaluates them. One per shard, confined to its event loop. */
final class RuleRouter implements SinkRouter {
    private static final String INTERNAL_ERROR = "internal_error";
    private static final String SYSTEM_TOPICS = "$SYS/";

    private final TopicTrie<Route> routes = new TopicTrie<>();
    private final List<Target> matched = new ArrayList<>();
    private final Consumer<Route> collector = this::collect;
    private final Map<String, SinkMonitor> monitors = new HashMap<>();
    private final String node;
    private final LongSupplier random;
    private final int eventInterest;
    private final LongUnaryOperator wallMillis;
    private long messageId;

    /** Counts the calls of {@link #matches}, so that a sink with overlapping filters is collected once. */
    private long lookup;

    private enum Admission {
        QUEUE,
        REJECT,
        DROP
    }

    private static final class Target {
        private final Sink sink;
        private long lookup;

        Target(Sink sink) {
            this.sink = sink;
        }
    }

    private record Route(String filter, Target target) implements FilterEntry {
        @Override
        public int wants() {
            return 0;
        }
    }

    RuleRouter(Collection<Sink> sinks, String node, SplittableRandom random, LongUnaryOperator wallMillis) {
        this.wallMillis = wallMillis;
        this.node = node;
        this.random = random::nextLong;
        this.messageId = random.nextLong();
        int interest = 0;
        for (Sink sink : sinks) {
            Target target = new Target(sink);
            monitors.put(sink.settings().name, sink.monitor());
            for (String filter : sink.settings().selection.filters()) {
                if (!Namespace.local(filter).startsWith(SYSTEM_TOPICS)) { // rules see each event once, under $events
                    routes.add(new Route(filter, target));
                    interest |= EventTopics.interestOf(filter);
                }
            }
        }
        this.eventInterest = interest;
    }

    @Override
    public int eventInterest() {
        return eventInterest;
    }

    @Override
    public boolean matches(String topic) {
        lookup++;
        matched.clear();
        routes.match(topic, collector);
        return !matched.isEmpty();
    }

    private void collect(Route route) {
        if (route.target.lookup != lookup) {
            route.target.lookup = lookup;
            matched.add(route.target);
        }
    }

    @Override
    public @Nullable QuotaReason evaluate(
            SinkInput source, List<Command.AppendToSinks.Row> rows, @Nullable SinkTracer tracer) {
        RuleInput input = new RuleInput(
                        source.message(),
                        SinkInput.publicId(source.clientId()),
                        source.identity(),
                        source.peerAddress().isEmpty() ? null : source.peerAddress(),
                        node,
                        wallMillis.applyAsLong(source.message().publishedAtMillis()),
                        messageId++,
                        random)
                .declaring(source.sparkplugMetrics());
        QuotaReason full = null;
        for (int i = 0; i < matched.size(); i++) {
            Sink sink = matched.get(i).sink;
            if (source.republishedBy().contains(sink.settings().name)) {
                // A message passes each republish sink once, so rules that feed each other cannot loop.
                trace(tracer, source, sink, Outcome.LOOP, "");
            } else {
                int before = rows.size();
                Outcome outcome = addRows(sink, source, input, rows, tracer);
                Admission admission = outcome == Outcome.NO_OUTPUT ? Admission.QUEUE : admit(sink, source, outcome);
                if (admission != Admission.QUEUE) {
                    sink.monitor().overLimit.increment();
                    trace(tracer, source, sink, Outcome.FULL, "");
                } else if (outcome == Outcome.MATCHED) {
                    trace(tracer, source, sink, outcome, "");
                }
                if (admission == Admission.DROP) {
                    drop(
                            sink.monitor(),
                            rows.subList(before, rows.size()),
                            source.message().publishedAtMillis());
                }
                if (admission == Admission.REJECT) {
                    String topic = source.message().topic();
                    full = sink.monitor().isByTenant(topic) && sink.monitor().isFullFor(topic)
                            ? QuotaReason.TENANT
                            : QuotaReason.QUEUE;
                }
            }
        }
        return full;
    }

    @Override
    public boolean isFullForTenant(String topic) {
        return matches(topic)
                && matched.stream()
                        .map(target -> target.sink)
                        .anyMatch(sink -> sink.monitor().isByTenant(topic)
                                && sink.monitor().isFullFor(topic)
                                && !dropsWhenFull(sink));
    }

    @Override
    public @Nullable String fullSink(String topic) {
        if (!matches(topic)) {
            return null;
        }
        return matched.stream()
                .map(target -> target.sink)
                .filter(sink -> mayReject(sink, topic))
                .map(sink -> sink.settings().name)
                .findFirst()
                .orElse(null);
    }

    private static boolean mayReject(Sink sink, String topic) {
        DeadLetterLimit letters = sink.monitor().deadLetterLimit;
        return sink.monitor().isFullFor(topic) ? !dropsWhenFull(sink) : letters.isExceeded() && !letters.drops();
    }

    private static boolean dropsWhenFull(Sink sink) {
        return sink.settings().selection.overflow() == SinkSettings.Overflow.DROP;
    }

    private static Admission admit(Sink sink, SinkInput source, Outcome outcome) {
        if (sink.monitor().isFullFor(source.message().topic())) {
            return dropsWhenFull(sink) ? Admission.DROP : Admission.REJECT;
        }
        DeadLetterLimit limit = sink.monitor().deadLetterLimit;
        if (!limit.isExceeded() || outcome != Outcome.RULE_FAILED && !limit.rejects(source.clientId())) {
            return Admission.QUEUE;
        }
        if (limit.drops() || source.message().qos() == QoS.AT_MOST_ONCE) {
            return Admission.DROP; // a rejection would keep the message from the other sinks
        }
        // A bridge or a republish sink would retry, and stall the other devices behind this message.
        return source.republishedBy().isEmpty() && SessionKind.of(source.clientId()) != SessionKind.BRIDGE
                ? Admission.REJECT
                : Admission.QUEUE;
    }

    private static void drop(SinkMonitor monitor, List<Command.AppendToSinks.Row> rows, long nowMillis) {
        monitor.dropped(rows.size(), monitor.isFull() ? "queue-bytes" : "dead-letter-bytes", nowMillis);
        rows.clear();
    }

    @Override
    public void rejected(String sink) {
        SinkMonitor monitor = monitors.get(sink);
        if (monitor != null) {
            monitor.rejected.increment();
        }
    }

    private static void trace(
            @Nullable SinkTracer tracer, SinkInput source, Sink sink, Outcome outcome, String reason) {
        if (tracer != null) {
            tracer.sinkStep(source.clientId(), source.message(), sink.settings().name, outcome, reason);
        }
    }

    /** Adds the output of one rule, or a dead letter if the rule fails. */
    private Outcome addRows(
            Sink sink,
            SinkInput source,
            RuleInput input,
            List<Command.AppendToSinks.Row> rows,
            @Nullable SinkTracer tracer) {
        SinkMonitor monitor = sink.monitor();
        monitor.matched.increment();
        List<Row> output;
        try {
            output = sink.settings().selection.rule().evaluate(input);
        } catch (RuntimeException failure) { // even a bug in a rule must not affect the publisher
            String label =
                    failure instanceof RuleException known ? known.reason().label() : INTERNAL_ERROR;
            monitor.ruleFailed(input.clientId(), source.message(), label, failure);
            trace(tracer, source, sink, Outcome.RULE_FAILED, label);
            Message entry = QueuedRow.encode(
                    input, source.republishedBy(), source.message().expiresAtMillis(), Row.ofMessage(input));
            rows.add(new Command.AppendToSinks.Row(
                    QueueId.deadLettersOf(sink.settings().name), SinkLetters.ofRuleFailure(entry, failure)));
            return Outcome.RULE_FAILED;
        }
        if (output.isEmpty()) {
            trace(tracer, source, sink, Outcome.NO_OUTPUT, "");
            monitor.filtered.increment();
            return Outcome.NO_OUTPUT;
        }
        String queue = sink.settings().queueOf(input.clientId());
        for (int i = 0; i < output.size(); i++) {
            rows.add(new Command.AppendToSinks.Row(
                    queue,
                    QueuedRow.encode(
                            input, source.republishedBy(), source.message().expiresAtMillis(), output.get(i))));
        }
        monitor.rows.add(output.size());
        return Outcome.MATCHED;
    }
}
