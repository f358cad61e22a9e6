package io.covey.routing;

import java.util.Collection;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * A sink for {@link TopicTrie#match} that passes on the first values and only counts the others. A filter to which a
 * whole fleet subscribes is counted without visiting its values.
 */
public final class MatchSample<V> implements Consumer<V> {

    private final Consumer<V> sink;
    private int left;
    private int skipped;

    /** @param max how many values to pass to the sink */
    public MatchSample(int max, Consumer<V> sink) {
        this.left = max;
        this.sink = sink;
    }

    @Override
    public void accept(V value) {
        if (left > 0) {
            left--;
            sink.accept(value);
        } else {
            skipped++;
        }
    }

    void acceptAll(Collection<? extends V> values) {
        int taken = Math.max(0, Math.min(left, values.size()));
        Iterator<? extends V> each = values.iterator();
        for (int i = 0; i < taken; i++) {
            accept(each.next());
        }
        skipped += values.size() - taken;
    }

    /** Returns the number of matching values that the sink has not received. */
    public int skipped() {
        return skipped;
    }
}
