package io.covey.bucket.retained;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.AdminRecords;
import io.covey.bucket.model.RetainedKind;
import io.covey.bucket.slot.HashedSlots;
import io.covey.bucket.slot.KeyHash;
import io.covey.bucket.slot.SlotTable;
import io.covey.bucket.slot.SortedSlots;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds retained messages, and finds them by topic, in {@link TopicOrder}, and by expiry time. Most are kept as their
 * bytes in a snapshot, and decoded for each read (ADR 0034).
 */
final class RetainedIndex {
    /** A larger message stays decoded, so that its readers share the payload. */
    static final int ENCODED_BYTES_MAX = 1 << 10;
    /** How much less an encoded message takes than {@link RetainedValue#bytes}. */
    static final int SAVED_BYTES = 160;

    private final MemoryAccount memoryAccount;
    /** Has a {@link RetainedValue} or its bytes for each topic. */
    private final SlotTable slots = new SlotTable((left, right) -> topicAt(left).compareTo(topicAt(right)));

    private final KeyHash keyHash = KeyHash.current();
    private final HashedSlots byTopic = new HashedSlots();
    private final SortedSlots sorted = new SortedSlots();
    private final ByteWriter buffer = new ByteWriter(0);
    private int encoded;

    /**
     * The state of a binary search for a topic. Every topic between the two bounds shares the prefix that both bounds
     * have in common with the target, so comparisons skip that prefix.
     */
    private final class BinarySearch implements IntPredicate {
        private final String topic;
        private final boolean inclusive;
        private final boolean isAscii;
        private int sharedWithLower;
        private int sharedWithUpper;

        BinarySearch(String topic, boolean inclusive) {
            this.topic = topic;
            this.inclusive = inclusive;
            int bits = 0;
            for (int i = 0; i < topic.length(); i++) {
                bits |= topic.charAt(i);
            }
            this.isAscii = bits < 0x80;
        }

        /** Returns whether the slot's topic sorts after the target, and makes it the new upper or lower bound. */
        @Override
        public boolean test(int slot) {
            int known = Math.min(sharedWithLower, sharedWithUpper);
            if (isAscii && slots.get(slot) instanceof byte[] bytes) {
                return testEncoded(bytes, known);
            }
            String other = topicAt(slot);
            int shared = TopicOrder.mismatch(other, topic, known);
            return narrow(TopicOrder.compareFrom(other, topic, shared), shared);
        }

        /** Compares without decoding. Every byte of another character sorts after ASCII, as that character does. */
        private boolean testEncoded(byte[] bytes, int known) {
            ByteReader in = RetainedValue.atTopic(bytes);
            int length = in.varInt();
            int start = bytes.length - in.remaining();
            int common = Math.min(length, topic.length());
            int shared = known;
            while (shared < common && bytes[start + shared] == topic.charAt(shared)) {
                shared++;
            }
            return narrow(
                    shared == common
                            ? length - topic.length()
                            : TopicOrder.compareDifferent(bytes[start + shared] & 0xFF, topic.charAt(shared)),
                    shared);
        }

        private boolean narrow(int order, int shared) {
            boolean after = inclusive ? order >= 0 : order > 0;
            if (after) {
                sharedWithUpper = shared;
            } else {
                sharedWithLower = shared;
            }
            return after;
        }
    }

    /** A position in the index, valid until the index is modified. It must seek before it is used. */
    final class Cursor {
        private SortedSlots.@Nullable Cursor position;

        /** Moves to the first value after the given topic. */
        void seekAfter(String topic) {
            position = sorted.seek(new BinarySearch(topic, false));
        }

        /** Moves to the first value at or after the given topic. */
        void seek(String topic) {
            position = sorted.seek(new BinarySearch(topic, true));
        }

        /** Like {@link #seek}, for a topic after the current one. The next value is often the wanted one. */
        void advanceTo(String topic) {
            int slot = position().next();
            if (slot != SlotTable.NONE && TopicOrder.LEVEL_BY_LEVEL.compare(topicAt(slot), topic) < 0) {
                seek(topic);
            }
        }

        void next() {
            position().next();
        }

        /** Moves forward to the first value at or after the given topic, and returns the number of values skipped. */
        int skipTo(String topic) {
            SortedSlots.Cursor from = position();
            seek(topic);
            return from.distanceTo(position());
        }

        /** Returns the value at this position, or null at the end. */
        @Nullable
        RetainedValue value() {
            int slot = position().slot();
            return slot == SlotTable.NONE ? null : valueAt(slot);
        }

        private SortedSlots.Cursor position() {
            return Objects.requireNonNull(position);
        }
    }

    RetainedIndex(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    int size() {
        return slots.size();
    }

    /** Returns how much less memory the messages take than if all were decoded. */
    long savedBytes() {
        return (long) SAVED_BYTES * encoded;
    }

    @Nullable
    RetainedValue get(String topic) {
        for (int slot : byTopic.find(keyHash.of(topic))) {
            RetainedValue value = valueAt(slot);
            if (value.topic().equals(topic)) {
                return value;
            }
        }
        return null;
    }

    /** Adds a value whose topic is not yet in the index. */
    void add(RetainedValue value) {
        int slot = slots.add(value);
        byTopic.add(keyHash.of(value.topic()), slot);
        sorted.add(slot, new BinarySearch(value.topic(), false));
        store(slot, value);
    }

    /** Replaces a value that this index has returned by another one for the same topic. */
    void replace(RetainedValue present, RetainedValue value) {
        encoded -= saves(present) ? 1 : 0;
        store(present.slot, value);
    }

    /** Returns whether a stored value takes less than its size. That of a spread user is already the encoded one. */
    private boolean saves(RetainedValue value) {
        return slots.get(value.slot) instanceof byte[] && value.kind() == RetainedKind.MESSAGE;
    }

    private void store(int slot, RetainedValue value) {
        value.slot = slot;
        boolean staysDecoded = value.kind() == RetainedKind.ADMIN_RECORD
                ? !AdminRecords.isSpread(value.topic())
                : slot < memoryAccount.decodedMax();
        if (staysDecoded || value.bytes() > ENCODED_BYTES_MAX) {
            slots.set(slot, value);
        } else {
            value.write(buffer.clear());
            slots.set(slot, buffer.toByteArray());
            encoded += saves(value) ? 1 : 0;
        }
        slots.schedule(slot, value.message().expiresAtMillis());
    }

    /** Removes a value that this index has returned. */
    void remove(RetainedValue value) {
        encoded -= saves(value) ? 1 : 0;
        sorted.remove(new BinarySearch(value.topic(), false));
        byTopic.remove(keyHash.of(value.topic()), value.slot);
        slots.remove(value.slot);
    }

    /** Returns the earliest expiry time, or {@link io.covey.protocol.Message#NEVER}. */
    long expiryDueMillis() {
        return slots.dueMillis();
    }

    /** Returns the value that expires first. There must be one. */
    RetainedValue nextToExpire() {
        return valueAt(slots.earliest());
    }

    void forEach(Consumer<RetainedValue> action) {
        sorted.seek(slot -> true).stream().mapToObj(this::valueAt).forEach(action);
    }

    /** Writes all values in order. */
    void write(ByteWriter out) {
        sorted.seek(slot -> true).stream().forEach(slot -> {
            if (slots.get(slot) instanceof byte[] bytes) {
                out.raw(bytes);
            } else {
                valueAt(slot).write(out);
            }
        });
    }

    private RetainedValue valueAt(int slot) {
        Object stored = slots.get(slot);
        RetainedValue value =
                stored instanceof byte[] bytes ? RetainedValue.read(new ByteReader(bytes)) : (RetainedValue) stored;
        value.slot = slot;
        return value;
    }

    private String topicAt(int slot) {
        Object stored = slots.get(slot);
        return stored instanceof byte[] bytes
                ? RetainedValue.atTopic(bytes).string()
                : ((RetainedValue) stored).topic();
    }
}
