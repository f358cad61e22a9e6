package io.covey.cli.storage;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ClusterApi;
import io.covey.cli.operator.OperatorCommand;
import io.covey.cli.rest.Download;
import io.covey.cli.rest.ManagementAddress;
import io.covey.cli.terminal.Terminal;
import io.covey.config.ConfigurationException;
import io.covey.storage.backup.BackupContents;
import io.covey.storage.backup.BackupFile;
import io.covey.storage.backup.BackupRestore;
import io.covey.storage.backup.RestoreResult;
import io.covey.storage.recovery.StorageCheck;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The commands that inspect, back up and restore a node's data. */
public final class StorageCommands {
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
                required = true,
                description = "the backup file; it is replaced atomically, but with --data it must not exist")
        Path file = Path.of("backup");

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                description = "the read timeout for a running node (default: 60)")
        int timeoutSeconds = 60;

        @Override
        public Integer call() {
            BackupContents contents = data.isEmpty() ? download() : readDirectories();
            Terminal.out(spec).println("wrote " + contents.summary() + " to " + file);
            if (!contents.isComplete()) {
                Terminal.err(spec)
                        .println("covey: the backup is incomplete; name the directory of every node with --data");
                return OperatorCommand.INCOMPLETE;
            }
            return 0;
        }

        private BackupContents readDirectories() {
            if (node.hasExplicitOptions()) {
                throw new ConfigurationException("--data reads stopped nodes and cannot be combined with --management,"
                        + " --credentials or --ca-file");
            }
            return BackupFile.write(data, file);
        }

        private BackupContents download() {
            if (timeoutSeconds < 1 || timeoutSeconds > TIMEOUT_SECONDS_MAX) {
                throw new ConfigurationException("--timeout: '" + timeoutSeconds + "' is not allowed; expected 1 to "
                        + TIMEOUT_SECONDS_MAX + " seconds");
            }
            String name = "the response of " + node.base();
            try (Download response = node.download(ClusterApi.BACKUP.path(), Duration.ofSeconds(timeoutSeconds))) {
                return BackupFile.save(response, name, file);
            }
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

        @Option(names = "--from", paramLabel = "FILE", required = true, description = "the backup file")
        Path file = Path.of("backup");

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
            RestoreResult result =
                    BackupRestore.restore(file, data, node, cluster, partitions == null ? 0 : partitions);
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
            if (!contents.isComplete()) {
                Terminal.err(spec).println("covey: the backup is incomplete; the missing partitions start empty");
                return OperatorCommand.INCOMPLETE;
            }
            return 0;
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
