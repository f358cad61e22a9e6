package io.covey.connection.delivery;

import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.QoS;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The delivery state of a connection's outgoing messages, in an allocation-free ring buffer indexed by sequence. Packet
 * Identifiers are derived from the sequence, so the ring spans at most 65,535 entries. An older message that is still
 * unacknowledged becomes a straggler outside the ring, and no new message may get its identifier.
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

    static final int PACKET_IDS = 65_535;
    private static final int CAPACITY_MIN = 16;
    private static final byte[] EMPTY = {};

    private byte[] states = EMPTY;
    private long base;
    private long end;
    private int inFlight;

    /** The number of sequences that are not FREE. */
    private int size;

    /** By Packet Identifier. */
    private Map<Integer, Straggler> stragglers = Map.of();

    private record Straggler(long sequence, byte state) {}

    /** Returns the number of messages that were sent but not fully acknowledged. */
    int inFlight() {
        return inFlight;
    }

    /** Counts the messages that were sent and for which neither PUBACK nor PUBREC has arrived. */
    int unacknowledged() {
        int count = 0;
        for (long sequence = base; sequence < end; sequence++) {
            byte state = state(sequence);
            count += isUnacknowledged(state) ? 1 : 0;
        }
        for (Straggler each : stragglers.values()) {
            count += isUnacknowledged(each.state) ? 1 : 0;
        }
        return count;
    }

    private static boolean isUnacknowledged(byte state) {
        return state == AWAITING_PUBACK || state == AWAITING_PUBREC;
    }

    /** Returns the number of Packet Identifiers in use. */
    int size() {
        return size;
    }

    /** Returns the first sequence from this one on whose Packet Identifier is free. There must be one. */
    long firstFree(long fromSequence) {
        long sequence = fromSequence;
        while ((!stragglers.isEmpty() || base < end && sequence - base >= PACKET_IDS)
                && sequenceOf(QueueEntry.packetId(sequence)) != NONE) {
            sequence++;
        }
        return sequence;
    }

    /** Returns the sequence after the highest that was added, or 0. */
    long end() {
        return end;
    }

    /** Returns whether all sequences from the first up to, but excluding, the second are FREE. */
    boolean isFree(long from, long to) {
        if (from < base
                && !stragglers.isEmpty()
                && stragglers.values().stream().anyMatch(each -> each.sequence >= from && each.sequence < to)) {
            return false;
        }
        for (long sequence = Math.max(from, base); sequence < Math.min(to, end); sequence++) {
            if (state(sequence) != FREE) {
                return false;
            }
        }
        return true;
    }

    /** Adds a sequence in state UNSENT. It must be higher than all earlier ones. */
    void add(long sequence) {
        while (base < end && sequence - base >= PACKET_IDS) {
            stragglers = stragglers.isEmpty() ? new HashMap<>() : stragglers;
            stragglers.put(QueueEntry.packetId(base), new Straggler(base, states[index(base)]));
            clear(base);
        }
        if (base == end) {
            base = sequence;
            end = sequence;
        }
        if (sequence < end) {
            throw new IllegalArgumentException("sequence " + sequence + " is outside the window " + base + ".." + end);
        }
        while (sequence - base >= states.length) {
            grow();
        }
        end = sequence + 1;
        states[index(sequence)] = UNSENT;
        size++;
    }

    /** Records that the PUBLISH was sent. */
    void published(long sequence, QoS qos) {
        moveTo(sequence, qos == QoS.EXACTLY_ONCE ? AWAITING_PUBREC : AWAITING_PUBACK);
        inFlight++;
    }

    /** Records that an earlier connection received the PUBREC, so that only PUBREL is resent. */
    void publishedBefore(long sequence) {
        moveTo(sequence, AWAITING_PUBCOMP);
        inFlight++;
    }

    /** Sets the state of a sequence after its PUBREC has arrived or its PUBREL was sent. */
    void moveTo(long sequence, byte state) {
        if (sequence < base) {
            stragglers.put(QueueEntry.packetId(sequence), new Straggler(sequence, state));
        } else {
            states[index(sequence)] = state;
        }
    }

    /** Frees a sequence and its Packet Identifier. */
    void release(long sequence) {
        byte state = sequence < base ? removeStraggler(sequence) : clear(sequence);
        if (state != UNSENT) {
            inFlight--;
        }
        size--;
    }

    private byte removeStraggler(long sequence) {
        return Objects.requireNonNull(stragglers.remove(QueueEntry.packetId(sequence))).state;
    }

    /** Frees a sequence in the ring, and returns its former state. The state of {@link #base} is never FREE. */
    private byte clear(long sequence) {
        int index = index(sequence);
        byte state = states[index];
        states[index] = FREE;
        if (sequence == base) {
            do {
                base++;
            } while (base < end && states[index(base)] == FREE);
        }
        return state;
    }

    /** Returns the state of a sequence. */
    byte state(long sequence) {
        if (sequence >= base) {
            return sequence < end ? states[index(sequence)] : FREE;
        }
        Straggler straggler = stragglers.get(QueueEntry.packetId(sequence));
        return straggler != null && straggler.sequence == sequence ? straggler.state : FREE;
    }

    /** Returns the sequence that uses this Packet Identifier, or {@link #NONE}. */
    long sequenceOf(int packetId) {
        long sequence = candidate(packetId);
        return state(sequence) == FREE ? NONE : sequence;
    }

    /** Returns the only sequence that can be using this Packet Identifier. Its state is FREE if none does. */
    long candidate(int packetId) {
        Straggler straggler = stragglers.isEmpty() ? null : stragglers.get(packetId);
        if (straggler != null) {
            return straggler.sequence;
        }
        int ahead = packetId - QueueEntry.packetId(base);
        return base + (ahead < 0 ? ahead + PACKET_IDS : ahead);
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
