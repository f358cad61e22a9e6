package io.covey.routing;

/** A subscription as stored in a {@link TopicTrie} or {@link FilterList}. Its Topic Filter never changes. */
public interface FilterEntry {
    String filter();

    /** Returns the filter's {@code hashCode}. Implementations can cache it to save a pointer dereference. */
    default int filterHash() {
        return filter().hashCode();
    }

    /**
     * Returns the {@link ShardRoute} flags of this subscription. They must not change while it is in a
     * {@link TopicTrie}. An entry that is not a route has none.
     */
    default int wants() {
        return 0;
    }
}
