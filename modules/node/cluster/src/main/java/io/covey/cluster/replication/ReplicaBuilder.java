package io.covey.cluster.replication;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.covey.cluster.BucketHolder;
import io.covey.cluster.DaemonThreads;
import io.covey.cluster.PendingReplica;
import io.covey.grid.GridMember;
import io.covey.storage.RecoveredReplica;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds this member's {@link PendingReplica}s on a background thread, one at a time. Owned partitions go first, because
 * they are unavailable until then. Thread-safe.
 */
final class ReplicaBuilder {
    /** Backups are not built while partitions wait for their repair, which needs the CPU, for at most this long. */
    private static final long YIELD_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** After the repair, the CPU first serves the batches that have waited for it. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A backup is built without delay beyond this fraction of the batches that would block its partition thread. */
    private static final int URGENT_DIVISOR = 4;

    private static final long POLL_MILLIS = 20;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.ReplicaBuilder");

    private final PartitionHost host;
    private final int partitions;
    private final Map<Integer, Job> jobs = new ConcurrentHashMap<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean searchDue = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, task -> DaemonThreads.create(task, "covey-replica-build"));

    /** When a partition last lacked a replica while jobs were waiting. Confined to the builder's thread. */
    private long repairedNanos = System.nanoTime() - CATCH_UP_NANOS;

    private record Job(int partition, BucketHolder holder, PendingReplica replica, long sinceNanos) {}

    ReplicaBuilder(PartitionHost host, int partitions) {
        this.host = host;
        this.partitions = partitions;
    }

    /** Searches all partitions for pending replicas. A serializer does not know the partition of what it reads. */
    void replicaArrived() {
        searchDue.set(true);
        schedule(0);
    }

    /** Builds a partition's replica if it is pending. Runs on the partition thread. */
    void add(int partition, @Nullable BucketHolder holder) {
        PendingReplica replica = holder == null ? null : holder.pending();
        Job known = jobs.get(partition);
        if (holder == null || replica == null || known != null && known.replica == replica) {
            return;
        }
        jobs.put(partition, new Job(partition, holder, replica, System.nanoTime()));
        if (known != null && known.holder.pending() == known.replica) {
            known.holder.discard(); // replaced in the map; this resumes the tasks that wait for it
        }
        schedule(0);
    }

    private void schedule(long delayMillis) {
        try {
            if (scheduled.compareAndSet(false, true)) {
                var unused = thread.schedule(this::run, delayMillis, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException stopped) {
            LOG.debug("a replica is not built: the node has stopped");
        }
    }

    private void run() {
        scheduled.set(false);
        PartitionLocator locator = host.locator();
        try {
            boolean built = locator != null && runOnce(locator);
            if (searchDue.get() || !jobs.isEmpty()) {
                schedule(built ? 0 : POLL_MILLIS);
            }
        } catch (HazelcastInstanceNotActiveException stopped) {
            LOG.debug("a replica is not built: the node has stopped");
        } catch (RuntimeException internalError) {
            LOG.error("cannot build a replica in the background, retrying", internalError);
            schedule(TimeUnit.SECONDS.toMillis(1));
        }
    }

    /** Builds the most urgent replica, and returns whether there was one. */
    private boolean runOnce(PartitionLocator locator) {
        GridMember member = locator.member();
        if (searchDue.getAndSet(false)) {
            for (int each = 0; each < partitions; each++) {
                int partition = each;
                member.onPartitionThread(partition, () -> add(partition, locator.holder(partition)));
            }
        }
        Job job = next(member);
        if (job == null) {
            return false;
        }
        build(job.partition, job.replica);
        jobs.remove(job.partition, job);
        member.onPartitionThread(job.partition, () -> {
            if (job.holder.pending() == job.replica) {
                var unused = job.holder.bucket();
            }
        });
        return true;
    }

    /** Builds a replica on the calling thread, from the bucket that this member has recovered if that is the same. */
    void build(int partition, PendingReplica replica) {
        RecoveredReplica spare = host.storage().spares().take(partition);
        // Decoding the received snapshot is cheaper than decoding an older one and replaying the log.
        boolean saves = spare != null && !spare.isEncoded() && replica.base().equals(spare.version());
        replica.build(spare != null && saves ? spare.bucket() : null);
    }

    private @Nullable Job next(GridMember member) {
        boolean repairing = !host.areAllWritable(member.original());
        long now = System.nanoTime();
        repairedNanos = repairing ? now : repairedNanos;
        Job backup = null;
        for (Job job : jobs.values()) {
            // During a recovery, the same bucket becomes a spare before this node gets its lease.
            if (host.storage().hasRecovered(job.partition, job.replica.base()) && !host.mayOwn(member.original())) {
                continue;
            }
            if (member.isOwner(job.partition) || member.isMigrating(job.partition) && !repairing) {
                return job;
            }
            if (now - repairedNanos >= CATCH_UP_NANOS
                    || now - job.sinceNanos >= YIELD_NANOS_MAX + CATCH_UP_NANOS
                    || job.replica.unappliedBytes() > host.replicas().unappliedBytesMax() / URGENT_DIVISOR) {
                backup = job;
            }
        }
        return backup;
    }

    /** Returns the builder's only thread, which a test occupies to keep a replica pending. */
    Executor thread() {
        return thread;
    }

    void close() {
        thread.shutdownNow();
    }
}
