package io.covey.cli.kubernetes;

import io.covey.config.ClusterKeys;
import io.covey.config.ConfigurationException;
import io.covey.server.kubernetes.KubernetesApi;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Implements {@code covey check --upgrade}. */
public final class UpgradeCheck {
    private static final int ATTEMPTS = 3;

    private UpgradeCheck() {}

    /**
     * Checks the release that the chart has rendered into a directory, from inside a pod. Blocks.
     *
     * @throws ConfigurationException with all reasons against the upgrade
     */
    public static void run(Path directory, Consumer<String> warn) {
        List<String> problems;
        try {
            problems = problems(
                    Files.readString(directory.resolve("release.json")),
                    Files.readString(directory.resolve("covey.yaml")),
                    KubernetesApi.inPod(),
                    warn);
        } catch (IOException | DecodeException failure) {
            throw new ConfigurationException("--upgrade: '" + directory
                    + "' is not allowed; expected the files of the chart's hook: " + failure);
        }
        if (!problems.isEmpty()) {
            throw new ConfigurationException("the upgrade is rejected:\n- " + String.join("\n- ", problems));
        }
    }

    /**
     * Returns the reasons against an upgrade, each with its remedy. Blocks.
     *
     * @param json the new StatefulSet, some values, the nodes' management address, and the installed objects if Helm could read them
     * @param configuration the new configuration file
     */
    public static List<String> problems(String json, String configuration, KubernetesApi api, Consumer<String> warn) {
        Manifest release = new Manifest(new JsonObject(json));
        Manifest set = release.at("statefulSet");
        InstalledRelease installed = installed(release, api, warn);
        PodSettings next = PodSettings.of(set.at("spec", "template"), configuration);
        Set<String> problems = new LinkedHashSet<>();
        StatefulSetRules fixed = new StatefulSetRules(installed, set, problems::add);
        fixed.check();
        fixed.reportSmallClaims(warn);
        ScalingRules scaling =
                new ScalingRules(installed, next, set.number("spec", "replicas"), release.at("values"), problems::add);
        scaling.check();
        // Without cluster access, the chart cannot know that a release which it stops is a standalone node.
        if (!scaling.stops() || release.at("installed").exists()) {
            new RolloutRules(installed, next, release.isTrue("values", "promote"), problems::add).check();
        }
        if (installed.podCount() > 0) {
            String hold = release.text("values", "formatVersion");
            new FormatRules(release.text("nodes", "host"), release.number("nodes", "port"), problems::add, warn)
                    .check(
                            hold.matches("auto|") ? next.setting(ClusterKeys.FORMAT_VERSION) : hold,
                            next.isClustered() && !scaling.stops());
        }
        return List.copyOf(problems);
    }

    private static InstalledRelease installed(Manifest release, KubernetesApi api, Consumer<String> warn) {
        Manifest seen = release.at("installed");
        if (release.isTrue("values", "replicaWatch")) {
            try {
                return read(api, release.at("statefulSet"));
            } catch (IOException failure) {
                String problem = "cannot read the running pods from the Kubernetes API: " + failure.getMessage()
                        + "; see the values networkPolicy.egress and replicaWatch";
                if (!seen.exists()) {
                    throw new ConfigurationException(problem);
                }
                warn.accept(problem);
            }
        } else if (!seen.exists()) {
            warn.accept("the running pods were not checked, which needs replicaWatch or a Helm with cluster access");
        }
        return new InstalledRelease(seen.at("statefulSet"), seen.at("configMap"), null, List.of());
    }

    /** Retries, because a network policy takes a moment to admit a new pod. */
    private static InstalledRelease read(KubernetesApi api, Manifest set) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return InstalledRelease.read(api, set);
            } catch (IOException failure) {
                if (attempt == ATTEMPTS) {
                    throw failure;
                }
            }
        }
    }
}
