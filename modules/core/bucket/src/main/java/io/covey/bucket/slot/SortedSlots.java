package io.covey.bucket.slot;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Keeps slots in the order of keys that only the caller knows. A search therefore takes a predicate, which is true for
 * the slots whose keys sort after the wanted one. The slots are in blocks, so that an insert shifts few of them.
 */
public final class SortedSlots {
    private static final int BLOCK_SLOTS_MAX = 128;

    private final List<Block> blocks = new ArrayList<>();

    /** A sorted, non-empty run of slots. */
    private static final class Block {
        private int[] slots;
        private int size;

        Block(int... slots) {
            this.slots = slots;
            this.size = slots.length;
        }

        void insert(int index, int slot) {
            if (size == slots.length) {
                slots = Arrays.copyOf(slots, Math.min(BLOCK_SLOTS_MAX, 2 * size));
            }
            System.arraycopy(slots, index, slots, index + 1, size++ - index);
            slots[index] = slot;
        }
    }

    /** A position, which is valid until a slot is added or removed. */
    public final class Cursor {
        private int block;
        private int index;

        private Cursor(int block, int index) {
            this.block = block;
            this.index = index;
        }

        /** Returns the slot at this position, or {@link SlotTable#NONE} at the end. */
        public int slot() {
            if (block < blocks.size() && index == blocks.get(block).size) {
                block++;
                index = 0;
            }
            return block < blocks.size() ? blocks.get(block).slots[index] : SlotTable.NONE;
        }

        /** Moves past the slot that {@link #slot} has returned, and returns the next one. */
        public int next() {
            index++;
            return slot();
        }

        /** Returns the number of slots from this position to a later one. */
        public int distanceTo(Cursor later) {
            int distance = later.index - index;
            for (int i = block; i < later.block; i++) {
                distance += blocks.get(i).size;
            }
            return distance;
        }

        /** Returns the remaining slots, and advances as they are consumed. */
        public IntStream stream() {
            return IntStream.iterate(slot(), slot -> slot != SlotTable.NONE, previous -> next());
        }
    }

    /** Returns the position of the first slot for which the predicate is true. */
    public Cursor seek(IntPredicate isAfter) {
        int low = 0;
        int high = blocks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isAfter.test(blocks.get(middle).slots[0])) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low == 0 ? new Cursor(0, 0) : new Cursor(low - 1, indexAfter(blocks.get(low - 1), isAfter));
    }

    private static int indexAfter(Block block, IntPredicate isAfter) {
        int low = 1;
        int high = block.size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isAfter.test(block.slots[middle])) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Adds a slot with a new key. Keys that arrive sorted, as from a snapshot, need no search and fill their blocks. */
    public void add(int slot, IntPredicate isAfter) {
        Block last = blocks.isEmpty() ? null : blocks.get(blocks.size() - 1);
        if (last != null && isAfter.test(last.slots[last.size - 1])) {
            insert(slot, seek(isAfter));
        } else if (last != null && last.size < BLOCK_SLOTS_MAX) {
            last.insert(last.size, slot);
        } else {
            blocks.add(new Block(slot));
        }
    }

    private void insert(int slot, Cursor place) {
        Block block = blocks.get(place.block);
        if (block.size == BLOCK_SLOTS_MAX) {
            block.size /= 2;
            blocks.add(place.block + 1, new Block(Arrays.copyOfRange(block.slots, block.size, BLOCK_SLOTS_MAX)));
        }
        if (place.index <= block.size) {
            block.insert(place.index, slot);
        } else {
            blocks.get(place.block + 1).insert(place.index - block.size, slot);
        }
    }

    /** Removes the slot of a key, which must be present. */
    public void remove(IntPredicate isAfter) {
        Cursor place = seek(isAfter);
        Block block = blocks.get(place.block);
        System.arraycopy(block.slots, place.index, block.slots, place.index - 1, block.size-- - place.index);
        if (block.size == 0) {
            blocks.remove(place.block);
        }
    }
}
