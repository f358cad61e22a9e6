package io.covey.bucket.group;

import io.covey.bucket.loan.LoanTag;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.Message;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A message that a group's queue has given to a connection. It locks the message's key until it ends or is overdue. */
final class Loan {
    /** The slot of a message whose key is unknown, because a session has returned it. No message may overtake it. */
    static final int ANY_KEY = SharedStrategy.SLOTS;

    /** A group's queue stores an entry's tag in place of Subscription Identifiers. Most entries share these arrays. */
    private static final int[][] SLOTS =
            IntStream.rangeClosed(0, ANY_KEY).mapToObj(slot -> new int[] {slot}).toArray(int[][]::new);

    /** Like {@link #SLOTS}, for the entries of a rewind. A second number marks them, so it spills and replicates with them. */
    private static final int[][] REWOUND_SLOTS = IntStream.rangeClosed(0, ANY_KEY)
            .mapToObj(slot -> new int[] {slot, 0})
            .toArray(int[][]::new);

    /** Splits a time into two numbers in the range of a Subscription Identifier. */
    private static final long TIME_RADIX = 1 << 28;

    /** Stores {@link #overdue} beside the state. */
    private static final int OVERDUE = 0x80;

    private static final int RECALLED = 0x40;

    /** The ordinals are serialized, so do not reorder the constants. */
    enum State {
        /** The message returns to the queue when the connection ends. */
        LENT,
        /** The client may have received it at QoS 0, or in a transient session at QoS 2, so no other member gets it. */
        BEGUN,
        /** The outbox is moving it into a persistent session, or to the dead letters. */
        TRANSFERRING,
        /** The session has it. */
        TRANSFERRED,
        /** It returns to the queue once the connection's transfers are decided, so that all return in order. */
        RETURNED
    }

    final long sequence;
    final int slot;
    final long bytes;
    final boolean setAside;
    State state = State.LENT;

    /** Whether the message has been unacknowledged for so long that it no longer locks its key. */
    boolean overdue;

    /** Whether an operator has recalled the message, so that it is dropped if it returns. */
    boolean recalled;

    /** Null while the outbox or the session has the message. */
    @Nullable
    QueuedMessage entry;

    /** The outbox number of the transfer, or 0. */
    long transfer;

    Loan(long sequence, QueuedMessage entry, boolean setAside) {
        this(sequence, slotOf(entry), entry.queueBytes(), setAside);
        this.entry = entry;
    }

    private Loan(long sequence, int slot, long bytes, boolean setAside) {
        this.sequence = sequence;
        this.slot = slot;
        this.bytes = bytes;
        this.setAside = setAside;
    }

    /** @param tag see {@link LoanTag} */
    static QueuedMessage entryOf(RefCountedMessage held, int tag) {
        int[] stored = tag < SLOTS.length ? SLOTS[tag] : new int[] {tag};
        return new QueuedMessage(held, held.message().qos(), held.message().retain(), stored);
    }

    /** Returns an entry that waits for its retry. The time follows the tag, so it spills and replicates with it. */
    static QueuedMessage entryOf(RefCountedMessage held, int tag, long failedAtMillis) {
        int[] stored = {tag, (int) (failedAtMillis / TIME_RADIX), (int) (failedAtMillis % TIME_RADIX)};
        return new QueuedMessage(held, held.message().qos(), held.message().retain(), stored);
    }

    /** Returns an entry whose age and delivery count start again. A Message Expiry Interval does not. */
    static QueuedMessage restarted(Message old, int slot, long nowMillis) {
        return entryOf(republished(old, nowMillis), slot);
    }

    /** Returns the copy of a history's entry that a rewind delivers. It is {@link #restarted}. */
    static QueuedMessage rewound(QueuedMessage kept, long nowMillis) {
        Message old = kept.held().message();
        return new QueuedMessage(republished(old, nowMillis), old.qos(), old.retain(), REWOUND_SLOTS[slotOf(kept)]);
    }

    private static RefCountedMessage republished(Message old, long nowMillis) {
        return new RefCountedMessage(new Message(
                old.topic(),
                old.payload(),
                old.qos(),
                old.retain(),
                old.properties(),
                nowMillis,
                old.expiresAtMillis()));
    }

    /** Returns whether an entry is a copy from the history, and no member has failed on it. */
    static boolean isRewound(QueuedMessage entry) {
        return entry.subscriptionIds().length == 2;
    }

    static boolean hasFailureTime(QueuedMessage entry) {
        return entry.subscriptionIds().length > 2;
    }

    /** Returns when the last delivery failed. Requires {@link #hasFailureTime}. */
    static long failedAtMillis(QueuedMessage entry) {
        return entry.subscriptionIds()[1] * TIME_RADIX + entry.subscriptionIds()[2];
    }

    static int tagOf(QueuedMessage entry) {
        return entry.subscriptionIds().length == 0 ? ANY_KEY : entry.subscriptionIds()[0];
    }

    static int slotOf(QueuedMessage entry) {
        return LoanTag.slot(tagOf(entry));
    }

    /** Returns the entry of a message that has not been transferred. */
    QueuedMessage entry() {
        return Objects.requireNonNull(entry);
    }

    void write(QueueEncoder snapshot) {
        snapshot.out().varLong(sequence).varInt(slot).varLong(bytes).bool(setAside);
        snapshot.out()
                .u8(state.ordinal() | (overdue ? OVERDUE : 0) | (recalled ? RECALLED : 0))
                .varLong(transfer);
        snapshot.entry(entry);
    }

    static Loan read(QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        Loan loan = new Loan(in.varLong(), in.varInt(), in.varLong(), in.bool());
        int state = in.u8();
        loan.state = State.values()[state & ~(OVERDUE | RECALLED)];
        loan.recalled = (state & RECALLED) != 0;
        loan.overdue = (state & OVERDUE) != 0;
        loan.transfer = in.varLong();
        loan.entry = snapshot.entry();
        return loan;
    }
}
