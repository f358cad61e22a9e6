package io.covey.server.kubernetes;

import io.covey.protocol.pacing.LogThrottle;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replica count of the StatefulSet, as the Kubernetes API last reported it. Thread-safe. */
final class ReplicaCount {
    static final int UNKNOWN = -1;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.ReplicaCount");

    private final ScaleClient client;
    private final LogThrottle failureLog = new LogThrottle(TimeUnit.MINUTES.toNanos(1));
    private volatile int last = UNKNOWN;
    private boolean wasPermitted;

    ReplicaCount(ScaleClient client) {
        this.client = client;
    }

    /** Returns the result of the last query. Does not block. */
    int last() {
        return last;
    }

    /** Returns the current count, or {@link #UNKNOWN}. Blocks. */
    synchronized int query() {
        int now;
        try {
            now = client.replicas();
            wasPermitted = true;
        } catch (IOException failure) {
            // Uninstalling a release deletes the service account and its role together with the StatefulSet.
            now = wasPermitted && failure instanceof ScaleClient.DeniedException ? 0 : UNKNOWN;
            if (failureLog.tryAcquire(System.nanoTime())) {
                LOG.warn(
                        "cannot read the StatefulSet's replica count; reason={}; allow this pod to reach the Kubernetes"
                                + " API, or a pod that is down stays in the cluster size after a scale-down",
                        failure.toString());
            }
        }
        if (now != last && now != UNKNOWN) {
            LOG.info("wanted cluster size; nodes={}", now);
        }
        last = now;
        return now;
    }
}
