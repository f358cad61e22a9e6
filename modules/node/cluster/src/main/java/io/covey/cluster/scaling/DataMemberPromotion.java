package io.covey.cluster.scaling;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ForeignDirectoryException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes this member from a Hazelcast lite member to a data member. A member joins as a lite member, because
 * partitions that migrated to it would be unavailable until its node holds a lease. Promotion waits for that lease,
 * unless no other member holds partitions or the cluster is not formed yet. It also waits for the node's routes, because
 * a migration restarts the listing of its partition, and clients need the routes first.
 *
 * <p>Thread-safe; waits on its own thread.
 */
public final class DataMemberPromotion implements Runnable {
    /**
     * How long promotion waits for a lease. It then proceeds anyway, so that the formation markers are not
     * under-replicated for long.
     */
    static final long UNLEASED_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** How long promotion waits for the routes, which stay incomplete while a partition is lost. */
    private static final long ROUTES_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private static final long PAUSE_MILLIS = 50;
    private static final long DECISION_SECONDS_MAX = 30;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.DataMemberPromotion");

    private final HazelcastInstance hazelcast;
    private final BooleanSupplier mayOwn;
    private final Runnable alone;
    private final long begunNanos = System.nanoTime();
    private volatile BooleanSupplier loadsRoutes = () -> false;
    private volatile boolean stopped;

    /**
     * @param mayOwn whether the node may serve partitions now, or is needed as a backup
     * @param alone runs when this member has become the only data member of a formed cluster
     */
    public DataMemberPromotion(HazelcastInstance hazelcast, BooleanSupplier mayOwn, Runnable alone) {
        this.hazelcast = hazelcast;
        this.mayOwn = mayOwn;
        this.alone = alone;
    }

    /**
     * Promotes this member immediately if it is needed to form the cluster. Blocks, with a timeout, until that is
     * known.
     *
     * @param checkDirectory runs first, since a data member overwrites the files of its partitions
     * @throws IllegalStateException on timeout, or if the directory must not join this cluster
     */
    public void runIfNotFormed(Runnable checkDirectory) {
        RuntimeException last = null;
        try {
            for (long tries = 0; tries < TimeUnit.SECONDS.toMillis(DECISION_SECONDS_MAX) / PAUSE_MILLIS; tries++) {
                try {
                    if (!isOnlyOne()) { // without a data member, there are no markers to compare with
                        checkDirectory.run();
                    }
                    if (isOnlyOne() || !ClusterMaps.isFormed(hazelcast)) {
                        promote();
                    }
                    return;
                } catch (HazelcastInstanceNotActiveException | ForeignDirectoryException ended) {
                    throw ended;
                } catch (HazelcastException | IllegalStateException transientFailure) {
                    last = transientFailure;
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        throw new IllegalStateException(
                "cannot determine whether the cluster is formed: its members do not respond", last);
    }

    /** Sets the test for whether the node is loading routes, and can finish that without holding partitions. */
    public void deferWhile(BooleanSupplier isLoadingRoutes) {
        loadsRoutes = isLoadingRoutes;
    }

    /** Waits for the node's lease, then promotes the member. */
    @Override
    public void run() {
        try {
            while (!stopped && hazelcast.getCluster().getLocalMember().isLiteMember()) {
                if (isDue()) {
                    tryToPromote();
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException | HazelcastInstanceNotActiveException ended) {
            LOG.debug("node stopped before it was assigned partitions");
        }
    }

    private boolean isDue() {
        if (mayOwn.getAsBoolean()) {
            return !loadsRoutes.getAsBoolean() || System.nanoTime() - begunNanos > ROUTES_NANOS_MAX;
        }
        if (isOnlyOne()) {
            LOG.warn("all nodes that held partitions have left the cluster");
            return true;
        }
        return System.nanoTime() - begunNanos > UNLEASED_NANOS_MAX;
    }

    private void tryToPromote() {
        try {
            boolean only = isOnlyOne();
            promote();
            if (only && !stopped) {
                alone.run();
            }
        } catch (HazelcastInstanceNotActiveException ended) {
            throw ended;
        } catch (HazelcastException | IllegalStateException transientFailure) {
            LOG.info("this node cannot accept partitions yet, retrying; reason={}", transientFailure.getMessage());
        }
    }

    private synchronized void promote() {
        if (!stopped && hazelcast.getCluster().getLocalMember().isLiteMember()) {
            hazelcast.getCluster().promoteLocalLiteMember();
            LOG.info("this node now accepts partitions; migrations begin");
        }
    }

    private boolean isOnlyOne() {
        return hazelcast.getCluster().getMembers().stream().allMatch(Member::isLiteMember);
    }

    /** Prevents any later promotion. */
    public void stop() {
        stopped = true;
    }

    /** Like {@link #stop}, but also waits for a promotion that is in progress. */
    synchronized void stopped() {
        stopped = true;
    }
}
