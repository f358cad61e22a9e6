package io.covey.sink;

import io.covey.broker.sink.SinkPort;
import io.covey.broker.sink.SinkQueueReader;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import io.covey.rules.Rule;
import io.covey.rules.RuleException;
import io.covey.rules.RuleInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves the oldest dead letters of a sink back to its queues, where they get new positions. It takes only letters that
 * existed at its start, so rows that fail again do not circle. A letter that holds an original message passes the
 * current rule. Confined to the event loop of its port.
 */
final class DeadLetterReplay implements SinkQueueReader.Listener {
    private static final int RECEIVE_MAXIMUM = 256;

    /** A replay starts no copy after this time, so that its response precedes the timeouts of clients and proxies. */
    static final int SLICE_MICROS = 8_000_000;

    static final int TIMEOUT_MICROS = 25_000_000;

    private final SinkSettings sink;
    private final SinkPort port;
    private final String dataId;
    private final LongSupplier random;
    private final QueueEntries entries = new QueueEntries();
    private final CompletableFuture<ReplayResult> result = new CompletableFuture<>();
    private @Nullable SinkQueueReader reader;
    private String source = "";
    private final long max;
    private long wanted;
    private long replayed;
    private long failed;
    private long filtered;
    private boolean copying;
    private boolean timeIsUp;

    DeadLetterReplay(SinkSettings sink, long max, SinkPort port, Sinks.Environment environment) {
        this.sink = sink;
        this.max = max;
        this.port = port;
        this.dataId = environment.dataId().get();
        this.random = new SplittableRandom(environment.random().getAsLong())::nextLong;
    }

    /** Returns the future outcome, which never completes exceptionally. Thread-safe. */
    CompletableFuture<ReplayResult> result() {
        return result;
    }

    void start() {
        var unusedSlice = port.loop().schedule(SLICE_MICROS, () -> timeIsUp = true);
        var unusedTimeout = port.loop().schedule(TIMEOUT_MICROS, () -> fail("the queues of the sink did not respond"));
        withQueue(this::open);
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

    private void open(Result.SinkQueueList.@Nullable Queue queue) {
        wanted = queue == null ? 0 : Math.min(max, queue.messages());
        if (queue == null || wanted == 0 || result.isDone()) {
            result.complete(new ReplayResult(0, 0, null));
        } else {
            source = dataId + "/" + queue.id() + "/" + queue.token();
            reader = port.open(queue, RECEIVE_MAXIMUM, this);
        }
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
        if (!copying) {
            copying = true;
            port.loop().atEndOfTurn(this::copy);
        }
    }

    @Override
    public void fenced() {
        fail("another replay has taken over, or the dead letters were purged");
    }

    private void copy() {
        int count = (int) Math.min(entries.size(), wanted - replayed);
        copying = count > 0;
        if (copying && !result.isDone()) {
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
                        copied(copied, rejection);
                    });
        }
    }

    private QueueEntries.Append convert(Message letter) {
        Message entry = DeadLetter.unwrap(letter);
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
            return keep(DeadLetter.wrap(entry, "the rule no longer selects from this topic"));
        }
        try {
            RuleInput input = row.record().row().input(random);
            return new QueueEntries.Append(
                    queue,
                    rule.evaluate(input).stream()
                            .map(output -> QueuedRow.encode(input, row.republishedBy(), output))
                            .toList());
        } catch (RuleException failure) {
            return keep(DeadLetter.ofRuleFailure(entry, failure));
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

    private void copied(int count, @Nullable QuotaReason rejection) {
        SinkQueueReader open = Objects.requireNonNull(reader);
        entries.acknowledge(count, open);
        replayed += count;
        if (rejection != null) {
            fail("the sink has exceeded a quota: " + rejection.name().toLowerCase(Locale.ROOT));
        } else if (replayed < wanted && !timeIsUp) {
            copy();
        } else {
            open.close();
            // The listing follows the acknowledgements in the same lane, so the caller sees the letters gone.
            withQueue(after -> result.complete(new ReplayResult(replayed, failed, filtered, wanted - replayed, null)));
        }
    }

    /** Ends the replay with an error, unless it has ended. */
    void fail(String reason) {
        if (reader != null) {
            reader.close();
        }
        result.complete(ReplayResult.of(replayed, wanted, reason).withRuleOutcomes(failed, filtered));
    }
}
