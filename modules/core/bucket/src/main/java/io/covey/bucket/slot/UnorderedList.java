package io.covey.bucket.slot;

import java.util.ArrayList;
import java.util.List;

/** A list that removes an element in constant time, by moving the last one into its place. It needs no hash table. */
public final class UnorderedList<T extends UnorderedList.Element> {
    private final List<T> elements = new ArrayList<>();

    /** An object that is in at most one such list. */
    public abstract static class Element {
        int position;
    }

    public void add(T element) {
        element.position = elements.size();
        elements.add(element);
    }

    /** Removes an element that is in this list. */
    public void remove(T element) {
        T last = elements.remove(elements.size() - 1);
        if (last.position != element.position) {
            last.position = element.position;
            elements.set(last.position, last);
        }
    }

    /** Returns the elements. The list must not be modified. */
    public List<T> elements() {
        return elements;
    }
}
