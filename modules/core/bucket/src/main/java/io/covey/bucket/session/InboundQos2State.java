package io.covey.bucket.session;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The incoming QoS 2 messages of a session that await PUBREL, each with its Packet Identifier, deduplication number and
 * fingerprint. Bounded by the number of Packet Identifiers.
 *
 * <p>A flow is <em>uncertain</em> if the client may have completed it unnoticed, or may be another device that never
 * knew it. The client can then use the identifier for a new message.
 */
final class InboundQos2State {
    private static final int FIRST_CAPACITY = 4;
    private static final long[] NONE = {};

    // A key has the Packet Identifier, these flags, and the fingerprint in its upper half.
    private static final int PACKET_ID = 0xFFFF;
    private static final int FINGERPRINTED = 1 << 16;
    private static final int UNCERTAIN = 1 << 17;

    private long[] keys = NONE;
    private long[] numbers = NONE;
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

    /**
     * Returns the number of the flow that a PUBLISH repeats [MQTT-4.3.3-10], or 0 if it is a new message. A new message
     * ends the flow that had its Packet Identifier.
     *
     * <p>A missing DUP flag and another content each indicate a new message. Some clients resend without the flag, so one
     * of the two is enough only for an uncertain flow.
     */
    long resume(Command.ReceiveQos2 publish) {
        int index = indexOf(publish.packetId());
        if (index < 0) {
            return 0;
        }
        long key = keys[index];
        Command.ReceiveQos2.Content content = publish.content();
        if (content != null) {
            boolean differs = (key & FINGERPRINTED) != 0 && (int) (key >> Integer.SIZE) != content.fingerprint();
            if ((key & UNCERTAIN) != 0 ? differs || !content.dup() : differs && !content.dup()) {
                removeAt(index);
                return 0;
            }
        }
        keys[index] = key & ~UNCERTAIN;
        return numbers[index];
    }

    /** Assigns the next deduplication number to a new message. */
    long add(Command.ReceiveQos2 publish) {
        Command.ReceiveQos2.Content content = publish.content();
        long fingerprint = content == null ? 0 : ((long) content.fingerprint() << Integer.SIZE) | FINGERPRINTED;
        append(publish.packetId() | fingerprint, nextNumber);
        return nextNumber++;
    }

    /** Adds a Packet Identifier whose message an import has published. Call it before any {@link #add}. */
    void addImported(int packetId) {
        append(packetId, Result.PendingPubrel.IMPORTED);
        nextNumber++;
    }

    private void append(long key, long number) {
        if (size == keys.length) {
            int capacity = Math.max(FIRST_CAPACITY, size * 2);
            keys = Arrays.copyOf(keys, capacity);
            numbers = Arrays.copyOf(numbers, capacity);
        }
        keys[size] = key;
        numbers[size++] = number;
    }

    void skipNumbersTo(long number) {
        nextNumber = Math.max(nextNumber, number);
    }

    void markUncertain() {
        for (int i = 0; i < size; i++) {
            keys[i] |= UNCERTAIN;
        }
    }

    /**
     * Ends the flow of a known Packet Identifier. The client would have continued the earlier uncertain flows first
     * [MQTT-4.6.0-1] [MQTT-4.6.0-4], so they end too, and no longer hold back the {@link #floor}.
     */
    void release(int packetId) {
        int index = indexOf(packetId);
        boolean endsEarlier = (keys[index] & UNCERTAIN) == 0;
        removeAt(index);
        for (int i = index - 1; endsEarlier && i >= 0; i--) {
            if ((keys[i] & UNCERTAIN) != 0) {
                removeAt(i);
            }
        }
    }

    private void removeAt(int index) {
        size--;
        System.arraycopy(keys, index + 1, keys, index, size - index);
        System.arraycopy(numbers, index + 1, numbers, index, size - index);
    }

    /** Returns all receipts, the imported ones first, and then in ascending order of their numbers. */
    List<Result.PendingPubrel> list() {
        if (size == 0) {
            return List.of();
        }
        List<Result.PendingPubrel> list = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            list.add(new Result.PendingPubrel((int) keys[i] & PACKET_ID, numbers[i]));
        }
        return list;
    }

    void write(ByteWriter out) {
        out.varLong(nextNumber).varInt(size);
        for (int i = 0; i < size; i++) {
            out.varInt((int) keys[i]).varLong(numbers[i]);
            if ((keys[i] & FINGERPRINTED) != 0) {
                out.i32((int) (keys[i] >> Integer.SIZE));
            }
        }
    }

    static InboundQos2State read(ByteReader in) {
        InboundQos2State receipts = new InboundQos2State();
        receipts.nextNumber = in.varLong();
        for (int i = ListCodec.count(in); i > 0; i--) {
            int key = in.varInt();
            long number = in.varLong();
            receipts.append((key & FINGERPRINTED) == 0 ? key : ((long) in.i32() << Integer.SIZE) | key, number);
        }
        return receipts;
    }

    private int indexOf(int packetId) {
        for (int i = 0; i < size; i++) {
            if ((keys[i] & PACKET_ID) == packetId) {
                return i;
            }
        }
        return -1;
    }
}
