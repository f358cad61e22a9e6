package io.covey.broker.link;

import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * The receiving end of a {@link Channel}. Delivers each batch once, in sequence order, and broadcasts in slices.
 * Confined to the shard's event loop.
 */
final class ChannelInbox {
    /** After this many receivers, the remaining messages wait for {@link #nextSlice}. */
    static final int SLICE_RECEIVERS = 16_384;

    /** The batches behind a missing one. They are not acknowledged yet, so the sender's channel bounds them. */
    private final TreeMap<Long, List<ShardMessage.Publishes.PublishItem>> early = new TreeMap<>();
    /** The batches that are in sequence, with the same bound. */
    private final ArrayDeque<List<ShardMessage.Publishes.PublishItem>> ready = new ArrayDeque<>();

    private int nextItem;
    private int sliceReceivers;
    private long received;

    /**
     * Accepts a batch, and delivers the messages that are now in sequence and fit the slice.
     *
     * @param sink delivers a message, and returns the receivers that count towards the slice
     */
    void accept(ShardMessage.Publishes publishes, ToIntFunction<ShardMessage.Publishes.PublishItem> sink) {
        long sequence = publishes.sequence();
        long expected = received + ready.size() + 1;
        if (sequence > expected) {
            early.put(sequence, publishes.items());
            return;
        }
        if (sequence < expected) {
            deliver(sink); // a duplicate, possibly of a batch that an internal error has interrupted
            return;
        }
        List<ShardMessage.Publishes.PublishItem> next = publishes.items();
        while (next != null) {
            ready.add(next);
            next = early.remove(++expected);
        }
        deliver(sink);
    }

    /** Returns whether messages wait for {@link #nextSlice}. */
    boolean hasBacklog() {
        return !ready.isEmpty();
    }

    void nextSlice(ToIntFunction<ShardMessage.Publishes.PublishItem> sink) {
        sliceReceivers = 0;
        deliver(sink);
    }

    private void deliver(ToIntFunction<ShardMessage.Publishes.PublishItem> sink) {
        while (!ready.isEmpty()) {
            List<ShardMessage.Publishes.PublishItem> items = ready.element();
            while (nextItem < items.size()) {
                if (sliceReceivers >= SLICE_RECEIVERS) {
                    return;
                }
                sliceReceivers += sink.applyAsInt(items.get(nextItem++));
            }
            ready.remove();
            nextItem = 0;
            received++;
        }
    }

    /** Returns the sequence number up to which all batches are delivered. */
    long received() {
        return received;
    }
}
