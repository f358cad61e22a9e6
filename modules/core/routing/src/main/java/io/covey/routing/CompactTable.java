package io.covey.routing;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A memory-efficient hash table of elements that contain their own string key. It uses about 13 bytes per element, a
 * third of a {@code HashMap}.
 *
 * <p>The table grows one slot at a time (linear hashing, Litwin 1980), so no operation pauses for a full rehash. A slot
 * holds one element, or an array sorted by hash and key, so a hash-flooding client causes only a binary search.
 */
abstract class CompactTable {
    private static final int FIRST_CAPACITY = 4;

    private @Nullable Object[] slots = new @Nullable Object[1];
    /** The number of slots in use. */
    private int count = 1;

    private int size;

    /** Returns the hash of an element's key. */
    abstract int hashOf(Object element);

    /** Compares an element's key with a substring of {@code text}. */
    abstract int compare(Object element, String text, int from, int to);

    /** Returns whether an element has this key. Subclasses can override it to avoid computing the element's hash. */
    boolean hasKey(Object element, String text, int from, int to, int hash) {
        return hashOf(element) == hash && compare(element, text, from, to) == 0;
    }

    final int size() {
        return size;
    }

    final boolean isEmpty() {
        return size == 0;
    }

    private int slot(int hash) {
        int spread = HashTrie.spread(hash);
        int half = Integer.highestOneBit(count);
        int slot = spread & (half << 1) - 1;
        return slot < count ? slot : slot - half;
    }

    private int order(Object element, String text, int from, int to, int hash) {
        int order = Integer.compare(hashOf(element), hash);
        return order != 0 ? order : compare(element, text, from, to);
    }

    /** Returns the element with this key, or null. */
    final @Nullable Object find(String text, int from, int to, int hash) {
        Object slot = slots[slot(hash)];
        if (slot instanceof Object[] chain) {
            int at = search(chain, text, from, to, hash);
            return at < 0 ? null : chain[at];
        }
        return slot != null && hasKey(slot, text, from, to, hash) ? slot : null;
    }

    /** Returns the index of the element with this key, or {@code -1 - insertionPoint} if there is none. */
    private int search(Object[] chain, String text, int from, int to, int hash) {
        int low = 0;
        int high = chain.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = order(chain[middle], text, from, to, hash);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }

    /** Adds an element and returns null, or returns the existing element with this key. */
    final @Nullable Object putIfAbsent(Object element, String text, int from, int to, int hash) {
        int index = slot(hash);
        Object slot = slots[index];
        Object[] chain = slot instanceof Object[] array ? array : slot == null ? new Object[0] : new Object[] {slot};
        int at = search(chain, text, from, to, hash);
        if (at >= 0) {
            return chain[at];
        }
        slots[index] = chain.length == 0 ? element : inserted(chain, -1 - at, element);
        size++;
        if (size > count) {
            grow();
        }
        return null;
    }

    /** Replaces the element with this key, which must exist. */
    final void replace(Object element, String text, int from, int to, int hash) {
        int index = slot(hash);
        if (slots[index] instanceof Object[] chain) {
            chain[search(chain, text, from, to, hash)] = element;
        } else {
            slots[index] = element;
        }
    }

    private static Object[] inserted(Object[] chain, int at, Object element) {
        Object[] longer = new Object[chain.length + 1];
        System.arraycopy(chain, 0, longer, 0, at);
        longer[at] = element;
        System.arraycopy(chain, at, longer, at + 1, chain.length - at);
        return longer;
    }

    /** Adds one slot, and splits an existing slot's elements between the two. */
    private void grow() {
        int half = Integer.highestOneBit(count);
        int divided = count - half;
        if (count == slots.length) {
            slots = Arrays.copyOf(slots, Math.max(FIRST_CAPACITY, count + (count >> 2)));
        }
        Object slot = slots[divided];
        if (slot instanceof Object[] chain) {
            int moved = 0;
            for (Object element : chain) {
                moved += moves(element, half) ? 1 : 0;
            }
            slots[divided] = part(chain, half, false, chain.length - moved);
            slots[count] = part(chain, half, true, moved);
        } else if (slot != null && moves(slot, half)) {
            slots[divided] = null;
            slots[count] = slot;
        }
        count++;
    }

    private boolean moves(Object element, int half) {
        return (HashTrie.spread(hashOf(element)) & half) != 0;
    }

    private @Nullable Object part(Object[] chain, int half, boolean moving, int length) {
        if (length == chain.length) {
            return chain;
        }
        Object[] part = new Object[length];
        int next = 0;
        for (Object element : chain) {
            if (moves(element, half) == moving) {
                part[next++] = element;
            }
        }
        return length > 1 ? part : length == 1 ? part[0] : null;
    }

    /** Removes the element with this key, and returns it; null if there is none. */
    final @Nullable Object remove(String text, int from, int to, int hash) {
        int index = slot(hash);
        Object slot = slots[index];
        Object removed;
        if (slot instanceof Object[] chain) {
            int at = search(chain, text, from, to, hash);
            if (at < 0) {
                return null;
            }
            removed = chain[at];
            slots[index] = chain.length == 2 ? chain[1 - at] : without(chain, at);
        } else if (slot != null && hasKey(slot, text, from, to, hash)) {
            removed = slot;
            slots[index] = null;
        } else {
            return null;
        }
        size--;
        if (size == 0) {
            slots = new @Nullable Object[1];
            count = 1;
        }
        return removed;
    }

    private static Object[] without(Object[] chain, int at) {
        Object[] shorter = new Object[chain.length - 1];
        System.arraycopy(chain, 0, shorter, 0, at);
        System.arraycopy(chain, at + 1, shorter, at, shorter.length - at);
        return shorter;
    }

    /** Returns an arbitrary element, or null if the table is empty. */
    final @Nullable Object first() {
        int slot = nextSlot(0);
        return slot < 0 ? null : elementIn(slot);
    }

    /** Returns the index of the first slot from {@code from} on that has an element, or -1. Removals move no element. */
    final int nextSlot(int from) {
        for (int i = from; i < count; i++) {
            if (slots[i] != null) {
                return i;
            }
        }
        return -1;
    }

    /** Returns an element of a slot that {@link #nextSlot} has found. */
    final Object elementIn(int slot) {
        Object content = Objects.requireNonNull(slots[slot]);
        return content instanceof Object[] chain ? chain[0] : content;
    }

    /** Passes all elements to the sink, in no particular order. The sink must not change the table. */
    final void each(Consumer<Object> sink) {
        for (int i = 0; i < count; i++) {
            Object slot = slots[i];
            if (slot instanceof Object[] chain) {
                for (Object element : chain) {
                    sink.accept(element);
                }
            } else if (slot != null) {
                sink.accept(slot);
            }
        }
    }
}
