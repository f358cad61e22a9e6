package io.covey.bucket.queue;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A growable ring buffer of queue entries with indexed access. A slot is null if its entry was removed from the middle.
 * A large backing array is released when the ring becomes empty.
 */
public final class EntryRing {
    private static final @Nullable QueuedMessage[] NONE = new @Nullable QueuedMessage[0];
    private static final int FIRST_CAPACITY = 4;
    private static final int KEPT_CAPACITY = 64;

    private @Nullable QueuedMessage[] slots = NONE;
    private int head;
    private int size;

    public int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    public @Nullable QueuedMessage at(int position) {
        return slots[slot(position)];
    }

    void replace(int position, @Nullable QueuedMessage entry) {
        slots[slot(position)] = entry;
    }

    void addLast(@Nullable QueuedMessage entry) {
        ensureCapacity();
        size++;
        slots[slot(size - 1)] = entry;
    }

    void addFirst(@Nullable QueuedMessage entry) {
        ensureCapacity();
        head = head - 1 & slots.length - 1;
        size++;
        slots[head] = entry;
    }

    @Nullable
    QueuedMessage removeFirst() {
        QueuedMessage entry = slots[head];
        slots[head] = null;
        head = head + 1 & slots.length - 1;
        size--;
        trim();
        return entry;
    }

    @Nullable
    QueuedMessage removeLast() {
        int last = slot(size - 1);
        QueuedMessage entry = slots[last];
        slots[last] = null;
        size--;
        trim();
        return entry;
    }

    /** Visits the entries in order, skipping null slots. */
    public void forEach(Consumer<QueuedMessage> action) {
        for (int i = 0; i < size; i++) {
            QueuedMessage entry = at(i);
            if (entry != null) {
                action.accept(entry);
            }
        }
    }

    /** Removes the null slots. */
    void compact() {
        int kept = 0;
        for (int i = 0; i < size; i++) {
            QueuedMessage entry = at(i);
            if (entry != null) {
                replace(i, null);
                replace(kept++, entry);
            }
        }
        size = kept;
        trim();
    }

    private int slot(int position) {
        return head + position & slots.length - 1;
    }

    /** Releases the backing array of an empty ring, which is not expected to fill again soon. */
    void shrink() {
        if (size == 0) {
            slots = NONE;
            head = 0;
        }
    }

    private void trim() {
        if (size == 0 && slots.length > KEPT_CAPACITY) {
            slots = NONE;
            head = 0;
        }
    }

    private void ensureCapacity() {
        if (size < slots.length) {
            return;
        }
        @Nullable QueuedMessage[] larger = Arrays.copyOf(slots, Math.max(FIRST_CAPACITY, slots.length * 2));
        // Move the wrapped-around entries from the start of the array to just after its old end.
        System.arraycopy(slots, 0, larger, slots.length, head);
        Arrays.fill(larger, 0, head, null);
        slots = larger;
    }
}
