package io.covey.sink;

import io.covey.broker.sink.SinkPort;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.deadletter.SinkQueueReplay;
import io.covey.protocol.Message;
import io.covey.rules.Rule;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/**
 * Moves a sink's dead letters back to its queues, exactly once and with new positions. A letter that holds an original
 * message passes the current rule. Confined to the event loop of its port.
 */
final class SinkReplay extends SinkQueueReplay {
    private static final int RECEIVE_MAXIMUM = 256;

    /** Stands for a letter that a republish sink would only drop. */
    private static final QueueEntries.Append EXPIRED = new QueueEntries.Append("", List.of());

    private final SinkSettings sink;
    private final String dataId;
    private final LongSupplier random;
    private String source = "";

    SinkReplay(SinkSettings sink, long max, SinkPort port, Sinks.Environment environment) {
        super(port, Owner.SINKS.named(sink.name), max, RECEIVE_MAXIMUM);
        this.sink = sink;
        this.dataId = environment.dataId().get();
        this.random = new SplittableRandom(environment.random().getAsLong())::nextLong;
    }

    @Override
    public void opened(long incarnation, long epoch) {
        source = dataId + "/" + listing().id() + "/" + listing().token() + "/" + incarnation;
    }

    @Override
    protected void replay(int count) {
        QueueEntries entries = new QueueEntries();
        letters.stream().limit(count).forEach(letter -> entries.add(letter.sequence(), letter.message()));
        List<QueueEntries.Append> appends = new ArrayList<>(count);
        entries.copy(
                count,
                port,
                source,
                letter -> {
                    QueueEntries.Append append = convert(letter);
                    appends.add(append);
                    return append;
                },
                (copied, rejection) -> {
                    appends.subList(0, copied).forEach(this::countOutcome);
                    acknowledge(
                            copied,
                            rejection == null
                                    ? ""
                                    : "the sink has exceeded a quota: "
                                            + rejection.name().toLowerCase(Locale.ROOT));
                });
    }

    private QueueEntries.Append convert(Message letter) {
        Message entry = SinkLetters.unwrap(letter);
        QueuedRow row;
        try {
            row = QueuedRow.decode(0, entry);
        } catch (IllegalArgumentException unreadable) {
            return new QueueEntries.Append(sink.queueOf(""), List.of(entry)); // its worker reports the problem again
        }
        if (sink.type.equals(SinkReader.REPUBLISH)
                && row.expiresAtMillis() <= port.loop().clusterMillis()) {
            return EXPIRED;
        }
        String queue = sink.queueOf(row.record().clientId());
        if (!row.record().row().isPassThrough() || sink.selection.sql().isEmpty()) {
            return new QueueEntries.Append(queue, List.of(entry));
        }
        Rule rule = sink.selection.rule();
        if (!rule.matches(entry.topic())) {
            return keep(SinkLetters.wrap(entry, "the rule no longer selects from this topic"));
        }
        try {
            RuleInput input = row.record().row().input(random);
            return new QueueEntries.Append(
                    queue,
                    rule.evaluate(input).stream()
                            .map(output -> QueuedRow.encode(input, row.republishedBy(), row.expiresAtMillis(), output))
                            .toList());
        } catch (RuleException failure) {
            return keep(SinkLetters.ofRuleFailure(entry, failure));
        }
    }

    private QueueEntries.Append keep(Message letter) {
        return new QueueEntries.Append(QueueId.deadLettersOf(sink.name), List.of(letter));
    }

    private void countOutcome(QueueEntries.Append append) {
        if (append.equals(EXPIRED)) {
            expired++;
        } else if (append.messages().isEmpty()) {
            filtered++;
        } else if (append.queue().equals(QueueId.deadLettersOf(sink.name))) {
            failed++;
        }
    }
}
