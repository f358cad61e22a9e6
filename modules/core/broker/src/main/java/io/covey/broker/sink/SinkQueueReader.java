package io.covey.broker.sink;

import io.covey.broker.delivery.HintRouter;
import io.covey.broker.delivery.ScheduledResequencer;
import io.covey.broker.lane.Lane;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.publish.SinkQueues;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Consumes one queue of a sink, in order and without gaps. Opening the queue fences its previous reader
 * [single session owner]. A message keeps its sequence and its publish time until it is acknowledged, also for the next
 * reader. Confined to the shard's event loop.
 */
public final class SinkQueueReader implements HintRouter.Reader {

    private static final long NOT_OPEN = -1;
    private static final long[] NONE = {};

    private final ShardAddress self;
    private final HintRouter hints;
    private final String id;
    private final Lane lane;
    private final Listener listener;
    private final RowStream stream;

    private long epoch = NOT_OPEN;

    private boolean fetching;
    private boolean fetchAgain;
    private boolean closed;

    /** Receives the events of a reader on its event loop. No method is called after {@link #close}. */
    public interface Listener {
        /**
         * Reports that this reader owns the queue.
         *
         * @param incarnation changes if the queue is deleted and created again
         */
        void opened(long incarnation, long epoch);

        /** Delivers the next message. Its publish time is the time of its append, and never decreases. */
        void received(long sequence, Message message);

        /** Reports that another reader owns the queue, or that it was deleted. This reader is closed. */
        void fenced();
    }

    SinkQueueReader(ShardAddress self, EventLoop loop, HintRouter hints, Lane lane, String id, Listener listener) {
        this.self = self;
        this.stream = new RowStream(loop);
        this.hints = hints;
        this.id = id;
        this.lane = lane;
        this.listener = listener;
    }

    void open(String token, int receiveMaximum) {
        Command open = new Command.OpenSession(
                id,
                self,
                false,
                SinkQueues.EXPIRY_SECONDS,
                receiveMaximum,
                null,
                Command.OpenSession.IMMEDIATE,
                QueueLimits.SINK,
                token);
        lane.submit(open, true, this::opened);
    }

    private void opened(Result result) {
        if (!(result instanceof Result.SessionOpened opened)) {
            fence();
            return;
        }
        epoch = opened.epoch();
        if (closed) {
            release();
            return;
        }
        if (!opened.predecessors().isEmpty()) {
            lane.submit(new Command.CompleteTakeover(id, epoch), false, completed -> {});
        }
        List<QueueEntry> entries = opened.entries();
        stream.skipTo(entries.isEmpty() ? opened.nextSequence() : entries.get(0).sequence());
        listener.opened(opened.incarnation(), epoch);
        dispatched(entries, opened.nextSequence());
        if (fetchAgain) {
            fetch();
        }
    }

    /** Removes the messages from {@code first} to {@code last} from the queue. All earlier ones must be removed. */
    public void acknowledge(long first, long last) {
        if (!closed) {
            long[] released = LongStream.rangeClosed(first, last).toArray();
            lane.submit(new Command.Acknowledge(id, epoch, released, NONE), true, this::confirmed);
        }
    }

    /** Compares this reader with a listing of its queue, which reveals a lost last hint and a takeover. */
    public void reconcile(Result.SinkQueueList.Queue listed) {
        if (epoch == NOT_OPEN || closed || listed.epoch() < epoch) {
            return;
        }
        if (listed.epoch() > epoch || !listed.open()) {
            fence();
        } else {
            dispatched(List.of(), listed.nextSequence());
        }
    }

    /** Releases the queue after the pending acknowledgements. Idempotent. */
    public void close() {
        if (!closed) {
            closed = true;
            hints.unregister(id, this);
            if (epoch != NOT_OPEN) {
                release();
            }
        }
    }

    private void release() {
        lane.submit(new Command.CloseSession(id, epoch, -1, false, -1), true, result -> {});
    }

    @Override
    public void fence() {
        if (!closed) {
            closed = true;
            hints.unregister(id, this);
            listener.fenced();
        }
    }

    @Override
    public void hinted(long hintEpoch, long sequence, Message message) {
        if (epoch == NOT_OPEN) {
            fetchAgain = true;
        } else if (hintEpoch == epoch) {
            long now = stream.nowMillis();
            stream.offer(sequence, message, now);
            stream.advance(now);
        }
    }

    @Override
    public void fetch() {
        fetchAgain = fetching || epoch == NOT_OPEN;
        if (fetchAgain || closed) {
            return;
        }
        fetching = true;
        lane.submit(new Command.Fetch(id, epoch, stream.nextSequence()), true, result -> {
            fetching = false;
            confirmed(result);
            if (fetchAgain) {
                fetch();
            }
        });
    }

    private void confirmed(Result result) {
        if (result instanceof Result.Dispatched dispatched) {
            dispatched(dispatched.entries(), dispatched.nextSequence());
        } else {
            fence();
        }
    }

    private void dispatched(List<QueueEntry> entries, long below) {
        long now = stream.nowMillis();
        for (int i = 0; i < entries.size(); i++) {
            stream.offer(entries.get(i).sequence(), entries.get(i).message(), now);
        }
        stream.expect(below);
        stream.responded(now);
    }

    private final class RowStream extends ScheduledResequencer<Message> {
        RowStream(EventLoop loop) {
            super(loop, 0);
        }

        @Override
        protected void deliver(long sequence, Message message, long nowMillis) {
            listener.received(sequence, message);
        }

        @Override
        protected void fetch(long fromSequence) {
            if (!fetching) {
                SinkQueueReader.this.fetch();
            }
        }

        @Override
        protected boolean isPaused() {
            return closed;
        }
    }
}
