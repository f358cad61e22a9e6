package io.covey.cli.operator;

import io.covey.api.RebalanceApi;
import io.covey.api.RebalanceApi.NodeShare;
import io.covey.api.RebalanceApi.RebalanceRequest;
import io.covey.api.RebalanceApi.RebalanceRun;
import io.covey.api.RebalanceApi.RebalanceStatus;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code covey rebalance}: starts a rebalance and shows its progress. */
@Command(
        name = "rebalance",
        description = {
            "Closes connections at a limited rate until the nodes are within 10 percent of each other."
                    + " The rebalance continues if this command is interrupted.",
            "Exit status 0: success; 1: stopped early, or a node cannot take part; 2: not started."
        })
public final class RebalanceCommand extends OperatorCommand {
    @Option(names = "--dry-run", description = "only show what would move, and the state of the latest rebalance")
    boolean dryRun;

    @Option(names = "--cancel", description = "cancel the running rebalance")
    boolean cancel;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "the connections to close per second (default: cluster.rebalance-rate)")
    @Nullable
    Integer rate;

    @Override
    public Integer call() throws InterruptedException {
        if (cancel) {
            if (dryRun || rate != null) {
                throw new ConfigurationException("--cancel cannot be combined with --dry-run or --rate");
            }
            return reportMissing(show(client().send(RebalanceApi.CANCEL)).missing());
        }
        if (dryRun) {
            return show(client().send(RebalanceApi.STATUS)).blockers().isEmpty() ? 0 : INCOMPLETE;
        }
        return follow(client().send(RebalanceApi.START, new RebalanceRequest(rate, false)));
    }

    private int follow(ApiResponse<RebalanceStatus> started) throws InterruptedException {
        RebalanceRun run = Objects.requireNonNull(started.value().run());
        ApiResponse<RebalanceStatus> response = started;
        String shown = "";
        while (run.state().equals("running")) {
            String line = "closed " + run.closed() + "; connections: "
                    + response.value().nodes().stream()
                            .map(node -> node.node() + "=" + node.connections())
                            .collect(Collectors.joining(" "));
            if (!json() && !line.equals(shown)) {
                print(response, line);
            }
            shown = line;
            TimeUnit.SECONDS.sleep(1);
            response = client().send(RebalanceApi.STATUS);
            RebalanceRun latest = response.value().run();
            if (latest != null && !latest.startedAt().isBefore(run.startedAt())) {
                run = latest;
            } else if (!response.value().missing().nodes().contains(run.coordinator())) {
                System.err.println("covey: the rebalance was interrupted because node " + run.coordinator() + " left");
                return INCOMPLETE;
            }
        }
        show(response);
        return run.state().equals("balanced") ? 0 : INCOMPLETE;
    }

    private RebalanceStatus show(ApiResponse<RebalanceStatus> response) {
        RebalanceStatus status = response.value();
        print(
                response,
                new Table<>(status.nodes())
                        .column("NODE", NodeShare::node)
                        .column("CONNECTIONS", NodeShare::connections)
                        .column("TO MOVE", NodeShare::surplus));
        RebalanceRun run = status.run();
        if (run != null && !json()) {
            print(response, "Latest rebalance: " + run.detail() + "; closed=" + run.closed());
        }
        status.blockers().forEach(blocker -> System.err.println("covey: " + blocker));
        if (status.nodesDown() > 0) {
            System.err.println("covey: nodes that are down and take no connections: " + status.nodesDown());
        }
        return status;
    }
}
