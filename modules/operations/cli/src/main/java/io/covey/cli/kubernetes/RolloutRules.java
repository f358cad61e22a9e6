package io.covey.cli.kubernetes;

import io.covey.config.ClusterKeys;
import io.covey.config.Key;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Rejects pods that could not run beside the present ones, which may have several revisions.
 *
 * @param promotes the value {@code backup.promote}
 */
record RolloutRules(InstalledRelease installed, PodSettings next, boolean promotes, Consumer<String> reject) {
    private static final String RESTORE =
            "restore a backup into a new release, see docs/guides/operate/kubernetes-backup.md";
    private static final String STOP = "scale the StatefulSet to 0 first, and wait until its pods are gone";

    void check() {
        List<PodSettings> members = installed.members();
        for (PodSettings member : members) {
            if (member.isClustered() != next.isClustered()) {
                reject.accept("replicaCount: this release is " + kindOf(member) + ", and its data cannot be used by "
                        + kindOf(next) + "; " + RESTORE);
            } else if (next.isClustered()) {
                checkEqualSettings(member);
                checkSecurity(member);
            }
        }
        checkDrill(members);
        if (installed.replicas() > 0
                && !members.isEmpty()
                && members.stream()
                        .allMatch(member -> Collections.disjoint(member.clientPorts(), next.clientPorts()))) {
            reject.accept(
                    "tls.only: the Service would have only ports that no running pod has; first roll out tls.existingSecret with tls.only=false");
        }
    }

    private void checkDrill(List<PodSettings> members) {
        if (next.isDrill()) {
            if (members.stream().anyMatch(member -> !member.isDrill())) {
                reject.accept("backup.drill: an upgrade cannot start a drill; " + RESTORE);
            }
        } else if (installed.template().isDrill() || members.stream().anyMatch(PodSettings::isDrill)) {
            if (!promotes) {
                reject.accept("backup.drill: this release is a drill; keep the value, or make it production with"
                        + " backup.promote=true, see docs/guides/operate/kubernetes-disaster-recovery.md");
            } else if (installed.podCount() > 0) {
                reject.accept("backup.promote: a drill's nodes cannot run beside promoted ones; " + STOP);
            }
        }
    }

    private static String kindOf(PodSettings pod) {
        return pod.isClustered() ? "a cluster" : "a standalone node";
    }

    private void checkEqualSettings(PodSettings member) {
        if (!next.setting(ClusterKeys.BACKUP_COUNT).equals("auto")) { // which adopts the running nodes' count
            requireEqual(member, ClusterKeys.BACKUP_COUNT, STOP);
        }
        requireEqual(member, ClusterKeys.LEASE, STOP);
        requireEqual(member, ClusterKeys.PARTITIONS, RESTORE);
        requireEqual(member, ClusterKeys.NAME, RESTORE);
        if (member.hasEventBusTls() != next.hasEventBusTls()) {
            reject.accept(
                    "clusterTls.existingSecret: a rolling upgrade cannot enable or disable TLS between nodes; " + STOP);
        }
    }

    private void requireEqual(PodSettings member, Key<?> key, String remedy) {
        String before = member.setting(key);
        String after = next.setting(key);
        if (member.cluster().exists() && !before.equals(after)) {
            reject.accept("config." + key + ": the running nodes use " + before
                    + ", and a rolling upgrade cannot change it to " + after + "; " + remedy);
        }
    }

    private void checkSecurity(PodSettings member) {
        PodSettings.Security before = member.security();
        PodSettings.Security after = next.security();
        List<String> conflicts = Stream.of(
                        secretConflict(before, after), encryptionConflict(before.encryption(), after.encryption()))
                .filter(conflict -> !conflict.isEmpty())
                .toList();
        boolean isBehind = installed.pods() == null
                ? installed.isUpdating() && !before.equals(after)
                : !conflicts.isEmpty()
                        && installed.statefulSet().exists()
                        && !before.equals(installed.template().security());
        if (isBehind) {
            reject.accept(
                    "clusterSecret, clusterEncryption: the previous change has not reached all pods; wait for the rollout, or roll it back");
        } else {
            conflicts.forEach(reject);
        }
    }

    private static String secretConflict(PodSettings.Security before, PodSettings.Security after) {
        if (after.secret().isEmpty()) {
            return before.isRequired()
                    ? "clusterSecret: the running nodes require the secret; first roll out clusterSecret.required=false"
                    : "";
        }
        if (before.secret().isEmpty()) {
            return after.isRequired()
                    ? "clusterSecret: the running nodes have no secret; first roll out clusterSecret.required=false"
                    : "";
        }
        if (before.secret().equals(after.secret())
                || before.secret().equals(after.former())
                || before.former().equals(after.secret())) {
            return "";
        }
        return "clusterSecret.existingSecret: the running nodes use the secret in " + before.secret()
                + " and would reject the one in " + after.secret() + "; set clusterSecret.formerSecret="
                + before.secret();
    }

    private static String encryptionConflict(String before, String after) {
        return before.equals(after) || before.equals("permissive") || after.equals("permissive")
                ? ""
                : "clusterEncryption: a rolling upgrade cannot change it from " + before + " to " + after
                        + "; first roll out clusterEncryption=permissive";
    }
}
