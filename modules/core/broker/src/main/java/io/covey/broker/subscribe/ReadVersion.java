package io.covey.broker.subscribe;

import io.covey.protocol.Message;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The version of one partition's retained store that a new subscription has read. Those of one filter form a linked
 * list. Confined to the shard's event loop.
 */
@NullMarked
final class ReadVersion {
    static final int BYTES = 80;

    final String filter;
    private final int partition;
    private final long version;
    final long subscribedMillis;

    @Nullable
    ReadVersion next;

    ReadVersion(String filter, int partition, long version, long subscribedMillis) {
        this.filter = filter;
        this.partition = partition;
        this.version = version;
        this.subscribedMillis = subscribedMillis;
    }

    /**
     * Returns whether the subscription is younger than a will, and the read reflects its storing. The time also protects
     * later wills from a partition that has recovered from an older disk, and reuses versions.
     */
    boolean follows(Message will, int willPartition, long willVersion) {
        return partition == willPartition && version >= willVersion && will.publishedAtMillis() <= subscribedMillis;
    }
}
