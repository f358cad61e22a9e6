package io.covey.grid;

import com.hazelcast.internal.cluster.impl.ClusterJoinManager;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import java.util.concurrent.locks.Lock;

/** Runs a task on the master while it neither admits a member nor claims its mastership. */
final class StableMembership {
    private static final PrivateField LOCK = new PrivateField(ClusterServiceImpl.class, "clusterServiceLock");
    private static final PrivateField JOINING = new PrivateField(ClusterJoinManager.class, "joinInProgress");

    private StableMembership() {}

    /** Runs the task, or skips it if the membership is changing. Does not block. */
    static void tryRun(ClusterServiceImpl cluster, Runnable task) {
        Lock lock = (Lock) LOCK.of(cluster);
        if (lock.tryLock()) {
            try {
                if (!(boolean) JOINING.of(cluster.getClusterJoinManager())) {
                    task.run();
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
