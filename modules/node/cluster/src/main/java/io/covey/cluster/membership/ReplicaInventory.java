package io.covey.cluster.membership;

import io.covey.bucket.Bucket;
import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.ClusterStorage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.storage.RecoveredReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Lists the replicas that a member brings, from its disk or from an abandoned side of a split brain.
 *
 * @param formation the cluster formation that the disk belongs to, or the empty string
 * @param nodes the incarnations that the replicas refer to, all of which are gone
 * @param copies one per partition
 * @param agreed the {@link AgreedSize} recorded on the disk, or 0
 * @param left whether the node was drained. Other members then have the same or newer data, so the inventory is ignored
 * @param timeMillis the latest timestamp in the replicas, or 0 if there are none
 * @param mayLackWrites whether the disk may have lost confirmed batches in a power failure
 */
public record ReplicaInventory(
        String formation,
        List<Long> nodes,
        List<Copy> copies,
        long agreed,
        boolean left,
        long timeMillis,
        boolean mayLackWrites) {
    private static final int CAPACITY = 1024;

    /**
     * The state of one partition's replica.
     *
     * @param state one of the constants
     * @param version the bucket's version; meaningless if it is absent
     */
    public record Copy(int state, BucketVersion version) {
        public static final int ABSENT = 0;
        public static final int SOUND = 1;
        public static final int DAMAGED = 2;
    }

    /**
     * Lists a member's replicas. Blocks to decode them.
     *
     * @param found one per partition, or an empty list
     */
    public static ReplicaInventory of(ClusterStorage storage, List<RecoveredReplica> found, int partitions) {
        List<Copy> copies = new ArrayList<>();
        TreeSet<Long> nodes = new TreeSet<>();
        long timeMillis = 0;
        for (int partition = 0; partition < partitions; partition++) {
            RecoveredReplica recovered = found.isEmpty() ? null : found.get(partition);
            Bucket bucket = recovered == null ? null : recovered.bucket();
            if (recovered == null || bucket == null) {
                boolean damaged = recovered != null && recovered.damage() != null;
                copies.add(new Copy(damaged ? Copy.DAMAGED : Copy.ABSENT, BucketVersion.ZERO));
            } else {
                copies.add(new Copy(recovered.isIntact() ? Copy.SOUND : Copy.DAMAGED, bucket.version()));
                timeMillis = Math.max(timeMillis, bucket.timeMillis());
                for (long node : bucket.nodes()) {
                    nodes.add(node);
                }
            }
        }
        return new ReplicaInventory(
                storage.formation(),
                List.copyOf(nodes),
                copies,
                storage.agreed(),
                storage.hasLeft(),
                timeMillis,
                storage.mayLackWrites());
    }

    /** Returns this inventory as that of a drained node. */
    public ReplicaInventory asDrained() {
        return new ReplicaInventory(formation, nodes, copies, agreed, true, timeMillis, mayLackWrites);
    }

    /** Returns whether the disk has data but belongs to no formation, which is how {@code covey restore} leaves it. */
    public boolean isRestored() {
        return formation.isEmpty() && hasData();
    }

    /** Returns whether any replica has applied a batch. */
    public boolean hasData() {
        return copies.stream().anyMatch(ReplicaInventory::isUsed);
    }

    /** Returns whether both disks have data of some partition, at different versions. */
    public boolean differsFrom(ReplicaInventory other) {
        for (int partition = 0; partition < Math.min(copies.size(), other.copies.size()); partition++) {
            Copy mine = copies.get(partition);
            Copy theirs = other.copies.get(partition);
            if (isUsed(mine) && isUsed(theirs) && !mine.version().equals(theirs.version())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUsed(Copy copy) {
        return !copy.version().equals(BucketVersion.ZERO);
    }

    public boolean isEmpty() {
        return formation.isEmpty() && copies.stream().allMatch(copy -> copy.state() == Copy.ABSENT);
    }

    public byte[] toBytes() {
        ByteWriter out = new ByteWriter(CAPACITY);
        out.string(formation);
        ListCodec.write(nodes, ByteWriter::i64, out);
        ListCodec.write(copies, (to, copy) -> copy.version().write(to.u8(copy.state())), out);
        out.i64(agreed).bool(left).i64(timeMillis).bool(mayLackWrites);
        return out.toByteArray();
    }

    public static ReplicaInventory read(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        String formation = in.string();
        List<Long> nodes = ListCodec.read(in, ByteReader::i64);
        List<Copy> copies = ListCodec.read(in, each -> new Copy(each.u8(), BucketVersion.read(each)));
        return new ReplicaInventory(formation, nodes, copies, in.i64(), in.bool(), in.i64(), in.bool());
    }
}
