package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.BridgesApi;
import io.covey.api.BridgesApi.BridgeList;
import io.covey.api.BridgesApi.BridgeSummary;
import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.ClusterStatus;
import io.covey.api.ClusterApi.ConfigurationDifference;
import io.covey.api.ClusterApi.NodeCounts;
import io.covey.api.ClusterApi.NodeFormat;
import io.covey.api.ClusterApi.NodeStatus;
import io.covey.api.ClusterApi.PluginStatus;
import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.api.DeadLettersApi;
import io.covey.api.ExportApi;
import io.covey.api.ExportApi.ExportedState;
import io.covey.api.UsersApi;
import io.covey.api.binding.ApiJson;
import io.covey.api.health.HealthFinding;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.terminal.Table;
import io.covey.cli.terminal.Terminal;
import io.covey.config.ConfigurationException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that summarize a cluster, its bridges and its administrative state. */
public final class StatusCommands {

    private StatusCommands() {}

    static void printHiddenKeys(String node, @Nullable List<String> keys) {
        if (keys != null) {
            System.out.println(printable(node + ": runtime overrides hide the configured value of "
                    + String.join(", ", keys) + "; remove them with `covey configuration --reset KEY`"));
        }
    }

    private static void printRestartRequired(String node, @Nullable List<String> keys) {
        if (keys != null) {
            System.out.println(printable(node + ": restart required for " + String.join(", ", keys)));
        }
    }

    /** Implements {@code covey status}. */
    @Command(
            name = "status",
            description = "Summarizes the cluster, and lists the settings and files that differ between nodes."
                    + " Exits with status 1 unless all nodes are ready.")
    public static final class StatusCommand extends OperatorCommand {
        @Override
        public Integer call() throws InterruptedException {
            ApiResponse<ClusterStatus> response = client().send(ClusterApi.NODES);
            ClusterStatus cluster = response.value();
            List<NodeStatus> nodes = cluster.nodes();
            long ready =
                    nodes.stream().filter(each -> each.state().equals("ready")).count();
            if (!json()) {
                System.out.println(ready + " of " + nodes.size() + " nodes ready; "
                        + sum(nodes, NodeCounts::connections) + " connections, " + sum(nodes, NodeCounts::sessions)
                        + " sessions, " + sum(nodes, NodeCounts::queueMessages) + " queued and "
                        + sum(nodes, NodeCounts::retainedMessages) + " retained messages");
            }
            print(
                    response,
                    new Table<>(nodes)
                            .column("NAME", NodeStatus::name)
                            .column("STATE", NodeStatus::state)
                            .column("VERSION", row -> row.process().version())
                            .column("CONNECTIONS", row -> row.counts().connections())
                            .column("PARTITIONS", row -> row.counts().partitions()));
            int status = reportMissing(cluster.missing());
            if (!json()) {
                nodes.forEach(StatusCommand::printReasons);
                printHealth(cluster);
                printStopSafety(cluster);
                printFormat(nodes);
                nodes.stream()
                        .map(node -> node.format().replicationFactor())
                        .filter(Objects::nonNull)
                        .findFirst()
                        .ifPresent(replicas -> System.out.println("Replication factor: " + replicas));
                System.out.println(backupLine(cluster.backup()));
                nodes.forEach(StatusCommand::printPlugins);
                nodes.forEach(node -> MemoryLines.of(node.name(), node.memory())
                        .forEach(line -> System.out.println(printable(line))));

                nodes.forEach(node -> printHiddenKeys(node.name(), node.hiddenKeys()));
                nodes.forEach(node -> printRestartRequired(node.name(), node.restartRequired()));
                printDifferences(cluster.differences());
            }
            return ready > 0 && ready == nodes.size() ? status : INCOMPLETE;
        }

        private static void printReasons(NodeStatus node) {
            if (!node.reasons().isEmpty()) {
                System.out.println(printable(node.name() + ": " + String.join("; ", node.reasons())));
            }
        }

        private static void printStopSafety(ClusterStatus cluster) {
            System.out.println();
            System.out.println("Safe to stop one node: "
                    + (Boolean.TRUE.equals(cluster.safeToStop())
                            ? "yes"
                            : "no (" + String.join("; ", cluster.stopBlockers()) + ")"));
        }

        /** Prints the newest version that any node writes, since that decides whether a rollback is possible. */
        private static void printFormat(List<NodeStatus> nodes) {
            int version = 0;
            int supported = 0;
            String waitsFor = "";
            for (NodeStatus node : nodes) {
                NodeFormat format = node.format();
                version = Math.max(version, Objects.requireNonNullElse(format.formatVersion(), 0));
                if (format.formatVersionSupported() != null && format.formatVersionSupported() > supported) {
                    supported = format.formatVersionSupported();
                    waitsFor = Table.textOf(format.formatVersionWaitsFor());
                }
            }
            if (version > 0) {
                System.out.println("Format version: " + version
                        + (version < supported ? " (" + supported + " is supported; " + waitsFor + ")" : ""));
            }
        }

        private static String backupLine(ClusterApi.BackupStatus backup) {
            Long age = backup.ageSeconds();
            if (backup.drill()) {
                return "Restore drill: sinks are paused, and sources, bridges and backups are disabled";
            }
            if (age == null) {
                return "Last backup: none known to this node";
            }
            Duration since = Duration.ofSeconds(age);
            boolean isOverdue = backup.ageSecondsMax() > 0 && age > backup.ageSecondsMax();
            return "Last backup: " + since.toHours() + " h " + since.toMinutesPart() + " min ago"
                    + (isOverdue ? " (overdue: older than storage.backup-max-age)" : "");
        }

        private static void printPlugins(NodeStatus node) {
            List<PluginStatus> plugins = node.plugins();
            if (plugins != null && !plugins.isEmpty()) {
                System.out.println(printable("Plugins of " + node.name() + ": "
                        + plugins.stream()
                                .map(each -> each.name() + " " + each.version() + " (" + each.checksum() + ")")
                                .collect(Collectors.joining(", "))));
            }
        }

        private static void printHealth(ClusterStatus cluster) {
            System.out.println();
            System.out.println("Health: " + cluster.health());
            for (HealthFinding finding : cluster.findings()) {
                String detail = finding.detail() + finding.error();
                System.out.println(
                        printable((finding.severity().equals(HealthFinding.CRITICAL) ? "Critical: " : "Warning: ")
                                + finding.message()
                                + (detail.isEmpty() ? "." : ": " + detail)));
                System.out.println(printable("  " + finding.remedy()));
            }
        }

        private static void printDifferences(List<ConfigurationDifference> differences) {
            if (differences.isEmpty()) {
                return;
            }
            System.out.println();
            System.out.println("The configuration differs between nodes:");
            new Table<>(differences)
                    .column("KEY", ConfigurationDifference::key)
                    .column("DIFFERS IN", ConfigurationDifference::kind)
                    .column(
                            "NODES THAT AGREE",
                            row -> row.groups().stream()
                                    .map(group -> String.join(", ", group))
                                    .collect(Collectors.joining(" | ")))
                    .print();
        }

        private static long sum(List<NodeStatus> nodes, Function<NodeCounts, @Nullable Long> count) {
            return nodes.stream()
                    .mapToLong(each -> Objects.requireNonNullElse(count.apply(each.counts()), 0L))
                    .sum();
        }
    }

    /** Implements {@code covey bridges}. */
    @Command(
            name = "bridges",
            description = {
                "Lists the bridges with their state and backlog, tests one, or handles its dead letters.",
                "Example: covey bridges cloud --dead-letters"
            })
    public static final class BridgesCommand extends AdminCommand {
        @Parameters(arity = "0..1", paramLabel = "NAME", description = "the bridge to act on")
        @Nullable
        String name;

        @Option(names = "--test", description = "test the connection without publishing; exit status 1 if it fails")
        boolean test;

        @Mixin
        DeadLettersCommand.Options deadLetters = new DeadLettersCommand.Options();

        @Override
        public Integer call() throws InterruptedException {
            if (deadLetters.countActions() + (test ? 1 : 0) != (name == null ? 0 : 1)) {
                throw new ConfigurationException(
                        "expected the name of a bridge and one of --test, --dead-letters, --replay and --purge");
            }
            if (name != null && test) {
                ApiResponse<TestResult> tested = client().send(BridgesApi.TEST, new TestRequest(name, Map.of()));
                TestResult result = tested.value();
                System.out.println(json() ? tested.text() : printable(result.node() + ": " + result.message()));
                return result.ok() ? 0 : 1;
            }
            if (name != null) {
                return deadLetters.run(this, DeadLettersApi.OF_BRIDGES, name);
            }
            ApiResponse<BridgeList> response = client().send(BridgesApi.LIST);
            print(
                    response,
                    new Table<>(response.value().bridges())
                            .column("NAME", BridgeSummary::name)
                            .column("REMOTE", BridgeSummary::remote)
                            .column("NODE", BridgeSummary::node)
                            .column("QUEUED", BridgeSummary::queued)
                            .column("DROPPED", row -> row.counts().dropped())
                            .column("DEAD LETTERS", BridgeSummary::deadLetters)
                            .column(
                                    "STATE",
                                    bridge -> bridge.state()
                                            + (bridge.problem().isEmpty() ? "" : ", but " + bridge.problem())));
            return reportMissing(response.value().missing());
        }
    }

    /** Implements {@code covey export}. */
    @Command(
            name = "export",
            description = {
                "Prints the runtime overrides as a configuration file, or with --all everything that the cluster"
                        + " stores about users, roles, bans, tokens and settings. The output includes secrets.",
                "Example: covey export --all > cluster.yaml"
            })
    public static final class ExportCommand extends AdminCommand {
        @Option(names = "--users", description = "print the stored users as a password file instead")
        boolean users;

        @Option(names = "--all", description = "print everything, as a file for `covey configuration --import`")
        boolean all;

        @Spec
        @Nullable
        CommandSpec spec;

        @Override
        public Integer call() throws InterruptedException {
            if (all && users) {
                throw new ConfigurationException("--all and --users cannot be combined");
            }
            int limit = all || json() ? UsersApi.USERS_PER_RESPONSE_MAX : UsersCommand.PAGE_USERS;
            ApiResponse<ExportedState> response =
                    client().send(ExportApi.EXPORT, new ExportApi.ExportQuery(limit, null));
            if (json()) {
                System.out.println(ApiJson.format(withAllPages(response)));
            } else if (all) {
                System.out.print(ExportFile.format(withAllPages(response)));
            } else if (users) {
                Terminal.printFile(spec, response.value().passwordFile());
                while (response.value().next() != null) {
                    response = client().send(
                                    ExportApi.EXPORT,
                                    new ExportApi.ExportQuery(
                                            limit, response.value().next()));
                    Terminal.printFile(spec, response.value().passwordFile());
                }
            } else {
                // A JSON string is a valid YAML scalar.
                response.value()
                        .settings()
                        .forEach((key, value) -> System.out.println(key + ": " + Json.encode(value)));
                printOmitted(response.value());
            }
            return 0;
        }

        /** Appends the users of the further pages. A node with a small heap returns fewer than the limit. */
        private JsonObject withAllPages(ApiResponse<ExportedState> first) throws InterruptedException {
            JsonObject whole = first.json();
            StringBuilder passwords = new StringBuilder(first.value().passwordFile());
            for (String next = first.value().next(); next != null; ) {
                ApiResponse<ExportedState> page = client().send(
                                ExportApi.EXPORT, new ExportApi.ExportQuery(UsersApi.USERS_PER_RESPONSE_MAX, next));
                passwords.append(page.value().passwordFile());
                whole.getJsonArray("users").addAll(page.json().getJsonArray("users"));
                next = page.value().next();
            }
            whole.remove("next");
            return whole.put("passwordFile", passwords.toString());
        }

        private static void printOmitted(ExportedState state) {
            boolean hasMore = !state.passwordFile().isEmpty()
                    || !state.roles().isEmpty()
                    || !Stream.of(state.users(), state.bans(), state.tokens()).allMatch(List::isEmpty);
            if (hasMore) {
                System.out.println("# Users, roles, bans and tokens have no keys; `covey export --all` includes them.");
            }
        }
    }
}
