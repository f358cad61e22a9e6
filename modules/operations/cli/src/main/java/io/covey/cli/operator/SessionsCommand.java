package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.SessionsApi;
import io.covey.api.SessionsApi.BulkDeletion;
import io.covey.api.SessionsApi.SessionEntry;
import io.covey.api.SessionsApi.SessionList;
import io.covey.api.SessionsApi.SessionQuery;
import io.covey.api.confirm.Effect;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ConfirmOptions;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.rest.ManagementAddress;
import io.covey.cli.rest.ManagementClient;
import io.covey.cli.terminal.TimeArgument;
import io.covey.config.ConfigurationException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code covey sessions}: lists, creates or deletes sessions. By default, the sessions that have been offline longest come
 * first.
 */
@Command(
        name = "sessions",
        description = {
            "Lists, creates or deletes the sessions of a running cluster.",
            "Example: covey sessions 'sensor-*' --offline 30d --delete",
            "Example: covey sessions --import devices.txt --user '$${clientid}' --subscribe 'cmd/$${clientid}/#' --expiry 90d"
        })
public final class SessionsCommand implements Callable<Integer> {
    private static final int INCOMPLETE = 1;

    /** The sort order of the list. */
    enum Order {
        OFFLINE,
        QUEUE
    }

    @Parameters(
            arity = "0..1",
            paramLabel = "CLIENT-ID",
            description = "only these client ids; * matches any characters, and \\* is an asterisk")
    @Nullable
    String clientIds;

    @Option(
            names = "--offline",
            paramLabel = "TIME",
            description = "only sessions that have been offline for at least this long, such as 90s, 15m, 12h, 30d")
    @Nullable
    String offline;

    @Option(
            names = "--order",
            paramLabel = "ORDER",
            description = "offline: longest offline first; queue: largest queue first (default: offline)")
    Order order = Order.OFFLINE;

    @Option(
            names = "--max",
            paramLabel = "COUNT",
            description = "maximum number of rows, 1 to 1000 (default: ${DEFAULT-VALUE})")
    int max = 50;

    @Option(
            names = "--delete",
            description = "delete the selected offline sessions, including their subscriptions and queues")
    boolean delete;

    @Option(names = "--json", description = "print the response as JSON")
    boolean json;

    @CommandLine.Mixin
    SessionCreationOptions creation = new SessionCreationOptions();

    @CommandLine.Mixin
    ManagementAddress node = new ManagementAddress();

    @Mixin
    ConfirmOptions confirm = new ConfirmOptions();

    @Override
    public Integer call() throws InterruptedException {
        confirm.requireAction(delete || node.hasOption("--import"), "--delete or --import");
        if (creation.isRequested(node)) {
            return creation.run(node, clientIds, json);
        }
        if (delete && clientIds == null && offline == null) {
            throw new ConfigurationException(
                    "--delete requires a client id, --offline or both; '*' selects all sessions");
        }
        if (delete && node.hasOption("--max")) {
            throw new ConfigurationException("--delete and --max cannot be combined; it deletes all selected sessions");
        }
        if (delete && node.hasOption("--order")) {
            throw new ConfigurationException("--delete and --order cannot be combined");
        }
        Long offlineSeconds = offline == null ? null : TimeArgument.seconds("--offline", offline);
        ManagementClient client = node.client(ManagementClient.TIMEOUT);
        if (delete) {
            return delete(client, offlineSeconds);
        }
        ApiResponse<SessionList> response = client.send(
                SessionsApi.LIST,
                new SessionQuery(clientIds, offlineSeconds, order == Order.QUEUE ? "queue" : "absent", max));
        if (json) {
            System.out.println(response.text());
        } else {
            print(response.value().sessions(), response.value().selected());
        }
        return reportMissing(response.value());
    }

    private int delete(ManagementClient client, @Nullable Long offlineSeconds) throws InterruptedException {
        Outcome<SessionList> outcome = confirm.sendInSlices(
                client,
                SessionsApi.DELETE_MATCHING,
                (step, withNew) -> new BulkDeletion(clientIds, offlineSeconds, step, withNew));
        SessionList last = outcome.last().value();
        if (outcome.dryRun()) {
            if (!json && confirm.isDryRun()) {
                print(last.sessions(), last.selected());
            }
            return Math.max(reportMissing(last), outcome.printPreview(json));
        }
        System.out.println(json ? outcome.json("ended") : outcome.count(Effect.SESSIONS) + " sessions deleted");
        if (!json && outcome.count(Effect.MESSAGES) > 0) {
            System.err.println(
                    "covey: their queues had " + Effect.describe(Effect.MESSAGES, outcome.count(Effect.MESSAGES)));
        }
        return outcome.slices().stream()
                .map(ApiResponse::value)
                .filter(slice -> slice.partitionsMissing() > 0)
                .findFirst()
                .map(SessionsCommand::reportMissing)
                .orElse(0);
    }

    private static int reportMissing(SessionList list) {
        if (list.partitionsMissing() == 0) {
            return 0;
        }
        System.err.println("covey: timed out waiting for "
                + OperatorCommand.describePartitions(list.partitionsMissing(), list.partitionIds())
                + "; the result is incomplete; retry the command");
        return INCOMPLETE;
    }

    private static void print(List<SessionEntry> sessions, @Nullable Integer selected) {
        String format = "%-30s %-24s %13s %14s %12s %9s%n";
        System.out.printf(
                format, "CLIENT ID", "OFFLINE SINCE", "SUBSCRIPTIONS", "QUEUE MESSAGES", "QUEUE BYTES", "DROPPED");
        for (SessionEntry session : sessions) {
            System.out.printf(
                    format,
                    printable(session.clientId()),
                    session.connected() ? "connected" : session.disconnectedAt(),
                    session.subscriptions(),
                    session.queueMessages(),
                    session.queueBytes(),
                    session.dropped());
        }
        System.out.println(sessions.size() + " of " + selected + " sessions");
    }
}
