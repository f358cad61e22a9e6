package io.covey.cluster.replication;

import com.hazelcast.cluster.Member;
import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.DaemonThreads;
import io.covey.cluster.MemberNames;
import io.covey.cluster.PendingReplica;
import io.covey.cluster.placement.BalancedTable;
import io.covey.cluster.placement.LayoutView;
import io.covey.grid.GridMember;
import io.covey.local.ClusterLayout;
import io.covey.local.SpillHost;
import io.covey.storage.chunk.ChunkCodec;
import io.covey.storage.chunk.ChunkSupplier;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Connects a member's spilled queues to its partition threads and to the other members' disks. Thread-safe. */
public final class ChunkExchange implements SpillHost {
    private static final long TIMEOUT_SECONDS = 5;
    private static final int THREADS = 2;

    private final PartitionHost host;

    /** Reads for other members, so that Hazelcast's threads never wait for the disk. */
    private final ExecutorService threads =
            Executors.newFixedThreadPool(THREADS, task -> DaemonThreads.create(task, "covey-spill-serve"));

    private final long createdNanos = System.nanoTime();
    private volatile boolean allSpill;
    private volatile @Nullable LayoutView monitor;
    private volatile @Nullable Long servingSinceNanos;

    ChunkExchange(PartitionHost host) {
        this.host = host;
    }

    /** Records whether every member can store spilled messages. */
    public void setAllSpill(boolean now) {
        allSpill = now;
    }

    @Override
    public boolean maySpill() {
        return allSpill;
    }

    public void use(LayoutView ofMember) {
        monitor = ofMember;
    }

    @Override
    public ClusterLayout layout() {
        LayoutView known = monitor;
        return known == null
                ? new ClusterLayout(0, Integer.MAX_VALUE, host.backupCount() + 1, createdNanos)
                : known.layout();
    }

    @Override
    public boolean awaitsRestart() {
        LayoutView known = monitor;
        return known != null && known.awaitsRestart();
    }

    @Override
    public boolean isFailover() {
        LayoutView known = monitor;
        return known != null && known.isFailover();
    }

    public BalancedTable balancedTable() {
        LayoutView known = monitor;
        return known == null ? BalancedTable.UNKNOWN : known.table();
    }

    public void markServing() {
        servingSinceNanos = System.nanoTime();
    }

    /** Queries a member's current capacity. Blocks. */
    public NodeReport report(GridMember here, Member member) throws IOException {
        return NodeReport.decode((byte[]) new Peer(here, member).query(new ChunkQuery(ChunkQuery.Kind.REPORT, 0)));
    }

    /** Returns this member's report, which can be a few seconds old. */
    public NodeReport ownReport(GridMember here) {
        Long since = servingSinceNanos;
        return new NodeReport(
                MemberNames.of(here.original().getCluster().getLocalMember()),
                since == null ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since),
                host.spill().capacity());
    }

    /** Responds with this member's current report. */
    void serveReport(GridMember here, Consumer<Object> respond) {
        respondWith(
                () -> host.locator() != null && host.spill().refresh()
                        ? ownReport(here).encode()
                        : "its partitions do not respond",
                respond);
    }

    @Override
    public <T> CompletableFuture<T> onReplica(int partition, ReplicaTask<T> task) {
        PartitionLocator locator = host.locator();
        if (locator == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("this member has not joined yet"));
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        runWhenBuilt(locator, partition, task, result);
        return result;
    }

    @Override
    public CompletableFuture<Boolean> testUndecoded(int partition, Predicate<OnDisk> test) {
        PartitionLocator locator = host.locator();
        if (locator == null) {
            return CompletableFuture.completedFuture(false);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    BucketHolder holder = locator.holder(partition);
                    PendingReplica pending = holder == null ? null : holder.pending();
                    OnDisk described = pending == null ? null : pending.onDisk();
                    return described != null && test.test(described);
                },
                job -> locator.member().onPartitionThread(partition, job));
    }

    private <T> void runWhenBuilt(
            PartitionLocator locator, int partition, ReplicaTask<T> task, CompletableFuture<T> result) {
        GridMember member = locator.member();
        member.onPartitionThread(partition, () -> {
            try {
                BucketHolder holder = host.isReplica(member.original(), partition) ? locator.holder(partition) : null;
                if (holder != null && holder.pending() != null) {
                    host.replicas().builder().add(partition, holder);
                    holder.whenBuilt(() -> runWhenBuilt(locator, partition, task, result));
                    return;
                }
                Bucket bucket = holder == null ? null : holder.bucket();
                result.complete(task.apply(bucket == null ? null : new Replica(bucket, member.isOwner(partition))));
            } catch (RuntimeException | Error failure) {
                result.completeExceptionally(new CompletionException(failure));
            }
        });
    }

    @Override
    public List<ChunkSupplier> peers(int partition) {
        PartitionLocator locator = host.locator();
        if (locator == null) {
            return List.of();
        }
        GridMember here = locator.member();
        Set<Member> members = replicas(here, partition);
        members.addAll(here.original().getCluster().getMembers());
        return members.stream()
                .filter(member -> !member.localMember())
                .<ChunkSupplier>map(member -> new Peer(here, member))
                .toList();
    }

    public Set<Member> replicas(GridMember here, int partition) {
        Set<Member> members = new LinkedHashSet<>();
        for (int index = 0; index <= host.backupCount(); index++) {
            Member replica = here.replica(partition, index);
            if (replica != null) {
                members.add(replica);
            }
        }
        return members;
    }

    /** Returns whether each assigned replica reports that it has all its chunks. Blocks. */
    public boolean areReplicasComplete(GridMember here, int partition) throws IOException {
        ChunkQuery.Kind kind = ChunkQuery.Kind.IS_COMPLETE;
        for (Member replica : replicas(here, partition)) {
            if (!Boolean.TRUE.equals(new Peer(here, replica).query(new ChunkQuery(kind, partition)))) {
                return false;
            }
        }
        return true;
    }

    /** Responds with whether this member has a replica of the partition with all its chunks. */
    void reportCompleteness(int partition, Consumer<Object> respond) {
        var unused = isComplete(partition)
                .whenComplete((complete, failure) -> respond.accept(failure == null ? complete : failure.toString()));
    }

    /** Checks on the partition's thread whether this node has the bucket and all its queued messages. */
    public CompletableFuture<Boolean> isComplete(int partition) {
        return onReplica(partition, replica -> replica != null && host.spill().hasStored(partition, replica.bucket()));
    }

    /** Responds with chunks from this member's disk. */
    void serve(int partition, List<ChunkRange> ranges, long bytesMax, Consumer<Object> respond) {
        ChunkSupplier store = host.spill().store();
        respondWith(() -> ChunkCodec.encode(store.fetch(partition, ranges, bytesMax)), respond);
    }

    private interface Read {
        Object run() throws IOException, InterruptedException;
    }

    private void respondWith(Read read, Consumer<Object> respond) {
        try {
            threads.execute(() -> {
                try {
                    respond.accept(read.run());
                } catch (InterruptedException stopping) {
                    Thread.currentThread().interrupt();
                    respond.accept("the node is stopping");
                } catch (IOException | RuntimeException failure) {
                    respond.accept(failure.toString());
                }
            });
        } catch (RejectedExecutionException stopped) {
            respond.accept("the node is stopping");
        }
    }

    public void close() {
        threads.shutdown();
    }

    /** Another member's disk. */
    private record Peer(GridMember here, Member member) implements ChunkSupplier {
        @Override
        public List<Chunk> fetch(int partition, List<ChunkRange> ranges, long bytesMax) throws IOException {
            return ChunkCodec.decode(
                    (byte[]) query(new ChunkQuery(ChunkQuery.Kind.FETCH, partition, ranges, bytesMax)));
        }

        private Object query(ChunkQuery query) throws IOException {
            Object response;
            try {
                response = here.toObject(
                        here.invokeOnce(member.getAddress(), query).get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            } catch (ExecutionException | TimeoutException | RuntimeException failure) {
                throw new IOException("node " + MemberNames.of(member) + " did not respond: " + failure, failure);
            } catch (InterruptedException ending) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", ending);
            }
            if (response instanceof byte[] || response instanceof Boolean) {
                return response;
            }
            throw new IOException("node " + MemberNames.of(member) + " cannot read its disk: " + response);
        }

        @Override
        public void hold(int partition) throws IOException {
            query(new ChunkQuery(ChunkQuery.Kind.HOLD, partition));
        }
    }
}
