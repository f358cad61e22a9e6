package io.covey.bucket.slot;

import java.util.stream.IntStream;

/** A set of slots whose size in memory follows their number, unlike that of a {@code BitSet}. */
public final class SlotSet {
    private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

    private final HashedSlots slots = new HashedSlots();

    public int size() {
        return slots.size();
    }

    /** Adds a slot that is not in the set. */
    public void add(int slot) {
        slots.add(hash(slot), slot);
    }

    /** Removes a slot, and returns whether it was in the set. */
    public boolean remove(int slot) {
        return slots.remove(hash(slot), slot);
    }

    public boolean contains(int slot) {
        return slots.contains(hash(slot), slot);
    }

    /** Returns the slots in no particular order. Valid until the set changes. */
    public IntStream stream() {
        return slots.stream();
    }

    private static int hash(int slot) {
        long mixed = slot * SPREAD;
        return (int) (((mixed ^ (mixed >>> Integer.SIZE)) * SPREAD) >>> Integer.SIZE);
    }
}
