package io.covey.broker.link;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The receiving end of a {@link Channel}. Delivers each batch once, in sequence order. Confined to the shard's event
 * loop.
 */
final class ChannelInbox {
    /** How many out-of-order batches are buffered. The sender resends those beyond this. */
    static final int EARLY_MAX = 64;

    private final TreeMap<Long, List<ShardMessage.Publishes.PublishItem>> early = new TreeMap<>();
    private long received;

    /** Accepts a batch, and delivers all batches that are now in sequence. */
    void accept(ShardMessage.Publishes publishes, Consumer<ShardMessage.Publishes.PublishItem> sink) {
        long sequence = publishes.sequence();
        if (sequence > received + 1) {
            if (early.size() < EARLY_MAX) {
                early.put(sequence, publishes.items());
            }
            return;
        }
        if (sequence <= received) {
            return; // a duplicate
        }
        List<ShardMessage.Publishes.PublishItem> next = publishes.items();
        while (next != null) {
            received++;
            next.forEach(sink);
            next = early.remove(received + 1);
        }
    }

    /** Returns the sequence number up to which all batches have arrived. */
    long received() {
        return received;
    }
}
