package io.covey.bucket.deduplication;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.numbering.Derivation;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates publishes that were in flight when the partition count changed [exactly once]. A bucket then holds queues
 * from several former partitions, of which only some may have the message. Ordinary records of the
 * {@link DeduplicationTable} list those partitions, as specified in docs/internals/storage-format.md.
 */
public final class FormerPartitions {
    private final DeduplicationTable table;
    /** The former partition counts that have records. Derived from the table, and may include more. */
    private final Set<Integer> counts = new TreeSet<>();

    FormerPartitions(DeduplicationTable table) {
        this.table = table;
    }

    /** Returns the number under which a record states that this partition has applied a publish. */
    static long code(long number, int count, int partition) {
        return number * count + partition;
    }

    /** Takes note of a record that is being restored. */
    void restored(String key) {
        int count = Derivation.formerCount(key);
        if (count > 0) {
            counts.add(count);
        }
    }

    /** Returns whether the publish may have reached some of the bucket's queues before the count changed. */
    public boolean mayHave(@Nullable DeduplicationId origin) {
        return origin != null && !counts.isEmpty();
    }

    /** Returns whether the session or sink queue with this client id already has the publish. */
    public boolean sessionHas(@Nullable DeduplicationId origin, String clientId) {
        return origin != null && !counts.isEmpty() && has(origin, count -> Partitions.ofClient(clientId, count));
    }

    /** Returns whether the Shared Subscription with this filter already has the publish. */
    public boolean groupHas(@Nullable DeduplicationId origin, String filter) {
        return origin != null && !counts.isEmpty() && has(origin, count -> Partitions.ofShared(filter, count));
    }

    private boolean has(DeduplicationId origin, IntUnaryOperator partitionOf) {
        for (int count : counts) {
            long code = code(origin.number(), count, partitionOf.applyAsInt(count));
            String source = Derivation.withFormerCount(count, origin.source());
            if (table.isDuplicate(new DeduplicationId(source, origin.incarnation(), code, 0))) {
                return true;
            }
        }
        return false;
    }

    /** Discards the numbers of a source that are below its new low watermark. */
    void raiseFloor(Command.AdvanceWatermark advance, long nowMillis) {
        if (counts.isEmpty() || Derivation.formerCount(advance.source()) > 0) {
            return;
        }
        for (int count : counts) {
            String source = Derivation.withFormerCount(count, advance.source());
            long floor = code(advance.floor(), count, 0);
            table.raiseFloor(new Command.AdvanceWatermark(source, advance.incarnation(), floor), nowMillis);
        }
    }
}
