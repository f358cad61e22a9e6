package io.covey.server.kubernetes;

import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.NodeKeys;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The StatefulSet that runs this node. Its pods, and so the nodes, are named {@code NAME-ORDINAL}. */
public record StatefulSet(String name) {
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]*[a-z0-9])?");
    private static final Pattern ORDINAL = Pattern.compile("0|[1-9]\\d{0,8}");

    /**
     * Returns the configured StatefulSet, or null if there is none or the node is standalone.
     *
     * @throws ConfigurationException if this node is not named like one of its pods
     */
    public static @Nullable StatefulSet of(Configuration configuration) {
        StatefulSet set = new StatefulSet(configuration.get(ClusterKeys.STATEFUL_SET));
        if (set.name.isEmpty() || !configuration.get(ClusterKeys.ENABLED)) {
            return null;
        }
        String node = configuration.get(NodeKeys.NAME);
        if (!NAME.matcher(set.name).matches() || set.ordinalOf(node) < 0) {
            throw new ConfigurationException(ClusterKeys.STATEFUL_SET + ": '" + set.name + "' (from "
                    + configuration.source(ClusterKeys.STATEFUL_SET) + ") is not allowed with node.name '" + node
                    + "'; expected the name of the pod's StatefulSet, and the pod's name as node.name");
        }
        return set;
    }

    /** Returns the ordinal of a node, or -1 if it is not a pod of this StatefulSet. */
    int ordinalOf(String node) {
        String ordinal = node.startsWith(name + "-") ? node.substring(name.length() + 1) : "";
        return ORDINAL.matcher(ordinal).matches() ? Integer.parseInt(ordinal) : -1;
    }

    /** Returns whether Kubernetes deletes a node's pod, and does not recreate it, at this replica count. */
    boolean isScaledAway(String node, int replicas) {
        return ordinalOf(node) >= replicas;
    }

    String podName(int ordinal) {
        return name + "-" + ordinal;
    }
}
