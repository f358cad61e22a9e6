package io.covey.server.kubernetes;

import io.covey.cluster.PeriodicTask;
import io.covey.cluster.node.ClusterNode;
import io.covey.cluster.scaling.NodeRemoval;
import io.covey.cluster.scaling.NodeRemoval.Roster;
import io.covey.management.cluster.Drain;
import io.covey.protocol.pacing.LogThrottle;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the replica count of the StatefulSet, and removes the nodes that were scaled away without a drain, for example
 * because their pod had crashed. Thread-safe.
 */
public final class ScaleWatch {
    private static final long POLL_MILLIS = 3_000;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.ScaleWatch");

    private final StatefulSet set;
    private final String node;
    private final ReplicaCount count;
    private final Supplier<@Nullable ClusterNode> joined;
    private final LogThrottle waitLog = new LogThrottle(TimeUnit.SECONDS.toNanos(30));

    /** @param joined returns the cluster node, or null before it has joined */
    public ScaleWatch(StatefulSet set, String node, Supplier<@Nullable ClusterNode> joined) {
        this.set = set;
        this.node = node;
        this.count = new ReplicaCount(KubernetesApi.inPod(), set);
        this.joined = joined;
    }

    /** Starts polling, until the process exits. */
    public void start() {
        new PeriodicTask("covey-scale-watch", POLL_MILLIS, this::poll).start();
    }

    /** Returns the replica count, or -1 if it is unknown. Does not block. */
    public int wantedNodes() {
        return count.last();
    }

    /** Returns the agreed cluster size, or 0 if it is unknown. Does not block. */
    public int agreedNodes() {
        ClusterNode member = joined.get();
        return member == null ? 0 : member.agreedNodes();
    }

    /** Runs the {@link PodShutdown}. Returns false, and does nothing, if the replica count is unknown. */
    public boolean prepareShutdown(Drain drain, BooleanSupplier isLeased, int seconds) throws InterruptedException {
        ClusterNode member = joined.get();
        return member == null
                || new PodShutdown(set, node, count::query, drain, seconds)
                        .run(() -> new PodShutdown.ClusterState(
                                isLeased.getAsBoolean(),
                                member.removal().running(),
                                member.stopSafety().temporaryBlocker()));
    }

    private void poll() {
        int replicas = count.query();
        ClusterNode member = joined.get();
        if (member == null) {
            return;
        }
        member.setWantedNodes(Math.max(0, replicas));
        NodeRemoval removal = member.removal();
        boolean leads = removal.running().stream()
                .filter(name -> !set.isScaledAway(name, replicas))
                .findFirst()
                .equals(Optional.of(node));
        if (leads && member.agreedNodes() > 0) {
            departed(set, replicas, removal.roster()).ifPresent(name -> remove(removal, name));
        }
    }

    /** Returns a node that the cluster still counts, although it is down and Kubernetes will not start it again. */
    static Optional<String> departed(StatefulSet set, int replicas, Roster roster) {
        if (replicas < 1) {
            return Optional.empty();
        }
        Optional<String> known = roster.known().stream()
                .filter(name ->
                        set.isScaledAway(name, replicas) && !roster.running().contains(name))
                .findFirst();
        if (known.isPresent()) {
            return known;
        }
        // A full restart loses the names of the nodes that did not take part in it. Only the size still includes them.
        Set<String> accounted = new HashSet<>(roster.known());
        accounted.addAll(roster.running());
        IntStream.range(0, replicas).mapToObj(set::podName).forEach(accounted::add);
        return IntStream.range(replicas, roster.size() > accounted.size() ? roster.size() : 0)
                .mapToObj(set::podName)
                .filter(name -> !accounted.contains(name))
                .findFirst();
    }

    private void remove(NodeRemoval removal, String name) {
        try {
            removal.remove(name);
        } catch (NodeRemoval.RejectedException notYet) {
            if (waitLog.tryAcquire(System.nanoTime())) {
                LOG.info("waiting to remove a node that was scaled away; node={} reason={}", name, notYet.getMessage());
            }
        }
    }
}
