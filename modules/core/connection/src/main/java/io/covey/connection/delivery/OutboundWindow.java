package io.covey.connection.delivery;

import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.QoS;
import java.util.Arrays;

/**
 * The delivery state of a connection's outgoing messages, in an allocation-free ring buffer indexed by sequence. Packet
 * Identifiers are derived from the sequence, so the ring spans at most 65,535 entries.
 *
 * <pre>
 * UNSENT --PUBLISH--> AWAITING_PUBACK --PUBACK--> FREE
 * UNSENT --PUBLISH--> AWAITING_PUBREC --PUBREC--> RECORDING --recorded, PUBREL--> AWAITING_PUBCOMP --PUBCOMP--> FREE
 * </pre>
 *
 * <p>A message also becomes FREE if it is skipped or its PUBREC has an error. Transient sessions skip RECORDING.
 */
final class OutboundWindow { // [MQTT311-4.3.2-1] [MQTT311-4.3.3-1]
    /** The sequence is completed or was never dispatched. */
    static final byte FREE = 0;
    /** The message is queued but has not been sent on this connection. */
    static final byte UNSENT = 1;
    /** PUBLISH at QoS 1 was sent. */
    static final byte AWAITING_PUBACK = 2;
    /** PUBLISH at QoS 2 was sent. */
    static final byte AWAITING_PUBREC = 3;
    /** PUBREC has arrived, and the bucket is storing it. */
    static final byte RECORDING = 4;
    /** PUBREL was sent. */
    static final byte AWAITING_PUBCOMP = 5;

    /** Returned by {@link #sequenceOf} for a Packet Identifier that is not in use. */
    static final long NONE = -1;

    private static final int PACKET_IDS = 65_535;
    private static final int CAPACITY_MIN = 16;
    private static final byte[] EMPTY = {};

    private byte[] states = EMPTY;
    private long base;
    private long end;
    private int inFlight;

    /** Returns the number of messages that were sent but not fully acknowledged. */
    int inFlight() {
        return inFlight;
    }

    /** Counts the messages that were sent and for which neither PUBACK nor PUBREC has arrived. */
    int unacknowledged() {
        int count = 0;
        for (long sequence = base; sequence < end; sequence++) {
            byte state = state(sequence);
            count += state == AWAITING_PUBACK || state == AWAITING_PUBREC ? 1 : 0;
        }
        return count;
    }

    /** Returns whether another sequence would get a Packet Identifier that is in use. */
    boolean isExhausted() {
        return end - base >= PACKET_IDS;
    }

    /** Returns how many consecutive Packet Identifiers include all that are in use. */
    int span() {
        return (int) (end - base);
    }

    /** Returns whether all sequences from the first up to, but excluding, the second are FREE. */
    boolean isFree(long from, long to) {
        for (long sequence = Math.max(from, base); sequence < Math.min(to, end); sequence++) {
            if (state(sequence) != FREE) {
                return false;
            }
        }
        return true;
    }

    /** Adds a sequence in state UNSENT. It must be higher than all earlier ones. */
    void add(long sequence) {
        if (base == end) {
            base = sequence;
            end = sequence;
        }
        if (sequence < end || sequence - base >= PACKET_IDS) {
            throw new IllegalArgumentException("sequence " + sequence + " is outside the window " + base + ".." + end);
        }
        while (sequence - base >= states.length) {
            grow();
        }
        end = sequence + 1;
        states[index(sequence)] = UNSENT;
    }

    /** Records that the PUBLISH was sent. */
    void published(long sequence, QoS qos) {
        states[index(sequence)] = qos == QoS.EXACTLY_ONCE ? AWAITING_PUBREC : AWAITING_PUBACK;
        inFlight++;
    }

    /** Records that an earlier connection received the PUBREC, so that only PUBREL is resent. */
    void publishedBefore(long sequence) {
        states[index(sequence)] = AWAITING_PUBCOMP;
        inFlight++;
    }

    /** Sets the state of a sequence after its PUBREC has arrived or its PUBREL was sent. */
    void moveTo(long sequence, byte state) {
        states[index(sequence)] = state;
    }

    /** Frees a sequence and its Packet Identifier. */
    void release(long sequence) {
        int index = index(sequence);
        if (states[index] != UNSENT) {
            inFlight--;
        }
        states[index] = FREE;
        while (base < end && states[index(base)] == FREE) {
            base++;
        }
    }

    /** Returns the state of a sequence. */
    byte state(long sequence) {
        return sequence < base || sequence >= end ? FREE : states[index(sequence)];
    }

    /** Returns the sequence that uses this Packet Identifier, or {@link #NONE}. */
    long sequenceOf(int packetId) {
        int ahead = packetId - QueueEntry.packetId(base);
        long sequence = base + (ahead < 0 ? ahead + PACKET_IDS : ahead);
        return state(sequence) == FREE ? NONE : sequence;
    }

    private int index(long sequence) {
        return (int) sequence & states.length - 1;
    }

    private void grow() {
        byte[] old = states;
        states = new byte[Math.max(CAPACITY_MIN, old.length * 2)];
        for (long sequence = base; sequence < end && sequence - base < old.length; sequence++) {
            states[index(sequence)] = old[(int) sequence & old.length - 1];
        }
    }

    @Override
    public String toString() {
        return base + ".." + end + ", " + inFlight + " in flight, " + Arrays.toString(states);
    }
}
