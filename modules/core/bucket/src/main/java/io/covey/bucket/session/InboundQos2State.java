package io.covey.bucket.session;

import io.covey.bucket.command.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The incoming QoS 2 messages of a session that await PUBREL, as pairs of Packet Identifier and deduplication number.
 * Bounded by the number of Packet Identifiers.
 */
final class InboundQos2State {
    private static final int FIRST_CAPACITY = 4;
    private static final int[] NO_PACKET_IDS = {};
    private static final long[] NO_NUMBERS = {};

    private int[] packetIds = NO_PACKET_IDS;
    private long[] numbers = NO_NUMBERS;
    private int size;
    private long nextNumber = 1;

    int size() {
        return size;
    }

    /** Returns the lowest number that awaits PUBREL, or the next number to assign if there is none. */
    long floor() {
        int first = 0;
        while (first < size && numbers[first] == Result.PendingPubrel.IMPORTED) {
            first++;
        }
        return first == size ? nextNumber : numbers[first];
    }

    /** Returns the number that the next new Packet Identifier gets. */
    long nextNumber() {
        return nextNumber;
    }

    /** Returns the deduplication number of a Packet Identifier, or 0 if it is unknown. */
    long numberOf(int packetId) {
        int index = indexOf(packetId);
        return index < 0 ? 0 : numbers[index];
    }

    /** Assigns the next deduplication number to a new Packet Identifier. */
    long add(int packetId) {
        if (size == packetIds.length) {
            int capacity = Math.max(FIRST_CAPACITY, size * 2);
            packetIds = Arrays.copyOf(packetIds, capacity);
            numbers = Arrays.copyOf(numbers, capacity);
        }
        packetIds[size] = packetId;
        numbers[size] = nextNumber;
        size++;
        return nextNumber++;
    }

    /** Adds a Packet Identifier whose message an import has published. Call it before any {@link #add}. */
    void addImported(int packetId) {
        add(packetId);
        numbers[size - 1] = Result.PendingPubrel.IMPORTED;
    }

    void skipNumbersTo(long number) {
        nextNumber = Math.max(nextNumber, number);
    }

    void remove(int packetId) {
        int index = indexOf(packetId);
        if (index >= 0) {
            size--;
            System.arraycopy(packetIds, index + 1, packetIds, index, size - index);
            System.arraycopy(numbers, index + 1, numbers, index, size - index);
        }
    }

    /** Returns all receipts, the imported ones first, and then in ascending order of their numbers. */
    List<Result.PendingPubrel> list() {
        if (size == 0) {
            return List.of();
        }
        List<Result.PendingPubrel> list = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            list.add(new Result.PendingPubrel(packetIds[i], numbers[i]));
        }
        return list;
    }

    /** Restores receipts from {@link #list} and {@link #nextNumber}. */
    static InboundQos2State of(List<Result.PendingPubrel> list, long nextNumber) {
        InboundQos2State receipts = new InboundQos2State();
        receipts.size = list.size();
        receipts.packetIds = new int[list.size()];
        receipts.numbers = new long[list.size()];
        for (int i = 0; i < list.size(); i++) {
            receipts.packetIds[i] = list.get(i).packetId();
            receipts.numbers[i] = list.get(i).number();
        }
        receipts.nextNumber = nextNumber;
        return receipts;
    }

    private int indexOf(int packetId) {
        for (int i = 0; i < size; i++) {
            if (packetIds[i] == packetId) {
                return i;
            }
        }
        return -1;
    }
}
