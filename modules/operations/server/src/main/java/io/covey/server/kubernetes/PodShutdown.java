package io.covey.server.kubernetes;

import io.covey.management.cluster.Drain;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides after SIGTERM when a pod may stop. Kubernetes sends the same signal in three cases:
 *
 * <ul>
 *   <li>The pod is scaled away. It drains, and retries until that succeeds or the pod is killed, because it may have
 *       the only replicas of a partition if other pods leave too.
 *   <li>The pod will be recreated. It keeps its replicas, and only waits until the cluster can spare it.
 *   <li>All pods stop. There is nothing to wait for.
 * </ul>
 *
 * <p>The replica count is read again in each step, since the operator may revert it.
 */
final class PodShutdown {
    private static final int FIRST_QUERIES_MAX = 3;
    private static final long STEP_MILLIS = 500;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.PodShutdown");

    private final StatefulSet set;
    private final String node;
    private final IntSupplier count;
    private final Drain drain;
    private final int seconds;
    private boolean wasLeased;
    private long leasedMillis;
    private long waitingSinceMillis;
    private String logged = "";

    /**
     * @param running the names of the members
     * @param blocker why no node should stop yet, or the empty string
     */
    record ClusterState(boolean isLeased, List<String> running, String blocker) {}

    /**
     * @param count queries the replica count
     * @param seconds the time for each attempt to drain, and the longest wait for a lease or for other nodes; above 0
     */
    PodShutdown(StatefulSet set, String node, IntSupplier count, Drain drain, int seconds) {
        this.set = set;
        this.node = node;
        this.count = count;
        this.drain = drain;
        this.seconds = seconds;
    }

    /** Returns true when the node may stop, or false immediately if the replica count is unknown. */
    boolean run(Supplier<ClusterState> cluster) throws InterruptedException {
        int replicas = count.getAsInt();
        for (int queries = 1; replicas == ReplicaCount.UNKNOWN; queries++) {
            if (queries == FIRST_QUERIES_MAX) {
                return false;
            }
            Thread.sleep(STEP_MILLIS);
            replicas = count.getAsInt();
        }
        long begun = System.nanoTime();
        while (!mayStop(replicas, cluster.get(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun))) {
            Thread.sleep(STEP_MILLIS);
            int now = count.getAsInt();
            replicas = now == ReplicaCount.UNKNOWN ? replicas : now;
        }
        return true;
    }

    /** Runs one step, which may start a drain. */
    boolean mayStop(int replicas, ClusterState cluster, long elapsedMillis) {
        String state = drain.drainProgress().state();
        if (cluster.isLeased()) {
            wasLeased = true;
            leasedMillis = elapsedMillis;
        }
        if (replicas == 0 || state.equals("drained")) {
            return true;
        }
        if (state.equals("draining")) {
            return false;
        }
        if (!set.isScaledAway(node, replicas)) {
            return mayRestart(replicas, cluster, elapsedMillis);
        }
        if (cluster.isLeased()) {
            log("this pod was scaled away, and runs until it is drained", "replicas=" + replicas);
            drain.drain(seconds);
            return false;
        }
        return !wasLeased || hasTimedOut(leasedMillis, elapsedMillis);
    }

    private boolean mayRestart(int replicas, ClusterState cluster, long elapsedMillis) {
        if (!cluster.isLeased()) {
            return true;
        }
        if (cluster.running().stream().anyMatch(name -> set.isScaledAway(name, replicas))) {
            log("delaying the restart", "reason=pods that were scaled away are draining");
            waitingSinceMillis = elapsedMillis;
            return false;
        }
        if (cluster.blocker().isEmpty()) {
            return true;
        }
        int running = cluster.running().size();
        if (running < replicas && running - 1 <= replicas / 2) {
            // The missing pod may be unable to join with the revision that this one would get too.
            log(
                    "delaying the restart",
                    "reason=the other nodes would have no quorum; correct the values if necessary, then delete the pod that is not ready");
            waitingSinceMillis = elapsedMillis;
            return false;
        }
        if (hasTimedOut(waitingSinceMillis, elapsedMillis)) {
            LOG.warn("timed out waiting until it is safe to stop this node; reason={}", cluster.blocker());
            return true;
        }
        log("delaying the restart", "timeoutSeconds=" + seconds + " reason=" + cluster.blocker());
        return false;
    }

    private boolean hasTimedOut(long sinceMillis, long elapsedMillis) {
        return elapsedMillis - sinceMillis >= TimeUnit.SECONDS.toMillis(seconds);
    }

    private void log(String what, String details) {
        if (!details.equals(logged)) {
            logged = details;
            LOG.info("{}; {}", what, details);
        }
    }
}
