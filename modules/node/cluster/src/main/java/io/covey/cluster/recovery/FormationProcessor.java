package io.covey.cluster.recovery;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.ReplicaVersion;
import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.TypeIds;
import io.covey.cluster.replication.BucketProcessor;
import io.covey.cluster.replication.HazelcastBuckets;
import io.covey.cluster.replication.PartitionHost;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports whether a partition has its bucket. During the first formation, also creates an empty bucket on the owner and
 * backups.
 */
public final class FormationProcessor extends BucketProcessor<Integer> {
    /** There is no bucket. */
    static final int ABSENT = 0;

    /** The bucket exists and has not applied any batch. */
    static final int EMPTY = 1;

    /** The bucket is in use, or will be recovered from the owner's disk ({@link PartitionHost#discarded}). */
    static final int USED = 2;

    private int partition;
    private boolean create;
    private transient boolean empty;

    /** For deserialization. */
    public FormationProcessor() {
        super(TypeIds.FORMATION_PROCESSOR);
    }

    FormationProcessor(int partition, boolean create) {
        super(TypeIds.FORMATION_PROCESSOR);
        this.partition = partition;
        this.create = create;
    }

    /** Gives a partition whose data is lost an empty bucket, and returns whether it has a bucket now. Blocks. */
    static boolean recreate(HazelcastBuckets buckets, int partition, long nowMillis) {
        Bucket empty = new Bucket(PartitionHost.of(buckets.member()).limits());
        return buckets.map().executeOnKey(buckets.key(partition), new FormationProcessor(partition, false)) == USED
                || buckets.tryToRestore(partition, empty.copyAfterLoss(nowMillis));
    }

    @Override
    public Integer process(Map.Entry<Integer, BucketHolder> entry) {
        HazelcastInstance here = localMember();
        PartitionHost host = host();
        if (create && state(entry.getValue(), host) == ABSENT && host.replicasPresent(here, partition)) {
            entry.setValue(new BucketHolder(new Bucket(host.limits())));
        }
        int state = state(entry.getValue(), host);
        empty = state == EMPTY;
        return state;
    }

    private static int state(@Nullable BucketHolder holder, PartitionHost host) {
        ReplicaVersion replica = holder == null ? null : holder.version();
        if (replica == null) {
            return host.isRecoverableFromDisk(holder) ? USED : ABSENT;
        }
        return replica.version().equals(BucketVersion.ZERO) ? EMPTY : USED;
    }

    @Override
    public @Nullable EntryProcessor<Integer, BucketHolder, Integer> getBackupProcessor() {
        return create && empty ? new Backup() : null;
    }

    /** Puts an empty bucket into a backup that has none. */
    public static final class Backup extends BucketProcessor<Integer> {
        public Backup() {
            super(TypeIds.FORMATION_BACKUP);
        }

        @Override
        public @Nullable Integer process(Map.Entry<Integer, BucketHolder> entry) {
            BucketHolder holder = entry.getValue();
            if (holder == null || holder.version() == null) {
                PartitionHost host = host();
                entry.setValue(new BucketHolder(new Bucket(host.limits())));
            }
            return null;
        }

        @Override
        public void writeData(ObjectDataOutput out) {}

        @Override
        public void readData(ObjectDataInput in) {}
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        out.writeInt(partition);
        out.writeBoolean(create);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        partition = in.readInt();
        create = in.readBoolean();
    }
}
