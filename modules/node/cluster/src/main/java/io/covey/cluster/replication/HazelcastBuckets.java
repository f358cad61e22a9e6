package io.covey.cluster.replication;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.IMap;
import io.covey.bucket.Bucket;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.MemberAttributes;
import io.covey.cluster.pacing.LargeTransfer;
import io.covey.control.EventLoop;
import io.covey.grid.GridMember;
import io.covey.grid.PartitionEntries;
import io.covey.local.BucketMemoryTracker;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's access to the cluster's buckets, shared by its shards. */
public final class HazelcastBuckets {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.HazelcastBuckets");

    private final GridMember member;
    private final IMap<Integer, BucketHolder> map;
    private final PartitionEntries entries;
    private final PartitionLocator locator;
    private final int timeoutMillis;
    private final LargeTransfer.Budget transfers =
            new LargeTransfer.Budget(Runtime.getRuntime().maxMemory() / 32, System::nanoTime);
    private final List<HazelcastBucketGateway> gateways = new CopyOnWriteArrayList<>();

    /** @param timeoutMillis the timeout for responses to batches */
    public HazelcastBuckets(HazelcastInstance hazelcast, int partitionCount, int timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
        map = hazelcast.getMap(ClusterMaps.BUCKETS);
        member = GridMember.of(hazelcast);
        entries = new PartitionEntries(hazelcast, ClusterMaps.BUCKETS, partitionCount);
        locator = new PartitionLocator(member, entries);
        PartitionHost.of(hazelcast).locator(locator);
    }

    public HazelcastBucketGateway gateway(EventLoop loop) {
        HazelcastBucketGateway gateway = new HazelcastBucketGateway(this, loop, timeoutMillis);
        gateways.add(gateway);
        return gateway;
    }

    /** Drops the gateways of an incarnation that is over. */
    public void forgetGateways() {
        gateways.clear();
    }

    /** Abandons all batches in flight, since they may be waiting for the departed member. Lanes retry them. */
    public void memberLeft() {
        locator.memberLeft();
        new ArrayList<>(gateways).forEach(HazelcastBucketGateway::abandon);
    }

    /** Returns whether this member owns the partition. */
    boolean isOwnedHere(int partition) {
        return member.isOwner(partition);
    }

    /** Returns the number of partitions that this member owns. */
    public int owned() {
        int count = 0;
        for (int partition = 0; partition < partitionCount(); partition++) {
            count += member.isOwner(partition) ? 1 : 0;
        }
        return count;
    }

    /** Returns the size statistics of this member's buckets. */
    BucketMemoryTracker load() {
        return PartitionHost.of(member()).load();
    }

    public int partitionCount() {
        return entries.count();
    }

    public IMap<Integer, BucketHolder> map() {
        return map;
    }

    public int key(int partition) {
        return entries.key(partition);
    }

    /**
     * Makes a partition's backups compare their versions with the owner's. A lagging backup copies the whole bucket.
     */
    void compareReplicas(int partition) {
        try {
            var unused = map.submitToKey(entries.key(partition), new SyncReplicaProcessor(partition));
        } catch (HazelcastInstanceNotActiveException ended) {
            LOG.debug("replica comparison skipped, the node is stopping; partition={}", partition);
        }
    }

    /**
     * Installs a bucket on the owner and backups, unless theirs is at least as new. Returns false if they are not
     * assigned yet or a disk write fails. Blocks.
     */
    public boolean restore(int partition, Bucket bucket) {
        byte[] bytes = PartitionHost.of(member()).replicas().encode(bucket).toByteArray();
        return map.executeOnKey(entries.key(partition), EnsureReplicaProcessor.restore(partition, bytes));
    }

    /** Like {@link #restore}, but also returns false if a replica did not confirm. Retry with the same bucket. */
    public boolean tryToRestore(int partition, Bucket bucket) {
        try {
            return restore(partition, bucket);
        } catch (HazelcastInstanceNotActiveException ended) {
            throw ended;
        } catch (HazelcastException notConfirmed) {
            LOG.debug("cannot restore a partition yet; partition={}", partition, notConfirmed);
            return false;
        }
    }

    /** Fetches a copy of a partition's bucket from its owner, or returns null if it has none. Blocks. */
    public @Nullable Bucket copy(int partition) {
        BucketHolder holder = map.get(entries.key(partition));
        return holder == null ? null : holder.bucket();
    }

    /** Runs a task on a partition's thread of this member. */
    public void onPartitionThread(int partition, Runnable task) {
        member.onPartitionThread(partition, task);
    }

    /** Returns one executor for each partition thread of this member. */
    public List<Executor> partitionThreads() {
        int threads = MemberAttributes.partitionThreads(member().getCluster().getLocalMember());
        return IntStream.range(0, Math.min(threads, partitionCount()))
                .<Executor>mapToObj(partition -> task -> onPartitionThread(partition, task))
                .toList();
    }

    /** Returns the member instance that partition threads see, rather than its proxy. */
    public HazelcastInstance member() {
        return member.original();
    }

    List<Address> addresses() {
        return member().getCluster().getMembers().stream()
                .map(Member::getAddress)
                .toList();
    }

    /** Completes once a member has synced what it has written so far. */
    CompletableFuture<Object> sync(Address target) {
        try {
            return member.invoke(target, new SyncOperation());
        } catch (RuntimeException stopped) {
            return CompletableFuture.failedFuture(stopped);
        }
    }

    /** Returns whether all replicas of a partition have synced what they have written so far. Blocks. */
    public boolean syncReplicas(int partition) {
        CompletableFuture<?>[] syncs = IntStream.rangeClosed(
                        0, PartitionHost.of(member()).backupCount())
                .mapToObj(replica -> locator.replica(partition, replica))
                .filter(Objects::nonNull)
                .map(place -> sync(place.address()))
                .toArray(CompletableFuture<?>[]::new);
        return syncs.length > 0
                && CompletableFuture.allOf(syncs)
                        .handle((synced, failure) -> failure == null)
                        .join();
    }

    /** Returns the location of a partition's owner, or null if it has none. */
    PartitionLocator.@Nullable ThreadLocation owner(int partition) {
        return locator.replica(partition, 0);
    }

    /** Creates an empty transfer of large payloads. */
    LargeTransfer newTransfer(Object sender) {
        return new LargeTransfer(transfers, sender);
    }

    /** Sends batches to one member, without retry. Decode the result with {@link #readAll}. */
    CompletableFuture<Object> send(
            PartitionLocator.ThreadLocation place,
            List<OwnerBatchOperation.Part> batches,
            @Nullable LargeTransfer transfer) {
        return member.invokeOnce(
                place.address(),
                transfer == null
                        ? new OwnerBatchOperation(batches)
                        : new OwnerBatchOperation(
                                batches, /* backReferences= */ true, transfer.expectsLargeResponse()));
    }

    BatchResponse[] readAll(Object answer) {
        return answer instanceof BatchResponse[] here ? here : BatchResponses.read((byte[]) member.toObject(answer));
    }
}
