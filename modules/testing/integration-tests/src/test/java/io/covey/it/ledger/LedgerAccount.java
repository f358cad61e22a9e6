package io.covey.it.ledger;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What one receiver has got of one stream. Guarded by the lock of the {@link MessageLedger}. */
@NullMarked
public final class LedgerAccount {
    public static final String DUPLICATED = "duplicated at QoS 2";
    public static final String REORDERED = "reordered";

    /** Allows for the whole seconds of a Message Expiry Interval, and for adjustments of the cluster time. */
    private static final long CLOCK_TOLERANCE_MILLIS = 1_000;

    /** The publisher's side of a stream, which all of its accounts share. */
    static final class Source {
        final MessageStream stream;
        final List<Long> sentMillis = new ArrayList<>();
        final BitSet acknowledged = new BitSet();
        final BitSet resent = new BitSet();
        final BitSet unacceptedWills = new BitSet();

        /** Messages below this number predate a restore, which may deliver them again. */
        int restoredBelow;

        Source(MessageStream stream) {
            this.stream = stream;
        }
    }

    final Source source;
    private final LedgerReceiver.Guarantee guarantee;
    private final BitSet received = new BitSet();
    private final BitSet skipped = new BitSet();
    private int deniedBelow;
    private int overtakableBelow;
    private long redelivered;
    private int oldest = -1;
    private long oldestSinceMillis;

    LedgerAccount(Source source, LedgerReceiver.Guarantee guarantee) {
        this.source = source;
        this.guarantee = guarantee;
    }

    boolean has(int number) {
        return received.get(number);
    }

    /** Records an arrival, and returns the guarantee that it violates, if any. */
    @Nullable
    String receive(int number, long nowMillis) {
        boolean restored = number < source.restoredBelow;
        if (received.get(number)) {
            redelivered++;
            boolean once = source.stream.shape().qos() == 2 && guarantee != LedgerReceiver.Guarantee.AT_LEAST_ONCE;
            return once && !restored ? DUPLICATED : null;
        }
        int next = received.length();
        received.set(number);
        if (nowMillis + CLOCK_TOLERANCE_MILLIS < dueMillis(number)) {
            return "delivered before its delay";
        }
        if (guarantee == LedgerReceiver.Guarantee.UNORDERED) {
            return null;
        }
        IntStream.range(Math.max(next, overtakableBelow), number)
                .filter(gap -> !mayDrop(gap, nowMillis))
                .forEach(skipped::set);
        // A resent QoS 1 message is a new copy. It is queued behind later messages even if the first copy was dropped.
        boolean newCopy = source.stream.shape().qos() == 1 && source.resent.get(number) && !skipped.get(number);
        skipped.clear(number);
        boolean rolledBack = restored && !source.acknowledged.get(number);
        boolean mayBeLate = rolledBack || newCopy || number < overtakableBelow || source.unacceptedWills.get(number);
        return number < next && !mayBeLate ? REORDERED : null;
    }

    /** Returns the acknowledged messages that a later one has overtaken while there was no reason to drop them. */
    BitSet lost() {
        BitSet lost = (BitSet) skipped.clone();
        lost.and(source.acknowledged);
        return lost;
    }

    /** Returns the acknowledged messages that must still arrive. */
    IntStream outstanding(long nowMillis) {
        return missing().filter(number -> !mayDrop(number, nowMillis));
    }

    /** Counts the acknowledged messages that have not arrived, and that the workload allows Covey to drop. */
    long dropped(long nowMillis) {
        return missing().filter(number -> mayDrop(number, nowMillis)).count();
    }

    /** Returns the reason under which Covey must report the {@link #dropped} messages. */
    String dropReason() {
        return source.stream.shape().expirySeconds() > 0 ? "expired" : "not_authorized";
    }

    void setDenied(boolean denied) {
        deniedBelow = denied ? Integer.MAX_VALUE : source.sentMillis.size();
    }

    /** Lets later messages overtake those that were sent before this time. They must still arrive. */
    void allowOvertaking(long sentBeforeMillis) {
        overtakableBelow = (int) source.sentMillis.stream()
                .takeWhile(sent -> sent < sentBeforeMillis)
                .count();
    }

    long dueMillis(int number) {
        return source.sentMillis.get(number) + source.stream.shape().delaySeconds() * 1_000L;
    }

    /** Records the oldest outstanding message, and returns since when it has been the oldest. */
    long oldestSince(int number, long nowMillis) {
        if (number != oldest) {
            oldest = number;
            oldestSinceMillis = nowMillis;
        }
        return oldestSinceMillis;
    }

    long redelivered() {
        return redelivered;
    }

    private IntStream missing() {
        BitSet missing = (BitSet) source.acknowledged.clone();
        missing.andNot(received);
        return missing.stream();
    }

    private boolean mayDrop(int number, long nowMillis) {
        long expiryMillis = source.stream.shape().expirySeconds() * 1_000L;
        return number < deniedBelow
                || (expiryMillis > 0 && nowMillis + CLOCK_TOLERANCE_MILLIS >= dueMillis(number) + expiryMillis);
    }
}
