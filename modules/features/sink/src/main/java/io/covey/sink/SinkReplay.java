package io.covey.sink;

import io.covey.broker.sink.SinkPort;
import io.covey.broker.sink.SinkQueueReader;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.Partitions;
import io.covey.deadletter.DeadLetterReplay;
import io.covey.protocol.Message;
import io.covey.rules.Rule;
import io.covey.rules.RuleException;
import io.covey.rules.RuleInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves a sink's dead letters back to its queues, exactly once and with new positions. A letter that holds an original
 * message passes the current rule. Confined to the event loop of its port.
 */
final class SinkReplay extends DeadLetterReplay implements SinkQueueReader.Listener {
    private static final int RECEIVE_MAXIMUM = 256;

    private final SinkSettings sink;
    private final SinkPort port;
    private final String dataId;
    private final LongSupplier random;
    private final QueueEntries entries = new QueueEntries();
    private @Nullable SinkQueueReader reader;
    private String source = "";
    private Result.SinkQueueList.@Nullable Queue listing;

    /** How many letters the step that waits for entries may move, or 0 if none waits. */
    private long awaited;

    SinkReplay(SinkSettings sink, long max, SinkPort port, Sinks.Environment environment) {
        super(port.loop(), max);
        this.sink = sink;
        this.port = port;
        this.dataId = environment.dataId().get();
        this.random = new SplittableRandom(environment.random().getAsLong())::nextLong;
    }

    @Override
    protected void count(LongConsumer counted) {
        withQueue(queue -> {
            listing = queue;
            counted.accept(queue == null ? 0 : queue.messages());
        });
    }

    private void withQueue(Consumer<Result.SinkQueueList.@Nullable Queue> action) {
        String id = QueueId.deadLettersOf(sink.name);
        port.listQueues(Partitions.ofClient(id, port.partitions()), queues -> action.accept(find(queues, id)));
    }

    private static Result.SinkQueueList.@Nullable Queue find(List<Result.SinkQueueList.Queue> queues, String id) {
        return queues.stream()
                .filter(queue -> queue.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    void reconcile(Result.SinkQueueList.Queue listed) {
        if (reader != null) {
            reader.reconcile(listed);
        }
    }

    @Override
    public void opened(long incarnation, long epoch) {
        source += "/" + incarnation;
    }

    @Override
    public void received(long sequence, Message message) {
        entries.add(sequence, message);
        if (awaited > 0) {
            long remaining = awaited;
            awaited = 0;
            port.loop().atEndOfTurn(() -> move(remaining));
        }
    }

    @Override
    public void fenced() {
        fail("another replay has taken over, or the dead letters were purged");
    }

    @Override
    protected void move(long remaining) {
        if (entries.size() > 0 && !result().isDone()) {
            copy((int) Math.min(entries.size(), remaining));
            return;
        }
        awaited = remaining;
        if (reader == null) {
            Result.SinkQueueList.Queue queue = Objects.requireNonNull(listing);
            source = dataId + "/" + queue.id() + "/" + queue.token();
            reader = port.open(queue, RECEIVE_MAXIMUM, this);
        }
    }

    private void copy(int count) {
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
                    entries.acknowledge(copied, Objects.requireNonNull(reader));
                    moved(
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
        if (append.messages().isEmpty()) {
            filtered++;
        } else if (append.queue().equals(QueueId.deadLettersOf(sink.name))) {
            failed++;
        }
    }

    @Override
    protected void close(Runnable done) {
        if (reader == null) {
            done.run();
        } else {
            reader.close();
            withQueue(after -> done.run()); // the listing follows the acknowledgements in the same lane
        }
    }
}
