package io.covey.bucket.legacy;

import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.BitSet;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The messages that an ordered group has given to one member at a time. Until each of them is completed or back, the
 * round locks their key slots. It outlives the member.
 */
final class SharedRound {
    /** A longer gap between ticks is an outage of the group's bucket, which does not count against the member. */
    private static final long TICK_GAP_MILLIS_MAX = 2_000;

    final String clientId;
    final long incarnation;
    final BitSet slots;

    /** The messages that are back, in their original order. They are requeued together when the round ends. */
    final NavigableMap<Long, QueuedMessage> returned = new TreeMap<>();

    /** The outbox number of the first message. The others follow without gaps. */
    private final long firstNumber;

    private final int size;

    /** The member's count of completed messages when the round began. */
    private final long completedBefore;

    private int completed;
    private long idleMillis;
    private long tickedAtMillis;

    SharedRound(
            String clientId,
            long incarnation,
            BitSet slots,
            long firstNumber,
            int size,
            long completedBefore,
            long nowMillis) {
        this.clientId = clientId;
        this.incarnation = incarnation;
        this.slots = slots;
        this.firstNumber = firstNumber;
        this.size = size;
        this.completedBefore = completedBefore;
        this.tickedAtMillis = nowMillis;
    }

    boolean contains(long outboxNumber) {
        return outboxNumber >= firstNumber && outboxNumber < firstNumber + size;
    }

    /** Counts an offered message that will not come back. */
    void completeOne() {
        completed++;
        idleMillis = 0;
    }

    /** Applies a session's total of completed messages. */
    void progress(long total) {
        if (total - completedBefore > completed) {
            completed = (int) Math.min(size, total - completedBefore);
            idleMillis = 0;
        }
    }

    /** Adds a message that never reached the member's session queue, or that was offered. */
    void takeBack(long outboxNumber, QueuedMessage entry) {
        returned.put(outboxNumber, entry);
        idleMillis = 0;
    }

    /** Adds a message from the session's queue. Those are older than any declined one, and arrive newest first. */
    void takeBackOlder(QueuedMessage entry) {
        takeBack(Math.min(0, returned.isEmpty() ? 0 : returned.firstKey()) - 1, entry);
    }

    boolean isOver() {
        return completed + returned.size() >= size;
    }

    /** Advances the time, and returns how long the member has made no progress. */
    long tick(long nowMillis) {
        idleMillis += Math.max(0, Math.min(TICK_GAP_MILLIS_MAX, nowMillis - tickedAtMillis));
        tickedAtMillis = nowMillis;
        return idleMillis;
    }

    void write(QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();
        out.string(clientId).varLong(incarnation);
        ListCodec.writeInts(slots.stream().toArray(), out);
        out.varLong(firstNumber).varInt(size).varLong(completedBefore).i64(tickedAtMillis);
        out.varInt(completed).varLong(idleMillis).varInt(returned.size());
        returned.forEach((position, entry) -> {
            out.i64(position);
            snapshot.entry(entry);
        });
    }

    static SharedRound read(QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        String clientId = in.string();
        long incarnation = in.varLong();
        BitSet slots = new BitSet();
        for (int slot : ListCodec.readInts(in)) {
            slots.set(slot);
        }
        SharedRound round =
                new SharedRound(clientId, incarnation, slots, in.varLong(), in.varInt(), in.varLong(), in.i64());
        round.completed = in.varInt();
        round.idleMillis = in.varLong();
        for (int i = ListCodec.count(in); i > 0; i--) {
            round.returned.put(in.i64(), Objects.requireNonNull(snapshot.entry()));
        }
        return round;
    }
}
