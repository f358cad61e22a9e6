package io.covey.cli.kubernetes;

import io.covey.server.kubernetes.KubernetesApi;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that an upgrade would change. Any of them may be missing.
 *
 * @param pods null if they are unknown
 */
record InstalledRelease(
        Manifest statefulSet, Manifest configMap, @Nullable List<Manifest> pods, List<Manifest> claims) {
    /** Reads the objects that belong to a StatefulSet. Blocks. */
    static InstalledRelease read(KubernetesApi api, Manifest set) throws IOException {
        String selector = "?labelSelector=app.kubernetes.io/instance="
                + set.text("spec", "selector", "matchLabels", "app.kubernetes.io/instance");
        return new InstalledRelease(
                new Manifest(api.get("apis/apps/v1", "statefulsets/" + set.name(), "StatefulSet")),
                new Manifest(api.get("api/v1", "configmaps/" + set.name(), "ConfigMap")),
                numbered(set.name(), api.get("api/v1", "pods" + selector, "PodList")),
                numbered(
                        "data-" + set.name(),
                        api.get("api/v1", "persistentvolumeclaims" + selector, "PersistentVolumeClaimList")));
    }

    /** Returns the items that are named {@code PREFIX-ORDINAL}. */
    static List<Manifest> numbered(String prefix, JsonObject list) {
        return new Manifest(list)
                .list("items").stream()
                        .filter(item -> item.name().matches(Pattern.quote(prefix) + "-\\d+"))
                        .toList();
    }

    /** Returns the replica count. While volumes grow, the pods run without their StatefulSet. */
    int replicas() {
        return statefulSet.exists() || pods == null ? statefulSet.number("spec", "replicas") : pods.size();
    }

    /** Returns the number of pods, including those that are scaled away and still draining. */
    int podCount() {
        return Math.max(replicas(), pods == null ? statefulSet.number("status", "replicas") : pods.size());
    }

    boolean isUpdating() {
        return !statefulSet.text("status", "currentRevision").equals(statefulSet.text("status", "updateRevision"));
    }

    PodSettings template() {
        return settingsOf(statefulSet.at("spec", "template"));
    }

    /**
     * Returns the nodes that a new pod must work with: the ready ones, so that a stuck rollout can be corrected. While
     * none is ready, the first running one stands for all, because a rollout reaches it last.
     */
    List<PodSettings> members() {
        if (pods == null) {
            return podCount() > 0 ? List.of(template()) : List.of();
        }
        List<Manifest> ready = pods.stream().filter(InstalledRelease::isReady).toList();
        Stream<Manifest> running = pods.stream()
                .filter(pod -> pod.at("status", "containerStatuses")
                        .item("name", "covey")
                        .isTrue("started"));
        return (ready.isEmpty() ? running.limit(1) : ready.stream())
                .map(this::settingsOf)
                .toList();
    }

    static boolean isReady(Manifest pod) {
        return pod.at("status", "conditions").item("type", "Ready").isTrue("status");
    }

    private PodSettings settingsOf(Manifest pod) {
        String own = configMap.text("data", pod.text("metadata", "annotations", "checksum/config") + ".yaml");
        return PodSettings.of(pod, own.isEmpty() ? configMap.text("data", "covey.yaml") : own);
    }
}
