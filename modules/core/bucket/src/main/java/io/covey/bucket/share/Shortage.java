package io.covey.bucket.share;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A nearly full limit of one node, and the size from which a queue under that limit blocks its topics (ADR 0048). Its
 * size does not depend on the number of queues.
 *
 * @param limit the name of the limit, for messages
 * @param partitions those whose queues count towards the limit. Must not be modified
 * @param shares one for each {@link Activity}, or none in {@link #EVICTING}
 */
public record Shortage(String limit, BitSet partitions, List<Share> shares) {
    /** Asks the publishers to wait, because a node evicts from its memory more slowly than they fill it. */
    public static final Shortage EVICTING = new Shortage("", new BitSet(), List.of());

    /**
     * The fair share of the queues of one {@link Activity}.
     *
     * @param ofLargeTenants the smaller shares within the tenants that are above their own fair share
     */
    public record Share(long bytes, Map<String, Long> ofLargeTenants) {
        private static void write(ByteWriter out, Share share) {
            ListCodec.write(
                    List.copyOf(new TreeMap<>(share.ofLargeTenants).entrySet()),
                    (to, tenant) -> to.string(tenant.getKey()).varLong(tenant.getValue()),
                    out.varLong(share.bytes));
        }

        private static Share read(ByteReader in) {
            long bytes = in.varLong();
            Map<String, Long> tenants = new TreeMap<>();
            ListCodec.read(in, from -> Map.entry(from.string(), from.varLong()))
                    .forEach(tenant -> tenants.put(tenant.getKey(), tenant.getValue()));
            return new Share(bytes, tenants);
        }
    }

    /** Returns a shortage without shares, under which only the queues that have reached their own limits block. */
    public static Shortage ofFullQueues(BitSet partitions) {
        return new Shortage(
                "", partitions, Collections.nCopies(Activity.values().length, new Share(Long.MAX_VALUE, Map.of())));
    }

    /**
     * Returns whether a queue must not get an entry of this size. A connected consumer without a backlog may always get
     * one.
     *
     * @param queue what the queue has in {@link #partitions}
     */
    public boolean blocks(QueueSize queue, long entryBytes) {
        return queue.bytes() > bytesMax(queue, entryBytes);
    }

    /** Returns the size above which this queue, and any other of its tenant and activity, must not get such an entry. */
    public long bytesMax(QueueSize queue, long entryBytes) {
        Share share = shares.get(queue.activity().ordinal());
        long added = queue.activity() == Activity.CONNECTED ? 0 : entryBytes;
        return share.ofLargeTenants.getOrDefault(queue.tenant(), share.bytes) - added;
    }

    public static void write(ByteWriter out, Shortage shortage) {
        out.string(shortage.limit).blob(shortage.partitions.toByteArray());
        ListCodec.write(shortage.shares, Share::write, out);
    }

    public static Shortage read(ByteReader in) {
        return new Shortage(in.string(), BitSet.valueOf(in.blob()), ListCodec.read(in, Share::read));
    }
}
