package io.covey.routing;

import java.util.Arrays;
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

    private @Nullable Object[] places = new @Nullable Object[1];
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

    private int place(int hash) {
        int spread = HashTrie.spread(hash);
        int half = Integer.highestOneBit(count);
        int place = spread & (half << 1) - 1;
        return place < count ? place : place - half;
    }

    private int order(Object element, String text, int from, int to, int hash) {
        int order = Integer.compare(hashOf(element), hash);
        return order != 0 ? order : compare(element, text, from, to);
    }

    /** Returns the element with this key, or null. */
    final @Nullable Object find(String text, int from, int to, int hash) {
        Object place = places[place(hash)];
        if (place instanceof Object[] several) {
            int at = search(several, text, from, to, hash);
            return at < 0 ? null : several[at];
        }
        return place != null && hasKey(place, text, from, to, hash) ? place : null;
    }

    /** Returns the index of the element with this key, or {@code -1 - insertionPoint} if there is none. */
    private int search(Object[] several, String text, int from, int to, int hash) {
        int low = 0;
        int high = several.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = order(several[middle], text, from, to, hash);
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
        int index = place(hash);
        Object place = places[index];
        Object[] several =
                place instanceof Object[] array ? array : place == null ? new Object[0] : new Object[] {place};
        int at = search(several, text, from, to, hash);
        if (at >= 0) {
            return several[at];
        }
        places[index] = several.length == 0 ? element : inserted(several, -1 - at, element);
        size++;
        if (size > count) {
            grow();
        }
        return null;
    }

    /** Replaces the element with this key, which must exist. */
    final void replace(Object element, String text, int from, int to, int hash) {
        int index = place(hash);
        if (places[index] instanceof Object[] several) {
            several[search(several, text, from, to, hash)] = element;
        } else {
            places[index] = element;
        }
    }

    private static Object[] inserted(Object[] several, int at, Object element) {
        Object[] longer = new Object[several.length + 1];
        System.arraycopy(several, 0, longer, 0, at);
        longer[at] = element;
        System.arraycopy(several, at, longer, at + 1, several.length - at);
        return longer;
    }

    /** Adds one slot, and splits an existing slot's elements between the two. */
    private void grow() {
        int half = Integer.highestOneBit(count);
        int divided = count - half;
        if (count == places.length) {
            places = Arrays.copyOf(places, Math.max(FIRST_CAPACITY, count + (count >> 2)));
        }
        Object place = places[divided];
        if (place instanceof Object[] several) {
            int moved = 0;
            for (Object element : several) {
                moved += moves(element, half) ? 1 : 0;
            }
            places[divided] = part(several, half, false, several.length - moved);
            places[count] = part(several, half, true, moved);
        } else if (place != null && moves(place, half)) {
            places[divided] = null;
            places[count] = place;
        }
        count++;
    }

    private boolean moves(Object element, int half) {
        return (HashTrie.spread(hashOf(element)) & half) != 0;
    }

    private @Nullable Object part(Object[] several, int half, boolean moving, int length) {
        if (length == several.length) {
            return several;
        }
        Object[] part = new Object[length];
        int next = 0;
        for (Object element : several) {
            if (moves(element, half) == moving) {
                part[next++] = element;
            }
        }
        return length > 1 ? part : length == 1 ? part[0] : null;
    }

    /** Removes the element with this key, and returns it; null if there is none. */
    final @Nullable Object remove(String text, int from, int to, int hash) {
        int index = place(hash);
        Object place = places[index];
        Object removed;
        if (place instanceof Object[] several) {
            int at = search(several, text, from, to, hash);
            if (at < 0) {
                return null;
            }
            removed = several[at];
            places[index] = several.length == 2 ? several[1 - at] : without(several, at);
        } else if (place != null && hasKey(place, text, from, to, hash)) {
            removed = place;
            places[index] = null;
        } else {
            return null;
        }
        size--;
        if (size == 0) {
            places = new @Nullable Object[1];
            count = 1;
        }
        return removed;
    }

    private static Object[] without(Object[] several, int at) {
        Object[] shorter = new Object[several.length - 1];
        System.arraycopy(several, 0, shorter, 0, at);
        System.arraycopy(several, at + 1, shorter, at, shorter.length - at);
        return shorter;
    }

    /** Returns an arbitrary element, or null if the table is empty. */
    final @Nullable Object first() {
        for (int i = 0; i < count; i++) {
            if (places[i] != null) {
                return places[i] instanceof Object[] several ? several[0] : places[i];
            }
        }
        return null;
    }

    /** Passes all elements to the sink, in no particular order. The sink must not change the table. */
    final void each(Consumer<Object> sink) {
        for (int i = 0; i < count; i++) {
            Object place = places[i];
            if (place instanceof Object[] several) {
                for (Object element : several) {
                    sink.accept(element);
                }
            } else if (place != null) {
                sink.accept(place);
            }
        }
    }
}
