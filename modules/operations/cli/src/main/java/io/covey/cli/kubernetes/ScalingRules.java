package io.covey.cli.kubernetes;

import io.covey.config.ClusterKeys;
import java.util.List;
import java.util.function.Consumer;

/**
 * Rejects a replica count at which partitions would become unavailable.
 *
 * @param replicas the count in the new StatefulSet; unused with autoscaling
 * @param values the chart's values
 */
record ScalingRules(
        InstalledRelease installed, PodSettings next, int replicas, Manifest values, Consumer<String> reject) {
    boolean stops() {
        return replicas == 0 && !isAutoscaled();
    }

    private boolean isAutoscaled() {
        return values.isTrue("autoscaling", "enabled");
    }

    void check() {
        int leaving = installed.podCount() - installed.replicas();
        if (stops()) {
            if (installed.replicas() > 0 && leaving > 0) {
                reject.accept("replicaCount: cannot stop the cluster while " + leaving
                        + " pods are still leaving it; wait until they are gone");
            }
        } else if (installed.replicas() == 0) {
            checkResume();
        } else if (isAutoscaled()) {
            checkScaleDown("autoscaling.maxReplicas", values.number("autoscaling", "maxReplicas"));
        } else {
            checkScaleDown("replicaCount", replicas);
        }
    }

    private void checkScaleDown(String value, int wanted) {
        if (wanted >= installed.replicas()) {
            return;
        }
        List<PodSettings> members = installed.members();
        int minimum = members.stream()
                .mapToInt(member -> member.number(ClusterKeys.MINIMUM_MEMBERS))
                .max()
                .orElse(0);
        String backups = next.setting(ClusterKeys.BACKUP_COUNT);
        int step = backups.equals("auto") ? 1 : Math.max(1, Integer.parseInt(backups));
        boolean mayLeaveTogether = members.stream().allMatch(PodSettings::waitsForDrain)
                && !installed.isUpdating()
                && next.watchesReplicas()
                && values.text("persistence", "retention", "whenScaled").equals("Retain")
                && !values.isTrue("scaleDownGuard", "enabled");
        if (next.isClustered() && minimum > next.number(ClusterKeys.MINIMUM_MEMBERS)) {
            reject.accept(value + ": the running nodes use cluster.minimum-members=" + minimum
                    + ", and lowering it restarts them; upgrade with " + value + "=" + installed.replicas()
                    + " first, then scale down");
        } else if (installed.podCount() - wanted > step && !mayLeaveTogether) {
            reject.accept(value + ": cannot scale down from " + installed.podCount() + " nodes to " + wanted
                    + " in one step; at most " + step
                    + ", the backup count, may leave at a time. Scale down in steps and wait for each");
        }
    }

    /** Checks that a recovery will have the volumes of the nodes that were stopped. */
    private void checkResume() {
        String mark = installed.statefulSet().text("metadata", "annotations", "covey/stopped-at");
        int before = mark.matches("\\d{1,9}") ? Integer.parseInt(mark) : 0;
        boolean recovers = replicas > 1 && next.number(ClusterKeys.RECOVERY_MEMBERS) > 0;
        if (before > 0 && isAutoscaled()) {
            reject.accept(
                    "autoscaling.enabled: the autoscaler does not start a stopped cluster; resume it with replicaCount="
                            + before + " first");
        } else if ((replicas < before && !recovers) || (before == 1 && replicas > 1)) {
            reject.accept("replicaCount: the release was stopped with " + before + " nodes, and cannot resume with "
                    + replicas + "; set replicaCount=" + before + " first");
        }
    }
}
