package io.covey.deadletter;

import io.covey.broker.sink.SinkPort;
import io.covey.broker.sink.SinkQueueReader;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A replay that reads its letters from a sink queue. Confined to the event loop of its port. */
public abstract class SinkQueueReplay extends DeadLetterReplay implements SinkQueueReader.Listener {

    private static final int FETCH_MICROS = 1_000_000;

    protected final SinkPort port;

    /** The letters that have arrived and are not acknowledged, oldest first. */
    protected final ArrayDeque<Letter> letters = new ArrayDeque<>();

    private final int receiveMaximum;

    private final String queueId;
    private Result.SinkQueueList.@Nullable Queue listing;
    private @Nullable SinkQueueReader reader;

    /** How many letters the step that waits for some may move, or 0 if none waits. */
    private long awaited;

    /** An entry of the queue. */
    public record Letter(long sequence, Message message) {}

    protected SinkQueueReplay(SinkPort port, DeadLetterQueueId queue, long max, int receiveMaximum) {
        super(port.loop(), max);
        this.port = port;
        this.queueId = queue.clientId();
        this.receiveMaximum = receiveMaximum;
    }

    /** Moves between one and {@code count} of the first {@link #letters}, and then calls {@link #acknowledge}. */
    protected abstract void replay(int count);

    @Override
    public final void received(long sequence, Message message) {
        letters.add(new Letter(sequence, message));
        if (awaited > 0) {
            long remaining = awaited;
            awaited = 0;
            port.loop().atEndOfTurn(() -> move(remaining));
        }
    }

    @Override
    protected final void move(long remaining) {
        if (isDone()) {
            return;
        }
        if (!letters.isEmpty()) {
            replay((int) Math.min(letters.size(), remaining));
            return;
        }
        awaited = remaining;
        if (reader == null) {
            reader = port.open(listing(), receiveMaximum, this);
            fetchLater(reader);
        }
    }

    /** Polls, because the notification of letters that were loaded from disk may be lost, and so may that of a takeover. */
    private void fetchLater(SinkQueueReader open) {
        var unused = port.loop().schedule(FETCH_MICROS, () -> {
            if (!isDone()) {
                open.fetch();
                fetchLater(open);
            }
        });
    }

    /**
     * Removes the first letters from the queue, and completes the step.
     *
     * @param failure why the replay cannot continue, or the empty string
     */
    protected final void acknowledge(int count, String failure) {
        if (count > 0) {
            long first = letters.element().sequence;
            for (int i = 0; i < count; i++) {
                letters.remove();
            }
            Objects.requireNonNull(reader).acknowledge(first, first + count - 1);
        }
        port.loop().submit(() -> moved(count, failure));
    }

    @Override
    protected final void count(LongConsumer counted) {
        list(queue -> {
            listing = queue;
            counted.accept(queue == null ? 0 : queue.messages());
        });
    }

    private void list(Consumer<Result.SinkQueueList.@Nullable Queue> listed) {
        port.listQueues(
                Partitions.ofClient(queueId, port.partitions()),
                queues -> listed.accept(queues.stream()
                        .filter(queue -> queue.id().equals(queueId))
                        .findFirst()
                        .orElse(null)));
    }

    /** Returns the queue as it was when the letters were counted. There must have been some. */
    protected final Result.SinkQueueList.Queue listing() {
        return Objects.requireNonNull(listing);
    }

    @Override
    public final void fenced() {
        fail("another replay has taken over, or the dead letters were purged");
    }

    @Override
    protected void close(Runnable done) {
        if (reader == null) {
            done.run();
        } else {
            reader.close();
            list(after -> done.run()); // the listing follows the acknowledgements in the same lane
        }
    }
}
