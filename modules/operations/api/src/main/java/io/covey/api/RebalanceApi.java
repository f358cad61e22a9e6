package io.covey.api;

import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that spread client connections evenly over the nodes. */
public final class RebalanceApi {
    public static final Endpoint<Void, RebalanceStatus> STATUS = Endpoint.get("/api/v1/rebalance")
            .id("getRebalance")
            .summary("Get the connections per node, and the progress of the latest rebalance")
            .build(Void.class, RebalanceStatus.class);

    public static final Endpoint<RebalanceRequest, RebalanceStatus> START = Endpoint.post("/api/v1/rebalance")
            .id("postRebalance")
            .summary("Start closing connections until the nodes are within 10 % of each other")
            .status(202)
            .error(409, "A rebalance is running, or a node cannot take part")
            .build(RebalanceRequest.class, RebalanceStatus.class);

    public static final Endpoint<Void, RebalanceStatus> CANCEL = Endpoint.delete("/api/v1/rebalance")
            .id("deleteRebalance")
            .summary("Cancel the running rebalance")
            .build(Void.class, RebalanceStatus.class);

    private RebalanceApi() {}

    /** The request of {@link #START}. */
    public record RebalanceRequest(
            @Doc("the connections to close per second in the cluster; default: cluster.rebalance-rate")
            @Range(min = 1, max = 5_000)
            @Nullable
            Integer rate,

            @Doc("only report what would move") @Default("false")
            boolean dryRun) {}

    /** The response of all routes. */
    public record RebalanceStatus(
            @Doc("whether the listed nodes are within 10 % or five connections of each other")
            boolean balanced,

            List<NodeShare> nodes,

            @Doc("the nodes that cannot take part and so prevent a rebalance, with the reasons in English")
            List<String> blockers,

            @Doc("the number of nodes that are down; a rebalance leaves them out")
            int nodesDown,

            @Doc("the running or latest rebalance; null if no running node has coordinated one") @Nullable
            RebalanceRun run,

            Missing missing) {}

    /** An element of {@link RebalanceStatus#nodes}. */
    public record NodeShare(
            String node,
            int connections,

            @Doc("the connections that would move to other nodes")
            int surplus) {}

    /** The value of {@link RebalanceStatus#run}. */
    public record RebalanceRun(
            @Doc("clientsReturn: clients kept reconnecting to the same nodes; clientsOffline: they did not reconnect;"
                    + " interrupted: a node joined, left or stopped responding")
            @OneOf({"running", "balanced", "cancelled", "clientsReturn", "clientsOffline", "interrupted"})
            String state,

            @Doc("the state in English") String detail,
            @Doc("the node that runs the rebalance") String coordinator,
            @Doc("in cluster time (RFC 3339)") Instant startedAt,
            @Doc("the number of connections closed so far") long closed,

            @Doc("how many connections the cluster has lost during the rebalance, but at most closed")
            long notReturned) {}
}
