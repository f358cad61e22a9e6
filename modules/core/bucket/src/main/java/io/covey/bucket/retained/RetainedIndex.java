package io.covey.bucket.retained;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A sorted index of retained messages in {@link TopicOrder}. It is split into blocks of bounded size, so an insert
 * shifts only part of one block.
 */
final class RetainedIndex {
    /**
     * The size at which a block is split. Larger blocks make inserts slower; smaller ones make the block list longer.
     */
    static final int BLOCK_VALUES_MAX = 128;

    private final List<Block> blocks = new ArrayList<>();

    /** A sorted, non-empty run of values. */
    private static final class Block {
        private @Nullable RetainedValue[] values = new @Nullable RetainedValue[4];
        private int size;

        @SuppressWarnings("NullAway") // slots below size are never null
        RetainedValue get(int index) {
            return values[index];
        }

        void insert(int index, RetainedValue value) {
            if (size == values.length) {
                values = Arrays.copyOf(values, Math.min(BLOCK_VALUES_MAX, 2 * size));
            }
            System.arraycopy(values, index, values, index + 1, size - index);
            values[index] = value;
            size++;
        }

        void remove(int index) {
            size--;
            System.arraycopy(values, index + 1, values, index, size - index);
            values[size] = null;
        }

        /** Moves the upper half into a new block. */
        Block split() {
            Block upper = new Block();
            int kept = size / 2;
            upper.size = size - kept;
            upper.values = Arrays.copyOf(Arrays.copyOfRange(values, kept, size), BLOCK_VALUES_MAX);
            Arrays.fill(values, kept, size, null);
            size = kept;
            return upper;
        }
    }

    /**
     * The state of a binary search for a topic. Every topic between the two bounds shares the prefix that both bounds
     * have in common with the target, so comparisons skip that prefix.
     */
    private static final class BinarySearch {
        private final String topic;
        private int sharedWithLower;
        private int sharedWithUpper;

        BinarySearch(String topic) {
            this.topic = topic;
        }

        /**
         * Returns whether the value's topic sorts after the target, and makes it the new upper or lower bound
         * accordingly.
         */
        boolean isAfter(RetainedValue value) {
            String other = value.topic();
            int shared = TopicOrder.mismatch(other, topic, Math.min(sharedWithLower, sharedWithUpper));
            boolean behind = TopicOrder.compareFrom(other, topic, shared) > 0;
            if (behind) {
                sharedWithUpper = shared;
            } else {
                sharedWithLower = shared;
            }
            return behind;
        }
    }

    /** A position in the index, valid until the index is modified. */
    final class Cursor {
        private int block;
        private int index;

        /** Moves to the first value after the given topic. */
        void seekAfter(String topic) {
            BinarySearch search = new BinarySearch(topic);
            int low = 0;
            int high = blocks.size();
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (search.isAfter(blocks.get(middle).get(0))) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            block = Math.max(0, low - 1);
            index = low == 0 ? 0 : indexAfter(blocks.get(block), search);
        }

        private static int indexAfter(Block within, BinarySearch search) {
            int low = 1;
            int high = within.size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (search.isAfter(within.get(middle))) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            return low;
        }

        /** Moves to the first value at or after the given topic. */
        void seek(String topic) {
            seekAfter(topic);
            if (index > 0 && blocks.get(block).get(index - 1).topic().equals(topic)) {
                index--;
            }
        }

        void next() {
            index++;
        }

        /** Moves forward to the first value at or after the given topic, and returns the number of values skipped. */
        int skipTo(String topic) {
            int fromBlock = block;
            int skipped = -index;
            seek(topic);
            for (int i = fromBlock; i < block; i++) {
                skipped += blocks.get(i).size;
            }
            return skipped + index;
        }

        /** Returns the value at this position, or null at the end. */
        @Nullable
        RetainedValue value() {
            if (block < blocks.size() && index == blocks.get(block).size) {
                block++;
                index = 0;
            }
            return block < blocks.size() ? blocks.get(block).get(index) : null;
        }
    }

    /** Adds a value whose topic is not yet in the index. */
    void add(RetainedValue value) {
        if (blocks.isEmpty()) {
            addBlock(0, value);
            return;
        }
        Cursor place = new Cursor();
        place.seekAfter(value.topic());
        Block block = blocks.get(place.block);
        if (block.size < BLOCK_VALUES_MAX) {
            block.insert(place.index, value);
        } else if (place.index == block.size && place.block == blocks.size() - 1) {
            addBlock(blocks.size(), value); // keeps blocks full when topics arrive sorted, as from a snapshot
        } else {
            Block upper = block.split();
            blocks.add(place.block + 1, upper);
            boolean below = place.index <= block.size;
            (below ? block : upper).insert(below ? place.index : place.index - block.size, value);
        }
    }

    private void addBlock(int index, RetainedValue first) {
        Block block = new Block();
        block.insert(0, first);
        blocks.add(index, block);
    }

    /** Removes a value, which must be in the index. */
    void remove(RetainedValue value) {
        Cursor place = new Cursor();
        place.seekAfter(value.topic());
        Block block = blocks.get(place.block);
        block.remove(place.index - 1);
        if (block.size == 0) {
            blocks.remove(place.block);
        }
    }

    void forEach(Consumer<RetainedValue> action) {
        for (Block block : blocks) {
            for (int i = 0; i < block.size; i++) {
                action.accept(block.get(i));
            }
        }
    }
}
