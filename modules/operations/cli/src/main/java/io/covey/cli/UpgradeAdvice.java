package io.covey.cli;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.NodeStatus;
import io.covey.api.ConfigurationApi;
import io.covey.api.ExportApi;
import io.covey.api.ExportApi.ExportedState;
import io.covey.bucket.model.FormatVersion;
import io.covey.cli.rest.ManagementClient;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.server.ServerProcess;
import io.covey.server.UpgradeNotes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Collects the upgrade steps that {@code covey check} prints, also from a running node of the previous release. */
final class UpgradeAdvice {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private UpgradeAdvice() {}

    /** Returns the steps that the configuration alone reveals. */
    static List<String> ofConfiguration(Configuration configuration) {
        List<String> notes = new ArrayList<>(UpgradeNotes.of(configuration, false));
        notes.add(
                UpgradeNotes.PREFIX + "the format version, overrides and stored users can need further steps; to check"
                        + " them, add --running while the node runs");
        return notes;
    }

    /**
     * Returns the steps for the configuration together with what the running cluster stores. Blocks.
     *
     * @throws ConfigurationException if the cluster does not respond completely, is too old for a rolling upgrade, or has
     *     an override that this release rejects
     */
    static List<String> ofRunningNode(Configuration configured, ManagementClient node) throws InterruptedException {
        ClusterApi.ClusterStatus cluster = node.send(ClusterApi.NODES).value();
        if (!cluster.missing().nodes().isEmpty()) {
            throw new ConfigurationException("--running: some nodes did not respond; see covey status");
        }
        if (cluster.nodes().size() > 1) {
            cluster.nodes().forEach(UpgradeAdvice::checkFormat);
        }
        ExportedState state =
                node.send(ExportApi.EXPORT, new ExportApi.ExportQuery(1, null)).value();
        Configuration effective = withOverrides(configured, activeOverrides(node, state));
        boolean hasUsers = !state.passwordFile().isBlank()
                || !state.users().isEmpty()
                || !state.roles().isEmpty();
        List<String> notes = UpgradeNotes.of(effective, hasUsers);
        return notes.isEmpty()
                ? List.of(UpgradeNotes.PREFIX + "the configuration and the running cluster need no step")
                : notes;
    }

    private static void checkFormat(NodeStatus node) {
        int version = Objects.requireNonNullElse(node.format().formatVersion(), 0);
        if (version < FormatVersion.OLDEST) {
            throw new ConfigurationException(
                    "--running: node " + node.name() + " writes format version " + version
                            + ", but a rolling upgrade needs " + FormatVersion.OLDEST
                            + "; with Covey 0.6 on every node, set cluster.format-version to auto and run covey reload, or restart all nodes together (docs/guides/operate/upgrading.md)");
        }
    }

    /** The export has the unmasked values, but also the ignored overrides of a bridge or sink that was removed. */
    private static Map<String, String> activeOverrides(ManagementClient node, ExportedState state)
            throws InterruptedException {
        Set<String> active =
                node.send(ConfigurationApi.SHOW, new ConfigurationApi.NodeQuery(null)).value().settings().stream()
                        .filter(ConfigurationApi.Setting::overridden)
                        .map(ConfigurationApi.Setting::key)
                        .collect(Collectors.toSet());
        Map<String, String> overrides = new TreeMap<>(state.settings());
        overrides.keySet().retainAll(active);
        return overrides;
    }

    private static Configuration withOverrides(Configuration configured, Map<String, String> overrides) {
        if (overrides.isEmpty()) {
            return configured;
        }
        try {
            Configuration effective = configured.withOverrides(overrides);
            ServerProcess.check(effective, false);
            return effective;
        } catch (ConfigurationException invalid) {
            throw new ConfigurationException("with the stored overrides: " + invalid.getMessage());
        }
    }
}
