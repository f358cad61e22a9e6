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
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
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

    /** Deeper levels get no {@link LevelIndex}, which bounds the memory and the cost of a new topic. */
    static final int INDEXED_LEVELS_MAX = 12;

    private final MemoryAccount memoryAccount;
    /** Has a {@link RetainedValue} or its bytes for each topic. */
    private final SlotTable slots = new SlotTable((left, right) -> topicAt(left).compareTo(topicAt(right)));

    private final KeyHash keyHash = KeyHash.current();
    private final HashedSlots byTopic = new HashedSlots();
    private final SortedSlots sorted = new SortedSlots();
    private final Map<Integer, LevelIndex> levels = new TreeMap<>();
    private final ByteWriter buffer = new ByteWriter(0);
    private int encoded;

    /** A position in the index, valid until the index is modified. It must seek before it is used. */
    final class Cursor {
        private SortedSlots.@Nullable Cursor position;
        private @Nullable LevelIndex level;
        private byte[] name = {};

        /** Lets the cursor skip topics that cannot match the scan's filter, if one of its levels has an index. */
        void narrow(RetainedScan scan) {
            levels.forEach((number, index) -> {
                String wanted = scan.nameAfterWildcard(number);
                if (wanted != null && index.indexedThrough() == null) {
                    byte[] utf8 = wanted.getBytes(StandardCharsets.UTF_8);
                    if (level == null || index.count(utf8) < level.count(name)) {
                        level = index;
                        name = utf8;
                    }
                }
            });
        }

        /** Moves to the first value after the given topic. */
        void seekAfter(String topic) {
            seek(topic, false);
        }

        /** Moves to the first value at or after the given topic. */
        void seek(String topic) {
            seek(topic, true);
        }

        private void seek(String topic, boolean orEqual) {
            byte[] utf8 = topic.getBytes(StandardCharsets.UTF_8);
            position = level == null
                    ? sorted.seek(slot -> compare(slot, utf8) >= (orEqual ? 0 : 1))
                    : level.sorted.seek(level.isAfter(name, utf8, orEqual));
        }

        /** Like {@link #seek}, for a topic after the current one. The next value is often the wanted one. */
        void advanceTo(String topic) {
            int slot = position().next();
            if (isInRange(slot) && TopicOrder.LEVEL_BY_LEVEL.compare(topicAt(slot), topic) < 0) {
                seek(topic);
            }
        }

        private boolean isInRange(int slot) {
            return slot != SlotTable.NONE && (level == null || level.compareName(slot, name) == 0);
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
            return isInRange(slot) ? valueAt(slot) : null;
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

    /** Returns how much less memory the messages take than if all were decoded, and no level had an index. */
    long savedBytes() {
        long saved = (long) SAVED_BYTES * encoded;
        for (LevelIndex level : levels.values()) {
            saved -= level.bytes();
        }
        return saved;
    }

    /** Adds up to {@code max} further topics to the index of a level, and returns their number. */
    int indexLevel(int number, int max) {
        LevelIndex level = levels.computeIfAbsent(number, first -> new LevelIndex(number, this::compare));
        String after = level.indexedThrough();
        if (after == null) {
            return 0;
        }
        Cursor cursor = new Cursor();
        cursor.seekAfter(after);
        for (int count = 0; count < max; count++) {
            RetainedValue value = cursor.value();
            if (value == null) {
                level.complete();
                return count;
            }
            level.extend(value);
            cursor.next();
        }
        return max;
    }

    /** Returns the stored value that has the topic of this one, or null. */
    @Nullable
    RetainedValue find(RetainedValue value) {
        int found = byTopic.find(hashOf(value), slot -> compare(slot, value.topicUtf8()) == 0);
        return found == SlotTable.NONE ? null : valueAt(found);
    }

    /** Adds a value whose topic is not yet in the index. */
    void add(RetainedValue value) {
        int slot = slots.add(value);
        byTopic.add(hashOf(value), slot);
        sorted.add(slot, isAfter(value.topicUtf8()));
        store(slot, value);
        for (LevelIndex level : levels.values()) {
            level.added(value);
        }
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
        for (LevelIndex level : levels.values()) {
            level.removing(value);
        }
        sorted.remove(isAfter(value.topicUtf8()));
        byTopic.remove(hashOf(value), value.slot);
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

    private int hashOf(RetainedValue value) {
        if (value.hash == 0) {
            value.hash = keyHash.of(value.topicUtf8());
        }
        return value.hash;
    }

    private IntPredicate isAfter(byte[] topic) {
        LevelIndex.Comparison order = (bytes, from, length) -> TopicOrder.compareUtf8(bytes, from, length, topic);
        return slot -> compare(slot, order) > 0;
    }

    /** Compares the topic in a slot with another one in UTF-8. */
    private int compare(int slot, byte[] topic) {
        return compare(slot, (bytes, from, length) -> TopicOrder.compareUtf8(bytes, from, length, topic));
    }

    private int compare(int slot, LevelIndex.Comparison comparison) {
        Object stored = slots.get(slot);
        if (stored instanceof byte[] bytes) {
            ByteReader in = RetainedValue.atTopic(bytes);
            int length = in.varInt();
            return comparison.of(bytes, bytes.length - in.remaining(), length);
        }
        byte[] decoded = ((RetainedValue) stored).topicUtf8();
        return comparison.of(decoded, 0, decoded.length);
    }

    private String topicAt(int slot) {
        Object stored = slots.get(slot);
        return stored instanceof byte[] bytes
                ? RetainedValue.atTopic(bytes).string()
                : ((RetainedValue) stored).topic();
    }
}
