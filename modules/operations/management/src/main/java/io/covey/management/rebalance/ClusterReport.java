package io.covey.management.rebalance;

import io.covey.api.Missing;
import io.covey.api.RebalanceApi.NodeShare;
import io.covey.api.RebalanceApi.RebalanceRun;
import io.covey.api.RebalanceApi.RebalanceStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The responses of the nodes to one request of a {@link Rebalancer}, and the names of those that sent none. */
record ClusterReport(List<NodeReport> nodes, List<String> silent) {
    /**
     * One node's response. Nodes of other releases read it, so only add fields.
     *
     * @param closed the number of connections that the node closed for this request
     * @param run the latest rebalance that the node has coordinated
     */
    record NodeReport(
            String node,
            boolean ready,
            int connections,
            int closed,
            @Nullable RebalanceRun run) {}

    Distribution distribution() {
        Map<String, Integer> connections = new TreeMap<>();
        nodes.forEach(report -> connections.put(report.node(), report.connections()));
        return new Distribution(connections);
    }

    /** Describes the nodes that cannot take part.  */
    List<String> blockers() {
        if (nodes.isEmpty()) {
            return List.of("this node is not ready");
        }
        return Stream.concat(
                        silent.stream().map(node -> "node " + node + " is not responding"),
                        nodes.stream()
                                .filter(report -> !report.ready())
                                .map(report -> "node " + report.node() + " is not ready"))
                .sorted()
                .toList();
    }

    /** Returns the running rebalance, or else the latest. If two are running, every node picks the same one. */
    @Nullable
    RebalanceRun latestRun() {
        return nodes.stream()
                .flatMap(report -> Stream.ofNullable(report.run()))
                .max(Comparator.comparing(ClusterReport::isRunning)
                        .thenComparing(RebalanceRun::startedAt)
                        .thenComparing(RebalanceRun::coordinator))
                .orElse(null);
    }

    /** Returns the name of the node that is running a rebalance, or the empty string. */
    String coordinator() {
        RebalanceRun run = latestRun();
        return run != null && isRunning(run) ? run.coordinator() : "";
    }

    private static boolean isRunning(RebalanceRun run) {
        return run.state().equals(RebalanceState.RUNNING.id);
    }

    RebalanceStatus toStatus(int nodesDown, @Nullable RebalanceRun run) {
        Distribution now = distribution();
        boolean balanced = now.isBalanced();
        List<NodeShare> shares = now.connections().entrySet().stream()
                .map(each -> new NodeShare(each.getKey(), each.getValue(), balanced ? 0 : now.surplus(each.getKey())))
                .toList();
        return new RebalanceStatus(balanced, shares, blockers(), nodesDown, run, Missing.ofNodes(silent));
    }
}
