package io.covey.broker.link;

import io.covey.broker.runtime.BackPressureSource;
import io.covey.control.NodeLink;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.pacing.Backoff;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Sends publishes from this shard to the transient sessions of another shard, in numbered batches. A batch is resent
 * until the receiver acknowledges it or its node leaves. Confined to the shard's event loop.
 *
 * <p>Unacknowledged messages fill the channel, which is bounded by count and bytes. At a quarter full, QoS 0 publishers
 * pause, unless the receiver is unresponsive. At half full, QoS 0 messages are dropped. When it is full, QoS 1 and 2
 * publishers pause. All resume when it has drained to a quarter.
 */
public final class Channel implements BackPressureSource {
    /** The maximum number of unacknowledged messages. */
    public static final int MESSAGES_MAX = 8_192;

    /** The maximum number of unacknowledged bytes. */
    static final long BYTES_MAX = 8L << 20;

    /** The maximum number of messages in a batch. */
    static final int BATCH_MESSAGES_MAX = 256;

    /** The maximum bytes in a batch, unless a single message is larger. */
    static final int BATCH_BYTES_MAX = 256 << 10;

    /** After this time without progress, the oldest small batches are resent, which repairs a single loss cheaply. */
    static final int RESEND_MILLIS = 200;

    private static final int RESEND_BYTES_MAX = 16 << 10;

    /** How long to wait before all batches are resent. A slow receiver has them already, and would only get slower. */
    private static final Backoff RESEND_ALL_MILLIS = new Backoff(800, 6_400);

    /** That wait is one millisecond longer for this many bytes, which may still be in transit. */
    private static final int RESEND_BYTES_PER_MILLI = 16 << 10;

    /** QoS 0 publishers do not pause for a receiver that has been unresponsive for this long. */
    static final int TIMEOUT_MILLIS = 1_000;

    /** How many small batches are resent at a time, oldest first. */
    static final int RESEND_BATCHES_MAX = 16;

    private final ShardAddress target;
    private final ShardAddress self;
    private final NodeLink link;

    private List<ShardMessage.Publishes.PublishItem> open = new ArrayList<>();
    private int openBytes;
    private final Deque<SentBatch> unacknowledged = new ArrayDeque<>();
    private long sequence;
    private int messages;
    private long bytes;
    private final List<Paused> paused = new ArrayList<>();
    private final Deque<ReceiptWaiter> waiting = new ArrayDeque<>();
    private final Deque<ReceiptWaiter> waitingUnlessSilent = new ArrayDeque<>();
    private boolean closed;
    /** When the receiver last responded or, if nothing was outstanding, when the next batch was sent. */
    private long answeredMillis;

    private boolean silent;

    /** When all batches were last sent, or one arrived that {@link #resendOldest} had not resent. */
    private long flowingMillis;

    private int timeouts;

    /** A callback that waits for the batches up to a sequence number. */
    private record ReceiptWaiter(long sequence, Runnable arrived) {}

    private static final class SentBatch {
        private final ShardMessage.Publishes publishes;
        private final int bytes;
        private long sentMillis;
        private boolean resentEarly;

        private SentBatch(ShardMessage.Publishes publishes, int bytes, long sentMillis) {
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
     * Adds a publish, which is sent by the next {@link #flush} or when a batch is full.
     *
     * @return false if a QoS 0 message was dropped because the channel is too full
     */
    boolean offer(ShardMessage.Publishes.PublishItem item, long nowMillis) {
        Message message = item.message();
        if (closed) {
            return true; // the receivers left with their node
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

    /** Returns whether QoS 1 and 2 publishes have to wait. */
    boolean isFull() {
        return messages >= MESSAGES_MAX || bytes >= BYTES_MAX;
    }

    /** Returns whether QoS 0 publishers have to pause. */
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
            flowingMillis = nowMillis;
        }
        ShardMessage.Publishes publishes = new ShardMessage.Publishes(self, ++sequence, open);
        unacknowledged.add(new SentBatch(publishes, openBytes, nowMillis));
        open = new ArrayList<>();
        openBytes = 0;
        link.send(target, publishes);
    }

    /** Handles a cumulative acknowledgement. A duplicate one causes a fast retransmit, as in TCP. */
    void acknowledged(long upTo, long nowMillis) {
        boolean moved = false;
        while (!unacknowledged.isEmpty() && unacknowledged.getFirst().publishes.sequence() <= upTo) {
            SentBatch sent = unacknowledged.removeFirst();
            messages -= sent.publishes.items().size();
            bytes -= sent.bytes;
            moved = true;
            flowingMillis = sent.resentEarly ? flowingMillis : nowMillis;
            timeouts = nowMillis - sent.sentMillis < RESEND_MILLIS ? 0 : timeouts;
        }
        if (moved) {
            answeredMillis = nowMillis;
            silent = false;
        } else { // a later batch has arrived, so the oldest one is probably lost
            resendOldest(1, nowMillis);
        }
        release(waiting, upTo);
        release(waitingUnlessSilent, upTo);
        if (!isAboveAQuarter()) {
            resumePaused();
        }
    }

    private static void release(Deque<ReceiptWaiter> waiters, long upTo) {
        while (!waiters.isEmpty() && waiters.getFirst().sequence <= upTo) {
            waiters.removeFirst().arrived.run();
        }
    }

    /** Calls {@code arrived} when the receiver has all publishes offered so far, or has left. Does not flush. */
    void whenReceived(Runnable arrived) {
        if (open.isEmpty() && unacknowledged.isEmpty()) {
            arrived.run();
        } else {
            waiting.add(new ReceiptWaiter(open.isEmpty() ? sequence : sequence + 1, arrived));
        }
    }

    /** Flushes, and calls {@code arrived} when the receiver has all publishes offered so far, or has left. */
    void whenReceived(long nowMillis, Runnable arrived) {
        flush(nowMillis);
        if (unacknowledged.isEmpty()) {
            arrived.run();
        } else {
            waiting.add(new ReceiptWaiter(sequence, arrived));
        }
    }

    /** Like {@link #whenReceived(long, Runnable)}, but does not wait for an unresponsive receiver. */
    void whenReceivedOrSilent(long nowMillis, Runnable arrived) {
        flush(nowMillis);
        if (silent || unacknowledged.isEmpty()) {
            arrived.run();
        } else {
            waitingUnlessSilent.add(new ReceiptWaiter(sequence, arrived));
        }
    }

    /** Resends the batches whose acknowledgement is overdue. */
    void resend(long nowMillis) {
        if (!silent && !unacknowledged.isEmpty() && nowMillis - answeredMillis >= TIMEOUT_MILLIS) {
            silent = true;
            release(waitingUnlessSilent, sequence);
            resumePaused(); // QoS 1 and 2 publishers pause again if necessary
        }
        if (unacknowledged.isEmpty()) {
            return;
        }
        if (nowMillis - flowingMillis >= RESEND_ALL_MILLIS.delay(timeouts + 1) + bytes / RESEND_BYTES_PER_MILLI) {
            timeouts++;
            flowingMillis = nowMillis;
            unacknowledged.forEach(sent -> sendAgain(sent, false, nowMillis));
        } else if (nowMillis - answeredMillis >= RESEND_MILLIS) {
            resendOldest(RESEND_BATCHES_MAX, nowMillis);
        }
    }

    private void resendOldest(int batchesMax, long nowMillis) {
        int batches = batchesMax;
        long budget = RESEND_BYTES_MAX;
        for (SentBatch sent : unacknowledged) {
            budget -= sent.bytes;
            if (nowMillis - sent.sentMillis < RESEND_MILLIS || batches-- == 0 || budget < 0) {
                return;
            }
            sendAgain(sent, true, nowMillis);
        }
    }

    private void sendAgain(SentBatch sent, boolean early, long nowMillis) {
        sent.sentMillis = nowMillis;
        sent.resentEarly = early;
        link.send(target, sent.publishes);
    }

    /** Returns whether everything is acknowledged. */
    boolean isIdle() {
        return messages == 0;
    }

    /** Drops all messages and releases all waiters, because the receiver has left. */
    void close() {
        closed = true;
        open = new ArrayList<>();
        openBytes = 0;
        unacknowledged.clear();
        messages = 0;
        bytes = 0;
        List<ReceiptWaiter> released = List.copyOf(waiting);
        waiting.clear();
        released.forEach(each -> each.arrived.run());
        release(waitingUnlessSilent, sequence);
        resumePaused();
    }

    @Override
    public void resumeLater(Paused connection) {
        paused.add(connection);
    }

    private void resumePaused() {
        if (!paused.isEmpty()) {
            List<Paused> resumed = List.copyOf(paused);
            paused.clear();
            resumed.forEach(Paused::resume);
        }
    }
}
