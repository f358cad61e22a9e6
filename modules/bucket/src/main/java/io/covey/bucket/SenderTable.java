package io.covey.bucket;

import io.covey.routing.ShardAddress;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the answer to each sender's last batch, for the case that the sender repeats the batch. Also remembers nodes that are gone, so that the
 * bucket applies no late batch of them. The shards of the present members and {@link #GONE_MAX} bound the table.
 */
final class SenderTable {
    /** How many departed nodes are remembered. Late batches of earlier ones are refused because their senders are no members. */
    static final int GONE_MAX = 256;

    /** The last batch of one sender. */
    record Last(long sequence, ReplicationStep step, BatchResult result) {}

    private final Map<ShardAddress, Last> senders = new LinkedHashMap<>();
    private final Set<Long> gone = new LinkedHashSet<>();

    @Nullable
    Last last(ShardAddress sender) {
        return senders.get(sender);
    }

    void remember(ShardAddress sender, Last last) {
        senders.put(sender, last);
    }

    boolean isGone(long node) {
        return gone.contains(node);
    }

    /** Remembers that a node is gone, and forgets the answers to its batches. */
    void markGone(long node) {
        senders.keySet().removeIf(sender -> sender.node() == node);
        gone.add(node);
        if (gone.size() > GONE_MAX) {
            Iterator<Long> oldest = gone.iterator();
            oldest.next();
            oldest.remove();
        }
    }

    /** The nodes of all senders, with repeats. */
    LongStream nodes() {
        return senders.keySet().stream().mapToLong(ShardAddress::node);
    }

    /** All senders, in the order of their first batches. */
    Map<ShardAddress, Last> senders() {
        return senders;
    }

    /** The nodes that are gone, in the order in which they went. */
    Set<Long> gone() {
        return gone;
    }
}
