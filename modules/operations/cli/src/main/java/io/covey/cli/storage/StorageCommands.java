package io.covey.cli.storage;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ClusterApi;
import io.covey.bucket.model.FormatVersion;
import io.covey.cli.operator.OperatorCommand;
import io.covey.cli.rest.Download;
import io.covey.cli.rest.ManagementAddress;
import io.covey.cli.terminal.ConfigurationOptions;
import io.covey.cli.terminal.Terminal;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.server.settings.ClusterReader;
import io.covey.server.settings.Drill;
import io.covey.storage.backup.BackupContents;
import io.covey.storage.backup.BackupFile;
import io.covey.storage.backup.BackupRestore;
import io.covey.storage.backup.RestoreResult;
import io.covey.storage.recovery.StorageCheck;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The commands that inspect, back up and restore a node's data. */
public final class StorageCommands {
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    private StorageCommands() {}

    /** {@code covey doctor}: exit status 0 if a node can start from the directory without data loss, otherwise 1. */
    @Command(name = "doctor", description = "Checks the data directory of a stopped node without modifying it.")
    public static final class DoctorCommand implements Callable<Integer> {
        @Spec
        @Nullable
        CommandSpec spec;

        @Option(names = "--data", paramLabel = "DIR", required = true, description = "the node's storage.directory")
        Path data = Path.of("data");

        @Override
        public Integer call() {
            StorageCheck doctor = StorageCheck.examine(data);
            doctor.lines().forEach(Terminal.out(spec)::println);
            return doctor.isIntact() ? 0 : 1;
        }
    }

    /** {@code covey backup}: exit status 0 for a complete backup, 1 if partitions are missing from it. */
    @Command(
            name = "backup",
            description = "Writes sessions, queued messages and retained messages to a backup file. Reads from a"
                    + " running cluster, or with --data from the directories of stopped nodes.")
    public static final class BackupCommand implements Callable<Integer> {
        private static final int TIMEOUT_SECONDS_MAX = 86_400;

        @Spec
        @Nullable
        CommandSpec spec;

        @CommandLine.Mixin
        ManagementAddress node = new ManagementAddress();

        @Option(
                names = "--data",
                paramLabel = "DIR",
                description = "the storage.directory of a stopped node; repeat it for every node of a cluster")
        List<Path> data = new ArrayList<>();

        @Option(
                names = "--to",
                paramLabel = "FILE",
                description = "the backup file; it is replaced atomically, but with --data it must not exist")
        @Nullable
        Path file;

        @CommandLine.Mixin
        StoreOptions store = new StoreOptions();

        @Option(
                names = "--keep",
                paramLabel = "N",
                description = "how many files of this cluster to keep in --store (default: all)")
        @Nullable
        Integer keep;

        @Option(
                names = "--staging",
                paramLabel = "DIR",
                description = "holds the file until rclone has uploaded it (default: the temporary directory)")
        Path staging = TEMPORARY;

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                description = "the read timeout for a running node (default: 60)")
        int timeoutSeconds = 60;

        @Override
        public Integer call() throws InterruptedException {
            if (file == null ? store.location == null || !data.isEmpty() : store.location != null) {
                throw new ConfigurationException("expected either --to FILE or, for a running node, --store LOCATION");
            }
            if (keep != null && (keep < 1 || file != null)) {
                throw new ConfigurationException(
                        "--keep: '" + keep + "' is not allowed; expected 1 or more, with --store");
            }
            if (file == null) {
                addToStore();
                return 0;
            }
            BackupContents contents = data.isEmpty() ? download(file) : readDirectories(file);
            Terminal.out(spec).println("wrote " + contents.summary() + " to " + file);
            if (!contents.isComplete()) {
                Terminal.err(spec)
                        .println("covey: the backup is incomplete; name the directory of every node with --data");
                return OperatorCommand.INCOMPLETE;
            }
            return 0;
        }

        private BackupContents readDirectories(Path target) {
            if (node.hasExplicitOptions()) {
                throw new ConfigurationException("--data reads stopped nodes and cannot be combined with --management,"
                        + " --credentials or --ca-file");
            }
            return BackupFile.write(data, target);
        }

        private BackupContents download(Path target) throws InterruptedException {
            try (Download response = request()) {
                BackupContents contents = save(response, target);
                confirm();
                return contents;
            }
        }

        /** Deletes old files only after the new one is stored. */
        private void addToStore() throws InterruptedException {
            BackupStore files = store.open(staging);
            try (Download response = request()) {
                BackupName name =
                        BackupName.of(store.prefix, Instant.now(), response.header(ClusterApi.CLUSTER_ID_HEADER));
                BackupContents contents = files.add(name.file(), target -> save(response, target));
                Terminal.out(spec)
                        .println("wrote " + contents.summary() + " to " + name.file() + " in " + store.location);
                confirm();
                Optional<RestoreMarker> marker = RestoreMarker.of(name, response.header(ClusterApi.RESTORED_HEADER));
                if (marker.isPresent() && !files.list().contains(marker.get().file())) {
                    files.addEmpty(marker.get().file());
                }
                for (String old : keep == null ? List.<String>of() : name.expired(files.list(), keep)) {
                    files.delete(old);
                    Terminal.out(spec).println("deleted " + old);
                }
            } catch (IOException failure) {
                throw store.failed(failure);
            }
        }

        private BackupContents save(Download response, Path target) {
            return BackupFile.save(response, "the response of " + node.base(), target);
        }

        /** Resets the age of the last backup. The file is usable even if that fails. */
        private void confirm() throws InterruptedException {
            try {
                node.client(Duration.ofSeconds(timeoutSeconds)).send(ClusterApi.CONFIRM_BACKUP);
            } catch (ConfigurationException failure) {
                Terminal.err(spec).println("covey: the cluster has not recorded this backup: " + failure.getMessage());
            }
        }

        private Download request() {
            if (timeoutSeconds < 1 || timeoutSeconds > TIMEOUT_SECONDS_MAX) {
                throw new ConfigurationException("--timeout: '" + timeoutSeconds + "' is not allowed; expected 1 to "
                        + TIMEOUT_SECONDS_MAX + " seconds");
            }
            return node.download(ClusterApi.BACKUP.path(), Duration.ofSeconds(timeoutSeconds));
        }
    }

    /** {@code covey restore}: exit status 0 for a complete restore, 1 if partitions are missing from the backup. */
    @Command(
            name = "restore",
            description = "Creates a node's directory from a backup file. To restore a cluster, restore one node and"
                    + " start it first; the others start with empty directories.")
    public static final class RestoreCommand implements Callable<Integer> {
        private static final int PARTITIONS_MAX = 4096;
        private static final long MIB = 1 << 20;

        @Spec
        @Nullable
        CommandSpec spec;

        @Option(
                names = "--from",
                paramLabel = "FILE",
                required = true,
                description = "the backup file; with --store, its name or latest")
        Path file = Path.of("backup");

        @CommandLine.Mixin
        StoreOptions store = new StoreOptions();

        @CommandLine.Mixin
        ConfigurationOptions configuration = new ConfigurationOptions();

        @Option(
                names = "--drill",
                description =
                        "restore a copy that runs with node.drill until it is promoted, and so cannot affect the original")
        boolean drill;

        @Option(names = "--data", paramLabel = "DIR", required = true, description = "an empty or new directory")
        Path data = Path.of("data");

        @Option(names = "--node", paramLabel = "NAME", required = true, description = "the node's node.name")
        String node = "";

        @Option(
                names = "--cluster",
                paramLabel = "NAME",
                description = "its cluster.name (covey by default); required for a cluster node, omitted for a"
                        + " standalone node")
        String cluster = "";

        @Option(
                names = "--partitions",
                paramLabel = "N",
                description = "redistribute the data to this cluster.partitions, preferably a multiple of the backup's"
                        + " count (default: the backup's count)")
        @Nullable
        Integer partitions;

        @Override
        public Integer call() {
            checkName("--node", node);
            if (!cluster.isEmpty()) {
                checkName("--cluster", cluster);
            }
            if (partitions != null && (partitions < 1 || partitions > PARTITIONS_MAX)) {
                throw new ConfigurationException(
                        "--partitions: '" + partitions + "' is not allowed; expected 1 to " + PARTITIONS_MAX);
            }
            RestoreResult result = restore(new BackupRestore.Target(
                    data, node, cluster, partitions == null ? 0 : partitions, drill, formatLimit()));
            BackupContents contents = result.backup();
            PrintWriter out = Terminal.out(spec);
            out.println("restored " + contents.summary() + " to " + data);
            if (result.partitions() != contents.partitions()) {
                printRedistribution(result, out);
            }
            out.println("start the node with storage.directory=" + data + " node.name=" + node
                    + (cluster.isEmpty() ? "" : " cluster.name=" + cluster) + " cluster.partitions="
                    + result.partitions());
            out.println(
                    cluster.isEmpty()
                            ? "this directory is for a standalone node; for a cluster node, restore with --cluster NAME"
                                    + " (its cluster.name, covey by default)"
                            : "stop all nodes, start this one first, then start the others with empty directories");
            if (drill) {
                out.println("this is a drill: no sink, source or bridge will connect"
                        + (cluster.isEmpty() ? "" : "; start the other nodes with node.drill=true"));
            } else {
                printConnections(result, out);
            }
            if (!contents.isComplete()) {
                Terminal.err(spec).println("covey: the backup is incomplete; the missing partitions start empty");
                return OperatorCommand.INCOMPLETE;
            }
            return 0;
        }

        /** Returns the configured hold. An invalid configuration does not prevent a restore, which may be urgent. */
        private int formatLimit() {
            try {
                Configuration given = ConfigurationLoader.loadExplicit(
                        configuration.source().path(), System.getenv(), configuration.assignments, Map.of());
                return given.shown(ClusterKeys.FORMAT_VERSION.name()) == null
                        ? FormatVersion.NEWEST
                        : ClusterReader.formatLimit(given);
            } catch (ConfigurationException invalid) {
                Terminal.err(spec)
                        .println("covey: cannot check " + ClusterKeys.FORMAT_VERSION + ": " + invalid.getMessage());
                return FormatVersion.NEWEST;
            }
        }

        private RestoreResult restore(BackupRestore.Target target) {
            if (store.location == null) {
                return BackupRestore.restore(file, target);
            }
            BackupStore files = store.open(TEMPORARY);
            try {
                String name = store.select(file.toString(), files.list());
                Terminal.out(spec).println("restoring " + name);
                try (InputStream in = files.open(name)) {
                    return BackupRestore.restore(in, name, target);
                }
            } catch (IOException failure) {
                throw store.failed(failure);
            }
        }

        private void printConnections(RestoreResult result, PrintWriter out) {
            Map<String, String> overrides = new TreeMap<>();
            result.overrides()
                    .forEach((key, json) -> overrides.put(key, new JsonObject(Buffer.buffer(json)).getString("value")));
            try {
                Path path = configuration.source().path();
                List<String> connections = Drill.connections(
                        ConfigurationLoader.loadExplicit(path, System.getenv(), configuration.assignments, overrides));
                out.println("sinks, sources and bridges that will connect, from the backup"
                        + (path == null ? " (--config adds those of a file)" : " and " + path)
                        + (connections.isEmpty() ? ": none" : ":"));
                connections.forEach(connection -> out.println("  " + printable(connection)));
            } catch (ConfigurationException invalid) {
                Terminal.err(spec)
                        .println("covey: cannot list the sinks, sources and bridges that will connect: "
                                + invalid.getMessage());
            }
            out.println("if the original is still running, restore with --drill instead");
        }

        private static void printRedistribution(RestoreResult result, PrintWriter out) {
            out.println("redistributed them to " + result.partitions() + " partitions; the largest takes "
                    + (result.largestBucketBytes() + MIB - 1) / MIB + " MiB of mqtt.bucket.bytes");
            if (result.droppedMessages() > 0) {
                out.println("dropped " + result.droppedMessages() + " messages of Shared Subscriptions that were for"
                        + " connections without a persistent session");
            }
        }

        /** Rejects a name that the directory's identity file cannot store, since no node could open it afterwards. */
        private static void checkName(String option, String name) {
            if (name.isEmpty() || !name.equals(printable(name).strip())) {
                throw new ConfigurationException(option + ": '" + printable(name)
                        + "' is not allowed; expected a name without control characters or surrounding spaces");
            }
        }
    }
}
