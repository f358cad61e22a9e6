package io.covey.broker;

import io.covey.control.NodeLink;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Carries publishes from this shard to the transient sessions of another shard, in numbered batches. The channel keeps and resends a batch until the
 * receiver has acknowledged it or its node is gone. Owned by the shard's loop.
 *
 * <p>Messages that are not acknowledged fill the channel; its bounds count messages and bytes. From a quarter on, publishers at QoS 0 pause, unless the
 * receiver answers nothing. From a half on, messages of QoS 0 are dropped. When the channel is full, publishers at QoS 1 and 2 pause. All go on when
 * it has drained to a quarter.
 */
final class Channel implements BackPressureSource {
    /** Messages that are not acknowledged. */
    static final int MESSAGES_MAX = 8_192;

    /** Bytes that are not acknowledged. */
    static final long BYTES_MAX = 8L << 20;

    /** Messages in one batch. */
    static final int BATCH_MESSAGES_MAX = 256;

    /** Bytes in one batch, unless a single message is larger. */
    static final int BATCH_BYTES_MAX = 256 << 10;

    /** After this time a batch that is not acknowledged is sent again. */
    static final int RESEND_MILLIS = 200;

    /** A large batch gets one more millisecond for this many bytes, so that it is not resent while it is still in transit. */
    private static final int RESEND_BYTES_PER_MILLI = 16 << 10;

    /** Publishers of QoS 0 do not pause for a receiver that has answered nothing for so long. */
    static final int PATIENCE_MILLIS = 1_000;

    /** Batches resent at a time, the oldest first. */
    static final int RESEND_BATCHES_MAX = 16;

    private final ShardAddress target;
    private final ShardAddress self;
    private final NodeLink link;

    private List<ShardMessage.Publishes.Item> open = new ArrayList<>();
    private int openBytes;
    private final Deque<Sent> unacknowledged = new ArrayDeque<>();
    private long sequence;
    private int messages;
    private long bytes;
    private final List<ShardConnection> paused = new ArrayList<>();
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private boolean closed;
    /** When the receiver answered last; when it owed no answer, when it was sent something next. */
    private long answeredMillis;

    private boolean silent;

    /** Someone who waits until batches up to a number have arrived. */
    private record Waiting(long sequence, Runnable arrived) {}

    private static final class Sent {
        private final ShardMessage.Publishes publishes;
        private final int bytes;
        private long sentMillis;

        private Sent(ShardMessage.Publishes publishes, int bytes, long sentMillis) {
            this.publishes = publishes;
            this.bytes = bytes;
            this.sentMillis = sentMillis;
        }
    }

    Channel(ShardAddress self, ShardAddress target, NodeLink link) {
        this.self = self;
        this.target = target;
        this.link = link;
    }

    ShardAddress target() {
        return target;
    }

    /**
     * Takes a publish, which leaves with the next {@link #flush}, or earlier when a batch is full.
     *
     * @return false when a message of QoS 0 was dropped for lack of room
     */
    boolean offer(ShardMessage.Publishes.Item item, long nowMillis) {
        Message message = item.message();
        if (closed) {
            return true; // the receivers are gone with their node
        }
        if (message.qos() == QoS.AT_MOST_ONCE && (messages >= MESSAGES_MAX / 2 || bytes >= BYTES_MAX / 2)) {
            return false;
        }
        int size = message.sizeBytes() + item.publisher().length();
        if (!open.isEmpty() && openBytes + size > BATCH_BYTES_MAX) {
            flush(nowMillis);
        }
        open.add(item);
        openBytes += size;
        messages++;
        bytes += size;
        if (open.size() == BATCH_MESSAGES_MAX) {
            flush(nowMillis);
        }
        return true;
    }

    /** Whether publishes of QoS 1 and 2 have to wait. */
    boolean isFull() {
        return messages >= MESSAGES_MAX || bytes >= BYTES_MAX;
    }

    /** Whether publishers of QoS 0 have to pause. */
    boolean isBusy() {
        return !silent && isAboveAQuarter();
    }

    private boolean isAboveAQuarter() {
        return messages > MESSAGES_MAX / 4 || bytes > BYTES_MAX / 4;
    }

    /** Sends the publishes that were offered since the last call. */
    void flush(long nowMillis) {
        if (open.isEmpty()) {
            return;
        }
        if (unacknowledged.isEmpty()) {
            answeredMillis = nowMillis;
        }
        ShardMessage.Publishes publishes = new ShardMessage.Publishes(self, ++sequence, open);
        unacknowledged.add(new Sent(publishes, openBytes, nowMillis));
        open = new ArrayList<>();
        openBytes = 0;
        link.send(target, publishes);
    }

    /** The receiver has all batches up to this number. Later ones that were lost are sent again with each such answer. */
    void acknowledged(long upTo, long nowMillis) {
        boolean moved = false;
        while (!unacknowledged.isEmpty() && unacknowledged.getFirst().publishes.sequence() <= upTo) {
            Sent sent = unacknowledged.removeFirst();
            messages -= sent.publishes.items().size();
            bytes -= sent.bytes;
            moved = true;
        }
        if (moved) {
            answeredMillis = nowMillis;
            silent = false;
            resend(nowMillis);
        }
        while (!waiting.isEmpty() && waiting.getFirst().sequence <= upTo) {
            waiting.removeFirst().arrived.run();
        }
        if (!isAboveAQuarter()) {
            resumePaused();
        }
    }

    /** Calls {@code arrived} when the receiver has all publishes that were offered so far, or is gone. Does not send them sooner. */
    void whenReceived(Runnable arrived) {
        if (open.isEmpty() && unacknowledged.isEmpty()) {
            arrived.run();
        } else {
            waiting.add(new Waiting(open.isEmpty() ? sequence : sequence + 1, arrived));
        }
    }

    /** Sends all publishes that were offered so far, and calls {@code arrived} when the receiver has them, or is gone. */
    void whenReceived(long nowMillis, Runnable arrived) {
        flush(nowMillis);
        if (unacknowledged.isEmpty()) {
            arrived.run();
        } else {
            waiting.add(new Waiting(sequence, arrived));
        }
    }

    /** Sends again the batches that have waited too long for an answer. */
    void resend(long nowMillis) {
        if (!silent && !unacknowledged.isEmpty() && nowMillis - answeredMillis >= PATIENCE_MILLIS) {
            silent = true;
            resumePaused(); // publishers above QoS 0 pause again if they have to
        }
        int budget = RESEND_BATCHES_MAX;
        for (Sent sent : unacknowledged) {
            int transitMillis = sent.bytes > BATCH_BYTES_MAX ? sent.bytes / RESEND_BYTES_PER_MILLI : 0;
            if (nowMillis - sent.sentMillis < RESEND_MILLIS + transitMillis || budget-- == 0) {
                return; // the batches behind this one were sent later
            }
            sent.sentMillis = nowMillis;
            link.send(target, sent.publishes);
        }
    }

    /** Whether everything is acknowledged. */
    boolean isIdle() {
        return messages == 0;
    }

    /** Drops everything and lets all who wait go on, because the receiver is gone. */
    void close() {
        closed = true;
        open = new ArrayList<>();
        openBytes = 0;
        unacknowledged.clear();
        messages = 0;
        bytes = 0;
        List<Waiting> released = List.copyOf(waiting);
        waiting.clear();
        released.forEach(each -> each.arrived.run());
        resumePaused();
    }

    @Override
    public void resumeLater(ShardConnection connection) {
        paused.add(connection);
    }

    private void resumePaused() {
        if (!paused.isEmpty()) {
            List<ShardConnection> resumed = List.copyOf(paused);
            paused.clear();
            resumed.forEach(ShardConnection::resume);
        }
    }
}
