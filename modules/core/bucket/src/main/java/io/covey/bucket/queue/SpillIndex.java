package io.covey.bucket.queue;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;

/** Tracks a bucket's queues with messages on disk. It is derived from the queues, and is not replicated. */
public final class SpillIndex {
    private final Set<SpilledQueue> all = new LinkedHashSet<>();

    /** Queues that may need a read for a consumer, an operator or a limit. */
    private final Set<SpilledQueue> urgent = new LinkedHashSet<>();

    /** Queues that may have expired messages. */
    private final Set<SpilledQueue> expiring = new LinkedHashSet<>();

    /** Queues that had a consumer when they were last checked. */
    private final Set<SpilledQueue> consumed = new LinkedHashSet<>();

    private final RecentLoads recent = new RecentLoads();
    private long messages;
    private long diskBytes;
    private long changes;

    void add(SpilledQueue queue) {
        all.add(queue);
        urgent.add(queue);
    }

    void remove(SpilledQueue queue) {
        all.remove(queue);
        urgent.remove(queue);
        expiring.remove(queue);
        consumed.remove(queue);
    }

    void count(long addedMessages, long addedDiskBytes) {
        messages += addedMessages;
        diskBytes += addedDiskBytes;
        changes += addedMessages < 0 ? 1 : 0;
    }

    public Collection<SpilledQueue> all() {
        return all;
    }

    public Set<SpilledQueue> urgent() {
        return urgent;
    }

    public Set<SpilledQueue> expiring() {
        return expiring;
    }

    public Set<SpilledQueue> consumed() {
        return consumed;
    }

    public RecentLoads recent() {
        return recent;
    }

    public long messages() {
        return messages;
    }

    public long diskBytes() {
        return diskBytes;
    }

    /** Returns a number that grows whenever messages leave the disk. */
    public long changes() {
        return changes;
    }
}
