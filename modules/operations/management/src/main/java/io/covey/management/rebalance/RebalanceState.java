package io.covey.management.rebalance;

/** The state of a rebalance. All but {@link #RUNNING} are final. */
enum RebalanceState {
    RUNNING("running", "closing connections and waiting for the clients to reconnect"),
    BALANCED("balanced", "the connections are spread evenly"),
    CANCELLED("cancelled", "an operator cancelled the rebalance"),
    CLIENTS_RETURN(
            "clientsReturn",
            "clients keep returning to the same nodes; turn off session affinity, and check that they can reach"
                    + " every node"),
    CLIENTS_OFFLINE("clientsOffline", "disconnected clients did not reconnect within two minutes"),
    INTERRUPTED("interrupted", "a node joined, left or stopped responding; retry when the cluster is stable");

    /** The name in the REST API. */
    final String id;

    final String detail;

    RebalanceState(String id, String detail) {
        this.id = id;
        this.detail = detail;
    }
}
