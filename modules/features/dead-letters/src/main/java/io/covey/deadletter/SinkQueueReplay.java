package io.covey.deadletter;

import io.covey.broker.sink.SinkPort;
import io.covey.broker.sink.SinkQueueReader;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.Partitions;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A replay that reads its letters from a sink queue. Confined to the event loop of its port. */
public abstract class SinkQueueReplay extends DeadLetterReplay implements SinkQueueReader.Listener {

    protected final SinkPort port;

    private final String queueId;
    private Result.SinkQueueList.@Nullable Queue listing;
    private @Nullable SinkQueueReader reader;

    protected SinkQueueReplay(SinkPort port, String queueId, long max) {
        super(port.loop(), max);
        this.port = port;
        this.queueId = queueId;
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

    /** Takes over the queue. Returns false if this replay already has. */
    protected final boolean open(int receiveMaximum) {
        boolean isFirst = reader == null;
        if (isFirst) {
            reader = port.open(listing(), receiveMaximum, this);
        }
        return isFirst;
    }

    /** Returns the reader, which exists after {@link #open}. */
    protected final SinkQueueReader reader() {
        return Objects.requireNonNull(reader);
    }

    /** Compares the replay with a listing of its queue, which reveals a lost hint and a takeover. */
    public final void reconcile(Result.SinkQueueList.Queue listed) {
        if (reader != null) {
            reader.reconcile(listed);
        }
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
