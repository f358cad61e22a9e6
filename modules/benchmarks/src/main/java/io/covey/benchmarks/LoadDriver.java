package io.covey.benchmarks;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Loads an MQTT broker, checks that it delivers what it should, and tells what that cost. Each command prints a line for people and a line of
 * JSON. Exit code 0: all was well; 1: the run could not be carried through; 2: wrong usage; 3: the broker lost, repeated or reordered messages
 * or broke a connection.
 */
@Command(
        name = "LoadDriver",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Loads an MQTT broker, checks what it delivers and tells what that cost.",
        subcommands = {
            DenseCommand.class,
            TransientCommand.class,
            BridgeCommand.class,
            SparseCommand.class,
            OfflineCommand.class,
            CrowdCommand.class,
            ConnectCommand.class,
            IdleCommand.class,
            RetainedCommand.class
        })
public final class LoadDriver {

    private static final int EXIT_FAILED = 1;
    private static final int EXIT_USAGE = 2;

    private LoadDriver() {}

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new LoadDriver())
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
