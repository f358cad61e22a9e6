package io.covey.bucket.batch;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.routing.ShardAddress;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the result of each sender's last batch, which makes retries idempotent. Also records departed nodes, so that
 * their late batches are rejected. Bounded by the number of shards in the cluster and {@link #DEPARTED_MAX}.
 */
public final class BatchRetryCache {
    /**
     * The maximum number of departed nodes to record. Late batches from older ones are still rejected by the membership
     * check.
     */
    static final int DEPARTED_MAX = 256;

    /** The last batch of one sender. */
    public record LastBatch(long sequence, ReplicationStep step, BatchResult result) {}

    private final Map<ShardAddress, LastBatch> senders = new LinkedHashMap<>();
    private final Set<Long> departed = new LinkedHashSet<>();

    public @Nullable LastBatch last(ShardAddress sender) {
        return senders.get(sender);
    }

    public void put(ShardAddress sender, LastBatch last) {
        senders.put(sender, last);
    }

    public boolean hasDeparted(long node) {
        return departed.contains(node);
    }

    /** Records that a node has left the cluster, and discards its cached results. */
    public void markDeparted(long node) {
        senders.keySet().removeIf(sender -> sender.node() == node);
        departed.add(node);
        if (departed.size() > DEPARTED_MAX) {
            Iterator<Long> oldest = departed.iterator();
            oldest.next();
            oldest.remove();
        }
    }

    /** Returns the node of each sender, including duplicates. */
    public LongStream nodes() {
        return senders.keySet().stream().mapToLong(ShardAddress::node);
    }

    /** Returns all senders, in the order of their first batches. */
    Map<ShardAddress, LastBatch> senders() {
        return senders;
    }

    /** Returns the departed nodes, in order of departure. */
    Set<Long> departed() {
        return departed;
    }

    public void writeSnapshot(ByteWriter out) {
        out.varInt(senders().size());
        senders().forEach((sender, last) -> {
            sender.write(out);
            last.step().write(out.varLong(last.sequence()));
            BatchCodec.write(last.result(), out);
        });
        ListCodec.write(List.copyOf(departed()), ByteWriter::i64, out);
    }

    public void readSnapshot(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            put(
                    ShardAddress.read(in),
                    new LastBatch(in.varLong(), ReplicationStep.read(in), BatchCodec.readResult(in)));
        }
        ListCodec.read(in, ByteReader::i64).forEach(this::markDeparted);
    }
}
