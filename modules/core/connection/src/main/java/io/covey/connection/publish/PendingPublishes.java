package io.covey.connection.publish;

import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One client's unacknowledged publishes in arrival order, in an allocation-free ring buffer indexed by token. Bounded
 * by {@code SessionSettings.InFlight}, plus whatever was already read when reading paused.
 */
final class PendingPublishes {
    private static final int QOS_SHIFT = 16;
    private static final int ID_MASK = 0xFFFF;
    private static final int CAPACITY_MIN = 2;

    private static final int[] NO_PUBLISHES = {};
    private static final @Nullable ReasonCode[] NO_OUTCOMES = {};

    private int[] publishes = NO_PUBLISHES;
    private int[] sizes = NO_PUBLISHES;
    private @Nullable ReasonCode[] outcomes = NO_OUTCOMES;
    private long firstToken = 1;
    private long newestToken;

    /** The index of {@link #firstToken}. */
    private int first;

    private int size;
    private long bytes;

    /** Returns the total size of the pending publishes in bytes. */
    long bytes() {
        return bytes;
    }

    /** Returns the number of publishes that are being processed or waiting to be acknowledged in order. */
    int size() {
        return size;
    }

    /** Returns the token of the newest publish, or 0 if there has been none. */
    long newestToken() {
        return newestToken;
    }

    /** Adds a publish and returns its token. */
    long add(int packetId, QoS qos, int publishBytes) {
        if (size == publishes.length) {
            grow();
        }
        long token = ++newestToken;
        int index = index(token);
        publishes[index] = qos.value() << QOS_SHIFT | packetId;
        sizes[index] = publishBytes;
        bytes += publishBytes;
        size++;
        return token;
    }

    /** Records the outcome of a pending publish. */
    void complete(long token, ReasonCode reason) {
        int index = index(token);
        if (token < firstToken || token > newestToken || outcomes[index] != null) {
            throw new IllegalArgumentException("no pending publish has the token " + token);
        }
        outcomes[index] = reason;
    }

    /** Returns the token of the oldest publish. */
    long oldestToken() {
        return firstToken;
    }

    /** Returns the outcome of the oldest publish, or null if it is still being processed or there is none. */
    @Nullable
    ReasonCode oldestOutcome() {
        return size == 0 ? null : outcomes[first];
    }

    /** Returns the Packet Identifier of the oldest publish. */
    int oldestPacketId() {
        return publishes[first] & ID_MASK;
    }

    /** Returns the QoS of the oldest publish. */
    QoS oldestQos() {
        return QoS.of(publishes[first] >>> QOS_SHIFT);
    }

    /** Removes the oldest publish. */
    void removeOldest() {
        outcomes[first] = null;
        bytes -= sizes[first];
        first = index(++firstToken);
        size--;
    }

    private int index(long token) {
        return (int) token & publishes.length - 1;
    }

    private void grow() {
        int[] oldPublishes = publishes;
        int[] oldSizes = sizes;
        @Nullable ReasonCode[] oldOutcomes = outcomes;
        int capacity = Math.max(CAPACITY_MIN, oldPublishes.length * 2);
        publishes = new int[capacity];
        sizes = new int[capacity];
        outcomes = Arrays.copyOf(oldOutcomes, capacity);
        Arrays.fill(outcomes, null);
        first = index(firstToken);
        for (long token = firstToken; token <= newestToken; token++) {
            int from = (int) token & oldPublishes.length - 1;
            publishes[index(token)] = oldPublishes[from];
            sizes[index(token)] = oldSizes[from];
            outcomes[index(token)] = oldOutcomes[from];
        }
    }
}
