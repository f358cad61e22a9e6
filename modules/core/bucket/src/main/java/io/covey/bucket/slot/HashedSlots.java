package io.covey.bucket.slot;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Finds slots by the hashes of their keys, with linear probing. It stores no keys, so the caller must check each result.
 * A hash may have several slots, but many of them make the table slow.
 */
public final class HashedSlots {
    private static final int CAPACITY_MIN = 4;
    private static final int[] NO_SLOTS = {};

    /** Each entry has a hash in its upper half and the slot plus one in its lower half, or is 0. */
    private long[] entries = new long[CAPACITY_MIN];

    private int size;

    public int size() {
        return size;
    }

    public void add(int hash, int slot) {
        if (++size > entries.length / 4 * 3) {
            resize(2 * entries.length);
        }
        insert(entryOf(hash, slot));
    }

    /** Removes one entry, and returns whether it existed. */
    public boolean remove(int hash, int slot) {
        int free = indexOf(hash, slot);
        if (entries[free] == 0) {
            return false;
        }
        // Entries move back into the gap, because a search ends at the first free index.
        for (int i = wrap(free + 1); entries[i] != 0; i = wrap(i + 1)) {
            if (wrap(i - hashOf(entries[i])) >= wrap(i - free)) {
                entries[free] = entries[i];
                free = i;
            }
        }
        entries[free] = 0;
        if (--size < entries.length / 8) {
            resize(entries.length / 2);
        }
        return true;
    }

    boolean contains(int hash, int slot) {
        return entries[indexOf(hash, slot)] != 0;
    }

    /** Returns the slots with this hash in ascending order. Allocates only if there are any. */
    public int[] find(int hash) {
        int[] found = NO_SLOTS;
        for (int i = wrap(hash); entries[i] != 0; i = wrap(i + 1)) {
            if (hashOf(entries[i]) == hash) {
                found = Arrays.copyOf(found, found.length + 1);
                found[found.length - 1] = slotOf(entries[i]);
            }
        }
        if (found.length > 1) {
            Arrays.sort(found);
        }
        return found;
    }

    /** Returns the slot with this hash that has the wanted key, or {@link SlotTable#NONE}. Keys must be unique. */
    public int find(int hash, IntPredicate hasKey) {
        for (int i = wrap(hash); entries[i] != 0; i = wrap(i + 1)) {
            if (hashOf(entries[i]) == hash && hasKey.test(slotOf(entries[i]))) {
                return slotOf(entries[i]);
            }
        }
        return SlotTable.NONE;
    }

    IntStream stream() {
        return Arrays.stream(entries).filter(entry -> entry != 0).mapToInt(HashedSlots::slotOf);
    }

    private int indexOf(int hash, int slot) {
        long wanted = entryOf(hash, slot);
        int index = wrap(hash);
        while (entries[index] != 0 && entries[index] != wanted) {
            index = wrap(index + 1);
        }
        return index;
    }

    private void insert(long entry) {
        int index = wrap(hashOf(entry));
        while (entries[index] != 0) {
            index = wrap(index + 1);
        }
        entries[index] = entry;
    }

    private void resize(int capacity) {
        long[] former = entries;
        entries = new long[capacity];
        for (long entry : former) {
            if (entry != 0) {
                insert(entry);
            }
        }
    }

    private int wrap(int index) {
        return index & (entries.length - 1);
    }

    private static long entryOf(int hash, int slot) {
        return ((long) hash << Integer.SIZE) | (slot + 1L);
    }

    private static int hashOf(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    private static int slotOf(long entry) {
        return (int) entry - 1;
    }
}
