package io.covey.validation;

import io.covey.broker.publish.MessageValidator;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.publish.Violation;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.model.SessionKind;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.FilterEntry;
import io.covey.routing.TopicTrie;
import io.covey.rules.expression.RuleInput;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the validations of a topic in a trie, and applies them by name. Confined to one shard's event loop. */
final class ShardValidator implements MessageValidator {
    private final Validations validations;
    private final BitSet matched = new BitSet();
    private final Consumer<Route> collector = this::collect;
    private List<ValidationMonitor> indexed = List.of();
    private TopicTrie<Route> routes = new TopicTrie<>();

    private record Route(String filter, int index) implements FilterEntry {
        @Override
        public int wants() {
            return 0;
        }
    }

    ShardValidator(Validations validations) {
        this.validations = validations;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a reload replaces the list
    public boolean matches(String topic) {
        List<ValidationMonitor> active = validations.active();
        if (active.isEmpty()) {
            return false;
        }
        if (active != indexed) {
            index(active);
        }
        matched.clear();
        routes.match(Namespace.local(topic), collector);
        return !matched.isEmpty();
    }

    private void collect(Route route) {
        matched.set(route.index());
    }

    private void index(List<ValidationMonitor> active) {
        indexed = active;
        routes = new TopicTrie<>();
        for (int i = 0; i < active.size(); i++) {
            for (String filter : active.get(i).validation.topicFilters) {
                routes.add(new Route(filter, i));
            }
        }
    }

    @Override
    public @Nullable Violation validate(SinkInput source, @Nullable Tracer tracer) {
        RuleInput input = validations.inputOf(source);
        List<String> sinks = source.republishedBy();
        String publisher = sinks.isEmpty() || sinks.get(sinks.size() - 1).startsWith(SinkInput.SOURCE_PREFIX)
                ? input.clientId()
                : SessionKind.SINK_QUEUE.clientId(sinks.get(sinks.size() - 1));
        for (int i = matched.nextSetBit(0); i >= 0; i = matched.nextSetBit(i + 1)) {
            ValidationFailure failure = indexed.get(i).check(input, publisher);
            if (failure == null) {
                continue;
            }
            Validation validation = indexed.get(i).validation;
            String detail = "validation " + validation.name + ": " + failure.getMessage();
            if (tracer != null) {
                tracer.invalid(
                        source.clientId(), source.peerAddress(), source.message(), detail, validation.isEnforced());
            }
            if (validation.isEnforced()) {
                return failure.reason().isRetryable()
                        ? Violation.retryable(detail)
                        : new Violation(
                                ReasonCode.PAYLOAD_FORMAT_INVALID,
                                detail,
                                validation.disconnectsV3,
                                validation.keepsDeadLetters);
            }
        }
        return null;
    }
}
