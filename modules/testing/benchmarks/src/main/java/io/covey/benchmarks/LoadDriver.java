package io.covey.benchmarks;

import io.covey.benchmarks.feature.FeaturesCommand;
import io.covey.benchmarks.fleet.ConnectedRun;
import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.NodeAddress;
import io.covey.benchmarks.sink.SinksCommand;
import io.covey.benchmarks.source.SourceCommand;
import io.covey.benchmarks.workload.BacklogCommand;
import io.covey.benchmarks.workload.BridgeCommand;
import io.covey.benchmarks.workload.ConnectCommand;
import io.covey.benchmarks.workload.DenseCommand;
import io.covey.benchmarks.workload.FleetCommand;
import io.covey.benchmarks.workload.IdleCommand;
import io.covey.benchmarks.workload.MillionCommand;
import io.covey.benchmarks.workload.OfflineCommand;
import io.covey.benchmarks.workload.ReconnectStormCommand;
import io.covey.benchmarks.workload.RegisterCommand;
import io.covey.benchmarks.workload.RetainedCommand;
import io.covey.benchmarks.workload.SharedGroupCommand;
import io.covey.benchmarks.workload.SparseCommand;
import io.covey.benchmarks.workload.TransientCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Load-tests an MQTT broker, verifies delivery and reports the cost. Each command prints one human-readable line and
 * one line of JSON. Exit codes: 0 success; 1 the run could not be completed; 2 usage error; 3 the broker lost,
 * duplicated or reordered messages, or dropped a connection.
 */
@Command(
        name = "LoadDriver",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Load-tests an MQTT broker, verifies delivery, and reports throughput, latency and CPU time.",
        subcommands = {
            FleetCommand.class,
            RegisterCommand.class,
            MillionCommand.class,
            ConnectedRun.class,
            DenseCommand.class,
            TransientCommand.class,
            BridgeCommand.class,
            SparseCommand.class,
            SharedGroupCommand.class,
            OfflineCommand.class,
            BacklogCommand.class,
            ReconnectStormCommand.class,
            ConnectCommand.class,
            IdleCommand.class,
            RetainedCommand.class,
            SinksCommand.class,
            SourceCommand.class,
            FeaturesCommand.class
        })
public final class LoadDriver {

    private static final int EXIT_FAILED = 1;
    private static final int EXIT_USAGE = 2;

    private LoadDriver() {}

    /** Runs the command and exits with its exit code. */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new LoadDriver())
                .setOverwrittenOptionsAllowed(true) // scripts/bench overrides the user's options for a warm-up
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(NodeAddress.class, NodeAddress::parse)
                .setExecutionExceptionHandler((e, commandLine, parsed) -> {
                    if (e instanceof IllegalArgumentException) {
                        commandLine.getErr().println(e.getMessage());
                        return EXIT_USAGE;
                    }
                    if (e instanceof DriverFailure) {
                        commandLine.getErr().println("failed: " + e.getMessage());
                        return EXIT_FAILED;
                    }
                    throw e;
                });
    }
}
