package io.covey.cli;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.NodeStatus;
import io.covey.api.ClusterApi.QueuesOnDisk;
import io.covey.api.ConfigurationApi;
import io.covey.api.ExportApi;
import io.covey.api.ExportApi.ExportedState;
import io.covey.api.SessionsApi;
import io.covey.api.SessionsApi.SessionList;
import io.covey.bucket.model.FormatVersion;
import io.covey.cli.rest.ManagementClient;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.MqttKeys;
import io.covey.server.ServerProcess;
import io.covey.server.UpgradeNotes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Collects the upgrade steps that {@code covey check} prints, also from a running node of the previous release. */
final class UpgradeAdvice {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Somewhat below the 75 % from which the largest queues block their topics. */
    private static final int DISK_PERCENT_MIN = 60;

    private UpgradeAdvice() {}

    /** Returns the steps that the configuration alone reveals. */
    static List<String> ofConfiguration(Configuration configuration) {
        List<String> notes = new ArrayList<>(UpgradeNotes.of(configuration, UpgradeNotes.Stored.NOTHING));
        notes.add(
                UpgradeNotes.PREFIX + "overrides, stored users and a nearly full disk can need further steps; to check"
                        + " them, add --running while the node runs");
        return notes;
    }

    /**
     * Returns the steps for the configuration together with what the running cluster stores. Blocks.
     *
     * @throws ConfigurationException if the cluster does not respond completely, or this release rejects an override
     */
    static List<String> ofRunningNode(Configuration configured, ManagementClient node) throws InterruptedException {
        ClusterApi.ClusterStatus cluster = node.send(ClusterApi.NODES).value();
        SessionList reserved = node.send(
                        SessionsApi.LIST, new SessionsApi.SessionQuery("$withheld/*", null, "absent", 1))
                .value();
        if (!cluster.missing().nodes().isEmpty() || reserved.partitionsMissing() > 0) {
            throw new ConfigurationException("--running: some nodes or partitions did not respond; see covey status");
        }
        ExportedState state =
                node.send(ExportApi.EXPORT, new ExportApi.ExportQuery(1, null)).value();
        Configuration effective = withOverrides(configured, activeOverrides(node, state));
        boolean hasUsers = !state.passwordFile().isBlank()
                || !state.users().isEmpty()
                || !state.roles().isEmpty();
        List<String> notes = new ArrayList<>(UpgradeNotes.of(
                effective, new UpgradeNotes.Stored(hasUsers, !state.tokens().isEmpty())));
        if (stopsEvicting(effective)) {
            cluster.nodes().forEach(each -> diskNote(each).ifPresent(notes::add));
        }
        if (!reserved.sessions().isEmpty() && cluster.nodes().stream().allMatch(UpgradeAdvice::isPreviousRelease)) {
            notes.add(UpgradeNotes.PREFIX
                    + "client ids that start with $withheld/ are now reserved; rename the clients that"
                    + " `covey sessions '$withheld/*'` lists, and delete their sessions");
        }
        if (notes.isEmpty()) {
            notes.add(UpgradeNotes.PREFIX + "the configuration and the running cluster need no step");
        }
        return notes;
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

    private static boolean stopsEvicting(Configuration configuration) {
        boolean rejectedBefore = configuration.isSet(MqttKeys.QUEUE_OVERFLOW)
                && configuration.get(MqttKeys.QUEUE_OVERFLOW).equals("refuse");
        return !rejectedBefore && !configuration.isSet(MqttKeys.MEMORY_OVERFLOW);
    }

    private static Optional<String> diskNote(NodeStatus node) {
        QueuesOnDisk disk = node.queuesOnDisk();
        long percent = disk == null || disk.bytesMax() == 0 ? 0 : 100 * disk.bytes() / disk.bytesMax();
        if (percent < DISK_PERCENT_MIN) {
            return Optional.empty();
        }
        return Optional.of(UpgradeNotes.PREFIX + "the queues of node " + node.name() + " take " + percent
                + " % of storage.max-size, so it will reject publishes instead of evicting; delete the abandoned sessions"
                + " that `covey sessions --order queue` lists, or set mqtt.memory-overflow=drop-longest-absent");
    }

    /** In this release, such sessions hold withheld messages. */
    private static boolean isPreviousRelease(NodeStatus node) {
        Integer supported = node.format().formatVersionSupported();
        return supported != null && supported < FormatVersion.NEWEST;
    }
}
