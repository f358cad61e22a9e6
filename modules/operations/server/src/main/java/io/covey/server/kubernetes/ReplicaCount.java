package io.covey.server.kubernetes;

import io.covey.protocol.pacing.LogThrottle;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replica count of the StatefulSet, as the Kubernetes API last reported it. Thread-safe. */
final class ReplicaCount {
    static final int UNKNOWN = -1;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.ReplicaCount");

    private final KubernetesApi api;
    private final StatefulSet set;
    private final LogThrottle failureLog = new LogThrottle(TimeUnit.MINUTES.toNanos(1));
    private volatile int last = UNKNOWN;

    ReplicaCount(KubernetesApi api, StatefulSet set) {
        this.api = api;
        this.set = set;
    }

    /** Returns the result of the last query. Does not block. */
    int last() {
        return last;
    }

    /** Returns the current count, or {@link #UNKNOWN}. Blocks. */
    synchronized int query() {
        int now;
        try {
            // A count of 0 is omitted, and a deleted StatefulSet has none.
            now = api.get("apis/apps/v1", "statefulsets/" + set.name() + "/scale", "Scale")
                    .getJsonObject("spec", new JsonObject())
                    .getInteger("replicas", 0);
        } catch (IOException | ClassCastException failure) {
            now = UNKNOWN; // also for 401, because Kubernetes does not renew a terminating pod's token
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
