package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ChangeStatus;
import io.covey.api.MessagesApi;
import io.covey.api.Missing;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.rest.ManagementAddress;
import io.covey.cli.rest.ManagementClient;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The base class of commands that call the REST API of a running node and print a table or JSON. */
public abstract class OperatorCommand implements Callable<Integer> {
    /** The exit status when part of the cluster did not respond. */
    public static final int INCOMPLETE = 1;

    @CommandLine.Mixin
    private ManagementAddress node = new ManagementAddress();

    @Option(names = "--json", description = "print the response as JSON")
    private boolean json;

    private @Nullable ManagementClient client;

    /** Returns whether {@code --json} was given. */
    protected boolean json() {
        return json;
    }

    /** Returns whether the command line has the option, as opposed to its default. */
    protected boolean hasOption(String name) {
        return node.hasOption(name);
    }

    /** Returns how long this command waits for each response. */
    protected Duration timeout() {
        return ManagementClient.TIMEOUT;
    }

    protected ManagementClient client() {
        if (client == null) {
            client = node.client(timeout());
        }
        return client;
    }

    /** Prints a table, or with {@code --json} the whole response. */
    protected void print(ApiResponse<?> response, Table<?> table) {
        if (json) {
            System.out.println(response.text());
        } else {
            table.print();
        }
    }

    /** Prints one line, or with {@code --json} the whole response. */
    protected void print(ApiResponse<?> response, String line) {
        System.out.println(json ? response.text() : printable(line));
    }

    /** Prints which nodes and partitions are missing from a response. Returns the exit status. */
    protected static int reportMissing(Missing missing) {
        List<String> parts = new ArrayList<>();
        missing.nodes().forEach(each -> parts.add("node " + each));
        if (missing.partitions() > 0) {
            parts.add(describePartitions(missing.partitions(), missing.partitionIds()));
        }
        if (!parts.isEmpty()) {
            System.err.println(
                    "covey: timed out waiting for " + String.join(", ", parts) + "; the result is incomplete");
        }
        return parts.isEmpty() ? 0 : INCOMPLETE;
    }

    /** Like {@link #reportMissing(Missing)}, for all slices of a command. */
    protected static <R> int reportMissing(Outcome<R> outcome, Function<R, Missing> missing) {
        return reportMissing(outcome.slices().stream()
                .map(slice -> missing.apply(slice.value()))
                .reduce(Missing.NONE, Missing::plus));
    }

    /** Says on standard error that a table has cut payloads. */
    protected static void reportTruncated(long payloads) {
        if (payloads > 0) {
            System.err.println("covey: payloads cut at " + MessagesApi.LISTED_PAYLOAD_BYTES + " bytes: " + payloads
                    + "; the REST API returns more with payloadBytes");
        }
    }

    /** Names partitions by their numbers, or counts them if the node has not reported the numbers. */
    static String describePartitions(long count, @Nullable List<Integer> ids) {
        String noun = count == 1 ? "partition" : "partitions";
        return ids == null
                ? count + " " + noun
                : noun + " " + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    /** Prints the nodes that have not applied a change. Returns the exit status. */
    static int reportSkippedNodes(ChangeStatus status) {
        status.warnings().forEach(warning -> System.err.println("covey: warning: " + printable(warning)));
        status.failed().forEach(each -> System.err.println("covey: " + each.node() + ": " + each.error()));
        List<String> missing = status.missing().nodes();
        for (String node : missing) {
            System.err.println("covey: " + node + ": down or not responding; "
                    + (status.survivesRestart()
                            ? "it applies the change when it returns"
                            : "retry when this node is ready"));
        }
        return status.failed().isEmpty() && (missing.isEmpty() || status.survivesRestart()) ? 0 : INCOMPLETE;
    }

    /** Returns the state of a client for display. The REST API calls an offline client {@code away}. */
    protected static String clientState(String state) {
        return state.equals("away") ? "offline" : state;
    }

    protected static String required(@Nullable String argument, String what) {
        if (argument == null || argument.isEmpty()) {
            throw new ConfigurationException("missing argument; expected " + what);
        }
        return argument;
    }
}
