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
 * Caches the result of each sender's last batch, which makes retries idempotent. Also records departed nodes, so that
 * their late batches are rejected. Bounded by the number of shards in the cluster and {@link #GONE_MAX}.
 */
final class SenderTable {
    /**
     * The maximum number of departed nodes to record. Late batches from older ones are still rejected by the membership
     * check.
     */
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

    /** Records that a node has left the cluster, and discards its cached results. */
    void markGone(long node) {
        senders.keySet().removeIf(sender -> sender.node() == node);
        gone.add(node);
        if (gone.size() > GONE_MAX) {
            Iterator<Long> oldest = gone.iterator();
            oldest.next();
            oldest.remove();
        }
    }

    /** Returns the node of each sender, including duplicates. */
    LongStream nodes() {
        return senders.keySet().stream().mapToLong(ShardAddress::node);
    }

    /** Returns all senders, in the order of their first batches. */
    Map<ShardAddress, Last> senders() {
        return senders;
    }

    /** Returns the departed nodes, in order of departure. */
    Set<Long> gone() {
        return gone;
    }
}
