package io.covey.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.IMap;
import io.covey.bucket.Bucket;
import io.covey.control.EventLoop;
import io.covey.grid.GridMember;
import io.covey.grid.PartitionEntries;
import io.covey.local.BucketLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's way to the buckets of its cluster, shared by its shards. */
final class HazelcastBuckets {
    private static final Logger LOG = LoggerFactory.getLogger(HazelcastBuckets.class);

    private final GridMember member;
    private final IMap<Integer, BucketHolder> map;
    private final PartitionEntries entries;
    private final PartitionLocator places;
    private final int patienceMillis;
    private final boolean synced;
    private final LargeTransfer.Budget transfers =
            new LargeTransfer.Budget(Runtime.getRuntime().maxMemory() / 32);
    private final List<HazelcastBucketGateway> gateways = new CopyOnWriteArrayList<>();

    /**
     * @param patienceMillis how long a member may leave batches without an answer
     * @param synced whether an answer waits until all replicas have synced
     */
    HazelcastBuckets(HazelcastInstance hazelcast, int partitionCount, int patienceMillis, boolean synced) {
        this.patienceMillis = patienceMillis;
        this.synced = synced;
        map = hazelcast.getMap(HazelcastConfiguration.BUCKETS);
        member = GridMember.of(hazelcast);
        entries = new PartitionEntries(hazelcast, HazelcastConfiguration.BUCKETS, partitionCount);
        places = new PartitionLocator(member, entries);
        PartitionHost.of(hazelcast).places(places);
    }

    HazelcastBucketGateway gateway(EventLoop loop) {
        HazelcastBucketGateway gateway = new HazelcastBucketGateway(this, loop, patienceMillis);
        gateways.add(gateway);
        return gateway;
    }

    /** The incarnation that the gateways belong to is over: they answer nothing any more. */
    void forgetGateways() {
        gateways.clear();
    }

    /** A member has left: what is in flight may wait for it in vain, so it is given up as unknown and repeated. */
    void memberLeft() {
        places.memberLeft();
        new ArrayList<>(gateways).forEach(HazelcastBucketGateway::giveUp);
    }

    /** Whether this member is the partition's owner. */
    boolean isOwnedHere(int partition) {
        return member.isOwner(partition);
    }

    /** How many partitions this member owns. */
    int owned() {
        int count = 0;
        for (int partition = 0; partition < partitionCount(); partition++) {
            count += member.isOwner(partition) ? 1 : 0;
        }
        return count;
    }

    /** What the buckets on this member hold. */
    BucketLoad load() {
        return PartitionHost.of(member()).load();
    }

    int partitionCount() {
        return entries.count();
    }

    IMap<Integer, BucketHolder> map() {
        return map;
    }

    int key(int partition) {
        return entries.key(partition);
    }

    /** Has the backups of a partition compare their versions with the owner's. One that is behind gets the whole bucket. */
    void compareReplicas(int partition) {
        try {
            var unused = map.submitToKey(entries.key(partition), new SyncReplicaProcessor(partition));
        } catch (HazelcastInstanceNotActiveException ended) {
            LOG.debug("replicas are not compared, this member ends; partition={}", partition);
        }
    }

    /**
     * Puts a bucket where there is none, or an older one, on the owner and its backups; false where these are not assigned yet, or a disk does not take
     * it. Blocks.
     */
    boolean restore(int partition, Bucket bucket) {
        byte[] bytes = PartitionHost.of(member()).transfer().encode(bucket).toByteArray();
        return map.executeOnKey(entries.key(partition), EnsureReplicaProcessor.restore(partition, bytes));
    }

    /** The same; false also where owner or backups have not confirmed it. To be tried again, with the same bucket. */
    boolean tryToRestore(int partition, Bucket bucket) {
        try {
            return restore(partition, bucket);
        } catch (HazelcastInstanceNotActiveException ended) {
            throw ended;
        } catch (HazelcastException notConfirmed) {
            LOG.debug("a bucket could not be restored for now; partition={}", partition, notConfirmed);
            return false;
        }
    }

    /** A copy of a partition's bucket from its owner, or null where that has none at the moment. Blocks. */
    @Nullable
    Bucket copy(int partition) {
        BucketHolder holder = map.get(entries.key(partition));
        return holder == null ? null : holder.bucket();
    }

    /** Runs a task on a partition's thread of this member. */
    void onPartitionThread(int partition, Runnable task) {
        member.onPartitionThread(partition, task);
    }

    /** The member itself, as its partitions' threads know it. */
    HazelcastInstance member() {
        return member.original();
    }

    /** Whether an answer waits until all replicas have synced. */
    boolean isSynced() {
        return synced;
    }

    /**
     * Completes once everything that any member has written by now is on its device: a member that is a replica of what was just confirmed
     * is among them, or has left, and then everything in flight is given up as unknown.
     */
    CompletableFuture<Void> sync() {
        List<CompletableFuture<Object>> answers = new ArrayList<>();
        for (Member each : member().getCluster().getMembers()) {
            answers.add(member.ask(each.getAddress(), new SyncOperation()));
        }
        return CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]));
    }

    /** Where the thread is that serves a partition, or null while nobody does. */
    PartitionLocator.@Nullable Place owner(int partition) {
        return places.replica(partition, 0);
    }

    /** Creates an empty transfer of large payloads. */
    LargeTransfer newTransfer() {
        return new LargeTransfer(transfers);
    }

    /** Sends batches to one member, once. The future's value is what {@link #readAll} reads. */
    CompletableFuture<Object> send(
            PartitionLocator.Place place, List<OwnerBatchOperation.Part> batches, @Nullable LargeTransfer transfer) {
        return member.askOnce(
                place.address(),
                transfer == null
                        ? new OwnerBatchOperation(batches)
                        : new OwnerBatchOperation(batches, /* backReferences= */ true, transfer.expectsLargeAnswer()));
    }

    BatchResponse[] readAll(Object answer) {
        return answer instanceof BatchResponse[] here ? here : BatchResponses.read((byte[]) member.toObject(answer));
    }
}
