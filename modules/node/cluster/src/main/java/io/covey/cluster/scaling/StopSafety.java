package io.covey.cluster.scaling;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.covey.cluster.replication.NodeReport;
import io.covey.cluster.replication.PartitionHost;
import io.covey.cluster.replication.ReplicaCheck;
import io.covey.grid.GridMember;
import io.covey.local.NodeCapacity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether every replica in the cluster has its queued messages, so that any one node may stop. The other nodes
 * are queried only between a change of the partition table and the end of the copies. Thread-safe.
 */
public final class StopSafety {
    private static final String MIGRATING = "partitions are migrating";
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.StopSafety");

    private final GridMember here;
    private final PartitionHost host;
    private final LayoutMonitor layout;
    private final ReplicaCheck replicas;
    private final Supplier<String> degraded;
    private final long startedNanos = System.nanoTime();
    private volatile Check last = new Check(0, MIGRATING, MIGRATING, "", false);
    private long checkedNanos = startedNanos - POLL_NANOS;
    private boolean loggedSafe;
    private boolean loggedUnsafe;

    /**
     * The result of querying all nodes. Each description is empty if it does not apply.
     *
     * @param version the {@link LayoutMonitor#version} that was checked
     * @param blocker why no node may stop
     * @param copying a copy that finishes without the operator
     * @param outOfSpace a copy that needs more disk space
     * @param joinedRunningCluster whether another node was serving before this one started
     */
    public record Check(
            long version, String blocker, String copying, String outOfSpace, boolean joinedRunningCluster) {}

    /** @param degraded names another node that is degraded, or returns the empty string */
    public StopSafety(
            HazelcastInstance hazelcast,
            PartitionHost host,
            LayoutMonitor layout,
            ReplicaCheck replicas,
            Supplier<String> degraded) {
        this.here = GridMember.of(hazelcast);
        this.host = host;
        this.layout = layout;
        this.replicas = replicas;
        this.degraded = degraded;
    }

    /** Returns why stopping a node could make queues unavailable, or the empty string. Does not block. */
    public String blocker() {
        if (host.backupCount() == 0) {
            return "partitions have no backups (cluster.backup-count=0)";
        }
        String unsettled = describeLayout();
        if (!unsettled.isEmpty()) {
            return unsettled;
        }
        if (layout.hasSpareNode()) {
            return describeReplicas();
        }
        return host.replicasForWrite() > 2
                ? "the other nodes would be too few for the replicas that a write needs"
                : "the other nodes would have no quorum";
    }

    /** Returns a reason not to stop that can pass without a larger cluster, or the empty string. Does not block. */
    public String temporaryBlocker() {
        String unsettled = first(degraded.get(), describeLayout());
        return unsettled.isEmpty() ? describeReplicas() : unsettled;
    }

    private String describeLayout() {
        int missing = layout.missingNodes();
        if (missing > 0) {
            return (missing == 1 ? "a node is" : missing + " nodes are") + " down, stopping or starting";
        }
        return last.version != layout.version() || !layout.isBalanced() ? MIGRATING : "";
    }

    private String describeReplicas() {
        Check known = last;
        if (replicas.behindHere() > 0) {
            return "partitions are under-replicated";
        }
        return known.blocker.isEmpty() ? host.chunkExchange().ownReport(here).describeCopy() : known.blocker;
    }

    /** Returns the last result. Does not block. */
    public Check lastCheck() {
        return last;
    }

    /** Records that this node has its replicas and starts to serve. */
    public void markServing() {
        host.chunkExchange().markServing();
    }

    /** Repeats the check if necessary, and logs a change. Confined to one thread. */
    public void poll() throws InterruptedException {
        layout.poll();
        check();
        String blocker = first(blocker(), degraded.get());
        if (blocker.isEmpty() && !loggedSafe) {
            LOG.info("all replicas are complete: it is safe to stop one node");
        } else if (!blocker.isEmpty() && !loggedUnsafe) {
            LOG.info("do not stop another node yet; reason={}", blocker);
        }
        loggedSafe = blocker.isEmpty();
        loggedUnsafe = !loggedSafe;
    }

    /** Returns a current result. Blocks on the other nodes. */
    public synchronized Check check() throws InterruptedException {
        long version = layout.version();
        if (version != last.version || !last.blocker.isEmpty() && System.nanoTime() - checkedNanos >= POLL_NANOS) {
            try {
                last = query(version);
            } catch (IOException unknown) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                String reason = String.valueOf(unknown.getMessage());
                last = new Check(version, reason, reason, "", true);
            }
            checkedNanos = System.nanoTime();
        }
        return last;
    }

    private Check query(long version) throws IOException {
        boolean complete = layout.missingNodes() == 0;
        boolean balanced = layout.isBalanced();
        List<NodeReport> reports = new ArrayList<>();
        for (Member member : here.original().getCluster().getMembers()) {
            if (!member.isLiteMember()) {
                reports.add(host.chunkExchange().report(here, member));
            }
        }
        String delayed = describe(reports, NodeCapacity.Copy.DELAYED);
        String outOfSpace = describe(reports, NodeCapacity.Copy.OUT_OF_SPACE);
        // A new node has no queues until its first copy has begun.
        boolean hasQueues = reports.stream().anyMatch(each -> each.capacity().hasQueuesOnDisk())
                || IntStream.range(0, host.spill().store().partitionCount())
                        .anyMatch(
                                partition -> !host.spill().store().of(partition).isEmpty());
        String copying = first(
                describe(reports, NodeCapacity.Copy.RUNNING),
                complete ? delayed : "",
                complete && !balanced && hasQueues ? MIGRATING : "");
        String blocker = first(
                outOfSpace, copying, delayed, describe(reports, NodeCapacity.Copy.STALLED), balanced ? "" : MIGRATING);
        long uptimeMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
        return new Check(
                version,
                blocker,
                copying,
                outOfSpace,
                reports.stream().anyMatch(each -> each.servingMillis() > uptimeMillis));
    }

    /** Returns whether every replica has its bucket and its queues on disk. Blocks on the other nodes. */
    boolean arePartitionsComplete() throws IOException {
        for (int partition = 0; partition < host.spill().store().partitionCount(); partition++) {
            if (!host.chunkExchange().areReplicasComplete(here, partition)) {
                return false;
            }
        }
        return true;
    }

    private static String describe(List<NodeReport> reports, NodeCapacity.Copy state) {
        return reports.stream()
                .filter(each -> each.capacity().copy() == state)
                .map(NodeReport::describeCopy)
                .findFirst()
                .orElse("");
    }

    private static String first(String... descriptions) {
        return Arrays.stream(descriptions)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("");
    }
}
