package io.covey.server.reload;

import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import java.util.List;

/** Finds a change of a setting that must be the same on all running nodes, so that a rolling restart would fail. */
public final class RejoinCheck {
    private RejoinCheck() {}

    /**
     * @param replicationFactor that of the running cluster, or 0 if this node is not in one
     * @throws ConfigurationException if the other nodes would reject this one after its restart
     */
    public static void run(Configuration running, int replicationFactor, Configuration next) {
        if (replicationFactor == 0 || !next.get(ClusterKeys.ENABLED)) {
            return;
        }
        if (!List.of("auto", Integer.toString(replicationFactor - 1)).contains(next.get(ClusterKeys.BACKUP_COUNT))) {
            throw differs(ClusterKeys.BACKUP_COUNT);
        }
        if (!running.get(ClusterKeys.LEASE).equals(next.get(ClusterKeys.LEASE))) {
            throw differs(ClusterKeys.LEASE);
        }
    }

    private static ConfigurationException differs(Key<?> key) {
        return new ConfigurationException(key.name()
                + " differs from that of the running cluster; to change it, stop all nodes before you start any");
    }
}
